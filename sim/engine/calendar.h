// A Calendar keeps near events in buckets of 64 µs over a window of 262 ms, for messages in flight.
//
// An event goes into its bucket's list unsorted; a bucket is sorted when its turn comes. Events
// outside the window, or for a bucket that is open already, are not taken: they belong in a heap.
// Memory is reused, so that a steady run allocates nothing. Thread safety: none.
#ifndef GOSSAMER_SIM_ENGINE_CALENDAR_H_
#define GOSSAMER_SIM_ENGINE_CALENDAR_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "sim/engine/bucket_set.h"
#include "sim/engine/event.h"

namespace gossamer::sim {

class Calendar {
 public:
  static constexpr int kBucketBits = 6;
  static constexpr uint32_t kBuckets = 4096;

  Calendar();

  // Returns false, and keeps nothing, when the event is outside the window.
  bool Push(const TimedEvent& event);
  // Returns the key of the first event, or {kNever, max} when there is none. It may say so too when
  // the first one is later than `until`: a bucket that is opened early takes nothing any more.
  EventKey head(Instant until) {
    if (at_ == open_.size()) {
      if (next_ > until.us >> kBucketBits) return {};
      OpenNext();
    }
    return KeyOf(open_[at_]);
  }
  // REQUIRES: head() was called since the last Pop, and there is one.
  TimedEvent Pop() { return open_[at_++]; }
  // Returns the event that comes after `events` others, if that is soon after `now`; else null. The
  // next call may move it.
  const TimedEvent* Peek(size_t events, Instant now) {
    while (at_ + events >= open_.size()) {
      if (next_ > (now.us >> kBucketBits) + kBucketsAhead) return nullptr;
      OpenNext();
    }
    return &open_[at_ + events];
  }

  size_t size() const { return closed_ + (open_.size() - at_); }
  size_t memory_bytes() const {
    return pool_.size() * sizeof(Block) + open_.capacity() * sizeof(TimedEvent) + sizeof(*this);
  }

 private:
  static constexpr uint32_t kNil = 0xffffffff;
  // Few messages that are sent from now on arrive within so many buckets.
  static constexpr int64_t kBucketsAhead = 3;
  // A list of single events would wait for memory at each step.
  struct Chunk {
    uint32_t next = kNil;
    uint32_t size = 0;
    std::array<TimedEvent, 15> events;
  };

  // The pool grows by blocks, since moving it would need twice its memory at the peak of a storm.
  static constexpr uint32_t kChunksPerBlock = 32;
  using Block = std::array<Chunk, kChunksPerBlock>;

  Chunk& ChunkAt(uint32_t index) {
    return (*pool_[index / kChunksPerBlock])[index % kChunksPerBlock];
  }
  // REQUIRES: closed_ > 0.
  void OpenNext();

  int64_t cursor_ = -1;           // number of the last bucket that was opened
  int64_t next_ = INT64_MAX;      // that of the first one behind it that has events
  std::vector<TimedEvent> open_;  // sorted
  size_t at_ = 0;                 // first of open_ that was not taken
  size_t closed_ = 0;             // events in buckets
  std::vector<std::unique_ptr<Block>> pool_;
  uint32_t chunks_ = 0;  // of the pool that have been used
  uint32_t free_ = kNil;
  std::array<uint32_t, kBuckets> first_;
  BucketSet<kBuckets> occupied_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_ENGINE_CALENDAR_H_
