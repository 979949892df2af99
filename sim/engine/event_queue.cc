#include "sim/engine/event_queue.h"

#include <utility>

#include "core/base/check.h"

namespace gossamer::sim {

EventQueue::EventQueue(size_t actors, LaneAssignment deal)
    : deal_(std::move(deal)), all_numbers_(actors + 1), agenda_(actors) {
  GOSSAMER_CHECK(actors <= kMaxActors);
  for (size_t i = 0; i < deal_.lanes; ++i) lanes_.emplace_back(new EventQueue(this, i));
}

EventQueue::EventQueue(EventQueue* whole, size_t lane)
    : deal_(whole->deal_),
      numbers_(whole->numbers_),
      whole_(whole),
      lane_(lane),
      outboxes_(deal_.lanes),
      agenda_(deal_.lane_of.size()) {}

void EventQueue::Route(const TimedEvent& event) {
  const bool common = event.destination() == kWorldActor || deal_.common_kinds[event.kind];
  if (whole_ == nullptr) return (common ? agenda_ : AgendaOf(event.destination())).Push(event);
  GOSSAMER_CHECK(!common);
  const size_t lane = deal_.lane_of[event.destination()];
  lane == lane_ ? agenda_.Push(event) : outboxes_[lane].events.push_back(event);
}

void EventQueue::Collect() {
  for (const auto& other : whole_->lanes_) {
    std::vector<TimedEvent>& events = other->outboxes_[lane_].events;
    for (const TimedEvent& event : events) {
      GOSSAMER_CHECK(event.at > now_);
      agenda_.Push(event);
    }
    events.clear();
  }
}

Agenda& EventQueue::FirstAgenda() {
  Agenda* first = &agenda_;
  EventKey least = agenda_.head();
  for (const auto& lane : lanes_) {
    const EventKey head = lane->agenda_.head();
    if (!(head < least)) continue;
    least = head;
    first = &lane->agenda_;
  }
  return *first;
}

bool EventQueue::Pop(TimedEvent* event, Instant end) {
  if (!lanes_.empty()) last_popped_ = &FirstAgenda();
  if (!last_popped_->Pop(end, event)) return false;
  now_ = event->at;
  ++popped_;
  return true;
}

size_t EventQueue::size() const {
  size_t events = agenda_.size();
  for (const auto& lane : lanes_) events += lane->agenda_.size();
  return events;
}

size_t EventQueue::memory_bytes() const {
  size_t bytes = agenda_.memory_bytes();
  for (const auto& lane : lanes_) bytes += lane->agenda_.memory_bytes();
  return bytes;
}

}  // namespace gossamer::sim
