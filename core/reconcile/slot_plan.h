// PlanTransfers() says which slots go where when primaries are added or removed.
//
// Thread safety: a pure function.
#ifndef GOSSAMER_CORE_RECONCILE_SLOT_PLAN_H_
#define GOSSAMER_CORE_RECONCILE_SLOT_PLAN_H_

#include <cstddef>
#include <vector>

#include "core/slots/slot_set.h"

namespace gossamer::reconcile {

struct Holder {
  size_t number = 0;  // chosen by the caller
  SlotSet slots;
  bool leaves = false;
};

struct Transfer {
  size_t from = 0;
  size_t to = 0;
  std::vector<Slot> slots;  // rising
};

// Returns the fewest moves that empty the holders which leave, towards those with the fewest slots.
// With `evens_out`, the numbers of slots of the others differ by at most one afterwards. A holder
// gives its lowest slots. REQUIRES: a holder stays.
std::vector<Transfer> PlanTransfers(std::vector<Holder> holders, bool evens_out);

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_CORE_RECONCILE_SLOT_PLAN_H_
