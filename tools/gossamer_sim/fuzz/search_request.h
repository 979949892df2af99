// SearchRequest makes the runs of `fuzz` and `shrink` that look for a symptom.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_SEARCH_REQUEST_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_SEARCH_REQUEST_H_

#include "sim/scenario/types/scenario.h"
#include "tools/gossamer_sim/run/programs.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {

// Returns the request for a run that only has to show whether the scenario has a symptom. Real
// programs are too costly to run on when that is known.
RunRequest SearchRequest(const sim::Scenario& scenario, const Programs& programs);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_SEARCH_REQUEST_H_
