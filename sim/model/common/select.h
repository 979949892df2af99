// These functions say which nodes a scenario's target means at this moment.
//
// Conditions are checked in the order of node indexes; draws come from the stream that is passed
// in. Results rise. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_COMMON_SELECT_H_
#define GOSSAMER_SIM_MODEL_COMMON_SELECT_H_

#include <cstdint>
#include <functional>
#include <vector>

#include "core/base/rng.h"
#include "sim/model/common/node_info.h"
#include "sim/model/common/observer.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// SelectView is what selection needs to know of the nodes at this moment.
struct SelectView {
  const std::vector<NodeInfo>* nodes = nullptr;
  std::function<bool(uint32_t)> is_primary;  // in its own view; a dead node's last one
  std::function<bool(uint32_t)> is_down;
};

// Selectable says whether nodes that are down count when the target does not say.
enum class Selectable : uint8_t { kAny, kUp };

// Returns every node that is present and meets the target's conditions.
std::vector<NodeIndex> Matches(const Target& target, const SelectView& view, Selectable which);

// Returns the nodes that will meet them when they are added; none if the target draws.
std::vector<NodeIndex> AbsentMatches(const Target& target, const SelectView& view);

// Returns those that are drawn among Matches. `percent` rounds up. With keep_one_per_shard nodes
// are passed over that are the last ones up in their shard.
std::vector<NodeIndex> Select(const Target& target, const SelectView& view, Selectable which,
                              Rng* rng);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_COMMON_SELECT_H_
