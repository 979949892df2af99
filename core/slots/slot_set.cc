#include "core/slots/slot_set.h"

#include <algorithm>

#include "core/base/hash.h"

namespace gossamer {
namespace {

using Bitmap = std::span<const uint8_t, SlotSet::kBytes>;

bool SameBytes(Bitmap a, Bitmap b) { return std::memcmp(a.data(), b.data(), SlotSet::kBytes) == 0; }

uint64_t HashBitmap(Bitmap bitmap) {
  ProductSum sum;
  uint64_t any = 0;
  for (size_t at = 0; at < SlotSet::kBytes; at += 16) {
    uint64_t words[2];
    std::memcpy(words, bitmap.data() + at, sizeof(words));
    sum.Add(words[0], words[1]);
    any |= words[0] | words[1];
  }
  return any == 0 ? 0 : sum.Finish();
}

// Both words of a pair are read before one is written, so that they share a register although the
// two sets may be one.
template <class Words, class Operation>
void CombineWords(Words* words, const Words& other, Operation operation) {
  for (size_t w = 0; w < SlotSet::kWords; w += 2) {
    const uint64_t low = operation((*words)[w], other[w]);
    const uint64_t high = operation((*words)[w + 1], other[w + 1]);
    (*words)[w] = low;
    (*words)[w + 1] = high;
  }
}

}  // namespace

SlotSet SlotSet::All() {
  SlotSet all;
  all.words_.fill(~uint64_t{0});
  return all;
}

void SlotSet::SetRange(SlotRange range) {
  for (uint32_t slot = range.first; slot <= range.last;) {
    // A word's worth at once: its bits from `slot` on, but none past the range's end.
    const uint32_t bit = slot & 63;
    const uint32_t bits = std::min(64 - bit, range.last - slot + 1);
    words_[slot >> 6] |= (~uint64_t{0} >> (64 - bits)) << bit;
    slot += bits;
  }
}

uint32_t SlotSet::count() const {
  uint32_t n = 0;
  for (const uint64_t word : words_) n += static_cast<uint32_t>(std::popcount(word));
  return n;
}

bool SlotSet::empty() const {
  static constexpr SlotSet kNone;
  return *this == kNone;
}

SlotSet& SlotSet::operator|=(const SlotSet& other) {
  CombineWords(&words_, other.words_, [](uint64_t a, uint64_t b) { return a | b; });
  return *this;
}

SlotSet& SlotSet::operator&=(const SlotSet& other) {
  CombineWords(&words_, other.words_, [](uint64_t a, uint64_t b) { return a & b; });
  return *this;
}

SlotSet& SlotSet::operator-=(const SlotSet& other) {
  CombineWords(&words_, other.words_, [](uint64_t a, uint64_t b) { return a & ~b; });
  return *this;
}

std::vector<SlotRange> SlotSet::Ranges() const {
  std::vector<SlotRange> ranges;
  const auto add = [&ranges](uint32_t first, uint32_t last) {
    if (!ranges.empty() && ranges.back().last + 1u == first) {
      ranges.back().last = static_cast<Slot>(last);
    } else {
      ranges.push_back({static_cast<Slot>(first), static_cast<Slot>(last)});
    }
  };
  for (uint32_t w = 0; w < kWords; ++w) {
    // Most sets are a few short ranges.
    while (w + 4 < kWords && (words_[w] | words_[w + 1] | words_[w + 2] | words_[w + 3]) == 0)
      w += 4;
    uint64_t left = words_[w];
    if (left == ~uint64_t{0}) {
      const uint32_t first = w * 64;
      while (w + 1 < kWords && words_[w + 1] == left) ++w;
      add(first, w * 64 + 63);
      continue;
    }
    while (left != 0) {
      const auto first = static_cast<uint32_t>(std::countr_zero(left));
      const auto length = static_cast<uint32_t>(std::countr_one(left >> first));
      add(w * 64 + first, w * 64 + first + length - 1);
      if (first + length == 64) break;
      left &= ~uint64_t{0} << (first + length);
    }
  }
  return ranges;
}

SlotSet SlotSet::FromBytes(std::span<const uint8_t, kBytes> bytes) {
  SlotSet set;
  std::memcpy(set.words_.data(), bytes.data(), kBytes);
  return set;
}

void SharedSlotSet::Unref() const {
  if (counted_ && --refs_ == 0) table_->Remove(this);
}

SlotSetTable::SlotSetTable() : index_(64, nullptr) { empty_ = Intern(SlotSet{}); }

SlotSetTable::~SlotSetTable() {
  empty_ = nullptr;
  for (SharedSlotSet* set : index_) delete set;
}

void SlotSetTable::Share(Lock* lock) {
  lock_ = lock;
  for (SharedSlotSet* set : index_) {
    if (set != nullptr) set->counted_ = false;
  }
}

SlotSetRef SlotSetTable::Intern(Bitmap bitmap) {
  if (lock_ != nullptr) lock_->Acquire();
  SlotSetRef set = FindOrAdd(bitmap);
  if (lock_ != nullptr) lock_->Release();
  return set;
}

SlotSetRef SlotSetTable::FindOrAdd(Bitmap bitmap) {
  const uint64_t hash = HashBitmap(bitmap);
  const size_t mask = index_.size() - 1;
  size_t at = hash & mask;
  for (; index_[at] != nullptr; at = (at + 1) & mask) {
    if (index_[at]->hash_ == hash && SameBytes(index_[at]->set_.bytes(), bitmap)) {
      return SlotSetRef(index_[at]);
    }
  }
  auto* shared = new SharedSlotSet;
  shared->set_ = SlotSet::FromBytes(bitmap);
  shared->count_ = shared->set_.count();
  for (uint16_t w = 0; w < SlotSet::kWords; ++w) {
    if (shared->set_.word(w) == 0) continue;
    if (shared->end_word_ == 0) shared->first_word_ = w;
    shared->end_word_ = static_cast<uint16_t>(w + 1);
  }
  shared->hash_ = hash;
  shared->table_ = this;
  shared->counted_ = lock_ == nullptr;
  index_[at] = shared;
  ++size_;
  if (size_ * 2 > index_.size()) Grow();
  return SlotSetRef(shared);
}

void SlotSetTable::Grow() {
  std::vector<SharedSlotSet*> old(index_.size() * 2, nullptr);
  old.swap(index_);
  const size_t mask = index_.size() - 1;
  for (SharedSlotSet* set : old) {
    if (set == nullptr) continue;
    size_t at = set->hash_ & mask;
    while (index_[at] != nullptr) at = (at + 1) & mask;
    index_[at] = set;
  }
}

void SlotSetTable::Remove(const SharedSlotSet* set) {
  const size_t mask = index_.size() - 1;
  size_t hole = set->hash_ & mask;
  while (index_[hole] != set) hole = (hole + 1) & mask;
  delete index_[hole];
  index_[hole] = nullptr;
  --size_;
  for (size_t at = (hole + 1) & mask; index_[at] != nullptr; at = (at + 1) & mask) {
    const size_t home = index_[at]->hash_ & mask;
    if (((at - home) & mask) >= ((at - hole) & mask)) {
      index_[hole] = index_[at];
      index_[at] = nullptr;
      hole = at;
    }
  }
}

size_t SlotSetTable::memory_bytes() const {
  return index_.size() * sizeof(SharedSlotSet*) + size_ * sizeof(SharedSlotSet);
}

}  // namespace gossamer
