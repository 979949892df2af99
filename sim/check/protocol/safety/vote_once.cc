#include "sim/check/protocol/safety/vote_once.h"

#include "absl/strings/str_cat.h"

namespace gossamer::sim {

void VoteOnce::Begin() { votes_.assign(probe().node_count(), {}); }

void VoteOnce::OnVoteSent(Instant at, NodeIndex from, NodeIndex to, const Message& message,
                          const DurableEpochs& /*durable*/) {
  if (message.type != MessageType::kAuthAck) return;
  const Epoch epoch = message.header.current_epoch;
  Votes& votes = votes_[from.value];
  const auto [vote, is_new] = votes.emplace(epoch, to);
  const Epoch newest = votes.rbegin()->first;
  // A program's vote is seen when it is written, and may have waited for its link. There,
  // epochs_monotonic checks the order in which the votes were saved.
  const bool ordered = !message.header.Signals(signal_bit::kLeases) && !probe().runs_programs();
  if (!is_new) {
    Report(at, from,
           absl::StrCat(NodeText(from), " voted twice in epoch ", epoch.value, ": for ",
                        NodeText(vote->second), " and for ", NodeText(to)));
  } else if (epoch < newest && ordered) {
    Report(at, from,
           absl::StrCat(NodeText(from), " voted for ", NodeText(to), " in epoch ", epoch.value,
                        " after it had voted in epoch ", newest.value));
  } else {
    Pass();
  }
  if (votes.size() > kVotesKept) votes.erase(votes.begin());
}

void VoteOnce::OnRestart(Instant /*at*/, NodeIndex node, bool with_disk) {
  // Without its disk it is another voter that happens to run at the same place.
  if (!with_disk) votes_[node.value] = {};
}

void VoteOnce::OnFileDamage(Instant /*at*/, NodeIndex node, const DamagedFiles& files) {
  if (files.nodes_conf) votes_[node.value] = {};
}

}  // namespace gossamer::sim
