#include "sim/check/protocol/safety/durable_vote.h"

#include "absl/strings/str_cat.h"

namespace gossamer::sim {

void DurableVote::OnServerLog(Instant at, NodeIndex node, bool /*warning*/, std::string_view line) {
  if (line.starts_with("Failover auth granted")) granted_at_[node] = at;
}

std::string_view DurableVote::KnownBugOf(Instant at, NodeIndex voter,
                                         const DurableEpochs& durable) const {
  if (durable.queued_behind_message) return "vote_before_save";
  // Valkey polls its bus again only if time has passed within one turn of its event loop.
  const auto granted = granted_at_.find(voter);
  return granted != granted_at_.end() && granted->second < at ? "vote_in_priority_poll" : "";
}

void DurableVote::OnVoteSent(Instant at, NodeIndex from, NodeIndex to, const Message& message,
                             const DurableEpochs& durable) {
  const Epoch epoch = message.header.current_epoch;
  if (message.type == MessageType::kAuthAck && durable.last_vote_epoch < epoch) {
    Report(
        at, from,
        absl::StrCat(NodeText(from), " sent its vote in epoch ", epoch.value, " to ", NodeText(to),
                     " while its disk held lastVoteEpoch ", durable.last_vote_epoch.value),
        KnownBugOf(at, from, durable));
  } else if (message.type == MessageType::kAuthRequest && durable.current_epoch < epoch) {
    // Valkey 9 saves the epoch one iteration of its event loop later. Only the votes have to be
    // durable for an epoch to have one winner.
    if (probe().runs_programs() && !message.header.Signals(signal_bit::kLeases))
      return Exempt(at, from, "vote request of Valkey or Redis");
    Report(
        at, from,
        absl::StrCat(NodeText(from), " asked ", NodeText(to), " for a vote in epoch ", epoch.value,
                     " while its disk held currentEpoch ", durable.current_epoch.value));
  } else {
    Pass();
  }
}

}  // namespace gossamer::sim
