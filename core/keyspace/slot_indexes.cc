#include "core/keyspace/slot_indexes.h"

namespace gossamer {

Entry* SlotIndexes::Random(const SlotSet& excluded, Rng* rng) const {
  if (size_ == 0) return nullptr;
  constexpr int kTries = 16;
  for (int tries = 0; tries < kTries; ++tries) {
    uint64_t rank = rng->Below(size_);
    uint32_t group = 0;
    for (; rank >= group_sizes_[group]; ++group) rank -= group_sizes_[group];
    auto slot = static_cast<Slot>(group * kGroupSlots);
    for (; rank >= indexes_[slot].size(); ++slot) rank -= indexes_[slot].size();
    if (!excluded.test(slot)) return indexes_[slot].Random(rng);
  }
  // Most entries are in excluded slots.
  uint64_t included = size_;
  excluded.ForEach([&](Slot slot) { included -= indexes_[slot].size(); });
  if (included == 0) return nullptr;
  uint64_t rank = rng->Below(included);
  for (Slot slot = 0;; ++slot) {
    if (excluded.test(slot)) continue;
    if (rank < indexes_[slot].size()) return indexes_[slot].Random(rng);
    rank -= indexes_[slot].size();
  }
}

}  // namespace gossamer
