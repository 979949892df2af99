// JudgeOperations() checks that planned failovers and slot migrations finish if they begin in a
// calm cluster and nothing disturbs them (`operation_progress`). Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_DATA_OPERATION_CHECKS_H_
#define GOSSAMER_SIM_CHECK_DATA_OPERATION_CHECKS_H_

#include <cstdint>

#include "sim/check/common/verdict.h"
#include "sim/check/data/guarantees.h"
#include "sim/check/data/hazard_log.h"
#include "sim/check/data/run_log.h"

namespace gossamer::sim::judge {

// The exemption of an operation whose time is not over yet.
inline constexpr char kStillRunning[] = "still running";

// The log reaches until `now`. The cluster has at most `keys` keys.
InvariantVerdict JudgeOperations(const RunLog& log, const HazardLog& hazards,
                                 const Guarantees& guarantees, int64_t keys, Instant now);
// Judges `operations_finish`, which exempts only what cannot begin.
InvariantVerdict JudgeAllOperations(const RunLog& log, const Guarantees& guarantees, int64_t keys);

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_OPERATION_CHECKS_H_
