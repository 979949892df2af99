// DrawSyncContest() invents a short run in which the members of one synchronous shard compete to be
// its primary. The cluster bus is usually blocked, so that gossip settles nothing and only the
// record keeps them apart. Partitions change in rounds, many of which end within the few round
// trips that an election, a change of the committee or a handover of slots takes.
//
// No acknowledged write may be lost. The caller adds the expectations. It is a part of
// DrawScenario. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_FUZZ_DRAW_SYNC_CONTEST_H_
#define GOSSAMER_SIM_FUZZ_DRAW_SYNC_CONTEST_H_

#include <cstdint>
#include <optional>

#include "sim/fuzz/draw_scenario.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Requests per second in the contests that look for stale reads.
inline constexpr int64_t kContestReadRate = 3000;

// Returns nothing if the drawn cluster has a size that is not wished for.
std::optional<Scenario> DrawSyncContest(uint64_t seed, const FuzzWishes& wishes);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_DRAW_SYNC_CONTEST_H_
