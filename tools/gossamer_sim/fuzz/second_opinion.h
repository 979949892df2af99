// A second opinion runs a failing scenario under other rules, for `fuzz` and `shrink --against`.
//
// Thread safety: the function uses threads of its own, and may be called from one at a time.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_SECOND_OPINION_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_SECOND_OPINION_H_

#include <cstddef>
#include <optional>
#include <string>

#include "sim/fuzz/symptom.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::tool {

// True if `rules` meet the expectation that `symptom` broke, with the scenario's seed and with the
// next ones, so that a lucky run does not count. False if a run could not be completed.
// REQUIRES: jobs > 0.
bool OtherRulesPass(const sim::Scenario& scenario, const sim::Symptom& symptom,
                    const std::string& rules, size_t jobs);

// The result of comparing the run of a binary with several seeds of its model.
struct ModelComparison {
  // An invariant or expectation on which every seed of the model contradicts the binary.
  std::optional<sim::Symptom> difference;
  bool both_failed = false;
};

// Returns nothing if a run could not be completed.
std::optional<ModelComparison> CompareWithModel(const sim::Scenario& scenario,
                                                const sim::RunReport& binary);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_SECOND_OPINION_H_
