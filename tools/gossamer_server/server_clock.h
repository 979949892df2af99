// These are the clocks of a running server, which the core is told and never reads. SOURCE:
// core/README.md, "Promises".
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_SERVER_CLOCK_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_SERVER_CLOCK_H_

#include <chrono>
#include <cstdint>
#include <ctime>

#include "core/base/time.h"

namespace gossamer::server {

inline int64_t ClockMicros(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return int64_t{time.tv_sec} * 1'000'000 + time.tv_nsec / 1000;
}

// Counts from an arbitrary point in the past. Unlike CLOCK_MONOTONIC, this clock runs while the
// machine is suspended, so a lease ends here no later than at the nodes that granted it.
inline Instant MonotonicNow() { return {ClockMicros(CLOCK_BOOTTIME)}; }

// Reads both clocks at one moment.
inline Now SampleClocks() { return {MonotonicNow(), WallTime{ClockMicros(CLOCK_REALTIME)}}; }

// Sets *now to `later`, unless another thread has set it to a later time already.
inline void AdvanceTime(const Now& later, Now* now) {
  if (later.mono > now->mono) *now = later;
}

// Returns how long a timer has to wait for `at`.
inline std::chrono::microseconds TimeUntil(Instant at) {
  return std::chrono::microseconds((at - MonotonicNow()).us);
}

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_SERVER_CLOCK_H_
