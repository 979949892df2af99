// These functions say whether a run can end early because the cluster has dealt with its faults.
//
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_MEASURE_SETTLED_H_
#define GOSSAMER_SIM_MEASURE_SETTLED_H_

#include "core/base/time.h"
#include "sim/measure/failover_timeline.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Says whether the timeline has nothing left to begin or to end.
bool FaultsAreOver(const Scenario& scenario, const FailoverTimeline& timeline, Instant now);

// True if the timeline is over, it had victims, and every node knows who serves their slots.
bool IsCovered(const Scenario& scenario, const FailoverTimeline& timeline, Instant now);

// True if the timeline is over, it had victims, each of them is back or marked FAIL and replaced in
// the view of all, every slot is served, and every live node reports cluster_state:ok. Clients may
// still be recovering then, and replicas syncing.
bool HasSettled(const Scenario& scenario, const FailoverTimeline& timeline, Instant now);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_SETTLED_H_
