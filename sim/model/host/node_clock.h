// NodeClock is a node's monotonic clock and wall clock, as offsets from the virtual clock.
//
// Thread safety: a value. Errors: none.
#ifndef GOSSAMER_SIM_MODEL_HOST_NODE_CLOCK_H_
#define GOSSAMER_SIM_MODEL_HOST_NODE_CLOCK_H_

#include <algorithm>

#include "core/base/time.h"
#include "sim/node/clock_drift.h"

namespace gossamer::sim {

struct NodeClock {
  // Returns what both clocks show at the virtual instant `now`.
  Now ClocksAt(Instant now) const {
    return {now + mono_offset + MonotonicGainAt(now), WallTime{(now + WallOffsetAt(now)).us}};
  }

  // Returns the wall clock minus the virtual clock.
  Duration WallOffsetAt(Instant now) const {
    return wall_offset + ClockGain(now - drift_since, wall_drift);
  }

  // Returns what the monotonic clock has gained by drift; negative if it has lost time.
  Duration MonotonicGainAt(Instant now) const {
    return mono_gain + ClockGain(now - mono_drift_since, mono_drift);
  }

  // Returns the virtual instant at which the monotonic clock shows `mono`, if it keeps its rate;
  // kNever if it stops before that.
  Instant WhenMonotonicShows(Instant mono, Instant now) const {
    if (mono_drift.us == 0) return mono - (mono_offset + mono_gain);
    return WhenClockHasRun(now, mono - ClocksAt(now).mono, mono_drift);
  }

  // Makes the monotonic clock gain `drift` more per second from `now` on. It never runs backwards.
  void DriftMonotonic(Instant now, Duration drift) {
    mono_gain = MonotonicGainAt(now);
    mono_drift_since = now;
    mono_drift_sum += drift;
    mono_drift = std::max(mono_drift_sum, Seconds(-1));
  }

  // Steps the wall clock by `offset`, and makes it gain `drift` more per second from `now` on.
  void SkewClock(Instant now, Duration offset, Duration drift) {
    wall_offset = WallOffsetAt(now) + offset;
    wall_drift += drift;
    drift_since = now;
  }

  Duration mono_offset;     // the monotonic clock minus the virtual clock, without drift
  Duration mono_gain;       // by drift, at `mono_drift_since`
  Duration mono_drift;      // what the monotonic clock gains per second; -1 s: it is stopped
  Duration mono_drift_sum;  // of all faults in force
  Instant mono_drift_since;
  Duration wall_offset;  // the wall clock minus the virtual clock, at `drift_since`
  Duration wall_drift;   // what the wall clock gains per second
  Instant drift_since;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_NODE_CLOCK_H_
