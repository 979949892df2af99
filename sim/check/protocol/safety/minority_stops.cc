#include "sim/check/protocol/safety/minority_stops.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/check/protocol/common/disturbance.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {
namespace {

bool Slows(const Incident& incident) {
  const TimelineItem& item = *incident.item;
  return item.is_fault && (IsFaultOf(item, FaultCategory::kSlowdown) || SlowsTimers(item));
}

}  // namespace

void MinorityStops::Begin() {
  reach_.Begin(&probe(), /*voters_only=*/true);
  since_.assign(probe().node_count(), kNever);
  deadline_.assign(probe().node_count(), {});
  slow_.assign(probe().node_count(), 0);
}

// Its time counts from the last change of who reaches whom.
void MinorityStops::CutsChange(Instant at) {
  for (Instant& since : since_) {
    if (since != kNever) since = at;
  }
}

void MinorityStops::OnIncident(Instant at, const Incident& incident) {
  reach_.OnIncident(at, incident);
  if (incident.cut != nullptr) CutsChange(at);
  if (Slows(incident)) {
    for (const NodeIndex node : incident.victims) ++slow_[node.value];
  }
  // Who still hears the others cannot know that they do not hear it.
  if (incident.cut != nullptr && incident.item->direction != Direction::kBoth) {
    one_way_.push_back(incident.number);
  }
}

void MinorityStops::OnIncidentEnd(Instant at, const Incident& incident) {
  reach_.OnIncidentEnd(at, incident);
  if (incident.cut != nullptr) CutsChange(at);
  std::erase(one_way_, incident.number);
  if (!Slows(incident)) return;
  for (const NodeIndex node : incident.victims) {
    --slow_[node.value];
    since_[node.value] = kNever;
  }
}

// Until a process stops, gossip may vouch for a voter behind a partial cut, so time counts anew.
// It also does when one runs again, as that may stop once more before the next second is looked at.
void MinorityStops::OnProcess(Instant at, NodeIndex /*node*/, ProcessChange change) {
  const bool stops = change != ProcessChange::kStarted && change != ProcessChange::kResumed;
  if (!stops || reach_.any_cut()) CutsChange(at);
}

void MinorityStops::OnRestart(Instant at, NodeIndex node, bool /*with_disk*/) {
  reach_.OnRestart(at, node);
  since_[node.value] = kNever;
}

bool MinorityStops::IsLiveVoter(NodeIndex node) const {
  const PeerTable* peers = probe().live(node) ? probe().peers(node) : nullptr;
  return peers != nullptr && peers->IsVoting(peers->myself());
}

size_t MinorityStops::ReachedBy(uint32_t node, size_t live_voters) const {
  const size_t size = probe().size(NodeIndex{node});
  if (!reach_.cut_off(NodeIndex{node}) && live_voters >= size) return size;
  // Whoever votes in this node's view counts, also if it has just lost its vote.
  const PeerTable& peers = *probe().peers(NodeIndex{node});
  return static_cast<size_t>(
      std::count_if(peers.order().begin(), peers.order().end(), [&](NodeKey key) {
        if (!peers.IsVoting(key)) return false;
        const NodeIndex voter = probe().IndexOf(key);
        return voter != NodeIndex{} && probe().live(voter) &&
               (voter.value == node || reach_.Connected(node, voter.value));
      }));
}

bool MinorityStops::HearsOfLost(uint32_t node) const {
  const PeerTable& peers = *probe().peers(NodeIndex{node});
  std::vector<uint32_t> reached;
  std::vector<uint32_t> lost;
  for (const NodeKey key : peers.order()) {
    const NodeIndex peer = probe().IndexOf(key);
    if (peer == NodeIndex{} || peer.value == node || !probe().live(peer)) continue;
    if (reach_.Connected(node, peer.value)) {
      reached.push_back(peer.value);
    } else if (peers.IsVoting(key)) {
      lost.push_back(peer.value);
    }
  }
  return std::any_of(lost.begin(), lost.end(), [&](uint32_t far) {
    return std::any_of(reached.begin(), reached.end(),
                       [&](uint32_t near) { return reach_.Connected(near, far); });
  });
}

std::string_view MinorityStops::ExemptionOf(Instant at, NodeIndex node) const {
  if (probe().holds_sync_term(node) && !probe().options(node).require_full_coverage) {
    return "synchronous shard without full coverage";
  }
  // Who waits for its disk or for a core serves nobody, and finds out afterwards.
  const bool waits = probe().busy_until(node) > at + Millis(100) || probe().waits_for_core(node);
  if (waits || slow_[node.value] > 0) return "slow node";
  return one_way_.empty() ? "" : "one-way partition";
}

void MinorityStops::OnSecond(Instant at) {
  size_t voters = 0;
  for (uint32_t i = 0; i < since_.size(); ++i) voters += IsLiveVoter(NodeIndex{i}) ? 1 : 0;
  for (uint32_t i = 0; i < since_.size(); ++i) {
    const NodeIndex node{i};
    const bool serves = IsLiveVoter(node) && probe().state_ok(node);
    const size_t reached = serves ? ReachedBy(i, voters) : 0;
    const bool minority = serves && reached < probe().size(node) / 2 + 1;
    const std::string_view exemption = minority ? ExemptionOf(at, node) : "";
    if (!exemption.empty()) Exempt(at, node, exemption);
    if (!minority || !exemption.empty()) {
      since_[i] = kNever;
      continue;
    }
    if (since_[i] == kNever) {
      since_[i] = at;
      deadline_[i] = at;
    }
    // A timeout that becomes shorter counts from its next ping on.
    const int64_t timeouts = reached > 1 ? 3 : 2;
    const Instant due = since_[i] + probe().options(node).node_timeout * timeouts + Seconds(1);
    deadline_[i] = std::max(deadline_[i], due);
    if (at <= deadline_[i]) {
      Pass();
      continue;
    }
    ReportUnless(
        HearsOfLost(i) ? "gossip vouches for an unreachable voter" : OtherRules(node), at, node,
        absl::StrCat(NodeText(node), " has served for ", (at - since_[i]).ms() / 1000,
                     " s without reaching a majority of ", probe().size(node), " voting primaries"),
        ClockStepBug(at, node));
    since_[i] = kNever;
  }
}

}  // namespace gossamer::sim
