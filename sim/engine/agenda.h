// An Agenda keeps events in the total order of event.h.
//
// It has three structures: a wheel for the actors' periodic ticks, a calendar for what is near
// (messages in flight), a heap for the rest. Thread safety: none.
#ifndef GOSSAMER_SIM_ENGINE_AGENDA_H_
#define GOSSAMER_SIM_ENGINE_AGENDA_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "sim/engine/calendar.h"
#include "sim/engine/event.h"
#include "sim/engine/event_heap.h"
#include "sim/engine/tick_wheel.h"

namespace gossamer::sim {

class Agenda {
 public:
  static constexpr uint8_t kTick = 0;

  explicit Agenda(size_t actors) : wheel_(actors) {}

  void Push(const TimedEvent& event) {
    if (!calendar_.Push(event)) heap_.Push(event);
  }
  TickWheel& ticks() { return wheel_; }
  // Undoes the Pop of `event`.
  void PutBack(const TimedEvent& event) {
    event.kind == kTick ? wheel_.Arm(event.index, event.at, event.rank) : Push(event);
  }

  // Returns the key of the first event, or {kNever, max}.
  EventKey head() {
    const EventKey timer = std::min(wheel_.head(), heap_.head());
    return std::min(timer, calendar_.head(timer.at));
  }
  // Takes the first event, if it comes before `end`.
  bool Pop(Instant end, TimedEvent* event) {
    const EventKey tick = wheel_.head();
    const EventKey timer = heap_.head();
    const EventKey message = calendar_.head(std::min({tick.at, timer.at, end}));
    if (std::min({message.at, tick.at, timer.at}) >= end) return false;
    if (message < tick && message < timer) {
      *event = calendar_.Pop();
    } else if (tick < timer) {
      *event = {.at = tick.at, .rank = tick.rank, .index = wheel_.Pop(), .kind = kTick};
    } else {
      *event = heap_.Pop();
    }
    return true;
  }
  // Returns a near event that comes after `events` others or a few more, or null. It is a hint.
  const TimedEvent* Peek(size_t events, Instant now) { return calendar_.Peek(events, now); }

  size_t size() const { return calendar_.size() + wheel_.size() + heap_.size(); }
  size_t memory_bytes() const {
    return calendar_.memory_bytes() + wheel_.memory_bytes() + heap_.memory_bytes();
  }

 private:
  Calendar calendar_;
  TickWheel wheel_;
  EventHeap heap_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_ENGINE_AGENDA_H_
