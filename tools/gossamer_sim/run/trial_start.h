// TryApplication() starts an application without any fault, before a series of runs.
//
// The hash of the files that it reads tells whether stored runs are of the same code. Thread
// safety: that of RunAll.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_TRIAL_START_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_TRIAL_START_H_

#include "sim/scenario/types/scenario.h"
#include "tools/gossamer_sim/run/programs.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {

// Runs it for a few seconds against the scenario's cluster. If that is not possible, it prints the
// error, and the outcome has no report. REQUIRES: `programs` has an application.
RunOutcome TryApplication(sim::Scenario scenario, const Programs& programs);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_TRIAL_START_H_
