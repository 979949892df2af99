#include "sim/engine/calendar.h"

#include <algorithm>
#include <utility>

#include "core/base/cache_line.h"

namespace gossamer::sim {

Calendar::Calendar() { first_.fill(kNil); }

bool Calendar::Push(const TimedEvent& event) {
  const int64_t number = event.at.us >> kBucketBits;
  if (number <= cursor_ || number - cursor_ >= kBuckets) return false;
  const auto bucket = static_cast<uint32_t>(number) & (kBuckets - 1);
  uint32_t& first = first_[bucket];
  if (first == kNil || ChunkAt(first).size == ChunkAt(first).events.size()) {
    if (free_ == kNil) {
      if (chunks_ % kChunksPerBlock == 0) pool_.push_back(std::make_unique<Block>());
      free_ = chunks_++;
    }
    const uint32_t fresh = free_;
    free_ = std::exchange(ChunkAt(fresh).next, first);
    first = fresh;
    occupied_.Add(bucket);
    next_ = std::min(next_, number);
  }
  Chunk& chunk = ChunkAt(first);
  chunk.events[chunk.size++] = event;
  ++closed_;
  return true;
}

void Calendar::OpenNext() {
  cursor_ = next_;
  const auto bucket = static_cast<uint32_t>(cursor_) & (kBuckets - 1);
  occupied_.Remove(bucket);
  open_.erase(open_.begin(), open_.begin() + static_cast<std::ptrdiff_t>(std::exchange(at_, 0)));
  const size_t sorted = open_.size();
  for (uint32_t& first = first_[bucket]; first != kNil;) {
    Chunk& chunk = ChunkAt(first);
    if (chunk.next != kNil) PrefetchBytes(&ChunkAt(chunk.next), sizeof(Chunk));
    open_.insert(open_.end(), chunk.events.begin(), chunk.events.begin() + chunk.size);
    chunk.size = 0;
    const uint32_t next = std::exchange(chunk.next, free_);
    free_ = std::exchange(first, next);
  }
  closed_ -= open_.size() - sorted;
  next_ = closed_ == 0 ? INT64_MAX : occupied_.After(cursor_);
  if (open_.size() == sorted + 1) return;
  std::sort(open_.begin() + static_cast<std::ptrdiff_t>(sorted), open_.end(),
            [](const TimedEvent& a, const TimedEvent& b) { return KeyOf(a) < KeyOf(b); });
}

}  // namespace gossamer::sim
