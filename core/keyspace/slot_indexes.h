// SlotIndexes are a set of entries with an Index for each slot. They count the entries of groups of
// slots, so that a random entry is found quickly however the entries are distributed. A group gets
// its indexes with its first entry, so a keyspace with few keys is cheap to create and to destroy.
// Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_SLOT_INDEXES_H_
#define GOSSAMER_CORE_KEYSPACE_SLOT_INDEXES_H_

#include <cstdint>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "core/base/sip_hash.h"
#include "core/keyspace/index.h"
#include "core/slots/slot_set.h"

namespace gossamer {

class SlotIndexes {
 public:
  explicit SlotIndexes(uint32_t slots = 0)
      : groups_((slots + kGroupSlots - 1) / kGroupSlots), slots_(slots) {}

  uint32_t slots() const { return slots_; }
  uint64_t size() const { return size_; }
  const Index& operator[](Slot slot) const {
    const std::vector<Index>& indexes = groups_[slot / kGroupSlots].indexes;
    return indexes.empty() ? empty_ : indexes[slot % kGroupSlots];
  }
  // Returns the first slot from `from` on that has an entry, or slots() if there is none.
  uint32_t NextUsedSlot(uint32_t from) const;

  // These do what the functions of Index do. `hash` is the KeyedHash of the key with `seed`.
  void Insert(Slot slot, Entry* entry, uint64_t hash, uint64_t seed) {
    Group& group = groups_[slot / kGroupSlots];
    if (group.indexes.empty()) Allocate(&group);
    at(slot).Insert(entry, hash, seed, KeyedHash);
    ++group.size;
    ++size_;
  }
  void Replace(Slot slot, const Entry* old, Entry* now, uint64_t hash) {
    at(slot).Replace(old, now, hash);
  }
  void Erase(Slot slot, const Entry* entry, uint64_t hash) {
    at(slot).Erase(entry, hash);
    Uncount(slot, 1);
  }
  void Defragment(Slot slot, uint64_t position, Relocator* relocator) {
    if ((*this)[slot].size() != 0) at(slot).Defragment(position, relocator);
  }
  // Removes the entries of a slot, and returns them.
  Index Take(Slot slot) {
    if (groups_[slot / kGroupSlots].indexes.empty()) return {};
    Uncount(slot, at(slot).size());
    return std::exchange(at(slot), {});
  }

  // Returns a uniformly random entry outside of the `excluded` slots, or null if there is none.
  Entry* Random(const SlotSet& excluded, Rng* rng) const;

 private:
  static constexpr uint32_t kGroupSlots = 128;

  struct Group {
    std::vector<Index> indexes;  // empty until one of the slots has had an entry
    uint64_t size = 0;
  };

  void Allocate(Group* group) const;
  // REQUIRES: the slot's group has its indexes.
  Index& at(Slot slot) { return groups_[slot / kGroupSlots].indexes[slot % kGroupSlots]; }
  void Uncount(Slot slot, uint64_t entries) {
    groups_[slot / kGroupSlots].size -= entries;
    size_ -= entries;
  }

  std::vector<Group> groups_;
  uint64_t size_ = 0;
  uint32_t slots_;
  Index empty_;  // stands for the slots of groups without indexes
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_SLOT_INDEXES_H_
