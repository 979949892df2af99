// NodeLinesOf() writes a listing of any format as the lines of CLUSTER NODES.
//
// Thread safety: a pure function. Errors: none; ParseNodesLines() finds invalid fields.
#ifndef GOSSAMER_SIM_INVENTORY_SAVED_LISTING_TEXT_H_
#define GOSSAMER_SIM_INVENTORY_SAVED_LISTING_TEXT_H_

#include "sim/inventory/saved/paste.h"

namespace gossamer::sim::saved {

// Each line has the number of its origin. A masked port becomes 6379. Formats without epochs get
// one per shard, since equal epochs would look like a collision. REQUIRES: the IDs are complete.
Lines NodeLinesOf(const Listing& listing);

}  // namespace gossamer::sim::saved

#endif  // GOSSAMER_SIM_INVENTORY_SAVED_LISTING_TEXT_H_
