// Calendar::head of 0.1.0.
#ifndef GOSSAMER_SIM_COMPAT_CALENDAR_H_
#define GOSSAMER_SIM_COMPAT_CALENDAR_H_

#include "sim/engine/calendar.h"

namespace gossamer::sim {

inline EventKey Calendar::head() { return head(kNever); }

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_CALENDAR_H_
