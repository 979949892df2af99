// FindClusterNodes() finds the replies of CLUSTER NODES and the nodes.conf files in saved output.
//
// Thread safety: a pure function.
#ifndef GOSSAMER_SIM_INVENTORY_SAVED_CLUSTER_NODES_H_
#define GOSSAMER_SIM_INVENTORY_SAVED_CLUSTER_NODES_H_

#include <optional>
#include <vector>

#include "sim/inventory/saved/paste.h"

namespace gossamer::sim::saved {

// Appends one listing per reply. A line that lacks fields is marked as damage. Fails at a whole
// line with invalid fields.
std::optional<Refusal> FindClusterNodes(const Lines& lines, std::vector<Listing>* listings);

}  // namespace gossamer::sim::saved

#endif  // GOSSAMER_SIM_INVENTORY_SAVED_CLUSTER_NODES_H_
