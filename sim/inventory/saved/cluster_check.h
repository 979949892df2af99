// FindClusterChecks() reads the output of `valkey-cli --cluster check` and `redis-trib.rb check`,
// which their other subcommands also print.
//
// Thread safety: a pure function.
#ifndef GOSSAMER_SIM_INVENTORY_SAVED_CLUSTER_CHECK_H_
#define GOSSAMER_SIM_INVENTORY_SAVED_CLUSTER_CHECK_H_

#include <vector>

#include "sim/inventory/saved/paste.h"

namespace gossamer::sim::saved {

// Appends one listing per check. The node that the check started from is flagged `myself`. Warnings
// about open slots of nodes that are not listed go to *errors. An incomplete entry is marked as
// damage.
void FindClusterChecks(const Lines& lines, std::vector<Listing>* listings, Lines* errors);

}  // namespace gossamer::sim::saved

#endif  // GOSSAMER_SIM_INVENTORY_SAVED_CLUSTER_CHECK_H_
