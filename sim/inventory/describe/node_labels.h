// These functions name the nodes of an existing cluster in messages and in generated scenarios.
//
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_NODE_LABELS_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_NODE_LABELS_H_

#include <cstddef>
#include <string>
#include <vector>

#include "core/cluster/text/nodes_conf.h"

namespace gossamer::sim {

// Returns whether the node has an address and is not marked as failed.
bool IsUp(const NodesConfNode& node);

// Returns "10.0.0.1:6379", or else the host name or the start of the ID. It is safe to print.
std::string NodeLabel(const NodesConfNode& node);

// Returns "10.0.0.1:6379, 10.0.0.2:6379, 10.0.0.3:6379 and 4 more" for these lines of the layout.
std::string NodeLabels(const NodesConf& layout, const std::vector<size_t>& lines);

// Returns for each line a text that selects only this node in a scenario: its address if that is
// unique, else its ID.
std::vector<std::string> NodeSelectors(const NodesConf& layout);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_NODE_LABELS_H_
