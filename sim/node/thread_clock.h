// A ThreadClock is the time of one simulated data thread.
//
// Commands take no time, but waiting for a disk, a peer or a slice of background work moves this
// clock ahead of the virtual one. The thread is busy until the virtual clock has caught up, and
// what it sends leaves then. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_THREAD_CLOCK_H_
#define GOSSAMER_SIM_NODE_THREAD_CLOCK_H_

#include <algorithm>
#include <cstdint>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/node/environment/clock.h"
#include "sim/node/clock_drift.h"
#include "sim/node/scheduler.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

class ThreadClock final : public server::Clock {
 public:
  // The pointers outlive it.
  ThreadClock(uint32_t node, const Servers* servers, const Scheduler* scheduler, Rng* rng)
      : node_(node), servers_(*servers), scheduler_(*scheduler), rng_(*rng) {}

  // Returns the thread's time on the scale of the virtual clock.
  Instant time() const { return std::max(time_, scheduler_.now()); }
  void WaitUntil(Instant end) {
    if (!scheduler_.instant()) time_ = std::max(time_, end);
  }
  // Converts from the node's monotonic clock to the virtual one, and back.
  Instant ToVirtual(Instant mono) const { return mono - Offset(); }
  Instant ToMonotonic(Instant at) const { return at + Offset(); }
  // Returns when a timer for `mono` fires, if the clock keeps its rate; kNever if it is stopped.
  Instant WhenDue(Instant mono) {
    const Duration drift = servers_.MonotonicDrift(node_);
    if (drift.us == 0 || mono == kNever) return ToVirtual(mono);
    return WhenClockHasRun(time(), mono - Read().mono, drift);
  }

  Now Read() override {
    const Now now = servers_.NowOf(node_);
    const Duration ahead = time() - scheduler_.now();
    // A slow clock gains less than `ahead` until the virtual clock has caught up.
    latest_ = std::max(latest_, now.mono + ahead);
    return {latest_, now.wall + ahead};
  }
  // At the rate that a CycleClock assumes at first.
  uint64_t Ticks() override { return static_cast<uint64_t>(time().us) * 2000; }
  bool SliceExpired(Instant end) override {
    constexpr uint64_t kLongestStepUs = 400;
    Sleep(Micros(1 + static_cast<int64_t>(rng_.Below(kLongestStepUs))));
    return Read().mono >= end;
  }
  void Sleep(Duration length) override { WaitUntil(time() + length); }

 private:
  Duration Offset() const { return servers_.NowOf(node_).mono - scheduler_.now(); }

  const uint32_t node_;
  const Servers& servers_;
  const Scheduler& scheduler_;
  Rng& rng_;
  Instant time_;
  Instant latest_{kLongAgo};  // the latest time that Read has returned
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_THREAD_CLOCK_H_
