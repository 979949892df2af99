// Draws a restart with damaged files. Thread safety: that of the builder.
#ifndef GOSSAMER_SIM_FUZZ_DRAW_DAMAGE_H_
#define GOSSAMER_SIM_FUZZ_DRAW_DAMAGE_H_

#include "core/base/time.h"
#include "sim/fuzz/timeline_builder.h"

namespace gossamer::sim {

// Damages the files of one node, and stops it alone, with its shard or with the whole cluster. The
// cluster is calm at `ready`. REQUIRES: the scenario has a workload.
void AddFileDamage(Duration ready, TimelineBuilder* b);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_DRAW_DAMAGE_H_
