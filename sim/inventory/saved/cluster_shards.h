// FindClusterShards() finds the replies of CLUSTER SHARDS in saved output.
//
// Thread safety: a pure function.
#ifndef GOSSAMER_SIM_INVENTORY_SAVED_CLUSTER_SHARDS_H_
#define GOSSAMER_SIM_INVENTORY_SAVED_CLUSTER_SHARDS_H_

#include <optional>
#include <vector>

#include "sim/inventory/saved/paste.h"

namespace gossamer::sim::saved {

// Appends one listing per reply. An incomplete entry is left out and marked as damage. Fails if
// that is the first one.
std::optional<Refusal> FindClusterShards(const Lines& lines, std::vector<Listing>* listings);

}  // namespace gossamer::sim::saved

#endif  // GOSSAMER_SIM_INVENTORY_SAVED_CLUSTER_SHARDS_H_
