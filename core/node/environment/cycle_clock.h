// A CycleClock converts between Clock::Ticks and time. It learns the rate of the ticks from the
// clock. Thread safety: that of the clock.
#ifndef GOSSAMER_CORE_NODE_ENVIRONMENT_CYCLE_CLOCK_H_
#define GOSSAMER_CORE_NODE_ENVIRONMENT_CYCLE_CLOCK_H_

#include <algorithm>
#include <cstdint>

#include "core/base/time.h"
#include "core/node/environment/clock.h"

namespace gossamer::server {

class CycleClock {
 public:
  // The clock outlives this.
  explicit CycleClock(Clock* clock) : clock_(*clock), began_(clock->Read().mono), first_(Ticks()) {}

  uint64_t Ticks() const { return clock_.Ticks(); }

  // To be called now and then. It reads both clocks itself, one right after the other: a time that
  // its caller took earlier would make the counter look fast.
  void Adjust() {
    const int64_t us = (clock_.Read().mono - began_).us;
    if (us < 1000) return;
    const unsigned __int128 ticks = Ticks() - first_;
    per_ms_ =
        std::max<uint64_t>(static_cast<uint64_t>(ticks * 1000 / static_cast<uint64_t>(us)), 1);
    scaled_ns_ = (uint64_t{1'000'000} << kScaleBits) / per_ms_;
  }
  uint64_t TicksOf(Duration time) const { return static_cast<uint64_t>(time.us) * per_ms_ / 1000; }
  // Costs a multiplication. Times above half an hour come out as half an hour.
  uint64_t NanosOf(uint64_t ticks) const {
    constexpr uint64_t kMaxTicks = uint64_t{1} << 43;
    return std::min(ticks, kMaxTicks) * scaled_ns_ >> kScaleBits;
  }
  int64_t MicrosOf(uint64_t ticks) const { return static_cast<int64_t>(ticks * 1000 / per_ms_); }

 private:
  static constexpr int kScaleBits = 20;

  Clock& clock_;
  Instant began_;
  uint64_t first_;
  uint64_t per_ms_ = 2'000'000;
  uint64_t scaled_ns_ = uint64_t{1} << (kScaleBits - 1);  // nanoseconds per tick, fixed-point
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_ENVIRONMENT_CYCLE_CLOCK_H_
