#include "sim/engine/journal.h"

#include <algorithm>

#include "core/base/cache_line.h"

namespace gossamer::sim {

void JournalMerge::Add(const Journal& journal) {
  if (journal.entries_.empty()) return;
  start_ = journal.start_;
  left_.emplace_back(journal.entries_);
}

void JournalMerge::AddUpTo(uint32_t place) {
  // Another processor has written the entries.
  constexpr size_t kEntriesAhead = 32;
  while (!left_.empty()) {
    const auto first = std::ranges::min_element(
        left_, {}, [](std::span<const Journal::Entry> entries) { return entries[0].place; });
    const uint32_t next = first->front().place;
    if (next > place) return;
    const Instant at = start_ + Micros(next >> 16);
    for (; !first->empty() && first->front().place == next; *first = first->subspan(1)) {
      if (first->size() > kEntriesAhead) PrefetchLine(&(*first)[kEntriesAhead]);
      trace_->Record(first->front().tag, at, first->front().who, first->front().what);
    }
    if (first->empty()) left_.erase(first);
  }
}

}  // namespace gossamer::sim
