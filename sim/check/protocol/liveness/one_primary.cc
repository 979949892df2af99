#include "sim/check/protocol/liveness/one_primary.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"

namespace gossamer::sim {

void OnePrimary::OnIncident(Instant at, const Incident& incident) {
  disturbed_ = at;
  apart_.OnIncident(incident);
  if (incident.item->is_fault || incident.item->action != ActionKind::kReset) return;
  reset_.insert(reset_.end(), incident.primaries.begin(), incident.primaries.end());
}

void OnePrimary::OnIncidentEnd(Instant at, const Incident& incident) {
  disturbed_ = at;
  apart_.OnIncidentEnd(incident);
}

void OnePrimary::OnRestart(Instant at, NodeIndex /*node*/, bool /*with_disk*/) { disturbed_ = at; }

void OnePrimary::OnEnd(Instant at) {
  if (!apart_.empty() || at - disturbed_ < QuietPeriod(probe().node_timeout())) return;
  struct Primary {
    NodeIndex node;
    bool has_slots = false;
  };
  std::map<ShardId, Primary> primaries;
  for (uint32_t i = 0; i < probe().node_count(); ++i) {
    const NodeIndex node{i};
    const PeerTable* peers = probe().live(node) ? probe().peers(node) : nullptr;
    if (peers == nullptr || !peers->IsPrimary(peers->myself())) continue;
    if (std::find(reset_.begin(), reset_.end(), node) != reset_.end()) continue;
    const PeerFacts& own = peers->facts(peers->myself());
    const bool has_slots = own.slots->count() > 0;
    const auto [first, added] = primaries.emplace(own.shard_id, Primary{node, has_slots});
    if (added) Pass();
    if (added || (first->second.has_slots && has_slots)) continue;
    Report(at, node,
           absl::StrCat(NodeText(first->second.node), " and ", NodeText(node),
                        " are both primaries of one shard"));
  }
}

}  // namespace gossamer::sim
