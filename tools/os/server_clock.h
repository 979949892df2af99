// These are the clocks of a running server, which the core is told and never reads. SOURCE:
// core/README.md, "Guarantees".
#ifndef GOSSAMER_TOOLS_OS_SERVER_CLOCK_H_
#define GOSSAMER_TOOLS_OS_SERVER_CLOCK_H_

#include <chrono>
#include <cstdint>
#include <ctime>
#include <thread>

#include "core/base/time.h"
#include "core/node/environment/clock.h"

#if defined(__x86_64__)
#include <x86intrin.h>
#endif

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

// Returns how long a timer has to wait for `at`.
inline std::chrono::microseconds TimeUntil(Instant at) {
  return std::chrono::microseconds((at - MonotonicNow()).us);
}

class SystemClock final : public Clock {
 public:
  Now Read() override { return SampleClocks(); }
  // Reads the processor's own counter, which fences nothing.
  uint64_t Ticks() override {
#if defined(__x86_64__)
    return __rdtsc();
#elif defined(__aarch64__)
    uint64_t ticks;
    asm volatile("mrs %0, cntvct_el0" : "=r"(ticks));
    return ticks;
#else
    return static_cast<uint64_t>(std::chrono::steady_clock::now().time_since_epoch() /
                                 std::chrono::nanoseconds(1));
#endif
  }
  bool SliceExpired(Instant end) override { return MonotonicNow() >= end; }
  void Sleep(Duration time) override {
    std::this_thread::sleep_for(std::chrono::microseconds(time.us));
  }
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_OS_SERVER_CLOCK_H_
