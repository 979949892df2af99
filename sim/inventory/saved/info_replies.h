// AddInfoReplies() finds the replies of INFO and CLUSTER INFO in saved output.
//
// Thread safety: a pure function. Errors: none; other text is skipped.
#ifndef GOSSAMER_SIM_INVENTORY_SAVED_INFO_REPLIES_H_
#define GOSSAMER_SIM_INVENTORY_SAVED_INFO_REPLIES_H_

#include <cstddef>
#include <vector>

#include "sim/inventory/describe/cluster_description.h"
#include "sim/inventory/saved/paste.h"

namespace gossamer::sim::saved {

// Adds each reply to sources->reports if its prompt or its port identifies a node of the listings,
// and else to sources->anonymous_reports. Returns the number of replies that a later one of the
// same node replaced. REQUIRES: the IDs are complete.
size_t AddInfoReplies(const Lines& lines, const std::vector<Listing>& listings,
                      ClusterSources* sources);

}  // namespace gossamer::sim::saved

#endif  // GOSSAMER_SIM_INVENTORY_SAVED_INFO_REPLIES_H_
