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

// Says whether some nodes follow the rules of a release, whose faults are known and would hide the
// rest.
bool FollowsRelease(const Scenario& scenario);

// Says whether the cluster is too large for timeouts of a few seconds. Gossip tells whole seconds,
// so that it would spare no ping then, and each pair of nodes would talk all the time.
inline bool IsLarge(const Scenario& scenario) { return scenario.node_count() > 100; }

// Says whether nodes may hear news that they have missed only after many minutes. A release pings a
// node for which gossip vouches by chance alone, and in a large cluster that chance is small.
inline bool AgreesLate(const Scenario& scenario) {
  return IsLarge(scenario) && FollowsRelease(scenario);
}

// Returns what `lost` primaries may take to be replaced beyond two lost elections. Of the replicas
// of a release that ask at once only one may win, and the others ask again together 4 T later.
Duration ElectionQueue(const Scenario& scenario, int64_t lost);

// Returns how long it takes to move so many slots key by key. Without a workload it takes no time.
Duration MigrationTime(const Scenario& scenario, size_t slots);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_DRAW_CLUSTER_H_
