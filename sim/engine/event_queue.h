// The EventQueue holds the virtual clock and everything that is going to happen.
//
// Its actors may be dealt out to lanes. A lane is a queue with a clock of its own and the events
// for its actors; the whole queue still gives all of them in the total order of event.h.
//
// Thread safety: while nobody uses the whole queue, each lane may be used by a thread of its own.
// What it adds for another lane waits until that one calls Collect.
#ifndef GOSSAMER_SIM_ENGINE_EVENT_QUEUE_H_
#define GOSSAMER_SIM_ENGINE_EVENT_QUEUE_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "core/base/cache_line.h"
#include "core/base/time.h"
#include "sim/engine/agenda.h"
#include "sim/engine/event.h"

namespace gossamer::sim {

// A LaneAssignment maps each actor to a lane, the part of the queue that one thread works on.
// Without lanes there is only the whole queue.
struct LaneAssignment {
  size_t lanes = 0;
  std::vector<uint16_t> lane_of;  // by actor
  // Events of these kinds belong to no lane, as those for the world. No lane may add one.
  std::bitset<256> common_kinds;
};

class alignas(kCacheLineBytes) EventQueue {
 public:
  // Arm makes events of this kind; other kinds are the caller's.
  static constexpr uint8_t kTick = Agenda::kTick;

  // The actors are 0 .. actors-1, besides the world. REQUIRES: actors <= kMaxActors.
  explicit EventQueue(size_t actors, LaneAssignment deal = {});
  EventQueue(const EventQueue&) = delete;
  EventQueue& operator=(const EventQueue&) = delete;

  // Returns the time of the last event popped.
  Instant now() const { return now_; }
  // For what happens before the first event of a run or after its last one.
  void SetClock(Instant at) { now_ = at; }
  // Counts the events popped so far.
  uint64_t popped() const { return popped_; }

  // Draws the source's next number and makes the rank of an event for `destination`.
  uint64_t NextRank(uint32_t destination, uint32_t source) {
    return MakeRank(destination, source,
                    source == kWorldActor ? ++numbers_.back() : ++numbers_[source]);
  }
  // Adds an event whose rank is set. Times in the past are moved to now.
  void Push(TimedEvent event) {
    if (event.at < now_) event.at = now_;
    deal_.lanes == 0 ? agenda_.Push(event) : Route(event);
  }
  // Does the same with a rank for (destination, source).
  void Add(Instant at, uint32_t destination, uint32_t source, TimedEvent event) {
    event.at = at;
    event.rank = NextRank(destination, source);
    Push(event);
  }
  // Sets the tick of `actor`: an event of kind kTick from the actor to itself, with index = actor.
  void Arm(uint32_t actor, Instant at) {
    AgendaOf(actor).ticks().Arm(actor, at < now_ ? now_ : at, NextRank(actor, actor));
  }
  void Disarm(uint32_t actor) { AgendaOf(actor).ticks().Disarm(actor); }

  // Takes the first event and moves the clock to it. Returns false when none is left before `end`.
  bool Pop(TimedEvent* event, Instant end = kNever);
  // These are hints of what follows the last Pop: the event that comes after `events` others that
  // are no ticks, which the next call may move, and the actor that ticks after `ticks` others.
  const TimedEvent* Peek(size_t events) { return last_popped_->Peek(events, now_); }
  std::optional<uint32_t> PeekTick(size_t ticks) const { return last_popped_->ticks().Peek(ticks); }
  // Returns the time of the first event, or kNever.
  Instant NextTime() { return FirstAgenda().head().at; }

  size_t size() const;
  size_t memory_bytes() const;

  // ---- Lanes ----

  const LaneAssignment& deal() const { return deal_; }
  EventQueue& lane(size_t number) { return *lanes_[number]; }
  // Returns the events of a lane, or those of the whole queue that belong to no lane.
  Agenda& agenda() { return agenda_; }
  // Takes what other lanes have added for this one. REQUIRES: they add nothing meanwhile.
  void Collect();

 private:
  struct alignas(kCacheLineBytes) Outbox {
    std::vector<TimedEvent> events;
  };

  EventQueue(EventQueue* whole, size_t lane);
  Agenda& AgendaOf(uint32_t actor) {
    return lanes_.empty() ? agenda_ : lanes_[deal_.lane_of[actor]]->agenda_;
  }
  Agenda& FirstAgenda();
  void Route(const TimedEvent& event);

  LaneAssignment deal_;
  std::vector<std::unique_ptr<EventQueue>> lanes_;  // of the whole queue, as the next one
  std::vector<uint32_t> all_numbers_;
  std::span<uint32_t> numbers_ = all_numbers_;  // by source; the world's is last
  EventQueue* whole_ = nullptr;                 // of a lane, as the next two
  size_t lane_ = 0;
  std::vector<Outbox> outboxes_;  // by lane
  // Other threads read what stands above.
  alignas(kCacheLineBytes) Instant now_;
  uint64_t popped_ = 0;
  Agenda* last_popped_ = &agenda_;
  Agenda agenda_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_ENGINE_EVENT_QUEUE_H_
