// Arithmetic for a clock that gains `drift` in each second, which is -1 s for one that is stopped.
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_NODE_CLOCK_DRIFT_H_
#define GOSSAMER_SIM_NODE_CLOCK_DRIFT_H_

#include <algorithm>
#include <cstdint>

#include "core/base/time.h"

namespace gossamer::sim {

// Returns what the clock gains while `elapsed` passes.
inline Duration ClockGain(Duration elapsed, Duration drift) {
  if (drift.us == 0) return {};
  // Whole seconds are multiplied separately, so that long runs do not overflow.
  return Micros(elapsed.us / 1'000'000 * drift.us + elapsed.us % 1'000'000 * drift.us / 1'000'000);
}

// Returns when the clock has advanced by `length` since `now`, rounded up; kNever if it is stopped.
// `length` is capped at about 50 days.
inline Instant WhenClockHasRun(Instant now, Duration length, Duration drift) {
  constexpr int64_t kLongestUs = int64_t{1} << 42;
  const int64_t us_per_second = 1'000'000 + drift.us;
  if (length.us <= 0) return now;
  if (us_per_second <= 0) return kNever;
  return now + Micros((std::min(length.us, kLongestUs) + 1) * 1'000'000 / us_per_second + 1);
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_CLOCK_DRIFT_H_
