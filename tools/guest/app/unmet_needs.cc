#include "tools/guest/app/unmet_needs.h"

#include <algorithm>

#include "core/base/utf8.h"

namespace gossamer::guest {
namespace {

// A program that gives up may first report the error and stop its workers.
constexpr Duration kReactionTime = Seconds(2);
constexpr Duration kImmediateReaction = Millis(100);
// A program has worked without a service if a command succeeds so long after the first refusal.
constexpr Duration kProofTime = Seconds(1);

struct WireHistory {
  Instant last_success{kLongAgo};
  std::optional<Instant> last_trouble;
  // The last success or trouble, apart from connects that the program has given up at once.
  Instant last_news{kLongAgo};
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
  history.last_news =
      std::max(history.last_success, history.last_trouble.value_or(Instant{kLongAgo}));
  for (const sim::app::Connection& connection : log.connections) {
    if (!connection.ended_by_peer && connection.node) continue;
    const Instant ended = std::min(connection.ended, now);
    trouble(ended);
    if (connection.ended_by_peer || ended > connection.began + kImmediateReaction)
      history.last_news = std::max(history.last_news, ended);
  }
  return history;
}

}  // namespace

void UnmetNeeds::OnService(const std::string& explanation, Instant now) {
  services_.try_emplace(explanation, Attempts{now, now}).first->second.last = now;
  last_service_ = explanation;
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
  return excuse != nullptr ? std::optional(*excuse) : std::nullopt;
}

std::optional<std::string> CallBehindFailure(const Refusals& refusals, const sim::app::CopyLog& log,
                                             Instant now) {
  return refusals.CauseOfFailure(now, HistoryOf(log, now).last_news).transform(EscapeBytes);
}

std::optional<std::string> CallBehindStandstill(const Refusals& refusals,
                                                const sim::app::CopyLog& log, Instant now) {
  return refusals.PrintedSince(HistoryOf(log, now).last_success).transform(EscapeBytes);
}

}  // namespace gossamer::guest
