// DrawCluster() invents a cluster: its size, options, rules, costs, network, disks and writes.
//
// The timeline is empty. It is a part of DrawScenario. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_FUZZ_DRAW_CLUSTER_H_
#define GOSSAMER_SIM_FUZZ_DRAW_CLUSTER_H_

#include <cstdint>

#include "sim/fuzz/classes.h"
#include "sim/fuzz/draw_scenario.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Features that are not in `on` keep the language's defaults.
Scenario DrawCluster(uint64_t seed, const ClassSet& on, const FuzzWishes& wishes);

// Says whether some nodes follow the rules of Valkey or Redis, whose known bugs would mask others.
bool FollowsRelease(const Scenario& scenario);

// Says whether the cluster is too large for timeouts of a few seconds. Gossip timestamps are in
// whole seconds, so they would then save no pings, and every pair of nodes would ping constantly.
inline bool IsLarge(const Scenario& scenario) { return scenario.node_count() > 100; }

// Returns whether nodes may take many minutes to learn of an update that they missed. Valkey and
// Redis ping a node that gossip reports alive only at random, which is rare in a large cluster.
inline bool AgreesLate(const Scenario& scenario) {
  return IsLarge(scenario) && FollowsRelease(scenario);
}

// Returns the time that replacing `lost` primaries may take beyond two failed elections. In Valkey
// and Redis, only one of the replicas that request votes at once may win; the others retry together
// four node timeouts later.
Duration ElectionQueue(const Scenario& scenario, int64_t lost);

// Returns how long it takes to move so many slots key by key. Without a workload it takes no time.
Duration MigrationTime(const Scenario& scenario, size_t slots);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_DRAW_CLUSTER_H_
