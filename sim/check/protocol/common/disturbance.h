// Classifies the events that change nodes' views of the cluster, and the faults that keep the views
// from converging.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_DISTURBANCE_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_DISTURBANCE_H_

#include <cstdint>
#include <vector>

#include "core/base/time.h"
#include "core/cluster/state/event.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

// Says whether after such an event a node may see another role, owner or epoch.
bool ChangesViews(EventType type);
// Says whether the item makes a monotonic clock so slow that timeouts come late.
bool SlowsTimers(const TimelineItem& item);
// Says whether the incident is a fault that keeps live nodes from agreeing while it lasts.
bool Degrades(const Incident& incident);
// Returns how long after the last fault, action or restart a cluster has settled.
Duration QuietPeriod(Duration node_timeout);

// FaultsApart knows which faults are in force that keep live nodes from agreeing. It is no observer
// by itself: whoever owns one passes the calls on. Thread safety: none.
class FaultsApart {
 public:
  void OnIncident(const Incident& incident);
  void OnIncidentEnd(const Incident& incident) { std::erase(numbers_, incident.number); }
  bool empty() const { return numbers_.empty(); }

 private:
  std::vector<uint32_t> numbers_;  // numbers of the active incidents
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_DISTURBANCE_H_
