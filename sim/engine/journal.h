// A Journal keeps the trace of one lane for a short while, so that the records of all lanes can be
// added to the run's trace in the total order of events. Thread safety: none.
#ifndef GOSSAMER_SIM_ENGINE_JOURNAL_H_
#define GOSSAMER_SIM_ENGINE_JOURNAL_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "core/base/time.h"
#include "sim/engine/event.h"
#include "sim/engine/trace.h"

namespace gossamer::sim {

class Journal final : public TraceSink {
 public:
  // The maximum time span of a journal's events.
  static constexpr Duration kLongest = Millis(1);

  // Forgets all. No event is earlier than `start` from now on.
  void Begin(Instant start) {
    start_ = start;
    entries_.clear();
  }
  // Attributes the following records to `event`.
  void Enter(const TimedEvent& event) { place_ = PlaceOf(event, start_); }
  void OnRecord(const TraceRecord& record) override {
    entries_.push_back({place_, record.tag, record.who, record.what});
  }

 private:
  friend class JournalMerge;
  struct Entry {
    uint32_t place = 0;
    TraceTag tag = TraceTag::kDelivery;
    uint64_t who = 0;
    uint64_t what = 0;
  };

  // Events of different lanes are ordered by time and destination alone.
  static uint32_t PlaceOf(const TimedEvent& event, Instant start) {
    return static_cast<uint32_t>((event.at - start).us) << 16 | event.destination();
  }

  Instant start_;
  uint32_t place_ = 0;
  std::vector<Entry> entries_;
};

// Adds the records of journals that began at one instant to a trace.
class JournalMerge {
 public:
  explicit JournalMerge(Trace* trace) : trace_(trace) {}

  // The journal stays as it is until Finish.
  void Add(const Journal& journal);
  // Adds the records that precede `event`, which is in no journal, including all those for its
  // destination at the same instant.
  void AddBefore(const TimedEvent& event) { AddUpTo(Journal::PlaceOf(event, start_)); }
  void Finish() { AddUpTo(UINT32_MAX); }

 private:
  void AddUpTo(uint32_t place);

  Trace* trace_;
  Instant start_;
  std::vector<std::span<const Journal::Entry>> left_;  // none is empty
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_ENGINE_JOURNAL_H_
