// The LivenessDraw of 0.2.0 and 0.3.0. The generator now leaves time limits to the invariant
// `promptness`, so each test of this adapter is a loss of primaries.
#ifndef GOSSAMER_SIM_COMPAT_DRAW_LIVENESS_H_
#define GOSSAMER_SIM_COMPAT_DRAW_LIVENESS_H_

#include <algorithm>
#include <cstdint>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/cluster/settings/options.h"
#include "sim/fuzz/draw_cluster.h"
#include "sim/fuzz/shrink.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class LivenessDraw {
 public:
  // `scenario` has its cluster, and must outlive this.
  LivenessDraw(uint64_t seed, const FuzzWishes& /*wishes*/, Scenario* scenario)
      : rng_(seed, "fuzz-duty"), s_(*scenario) {}

  // Adds a liveness test to a scenario without other incidents, at `at`.
  void Draw(Duration at) { DrawReplacement(at); }

  // Kills a minority of the primaries at `at`, and expects every slot to be served again in time.
  // Primaries without replicas restart.
  void DrawReplacement(Duration at) {
    TimelineItem& loss = s_.timeline.emplace_back();
    loss.at = Millis(at.ms());
    loss.fault = FaultKind::kKill;
    loss.target.role = Target::Role::kPrimary;
    loss.target.count = rng_.Between(1, std::max<int64_t>((s_.shards - 1) / 2, 1));
    if (s_.replicas_per_shard == 0 || s_.shards < 3) loss.length = Seconds(1);
    Expectation& covered = s_.expect.emplace_back();
    covered.name = "covered";
    covered.after = loss.at;
    covered.within = RecoveryBound(s_);
  }

 private:
  Rng rng_;
  Scenario& s_;
};

using DutyDraw = LivenessDraw;
inline bool HasDuty(const Scenario& scenario) { return HasLivenessTest(scenario); }

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_DRAW_LIVENESS_H_
