// DrawGroupRun() draws a group and the incidents that it should survive, or explain why it does
// not. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_FUZZ_DRAW_GROUP_H_
#define GOSSAMER_SIM_FUZZ_DRAW_GROUP_H_

#include <cstdint>

#include "sim/fuzz/draw_scenario.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// The result has no duration yet. REQUIRES: `wishes` name a topology.
Scenario DrawGroupRun(uint64_t seed, const FuzzWishes& wishes);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_DRAW_GROUP_H_
