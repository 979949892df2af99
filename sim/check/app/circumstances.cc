#include "sim/check/app/circumstances.h"

#include <algorithm>
#include <string_view>

#include "sim/clients/client_result.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::app {
namespace {

Instant EndOf(const CopyLog& log, const ServiceTimes& service) {
  return log.end ? log.end->at : service.end;
}

// No client can avoid these errors of a primary.
bool IsRefusal(std::string_view code) {
  return code == "OOM" || code == "NOREPLICAS" || code == "MISCONF" || code == "BUSY";
}

}  // namespace

bool Hangs(const SentCommand& command, const CopyLog& log, const ServiceTimes& service) {
  if (command.result != SentCommand::Result::kUnanswered) return false;
  const Duration waited = EndOf(log, service) - command.sent;
  const Connection& connection = log.connections[command.connection];
  if (!command.blocks || HasLostNode(connection, command.sent, log, service))
    return waited > ClientResult::kHangsAfter;
  return command.block_limit_ms != 0 &&
         waited > Millis(command.block_limit_ms) + ClientResult::kHangsAfter;
}

bool Fails(const SentCommand& command, const CopyLog& log, const ServiceTimes& service) {
  using Result = SentCommand::Result;
  if (command.result == Result::kRedirected)
    return !command.retried && command.ended <= EndOf(log, service) - kRetryTime;
  return command.result == Result::kError || command.result == Result::kDropped;
}

bool HasLostNode(const Connection& connection, Instant since, const CopyLog& log,
                 const ServiceTimes& service) {
  return connection.node && (service.gone_at[*connection.node] >= since ||
                             log.out_of_reach.contains(*connection.node));
}

bool HasBetween(const std::vector<Instant>& sorted, Instant from, Instant to) {
  const auto next = std::ranges::lower_bound(sorted, from);
  return next != sorted.end() && *next <= to;
}

std::optional<Instant> RecurringSince(std::vector<Instant> times, Instant from, Instant end) {
  std::erase_if(times, [from](Instant at) { return at < from; });
  std::ranges::sort(times);
  if (times.size() < kFewestRecurring) return std::nullopt;
  Duration longest_gap;
  for (size_t i = 1; i < times.size(); ++i)
    longest_gap = std::max(longest_gap, times[i] - times[i - 1]);
  const Duration mean_gap = (times.back() - times.front()) / (std::ssize(times) - 1);
  if (end - times.back() > std::min(longest_gap * 2, mean_gap * 10)) return std::nullopt;
  return times.front();
}

std::string TimeText(Instant at) { return SecondsText(at - Instant{}) + " s"; }

Circumstances::Circumstances(const CopyLog& copy, const ServiceTimes& times)
    : log(copy),
      service(times),
      end(EndOf(copy, times)),
      calm_since(copy.cut_off_at),
      incidents(times.disturbances) {
  using Result = SentCommand::Result;
  if (!service.disturbances.empty()) first_fault = service.disturbances.front();
  for (const ServiceTimes::Period& period : service.down) {
    if (period.from >= end) break;
    if (period.until > log.started) first_fault = std::min(first_fault, period.from);
    calm_since = std::max(calm_since, period.until <= end ? period.until : period.from);
    is_down = period.until > end;
  }
  for (const SentCommand& command : log.commands) {
    if (WentWrong(command)) incidents.push_back(command.sent);
    if (command.result == Result::kError && IsRefusal(log.errors[command.error].code))
      calm_since = std::max(calm_since, command.ended);
  }
  for (const Connection& connection : log.connections) {
    if (!connection.node) incidents.push_back(connection.began);
    if (connection.ended_by_peer) incidents.push_back(connection.ended);
    if (connection.failed()) failed_connects.push_back(connection.ended);
  }
  std::ranges::sort(incidents);
  quiet_since = std::max(calm_since, QuietBefore(end));
  dials_since = RecurringSince(failed_connects, quiet_since, end);
}

int64_t Circumstances::ShardOf(const SentCommand& command) const {
  if (command.slot < kSlots) return service.shard_of_slot[command.slot];
  const std::optional<uint32_t> node = log.connections[command.connection].node;
  return command.slot == SentCommand::kNodeSlot && node ? service.shard_of_node[*node] : kAllShards;
}

bool Circumstances::WentWrong(const SentCommand& command) const {
  if (command.result == SentCommand::Result::kUnanswered) return Hangs(command, log, service);
  return command.result != SentCommand::Result::kOk;
}

Duration Circumstances::ServedTime(Instant from, Instant to) const {
  Duration served = to - from;
  auto period = std::ranges::upper_bound(service.down, from, {}, &ServiceTimes::Period::until);
  for (; period != service.down.end() && period->from < to; ++period)
    served = served - (std::min(period->until, to) - std::max(period->from, from));
  return served;
}

bool Circumstances::IsDisturbed(Instant from, Instant to) const {
  return HasBetween(service.disturbances, from, to) || ServedTime(from, to) < to - from;
}

Instant Circumstances::QuietBefore(Instant at) const {
  Instant since = calm_since <= at ? calm_since : Instant{};
  const auto later = std::ranges::upper_bound(service.disturbances, at);
  if (later != service.disturbances.begin()) since = std::max(since, *(later - 1));
  const auto next = std::ranges::upper_bound(service.down, at, {}, &ServiceTimes::Period::from);
  if (next == service.down.begin()) return since;
  return std::max(since, (next - 1)->until <= at ? (next - 1)->until : (next - 1)->from);
}

}  // namespace gossamer::sim::app
