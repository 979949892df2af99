#include "sim/check/safety/durable_vote.h"

#include "absl/strings/str_cat.h"

namespace gossamer::sim {

void DurableVote::OnVoteSent(Instant at, NodeIndex from, NodeIndex to, const Message& message,
                             const DurableEpochs& durable) {
  const Epoch epoch = message.header.current_epoch;
  if (message.type == MessageType::kAuthAck && durable.last_vote_epoch < epoch) {
    Report(
        at, from,
        absl::StrCat(NodeText(from), " sent its vote in epoch ", epoch.value, " to ", NodeText(to),
                     " while its disk held lastVoteEpoch ", durable.last_vote_epoch.value),
        durable.queued_behind_message ? "vote_before_save" : "");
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
