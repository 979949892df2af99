// AddLongWork() begins a long operation on real data, and aims faults and other operations at its
// phases. Without it, a fault seldom finds a sync, a rewrite or a migration in progress.
// Thread safety: none.
#ifndef GOSSAMER_SIM_FUZZ_LONG_WORK_H_
#define GOSSAMER_SIM_FUZZ_LONG_WORK_H_

#include "absl/functional/function_ref.h"
#include "sim/fuzz/timeline_builder.h"

namespace gossamer::sim {

// Also sizes the workload for it. `add_event` adds any operation at the builder's time, and prefers
// its victim. REQUIRES: the scenario has a workload.
void AddLongWork(absl::FunctionRef<void()> add_event, TimelineBuilder* builder);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_LONG_WORK_H_
