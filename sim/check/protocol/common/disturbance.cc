#include "sim/check/protocol/common/disturbance.h"

#include <algorithm>

#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {

bool ChangesViews(EventType type) {
  switch (type) {
    case EventType::kPromoted:
    case EventType::kBecameReplica:
    case EventType::kRoleChanged:
    case EventType::kSlotsChanged:
    case EventType::kSlotsLost:
    case EventType::kConfigEpochChanged:
    case EventType::kCurrentEpochChanged:
    case EventType::kEpochCollision:
    case EventType::kNodeAdded:
    case EventType::kNodeRemoved:
    case EventType::kHandshakeDone:
    case EventType::kReplicaMigrated:
      return true;
    default:
      return false;
  }
}

bool SlowsTimers(const TimelineItem& item) {
  // The protocol allows for clock rates that differ by 1 %.
  return item.mode == "monotonic" && item.drift < Millis(-10);
}

Duration QuietPeriod(Duration node_timeout) { return std::max(node_timeout * 6, Seconds(60)); }

bool Degrades(const Incident& incident) {
  // A fault that hits nobody does not end either.
  const TimelineItem& item = *incident.item;
  return item.is_fault && (HasTrait(item, fault_trait::kPreventsAgreement) || SlowsTimers(item)) &&
         !incident.victims.empty();
}

void FaultsApart::OnIncident(const Incident& incident) {
  if (Degrades(incident)) numbers_.push_back(incident.number);
}

}  // namespace gossamer::sim
