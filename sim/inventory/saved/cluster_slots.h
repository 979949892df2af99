// FindClusterSlots() finds the replies of CLUSTER SLOTS in saved output.
//
// Thread safety: a pure function. Errors: none; other text is skipped.
#ifndef GOSSAMER_SIM_INVENTORY_SAVED_CLUSTER_SLOTS_H_
#define GOSSAMER_SIM_INVENTORY_SAVED_CLUSTER_SLOTS_H_

#include <vector>

#include "sim/inventory/saved/paste.h"

namespace gossamer::sim::saved {

// Appends one listing per reply.
void FindClusterSlots(const Lines& lines, std::vector<Listing>* listings);

}  // namespace gossamer::sim::saved

#endif  // GOSSAMER_SIM_INVENTORY_SAVED_CLUSTER_SLOTS_H_
