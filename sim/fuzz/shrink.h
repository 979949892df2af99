// SmallerScenarios() returns what a scenario can be made into by leaving something out.
//
// Whoever looks for the cause of a finding runs them in turn, goes on from one that still
// shows the symptom, and ends when none does. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_FUZZ_SHRINK_H_
#define GOSSAMER_SIM_FUZZ_SHRINK_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/fuzz/symptom.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Says whether the scenario expects a count or a time limit, which holds only for its own timeline.
bool HasLivenessTest(const Scenario& scenario);

// Returns each relative that is one step smaller or simpler: the boldest steps come first.
// A liveness test may fail rightly once its timeline is another, so that stays as it is, unless the
// caller holds each relative against its control.
std::vector<Scenario> SmallerScenarios(const Scenario& scenario, bool controlled = false);

// Returns the control of a scenario: the same without its planted bugs or, if it has none, under
// the rules `gossamer`. What fails there as well is not their fault. Returns nothing if that is the
// scenario itself.
std::optional<Scenario> ControlOf(const Scenario& scenario);

// Returns the scenario with `rules` in place of its own and of its planted bugs. Nodes that have
// rules of their own keep them.
Scenario UnderRules(const Scenario& scenario, const std::string& rules);

// Returns the scenario with fewer shards or replicas. What happened to a node that is no more
// happens to another one with its role, or not at all when there is none. Returns nothing when no
// item is left. REQUIRES: the cluster is no layout.
std::optional<Scenario> WithSize(const Scenario& scenario, int64_t shards, int64_t replicas);

// Leaves of the expectations the one that the symptom broke.
void ExpectOnly(const Symptom& symptom, Scenario* scenario);

// Shortens a scenario whose run has ended early, at `end`. The timeline is kept whole.
void EndSoonAfter(Instant end, Scenario* scenario);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_SHRINK_H_
