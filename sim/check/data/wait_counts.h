// JudgeWaitCounts() checks that WAIT and WAITAOF count no more replicas than can have received the
// write before them (`confirmed_writes`). Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_DATA_WAIT_COUNTS_H_
#define GOSSAMER_SIM_CHECK_DATA_WAIT_COUNTS_H_

#include <cstdint>

#include "sim/check/common/verdict.h"
#include "sim/check/data/run_log.h"
#include "sim/clients/traffic/history.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim::judge {

// WAIT has returned at least `wait_replicas` for each acknowledged one of `writes`.
InvariantVerdict JudgeWaitCounts(const RunLog& log, const WriteHistory& writes,
                                 int64_t wait_replicas, const traffic::History& commands);

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_WAIT_COUNTS_H_
