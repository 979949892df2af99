// SlotSet: a set of hash slots, laid out as the wire lays it out.
//
// Slot s is bit (s & 7) of byte s / 8, on every machine. SlotSetRef is a shared immutable set,
// interned per host: two refs from one SlotSetTable are equal exactly when their contents are.
// Thread safety: none; a table and its refs belong to one host. SOURCE: core/bus/WIRE.md 1.
#ifndef GOSSAMER_CORE_SLOTS_SLOT_SET_H_
#define GOSSAMER_CORE_SLOTS_SLOT_SET_H_

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <type_traits>
#include <vector>

#include "core/base/lock.h"
#include "core/base/ref.h"

namespace gossamer {

inline constexpr uint32_t kSlots = 16384;

using Slot = uint16_t;

// An inclusive range of slots.
struct SlotRange {
  Slot first = 0;
  Slot last = 0;

  uint32_t size() const { return uint32_t{last} - first + 1; }
  friend bool operator==(const SlotRange&, const SlotRange&) = default;
};

class SlotSet {
 public:
  static constexpr size_t kBytes = kSlots / 8;
  static constexpr size_t kWords = kSlots / 64;

  static SlotSet All();

  bool test(Slot slot) const { return ((words_[slot >> 6] >> (slot & 63)) & 1) != 0; }
  void set(Slot slot) { words_[slot >> 6] |= uint64_t{1} << (slot & 63); }
  void reset(Slot slot) { words_[slot >> 6] &= ~(uint64_t{1} << (slot & 63)); }
  void SetRange(SlotRange range);
  uint32_t count() const;
  bool empty() const;

  SlotSet& operator|=(const SlotSet& other);
  SlotSet& operator&=(const SlotSet& other);
  // Removes every slot of `other`.
  SlotSet& operator-=(const SlotSet& other);
  friend bool operator==(const SlotSet&, const SlotSet&) = default;

  // Calls visit(slot) for every member, rising.
  template <class Visit>
  void ForEach(Visit visit) const {
    for (size_t w = 0; w < kWords; ++w) {
      for (uint64_t bits = words_[w]; bits != 0; bits &= bits - 1) {
        visit(static_cast<Slot>(w * 64 + static_cast<size_t>(std::countr_zero(bits))));
      }
    }
  }
  // The members as maximal ranges, rising.
  std::vector<SlotRange> Ranges() const;

  // The 2048 bytes of the wire.
  std::span<const uint8_t, kBytes> bytes() const {
    return std::span<const uint8_t, kBytes>(reinterpret_cast<const uint8_t*>(words_.data()),
                                            kBytes);
  }
  void CopyTo(uint8_t* bytes) const { std::memcpy(bytes, words_.data(), kBytes); }
  static SlotSet FromBytes(std::span<const uint8_t, kBytes> bytes);

  uint64_t word(size_t index) const { return words_[index]; }
  void set_word(size_t index, uint64_t bits) { words_[index] = bits; }

 private:
  static_assert(std::endian::native == std::endian::little, "slot words mirror the wire's bytes");
  std::array<uint64_t, kWords> words_{};
};

// Calls visit(SlotRange, value), rising, for the longest runs of `slots` that have one value in the
// table `by_slot`. Slots change hands by the thousand, and neighbours mostly share their fate.
template <class T, class Visit>
void ForEachRun(const SlotSet& slots, const std::vector<T>& by_slot, Visit visit) {
  static_assert(std::has_unique_object_representations_v<T>);
  constexpr size_t kStride = 64;
  for (const SlotRange range : slots.Ranges()) {
    for (size_t first = range.first; first <= range.last;) {
      size_t last = first;
      // Values are all equal when they equal those that lie one further.
      while (last + kStride <= range.last &&
             std::memcmp(&by_slot[last], &by_slot[last + 1], kStride * sizeof(T)) == 0) {
        last += kStride;
      }
      while (last < range.last && by_slot[last + 1] == by_slot[first]) ++last;
      visit(SlotRange{static_cast<Slot>(first), static_cast<Slot>(last)}, by_slot[first]);
      first = last + 1;
    }
  }
}

// Gives all slots of `range` one value in the table `by_slot`.
template <class T>
void FillRange(SlotRange range, T value, std::vector<T>* by_slot) {
  T* const first = &(*by_slot)[range.first];
  *first = value;
  // Copies go by whole registers, which a loop of small values does not with g++ 12 at -O2.
  for (uint32_t done = 1; done < range.size(); done *= 2) {
    std::copy_n(first, std::min(done, range.size() - done), first + done);
  }
}

class SlotSetTable;

// An interned SlotSet with its size and a fixed content hash.
class SharedSlotSet {
 public:
  const SlotSet& set() const { return set_; }
  uint32_t count() const { return count_; }
  // Depends on the content alone; zero for the empty set.
  uint64_t hash() const { return hash_; }
  // As `*to |= set()`, but reads only the words that may have members.
  void AddTo(SlotSet* to) const {
    for (size_t w = first_word_; w < end_word_; ++w) to->set_word(w, to->word(w) | set_.word(w));
  }

  void AddRef() const {
    if (counted_) ++refs_;
  }
  void Unref() const;

 private:
  friend class SlotSetTable;
  SlotSet set_;
  uint32_t count_ = 0;
  uint16_t first_word_ = 0;
  uint16_t end_word_ = 0;
  uint64_t hash_ = 0;
  SlotSetTable* table_ = nullptr;
  mutable uint32_t refs_ = 0;
  bool counted_ = true;
};
using SlotSetRef = Ref<const SharedSlotSet>;

// Interns slot sets. An unreferenced set is freed at once; the table must outlive every ref it gave
// out.
class SlotSetTable {
 public:
  SlotSetTable();
  ~SlotSetTable();
  SlotSetTable(const SlotSetTable&) = delete;
  SlotSetTable& operator=(const SlotSetTable&) = delete;

  // Lets several threads use the table and its sets from now on. References are not counted any
  // more, so sets live as long as the table. `lock` outlives it.
  void Share(Lock* lock);

  SlotSetRef Intern(const SlotSet& set) { return Intern(set.bytes()); }
  // The set that the wire's bitmap says.
  SlotSetRef Intern(std::span<const uint8_t, SlotSet::kBytes> bitmap);
  // The shared empty set. Never null.
  const SlotSetRef& empty() const { return empty_; }
  size_t size() const { return size_; }
  size_t memory_bytes() const;

 private:
  friend class SharedSlotSet;
  SlotSetRef FindOrAdd(std::span<const uint8_t, SlotSet::kBytes> bitmap);
  void Remove(const SharedSlotSet* set);
  void Grow();

  // Open addressing by content hash, linear probing, backward-shift deletion. Order never leaves
  // this class.
  std::vector<SharedSlotSet*> index_;
  size_t size_ = 0;
  Lock* lock_ = nullptr;
  SlotSetRef empty_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SLOTS_SLOT_SET_H_
