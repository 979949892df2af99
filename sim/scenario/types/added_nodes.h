// These functions say which nodes the timeline adds to a cluster, and classify its items.
//
// Added nodes get the indexes after Scenario::node_count(), and added shards the numbers after
// Scenario::shards, in the order of the timeline. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_ADDED_NODES_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_ADDED_NODES_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

struct AddedNode {
  size_t item = 0;  // in Scenario::timeline
  int64_t shard = 0;
  bool primary = false;
};

std::vector<AddedNode> AddedNodes(const Scenario& scenario);

// Says whether the item is add-node, remove-node, rebalance or reconcile.
bool IsScaling(const TimelineItem& item);
// Says whether the item's kind names its nodes with a target or with sides.
bool HasTarget(const TimelineItem& item);
// Says whether some item restarts nodes with `with_data: false`.
bool RestartsWithoutData(const Scenario& scenario);
// The same, or some node has a broken replication link and could take over without data.
bool MayEmptyShards(const Scenario& scenario);

// Says whether some item is a step of a procedure.
bool HasProcedure(const Scenario& scenario);
// Returns every password that a configuration file has at some time. The clients know them all.
std::vector<std::string> PasswordsOf(const Scenario& scenario);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_ADDED_NODES_H_
