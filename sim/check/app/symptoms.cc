#include "sim/check/app/symptoms.h"

#include <array>
#include <map>
#include <string_view>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "core/base/utf8.h"
#include "sim/clients/client_result.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::app {
namespace {

// Says whether the failure can only be the doing of the cluster or the library. Other errors, such
// as BUSYGROUP, may be routine for an application.
bool IsNeverRoutine(const SentCommand& command, const CopyLog& log) {
  constexpr std::array<std::string_view, 7> kCodes = {
      "CLUSTERDOWN", "LOADING", "MASTERDOWN", "NOAUTH", "NOSCRIPT", "READONLY", "TRYAGAIN"};
  return command.result != SentCommand::Result::kError ||
         std::ranges::count(kCodes, log.errors[command.error].code) > 0;
}

// The failures of one command with one error.
struct FailureKind {
  const SentCommand* example = nullptr;
  int64_t earlier = 0;         // before the first fault
  std::vector<Instant> later;  // since the last one, and not repeated with success
};

std::vector<FailureKind> FailureKindsOf(const Circumstances& run, Instant until) {
  std::map<std::tuple<std::string_view, SentCommand::Result, uint16_t>, size_t> indices;
  std::vector<FailureKind> kinds;
  for (const SentCommand& command : run.log.commands) {
    const bool is_cancelled = command.blocks && command.result == SentCommand::Result::kDropped;
    if (!Fails(command, run.log, run.service) || is_cancelled || run.IsDown(run.ShardOf(command)))
      continue;
    const auto [entry, is_new] =
        indices.try_emplace({command.name, command.result, command.error}, kinds.size());
    if (is_new) kinds.push_back({&command, 0, {}});
    FailureKind& kind = kinds[entry->second];
    kind.earlier += command.ended < run.first_fault ? 1 : 0;
    if (!command.retried && command.ended >= run.quiet_since && command.ended <= until)
      kind.later.push_back(command.ended);
  }
  return kinds;
}

// Returns the successes of the most frequent command, on all shards.
Flow BusiestOf(const Flows& flows) {
  std::map<std::string_view, size_t> counts;
  for (const auto& [key, flow] : flows) {
    if (!key.name.empty()) counts[key.name] += flow.successes.size();
  }
  const auto count_of = [](const auto& entry) { return entry.second; };
  const std::string_view name = std::ranges::max_element(counts, {}, count_of)->first;
  std::vector<const Flow*> parts;
  for (const auto& [key, flow] : flows) {
    if (key.name == name) parts.push_back(&flow);
  }
  return SuccessesOf(parts);
}

// Compares a flow with its slowest full second before the first fault.
class Throughput {
 public:
  Throughput(const Flow& flow, const Circumstances& run) : flow_(flow) {
    constexpr int64_t kFewestSeconds = 4;
    const Instant first = flow.successes.front();
    const int64_t seconds = (std::min(run.first_fault, run.end) - first).us / Seconds(1).us;
    rate_ = seconds < kFewestSeconds ? 0 : INT64_MAX;
    for (int64_t i = 0; i < seconds; ++i)
      rate_ = std::min(rate_, flow.CountBetween(first + Seconds(i), first + Seconds(i + 1)));
  }

  // Returns the missing successes, if they are more than a fifth.
  int64_t Shortfall(Instant from, Instant to) const {
    const int64_t seen = flow_.CountBetween(from, to);
    return seen * 5 < Expected(from, to) * 4 ? Expected(from, to) - seen : 0;
  }
  // Requests at random times fall short by three standard deviations only rarely.
  bool IsShortBeyondChance(Instant from, Instant to) const {
    const int64_t shortfall = Shortfall(from, to);
    return shortfall > 0 && shortfall * shortfall >= 9 * Expected(from, to);
  }

 private:
  int64_t Expected(Instant from, Instant to) const { return rate_ * (to - from).ms() / 1000; }

  const Flow& flow_;
  int64_t rate_ = 0;
};

Duration MeanLatency(const CopyLog& log, Instant from, Instant to) {
  Duration sum;
  int64_t count = 0;
  for (const SentCommand& command : log.commands) {
    if (command.result != SentCommand::Result::kOk || command.blocks) continue;
    if (command.sent < from || command.ended >= to) continue;
    sum += command.ended - command.sent;
    ++count;
  }
  return sum / std::max<int64_t>(count, 1);
}

// Says whether the application may have given up the commands that hang, and left their connections
// open. A library that multiplexes its callers on one connection does that after a timeout.
bool AreAbandoned(const std::vector<const SentCommand*>& hanging, const Circumstances& run,
                  const Flows& flows) {
  std::vector<Instant> times;
  std::map<FlowKey, Instant> last_sent;
  for (const SentCommand* command : hanging) {
    if (run.log.connections[command->connection].has_waiting_thread) return false;
    times.push_back(command->sent);
    last_sent[{{}, run.ShardOf(*command)}] = command->sent;
    // Nothing else can take the place of a consumer.
    if (command->blocks)
      last_sent[{command->name, run.ShardOf(*command), command->source}] = command->sent;
  }
  const Instant until = run.end - ClientResult::kHangsAfter;
  return !RecurringSince(times, run.quiet_since, until) &&
         std::ranges::all_of(last_sent, [&](const auto& one) {
           const Flow& flow = flows.at(one.first);
           const auto next = std::ranges::upper_bound(flow.successes, one.second);
           if (next == flow.successes.end()) return false;
           const Instant from = std::max({*next, run.calm_since, run.end - run.service.grace});
           return !one.first.name.empty() ||
                  !Throughput(flow, run).IsShortBeyondChance(from, run.end);
         });
}

}  // namespace

void FindHangs(const Circumstances& run, const Flows& flows, Symptoms* found) {
  // Libraries keep dialing dead nodes in the background, but give up each attempt sooner than this.
  constexpr Duration kLongestConnect = Seconds(15);
  std::vector<const SentCommand*> hanging;
  for (const SentCommand& command : run.log.commands) {
    if (Hangs(command, run.log, run.service) && !run.IsDown(run.ShardOf(command))) {
      hanging.push_back(&command);
    } else if (command.ended != kNever && !command.blocks && command.ended > run.first_fault &&
               command.ended - command.sent > ClientResult::kHangsAfter) {
      found->AddDelay(run.ServedTime(command.sent, command.ended));
      found->AddGap(command.sent, command.ended, run);
    }
  }
  if (!hanging.empty() && AreAbandoned(hanging, run, flows)) {
    found->AddGap(hanging.front()->sent, hanging.back()->sent, run);
  } else if (!hanging.empty()) {
    const Instant since = hanging.front()->sent;
    found->troubles.push_back(
        {since, "commands hang",
         absl::StrCat(CountText(hanging.size()), hanging.size() == 1 ? " has" : " have",
                      " no reply, the first since ", TimeText(since))});
  }
  for (const Connection& connection : run.log.connections) {
    if (connection.node || connection.ended != kNever || run.is_down) continue;
    if (run.end - connection.began <= std::max(kLongestConnect, run.service.grace)) continue;
    return found->troubles.push_back(
        {connection.began, "connects hang", "the first since " + TimeText(connection.began)});
  }
}

void FindFailingCommands(const Circumstances& run, Symptoms* found) {
  constexpr int64_t kUnusualFactor = 10;
  constexpr int64_t kFewestExpected = 5;
  const Instant until = run.end - kRetryTime;
  if (run.first_fault >= until) return;
  const int64_t earlier_ms = std::max<int64_t>((run.first_fault - run.log.started).ms(), 0);
  const int64_t later_ms = std::max<int64_t>((until - run.quiet_since).ms(), 1);
  std::vector<Instant> failures;
  for (const FailureKind& kind : FailureKindsOf(run, until)) {
    // At the later rate, so many would have come before the first fault.
    const int64_t expected = std::ssize(kind.later) * earlier_ms / later_ms;
    if (expected < kind.earlier * kUnusualFactor) continue;
    if (expected >= kFewestExpected || IsNeverRoutine(*kind.example, run.log)) {
      failures.insert(failures.end(), kind.later.begin(), kind.later.end());
    } else if (RecurringSince(kind.later, run.quiet_since, until)) {
      found->doubt = "it keeps getting " + EscapeBytes(run.log.errors[kind.example->error].code) +
                     "; the first fault comes too soon to tell whether that is usual";
    }
  }
  if (const auto since = RecurringSince(failures, run.quiet_since, until))
    found->troubles.push_back({*since, "commands keep failing", "since " + TimeText(*since)});
  if (failures.size() >= kFewestRecurring)
    found->AddDelay(std::ranges::max(failures) - run.quiet_since);
}

// A request whose connect fails, or whose thread has died, never appears on the wire.
void FindShortfall(const Circumstances& run, const Flows& flows, const Flow& total,
                   Symptoms* found) {
  // A pool may fail many requests with the error of one connect.
  constexpr int64_t kRequestsPerConnect = 50;
  const Flow busiest = BusiestOf(flows);
  const Throughput own(busiest, run);
  const Instant since = run.dials_since.value_or(run.quiet_since);
  const Instant from = std::max(since, run.end - run.service.grace);
  const int64_t shortfall = own.Shortfall(from, run.end);
  if (run.is_down || shortfall == 0) return;
  // A process that has just recovered falls short only in the earlier part, and one whose load has
  // dropped later only in the last. Queued requests hide a shortfall in the first.
  const Duration quarter = (run.end - since) / 4;
  if (own.Shortfall(run.end - (run.end - from) / 4, run.end) == 0 ||
      own.Shortfall(since + quarter, since + quarter * 2) == 0) {
    return;
  }
  const bool is_certain =
      own.IsShortBeyondChance(from, run.end) || own.IsShortBeyondChance(since, run.end);
  const int64_t connects =
      std::ranges::count_if(run.failed_connects, [&](Instant at) { return at >= from; });
  const bool by_connects = run.dials_since && shortfall <= connects * kRequestsPerConnect;
  // A loop that waits for each reply sends less to a primary that is farther away.
  const bool is_slower =
      MeanLatency(run.log, from, run.end) * 4 > MeanLatency(run.log, {}, run.first_fault) * 5;
  if (by_connects && is_certain && !is_slower) {
    found->troubles.push_back(
        {since, "connects keep failing",
         "since " + TimeText(since) + ", and fewer commands succeed than before"});
  } else if (by_connects || (is_certain && Throughput(total, run).Shortfall(from, run.end) > 0)) {
    found->doubt = found->doubt.value_or(
        "its traffic changes; fewer commands succeed at the end than before the first fault");
  }
}

void FindStalls(const Circumstances& run, Symptoms* found) {
  std::vector<Instant> ends;
  ends.reserve(found->gaps.size());
  for (const ApplicationReport::Gap& gap : found->gaps) ends.push_back(gap.until);
  std::ranges::sort(ends);
  std::vector<Instant> stalls;  // several gaps end with each
  for (const Instant at : ends) {
    if (stalls.empty() || at - stalls.back() > ClientResult::kHangsAfter) stalls.push_back(at);
  }
  if (const auto since = RecurringSince(stalls, run.quiet_since, run.end))
    found->doubt = "it keeps stalling; since " + TimeText(*since);
}

}  // namespace gossamer::sim::app
