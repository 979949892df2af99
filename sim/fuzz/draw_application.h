// DrawApplicationRun() generates a scenario that tests an application (--app): a small, ordinary
// cluster, and a few of the incidents that clients notice. The cluster should survive them, and
// only the application is judged. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_FUZZ_DRAW_APPLICATION_H_
#define GOSSAMER_SIM_FUZZ_DRAW_APPLICATION_H_

#include <cstdint>

#include "sim/fuzz/draw_scenario.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// The result has no duration yet.
Scenario DrawApplicationRun(uint64_t seed, const FuzzWishes& wishes);

// Returns the section `app` of these scenarios, unless FuzzWishes::app is set.
AppSpec FuzzedAppSpec();

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_DRAW_APPLICATION_H_
