#include "sim/check/protocol/liveness/sync_progress.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "sim/check/data/hazard_log.h"
#include "sim/check/protocol/common/disturbance.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {
namespace {

// Partitions and full disks do not count, since ShardProspects allows for them.
bool Slows(const Incident& incident) {
  const TimelineItem& item = *incident.item;
  const bool cuts = IsFaultOf(item, FaultCategory::kPartition) && item.mode != "bus";
  return Degrades(incident) && !cuts && item.fault != FaultKind::kDiskFull;
}

bool Affects(const Incident& fault, const std::vector<uint32_t>& nodes) {
  std::set<uint16_t> sides;
  for (const uint32_t node : nodes) {
    if (std::ranges::count(fault.victims, NodeIndex{node}) != 0) return true;
    if (!fault.sides.empty() && fault.sides[node] != 0) sides.insert(fault.sides[node]);
  }
  return sides.size() > 1;
}

// Says whether the node rejects writes to `needed` because an operator has deleted that slot or, if
// it requires full coverage, any other.
bool LacksDeletedSlot(const ClusterProbe& probe, NodeIndex node, Slot needed) {
  const State* const s = probe.state(node);
  for (Slot slot = 0; s != nullptr && s->slots.assigned() < kSlots && slot < kSlots; ++slot) {
    if ((slot == needed || s->options.require_full_coverage) && !s->slots.owner(slot).valid() &&
        !probe.hazards().ForSlot({Hazard::kManualSlots}, slot, {}, kNever).empty())
      return true;
  }
  return false;
}

}  // namespace

void SyncProgress::OnIncident(Instant at, const Incident& incident) {
  if (!incident.item->Is(ActionKind::kWait)) disturbed_ = at;
  if (Slows(incident)) slowing_.push_back(&incident);
}

void SyncProgress::OnIncidentEnd(Instant at, const Incident& incident) {
  disturbed_ = at;
  std::erase(slowing_, &incident);
}

std::string SyncProgress::ExemptionOf(const WriteStall& stall) const {
  if (!stall.obstacle.empty()) return stall.obstacle;
  const auto lacks_slot = [&](uint32_t node) {
    return LacksDeletedSlot(probe(), NodeIndex{node}, stall.slot);
  };
  if (std::ranges::any_of(stall.nodes, lacks_slot)) return "an operator has left a slot unassigned";
  const auto affects = [&stall](const Incident* fault) { return Affects(*fault, stall.nodes); };
  return std::ranges::any_of(slowing_, affects) ? "a fault slows down the shard's nodes" : "";
}

void SyncProgress::OnClients(Instant at, const ClientResult& clients) {
  if (!clients.durability) return;
  const Instant deadline = disturbed_ + SyncProgressBound(probe().node_timeout());
  const bool some_shard_serves = clients.durability->last_acknowledged >= deadline;
  if (some_shard_serves || (at >= deadline && clients.durability->stalls.empty())) Pass();
  std::set<std::string> obstacles;
  for (const WriteStall& stall : clients.durability->stalls) {
    if (stall.repeated_at < deadline) continue;
    const NodeIndex node = stall.node < probe().node_count() ? NodeIndex{stall.node} : NodeIndex{};
    // A retransmission can outlast sync-replica-timeout, at the end of a run as at any other time.
    const bool lossy = probe().scenario() != nullptr && probe().scenario()->loss.value != 0;
    const bool brief = lossy && at - stall.since < Seconds(2);
    if (const std::string exemption = brief ? "packet loss" : ExemptionOf(stall);
        !exemption.empty()) {
      if (obstacles.insert(exemption).second) Exempt(stall.since, node, exemption);
      continue;
    }
    Report(at, node,
           absl::StrCat("a shard that could serve acknowledges no writes; slot ", stall.slot,
                        " of ", NodeText(node), " since ", TimeText(stall.since),
                        ", and nothing has changed since ", TimeText(disturbed_),
                        stall.missing.empty() ? "" : ": ", stall.missing));
  }
}

}  // namespace gossamer::sim
