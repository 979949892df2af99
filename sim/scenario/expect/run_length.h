// These functions judge whether a run is long enough for its cluster to answer a fault.
//
// Nobody acts before the node timeout T has passed. Then the nodes agree and elect. In real
// clusters all slots were served 1.2 T to 1.8 T after a kill, plus up to a second that does not
// depend on T. SOURCE: tests/fidelity/runs.csv. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_EXPECT_RUN_LENGTH_H_
#define GOSSAMER_SIM_SCENARIO_EXPECT_RUN_LENGTH_H_

#include <string>

#include "core/base/time.h"
#include "sim/scenario/types/diagnostics.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Says whether the scenario expects service to come back: a state `covered`, `ok` or `served`.
bool DemandsRecovery(const Scenario& scenario);

// Returns what a message takes at most on a network that loses none.
Duration LongestWay(const Scenario& scenario);

// Returns how long detection and failover may take with these options of all nodes.
Duration AnswerTime(const Scenario& scenario);

// Returns "the run ends 15s after it; with a node timeout of 15s detection and failover take up to
// 31s", or nothing when what happens at `at` has at least 1.5 node timeouts, which are mostly
// enough.
std::string TooShortText(const Scenario& scenario, Duration at);

// Warns at the first fault that takes nodes away for good and comes too late for the recovery that
// the file expects.
void WarnShortRun(const Scenario& scenario, DiagnosticSink* sink);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_EXPECT_RUN_LENGTH_H_
