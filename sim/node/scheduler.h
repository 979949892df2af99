// A Scheduler runs functions at instants of the virtual clock, for the simulated data plane.
// Functions for one instant run in the order in which they were added. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_SCHEDULER_H_
#define GOSSAMER_SIM_NODE_SCHEDULER_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/base/time.h"
#include "sim/engine/event_queue.h"

namespace gossamer::sim {

class Scheduler {
 public:
  using Task = std::function<void()>;

  // It adds events of `kind` to the queue, which outlives it.
  Scheduler(EventQueue* queue, uint8_t kind) : queue_(*queue), kind_(kind) {}

  Instant now() const { return queue_.now(); }
  void At(Instant at, Task task);
  // Runs the task of an event that it has added.
  void Handle(const TimedEvent& event);

  // Calls `begin`, and runs all that follows from it without delay. Meanwhile the network and the
  // disks take no time. That is for what has happened before a run begins.
  void Instantly(absl::FunctionRef<void()> begin);
  bool instant() const { return instant_; }

  // Calls `begin` at `length` before time zero, and runs the tasks that are due until then.
  // REQUIRES: no event was popped.
  void RunBeforeStart(Duration length, absl::FunctionRef<void()> begin);
  // Runs tasks until `done` or for `limit`, discards all other events, and sets the clock back.
  void RunAfterEnd(Duration limit, absl::FunctionRef<bool()> done);

 private:
  EventQueue& queue_;
  const uint8_t kind_;
  std::vector<Task> tasks_;
  std::vector<uint32_t> free_;
  std::deque<Task> immediate_;
  std::multimap<Instant, Task> before_start_;
  bool instant_ = false;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_SCHEDULER_H_
