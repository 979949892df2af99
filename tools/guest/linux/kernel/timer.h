// A Timer is what alarm, timer_create and timerfd_create set. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_TIMER_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_TIMER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "core/base/time.h"
#include "sim/node/scheduler.h"
#include "tools/guest/linux/kernel/file.h"

namespace gossamer::guest {

class Timer {
 public:
  // `scheduler` outlives it. After a call of `on_expiry`, the next needs a call of TakeExpiries.
  Timer(sim::Scheduler* scheduler, bool wall_clock, std::function<void(Timer*)> on_expiry)
      : scheduler_(*scheduler), wall_clock_(wall_clock), on_expiry_(std::move(on_expiry)) {}
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;

  // Says by which clock an absolute time is meant.
  bool wall_clock() const { return wall_clock_; }
  Duration interval() const { return interval_; }
  Instant deadline() const { return deadline_; }
  bool has_expired() const { return deadline_ <= scheduler_.now(); }
  // Returns the time to the next expiry, or zero if there is none.
  Duration Remaining() const;

  // kNever stops it, and a zero interval has it expire once.
  void Set(Instant deadline, Duration interval);
  // Returns how often it has expired since the last call or Set.
  int64_t TakeExpiries();

 private:
  sim::Scheduler& scheduler_;
  const bool wall_clock_;
  const std::function<void(Timer*)> on_expiry_;
  Instant deadline_ = kNever;
  Duration interval_;
  std::shared_ptr<Timer*> setting_;  // the scheduler's task is void without it
};

// The file of timerfd_create.
class TimerFile final : public File {
 public:
  TimerFile(sim::Scheduler* scheduler, bool wall_clock, Wake wake)
      : File(std::move(wake)), timer(scheduler, wall_clock, [this](Timer*) { Changed(); }) {}

  uint32_t Ready() const override { return timer.has_expired() ? uint32_t{EPOLLIN} : 0; }
  Instant due_at() const override { return timer.has_expired() ? kNever : timer.deadline(); }
  int64_t Read(size_t bytes, std::string* to) override;
  // The copy is not set.
  FilePtr Copy(FileCopies* copies) const override;

  Timer timer;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_TIMER_H_
