// These functions change the layout of a scenario, and keep its node indexes right.
//
// REQUIRES: the scenario has a layout, and selects nodes by index. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_AUDIT_LAYOUT_EDITS_H_
#define GOSSAMER_SIM_AUDIT_LAYOUT_EDITS_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::audit {

void Follow(const NodesConfNode& primary, NodesConfNode* replica);
void Promote(NodesConfNode* replica, NodesConfNode* primary, NodesConf* layout);

// Returns the new index for each old one, or -1 for a node that the new layout lacks.
std::vector<int64_t> ReplaceLayout(NodesConf layout, Scenario* scenario);

// Keeps only the primaries on these lines and their replicas. They share the slots equally, and the
// first one gets the slot of a workload's first key.
void KeepShards(std::span<const size_t> primary_lines, Scenario* scenario);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_LAYOUT_EDITS_H_
