// These functions send the commands that an audit would print to the simulated cluster.
//
// SOURCE: tools/manual/simulator/audit.md, "Advice". Errors and thread safety: as Trials::Run.
#ifndef GOSSAMER_SIM_AUDIT_REHEARSAL_H_
#define GOSSAMER_SIM_AUDIT_REHEARSAL_H_

#include <cstdint>
#include <optional>
#include <span>

#include "absl/status/statusor.h"
#include "sim/audit/trials.h"
#include "sim/audit/variant.h"

namespace gossamer::sim::audit {

enum class Rehearsal : uint8_t { kNotRun, kFinished, kFailed };

// Leaves *cluster in the state that the steps reach, or that they should reach if the budget does
// not allow a run. It stays unchanged if a step does not finish. REQUIRES: no step was applied to
// it.
absl::StatusOr<Rehearsal> RehearseSteps(std::span<const Step> steps, Variant* cluster,
                                        Budget* budget, Trials* trials);

// Runs the forced failovers of the problems. Returns how many slots stay unserved, or nothing if
// there is no such command or no budget.
absl::StatusOr<std::optional<uint32_t>> RehearsePromotions(const ClusterFacts& facts,
                                                           const Variant& today, Budget* budget,
                                                           Trials* trials);

// True if RehearsePromotions() covers the remedy of the problem.
bool PromotesReplicas(const Problem& problem);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_REHEARSAL_H_
