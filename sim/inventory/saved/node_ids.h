// Turns the abbreviated and masked node IDs of saved output into valid ones.
//
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_INVENTORY_SAVED_NODE_IDS_H_
#define GOSSAMER_SIM_INVENTORY_SAVED_NODE_IDS_H_

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/inventory/saved/paste.h"

namespace gossamer::sim::saved {

inline constexpr size_t kShortestAbbreviation = 4;

// Returns true for a mask that does not tell nodes apart, such as "xxxx" or "<node-id>".
bool IsBlankId(std::string_view id);

// Replaces each ID by the full one that appears elsewhere in the listings, or else by a
// placeholder, which it adds to *placeholders. A replica whose primary the masks hide is damaged.
void CompleteIds(std::vector<Listing>* listings, std::set<std::string>* placeholders);

}  // namespace gossamer::sim::saved

#endif  // GOSSAMER_SIM_INVENTORY_SAVED_NODE_IDS_H_
