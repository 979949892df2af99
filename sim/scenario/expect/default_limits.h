// The default limits of a scenario of version 2 say how much harm a run may do and still pass. Each
// is an entry of Scenario::expect, which the file replaces by naming the same metric or invariant.
// SOURCE: tools/manual/simulator/scenarios.md, "Default limits". Thread safety: pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_EXPECT_DEFAULT_LIMITS_H_
#define GOSSAMER_SIM_SCENARIO_EXPECT_DEFAULT_LIMITS_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Returns how long an isolated primary may go on accepting writes that the failover then loses.
Duration ExplainedLoss(const Scenario& scenario);

// Adds the limits that the scenario does not name, in place of any that were added before. Call it
// again after a change of the node timeout. It does nothing without `has_default_limits`.
void SetDefaultLimits(Scenario* scenario);

// Returns an expectation that accepts this value of a metric: "{metric: loss-window, max: 59s}".
std::string AcceptingExpectation(std::string_view metric, int64_t value);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_EXPECT_DEFAULT_LIMITS_H_
