#include "tools/guest_app/unmet_needs.h"

#include <algorithm>
#include <string_view>

namespace gossamer::guest {
namespace {

// A program that gives up may first report the error and stop its workers.
constexpr Duration kReactionTime = Seconds(2);
constexpr Duration kImmediateReaction = Millis(100);
// A program has worked without a service if a command succeeds so long after the first refusal.
constexpr Duration kProofTime = Seconds(1);

// Runtimes try these at every start, or get a success, so they explain no failure.
bool IsRoutine(std::string_view call) {
  constexpr std::string_view kPrefixes[] = {
      "io_uring_setup", "membarrier",          "get_mempolicy",        "mbind",
      "openat2",        "epoll_pwait2",        "perf_event_open",      "pidfd_open",
      "splice",         "setsockopt with SO_", "setsockopt with TCP_", "UDP to "};
  return std::ranges::any_of(kPrefixes, [call](auto prefix) { return call.starts_with(prefix); });
}

struct WireHistory {
  Instant last_success{kLongAgo};
  std::optional<Instant> last_trouble;
};

WireHistory HistoryOf(const sim::app::CopyLog& log, Instant now) {
  using Result = sim::app::SentCommand::Result;
  WireHistory history;
  const auto trouble = [&](Instant at) {
    history.last_trouble = std::max(history.last_trouble.value_or(at), at);
  };
  for (const sim::app::SentCommand& command : log.commands) {
    const Instant ended = std::min(command.ended, now);
    if (command.result == Result::kOk) {
      history.last_success = std::max(history.last_success, ended);
    } else if (command.result == Result::kError ||
               (!command.blocks && ended > command.sent + kImmediateReaction)) {
      trouble(ended);
    }
  }
  for (const sim::app::Connection& connection : log.connections) {
    if (connection.ended_by_peer || !connection.node) trouble(std::min(connection.ended, now));
  }
  return history;
}

}  // namespace

void UnmetNeeds::OnService(const std::string& explanation, Instant now) {
  services_.try_emplace(explanation, Refusals{now, now}).first->second.last = now;
  last_service_ = explanation;
}

void UnmetNeeds::OnCall(const std::string& what, Instant now) {
  if (IsRoutine(what)) return;
  last_call_ = what;
  last_call_at_ = now;
}

std::optional<std::string> UnmetNeeds::LastService() const {
  if (services_.empty()) return std::nullopt;
  return last_service_;
}

std::optional<std::string> UnmetNeeds::Excuse(const sim::app::CopyLog& log, Instant now) const {
  const WireHistory wire = HistoryOf(log, now);
  const bool cluster_explains = wire.last_trouble && *wire.last_trouble >= now - kReactionTime;
  const std::string* excuse = nullptr;
  for (const auto& [explanation, refusals] : services_) {
    const bool is_optional = wire.last_success >= refusals.first + kProofTime;
    const bool is_recent = refusals.last >= now - kImmediateReaction;
    if (is_optional && wire.last_trouble && (cluster_explains || !is_recent)) continue;
    if (excuse == nullptr || explanation == last_service_) excuse = &explanation;
  }
  if (excuse != nullptr) return *excuse;
  if (last_call_at_ < now - kReactionTime) return std::nullopt;
  return "needs something that is not simulated: " + last_call_;
}

}  // namespace gossamer::guest
