#include "sim/node/scheduler.h"

#include <algorithm>
#include <utility>

namespace gossamer::sim {

void Scheduler::At(Instant at, Task task) {
  if (instant_ && at <= now()) return immediate_.push_back(std::move(task));
  if (std::max(at, now()) < Instant{}) {
    before_start_.emplace(std::max(at, now()), std::move(task));
    return;
  }
  if (free_.empty()) {
    free_.push_back(static_cast<uint32_t>(tasks_.size()));
    tasks_.emplace_back();
  }
  const uint32_t index = free_.back();
  free_.pop_back();
  tasks_[index] = std::move(task);
  queue_.Add(at, kWorldActor, kWorldActor, {.index = index, .kind = kind_});
}

void Scheduler::Handle(const TimedEvent& event) {
  const Task task = std::move(tasks_[event.index]);
  free_.push_back(event.index);
  task();
}

void Scheduler::Instantly(absl::FunctionRef<void()> begin) {
  instant_ = true;
  begin();
  while (!immediate_.empty()) {
    const Task task = std::move(immediate_.front());
    immediate_.pop_front();
    task();
  }
  instant_ = false;
}

void Scheduler::RunBeforeStart(Duration length, absl::FunctionRef<void()> begin) {
  queue_.SetClock(Instant{} - length);
  begin();
  while (!before_start_.empty()) {
    const auto next = before_start_.extract(before_start_.begin());
    queue_.SetClock(next.key());
    next.mapped()();
  }
  queue_.SetClock({});
}

void Scheduler::RunAfterEnd(Duration limit, absl::FunctionRef<bool()> done) {
  const Instant end = now();
  for (TimedEvent event; !done() && queue_.Pop(&event, end + limit);) {
    if (event.kind == kind_) Handle(event);
  }
  queue_.SetClock(end);
}

}  // namespace gossamer::sim
