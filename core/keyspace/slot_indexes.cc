#include "core/keyspace/slot_indexes.h"

#include <algorithm>

namespace gossamer {

void SlotIndexes::Allocate(Group* group) const {
  group->indexes = std::vector<Index>(std::min(slots_, kGroupSlots));
}

uint32_t SlotIndexes::NextUsedSlot(uint32_t from) const {
  for (uint32_t first = from - from % kGroupSlots; first < slots_; first += kGroupSlots) {
    const Group& group = groups_[first / kGroupSlots];
    if (group.size == 0) continue;
    for (uint32_t i = std::max(first, from) - first; i < group.indexes.size(); ++i) {
      if (group.indexes[i].size() != 0) return first + i;
    }
  }
  return slots_;
}

Entry* SlotIndexes::Random(const SlotSet& excluded, Rng* rng) const {
  if (size_ == 0) return nullptr;
  constexpr int kTries = 16;
  for (int tries = 0; tries < kTries; ++tries) {
    uint64_t rank = rng->Below(size_);
    uint32_t group = 0;
    for (; rank >= groups_[group].size; ++group) rank -= groups_[group].size;
    auto slot = static_cast<Slot>(group * kGroupSlots);
    for (; rank >= (*this)[slot].size(); ++slot) rank -= (*this)[slot].size();
    if (!excluded.test(slot)) return (*this)[slot].Random(rng);
  }
  // Most entries are in excluded slots.
  uint64_t included = size_;
  excluded.ForEach([&](Slot slot) { included -= (*this)[slot].size(); });
  if (included == 0) return nullptr;
  uint64_t rank = rng->Below(included);
  for (Slot slot = 0;; ++slot) {
    if (excluded.test(slot)) continue;
    if (rank < (*this)[slot].size()) return (*this)[slot].Random(rng);
    rank -= (*this)[slot].size();
  }
}

}  // namespace gossamer
