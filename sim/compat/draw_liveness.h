// LivenessDraw of 0.3.0, and DutyDraw of 0.2.0.
#ifndef GOSSAMER_SIM_COMPAT_DRAW_LIVENESS_H_
#define GOSSAMER_SIM_COMPAT_DRAW_LIVENESS_H_

#include <cstdint>

#include "core/base/time.h"
#include "sim/fuzz/draw_cluster.h"
#include "sim/fuzz/shrink.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Both functions stop a minority of the primaries at `at`, if there are replicas, and expect them
// to be replaced.
class LivenessDraw {
 public:
  LivenessDraw(uint64_t /*seed*/, const FuzzWishes& /*wishes*/, Scenario* scenario)
      : s_(*scenario) {}

  void Draw(Duration at) { DrawReplacement(at); }
  void DrawReplacement(Duration at) {
    if (s_.replicas_per_shard == 0 || s_.shards < 3) return;
    TimelineItem& loss = s_.timeline.emplace_back();
    loss.at = at;
    loss.target.role = Target::Role::kPrimary;
    loss.target.count = (s_.shards - 1) / 2;
    Expectation& covered = s_.expect.emplace_back();
    covered.name = "covered";
    covered.after = at;
    covered.within = RecoveryBound(s_);
  }

 private:
  Scenario& s_;
};

using DutyDraw = LivenessDraw;
inline bool HasDuty(const Scenario& scenario) { return HasLivenessTest(scenario); }

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_DRAW_LIVENESS_H_
