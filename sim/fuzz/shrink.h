// SmallerScenarios() returns the candidates for shrinking a scenario, each with something removed.
//
// The caller runs them in turn, continues from one that still shows the symptom, and stops when
// none does. Thread safety: pure functions.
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

// Returns all candidates that are one step smaller or simpler, largest reductions first. A liveness
// test may legitimately fail with another timeline, so its timeline is kept unless the caller
// compares each candidate with its control (`controlled`).
std::vector<Scenario> SmallerScenarios(const Scenario& scenario, bool controlled = false);

// Returns the control of a scenario: the same without its planted bugs or, if it has none, under
// the rules `gossamer`. What fails there as well is not their fault. Returns nothing if that is the
// scenario itself.
std::optional<Scenario> ControlOf(const Scenario& scenario);

// Returns the scenario with `rules` in place of its own and of its planted bugs. Nodes that have
// rules of their own keep them.
Scenario UnderRules(const Scenario& scenario, const std::string& rules);

// Returns the scenario with fewer shards or replicas. Items for a removed node move to another node
// with the same role, or are dropped if there is none. Returns nothing when no item is left.
// REQUIRES: the cluster is not given as a layout.
std::optional<Scenario> WithSize(const Scenario& scenario, int64_t shards, int64_t replicas);

// Removes all expectations but the one that the symptom violated.
void ExpectOnly(const Symptom& symptom, Scenario* scenario);

// Shortens a scenario whose run has ended early, at `end`. The timeline is kept whole.
void EndSoonAfter(Instant end, Scenario* scenario);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_SHRINK_H_
