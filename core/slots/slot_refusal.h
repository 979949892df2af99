// A SlotRefusal is a set of slots whose owner answers requests with an error.
// Thread safety: values.
#ifndef GOSSAMER_CORE_SLOTS_SLOT_REFUSAL_H_
#define GOSSAMER_CORE_SLOTS_SLOT_REFUSAL_H_

#include <string>
#include <vector>

#include "core/slots/slot_set.h"

namespace gossamer {

struct SlotRefusal {
  SlotSet slots;
  std::string error;

  friend bool operator==(const SlotRefusal&, const SlotRefusal&) = default;
};

// The sets are disjoint and not empty.
using SlotRefusals = std::vector<SlotRefusal>;

inline SlotSet RefusedSlots(const SlotRefusals& refusals) {
  SlotSet slots;
  for (const SlotRefusal& refusal : refusals) slots |= refusal.slots;
  return slots;
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SLOTS_SLOT_REFUSAL_H_
