// Measures how long reads and writes were refused or unanswered. The state of the slots shows what
// the cluster refuses, however rarely a client asks. The clients' requests show everything else,
// such as OOM errors and outdated slot maps. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_MEASURE_DOWNTIME_H_
#define GOSSAMER_SIM_MEASURE_DOWNTIME_H_

#include "sim/measure/outcome.h"
#include "sim/measure/run_report.h"

namespace gossamer::sim {

// Sets the downtimes and their cause. REQUIRES: out->details.interruptions is set.
void AddDowntime(const RunReport& run, Outcome* out);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_DOWNTIME_H_
