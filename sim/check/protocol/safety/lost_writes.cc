#include "sim/check/protocol/safety/lost_writes.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/cluster/state/state.h"

namespace gossamer::sim {
namespace {

// What is seen once a second may be so much older, and a stream takes a moment to arrive.
constexpr Duration kLagMargin = Seconds(2);

}  // namespace

void LostWritesBound::Begin() {
  followed_.assign(probe().node_count(), {});
  down_.assign(probe().node_count(), kNever);
}

void LostWritesBound::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  const bool up = change == ProcessChange::kStarted || change == ProcessChange::kResumed;
  down_[node.value] = up ? kNever : at;
}

void LostWritesBound::OnWritesLost(Instant at, const LostWrites& lost) {
  const Followed& followed = followed_[lost.successor.value];
  if (followed.primary != lost.from)
    return Exempt(at, lost.successor, "successor never seen in sync");
  const Instant last_write = std::min(at, down_[lost.from.value]);
  const Duration apart = std::max(last_write - followed.at, Duration{});
  const Duration most = probe().replica_lag() + apart + kLagMargin;
  if (lost.writes <= most) return Pass();
  Report(at, lost.successor,
         absl::StrCat(NodeText(lost.successor), " serves without ", lost.writes.ms(),
                      " ms of writes to ", NodeText(lost.from), ", and was at most ", most.ms(),
                      " ms behind it"));
}

void LostWritesBound::OnSecond(Instant at) {
  // A link that a fault has cut looks whole until it times out.
  if (!apart_.empty()) return;
  for (uint32_t i = 0; i < followed_.size(); ++i) {
    const NodeIndex node{i};
    if (!probe().live(node) || !probe().in_sync(node)) continue;
    // A replica that has missed the restart of its primary reports a link, but receives nothing.
    const State* const state = probe().state(node);
    if (state != nullptr && state->data.data_fresh < at - Seconds(1)) continue;
    const PeerTable& peers = *probe().peers(node);
    const NodeIndex primary = probe().IndexOf(peers.facts(peers.myself()).replicaof);
    if (primary != NodeIndex{} && probe().live(primary)) followed_[i] = {primary, at};
  }
}

}  // namespace gossamer::sim
