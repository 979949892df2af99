// SlotMap::SetNotClaiming of 0.1.0.
#ifndef GOSSAMER_CORE_COMPAT_SLOT_MAP_H_
#define GOSSAMER_CORE_COMPAT_SLOT_MAP_H_

#include "core/cluster/state/slot_map.h"

namespace gossamer {

inline void SlotMap::SetNotClaiming(Slot slot, bool value) {
  SlotSet slots;
  slots.set(slot);
  value ? StopClaims(slots) : RenewClaims(slots);
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMPAT_SLOT_MAP_H_
