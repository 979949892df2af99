// ConcentratedShards() finds the shards of an existing cluster that one loss takes away entirely.
//
// Thread safety: a pure function.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_SHARD_SPREAD_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_SHARD_SPREAD_H_

#include <string>
#include <vector>

#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Returns at most two messages: one that names the shards whose nodes are all in one of several
// zones, and one for hosts. Shards without slots and failed nodes do not count. There are none for
// a generated cluster.
std::vector<std::string> ConcentratedShards(const Scenario& scenario);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_SHARD_SPREAD_H_
