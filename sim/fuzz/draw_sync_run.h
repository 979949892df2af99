// DrawSyncRun() invents a run with synchronous replication: a data run (draw_data_run.h) of one to
// four shards, with faults that follow each other closely on the members and witnesses of one
// shard.
//
// Nothing in it gives up a guarantee of the mode, so no acknowledged write may be lost. The caller
// adds the expectations. It is a part of DrawScenario. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_FUZZ_DRAW_SYNC_RUN_H_
#define GOSSAMER_SIM_FUZZ_DRAW_SYNC_RUN_H_

#include <cstdint>

#include "core/base/time.h"
#include "sim/fuzz/classes.h"
#include "sim/fuzz/draw_scenario.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

Scenario DrawSyncRun(uint64_t seed, const ClassSet& on, const FuzzWishes& wishes);

// Says whether a write is committed before its client or the primary gives up, while nothing
// fails. Otherwise the mode promises no progress (scenarios/sync/slow_*.yaml).
bool CommitsInTime(const Scenario& scenario);

// Returns how long such a run goes on after its last item, so that sync_progress can judge it.
Duration SyncRunTail(const Scenario& scenario);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_DRAW_SYNC_RUN_H_
