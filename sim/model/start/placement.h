// PlaceOnHosts() gives each node its host, as a scheduler with an anti-affinity rule does.
//
// Thread safety: a pure function.
#ifndef GOSSAMER_SIM_MODEL_START_PLACEMENT_H_
#define GOSSAMER_SIM_MODEL_START_PLACEMENT_H_

#include <vector>

#include "sim/model/common/node_info.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// A node that a host lists stays there. Each of the others gets the host of its zone that has the
// fewest nodes of its shard, and among those the fewest nodes. Hosts without a list are dealt out
// to the zones in turn. REQUIRES: the nodes have their shards and zones.
void PlaceOnHosts(const Scenario& scenario, std::vector<NodeInfo>* nodes);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_START_PLACEMENT_H_
