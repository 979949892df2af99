// PlanMoves() says which slots go where when primaries are added or removed.
//
// Thread safety: a pure function.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_SLOT_PLAN_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_SLOT_PLAN_H_

#include <cstdint>
#include <vector>

#include "core/slots/slot_set.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

struct SlotHolder {
  NodeIndex node;
  SlotSet slots;
  bool leaves = false;
};

struct SlotMove {
  NodeIndex from;
  NodeIndex to;
  std::vector<int64_t> slots;  // rising
};

// Returns the fewest moves that empty the holders which leave, towards those with the fewest slots.
// With `evens_out`, the numbers of slots of the others differ by at most one afterwards. A holder
// gives its lowest slots. REQUIRES: a holder stays.
std::vector<SlotMove> PlanMoves(std::vector<SlotHolder> holders, bool evens_out);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_SLOT_PLAN_H_
