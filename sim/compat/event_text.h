// The names that 0.1.0 has in the namespace of the simulator.
#ifndef GOSSAMER_SIM_COMPAT_EVENT_TEXT_H_
#define GOSSAMER_SIM_COMPAT_EVENT_TEXT_H_

#include "core/cluster/text/event_text.h"

namespace gossamer::sim {

using gossamer::CantFailoverText;
using gossamer::RefusalText;

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_EVENT_TEXT_H_
