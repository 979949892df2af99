// The table of procedures: what tools/manual/server tells operators to do, step by step. A new
// procedure there needs a row here. Thread safety: that of the builder.
#ifndef GOSSAMER_SIM_FUZZ_PROCEDURES_H_
#define GOSSAMER_SIM_FUZZ_PROCEDURES_H_

#include "sim/fuzz/timeline_builder.h"

namespace gossamer::sim {

// Adds the steps of one to three procedures, without other faults. It may adapt the cluster's
// settings. REQUIRES: the timeline is empty, and the scenario has mixed clients.
void AddProcedures(TimelineBuilder* builder);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_PROCEDURES_H_
