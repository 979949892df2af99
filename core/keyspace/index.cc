#include "core/keyspace/index.h"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "core/base/check.h"

namespace gossamer {
namespace {

// Blocks below this share of kSplitAt on average are merged.
constexpr uint32_t kMergeFactor = 4;
// Random hashes never fill a block so far. Keys that are added or removed in the order of a scan
// do: a copy of a large set, or an RDB file that was written with the same hash seed.
constexpr uint32_t kCrowdedBlock = 3 * Index::kSplitAt;

// Arrays grow in quarters of a power of two.
uint32_t RoomFor(uint32_t items) {
  if (items <= 8) return (items + 1) & ~uint32_t{1};
  const uint32_t step = std::bit_floor(items - 1) / 4;
  return (items + step - 1) / step * step;
}

template <class T>
T* NewArray(size_t size) {
  if (size == 0) return nullptr;
  auto* array = static_cast<T*>(std::malloc(size * sizeof(T)));
  GOSSAMER_CHECK(array != nullptr);
  return array;
}

template <class T>
void Copy(T* to, const T* from, size_t count) {
  if (count != 0) std::memcpy(static_cast<void*>(to), from, count * sizeof(T));
}

}  // namespace

// All members are plain numbers.
void Index::Swap(Index* other) noexcept {
  auto* mine = reinterpret_cast<std::byte*>(this);
  std::swap_ranges(mine, mine + sizeof(Index), reinterpret_cast<std::byte*>(other));
}

Index::Place Index::PlaceOf(uint64_t hash) const {
  if (!many_) return {const_cast<Block*>(&root_), 0};
  const uint64_t prefix = depth_ == 0 ? 0 : hash >> (64 - depth_);
  if (prefix < split_) return {&directory()[hash >> (63 - depth_)], uint32_t{depth_} + 1};
  return {&directory()[2 * prefix], depth_};
}

Index::Block* Index::BlockAt(uint32_t number) const {
  if (!many_) return const_cast<Block*>(&root_);
  return &directory()[number < 2 * split_ ? number : 2 * (number - split_)];
}

uint32_t Index::Lower(Block block, uint64_t tag) {
  const Item* items = block.items();
  const uint32_t size = block.size();
  uint32_t at = Guess(tag, size);
  while (at < size && items[at].tag() < tag) ++at;
  while (at > 0 && items[at - 1].tag() >= tag) --at;
  return at;
}

Entry* Index::Find(std::string_view key, uint64_t hash) const {
  const Place place = PlaceOf(hash);
  const Block block = *place.block;
  if (block.size() == 0) return nullptr;
  const Item* items = block.items();
  const uint64_t tag = place.TagOf(hash);
  for (uint32_t at = Lower(block, tag); at < block.size() && items[at].tag() == tag; ++at) {
    if (items[at].entry()->key() == key) return items[at].entry();
  }
  return nullptr;
}

void Index::Insert(Entry* entry, uint64_t hash, uint64_t seed, HashFunction hash_of) {
  const Place place = PlaceOf(hash);
  const Block block = *place.block;
  const uint32_t size = block.size();
  GOSSAMER_CHECK(size < UINT16_MAX);
  Item* items = block.items();
  const uint64_t tag = place.TagOf(hash);
  uint32_t at = size == 0 ? 0 : Lower(block, tag);
  // Equal tags stand in the order of insertion.
  while (at < size && items[at].tag() == tag) ++at;
  if (RoomFor(size + 1) != RoomFor(size)) {
    Item* wider = NewArray<Item>(RoomFor(size + 1));
    Copy(wider, items, at);
    Copy(wider + at + 1, items + at, size - at);
    std::free(items);
    items = wider;
  } else {
    std::memmove(static_cast<void*>(items + at + 1), items + at, (size - at) * sizeof(Item));
  }
  items[at] = Item(tag, entry);
  *place.block = Block(items, size + 1);
  ++size_;
  if (size_ > uint64_t{kSplitAt} * blocks()) Split(seed, hash_of);
  // Blocks are split in turn, so the crowded one has to wait for others, most of which are empty.
  constexpr int kMaxSplits = 32;
  for (int i = 0; i < kMaxSplits && PlaceOf(hash).block->size() > kCrowdedBlock; ++i) {
    Split(seed, hash_of);
  }
}

void Index::Replace(const Entry* old, Entry* now, uint64_t hash) {
  const Place place = PlaceOf(hash);
  const uint64_t tag = place.TagOf(hash);
  Item* items = place.block->items();
  uint32_t at = Lower(*place.block, tag);
  while (items[at].entry() != old) ++at;
  items[at] = Item(tag, now);
}

void Index::Erase(const Entry* entry, uint64_t hash) {
  const Place place = PlaceOf(hash);
  const Block block = *place.block;
  const uint32_t size = block.size();
  Item* items = block.items();
  uint32_t at = Lower(block, place.TagOf(hash));
  while (items[at].entry() != entry) ++at;
  if (RoomFor(size - 1) != RoomFor(size)) {
    Item* narrower = NewArray<Item>(RoomFor(size - 1));
    Copy(narrower, items, at);
    Copy(narrower + at, items + at + 1, size - at - 1);
    std::free(items);
    items = narrower;
  } else {
    std::memmove(static_cast<void*>(items + at), items + at + 1, (size - at - 1) * sizeof(Item));
  }
  *place.block = Block(items, size - 1);
  --size_;
  // Several merges are due after a crowded block has held them up.
  constexpr int kMaxMerges = 256;
  const auto sparse = [this] {
    return many_ && size_ < uint64_t{kSplitAt} / kMergeFactor * blocks();
  };
  for (int i = 0; i < kMaxMerges && sparse() && Merge(); ++i) {
  }
}

void Index::Clear() {
  // Most of the 16384 indexes of a small keyspace have never had an entry.
  if (!many_ && root_.items() == nullptr) return;
  for (uint32_t i = 0; i < blocks(); ++i) std::free(BlockAt(i)->items());
  if (many_) std::free(directory());
  root_ = Block();
  size_ = 0;
  split_ = 0;
  depth_ = 0;
  many_ = 0;
}

Entry* Index::Random(Rng* rng) const {
  if (size_ == 0) return nullptr;
  if (!many_) return root_.items()[rng->Below(root_.size())].entry();
  // A block is drawn, and then a place in it. The place may be beyond its end, so that entries of
  // short blocks are not drawn more often than others.
  uint32_t longest = 4 * kSplitAt;
  while (true) {
    const Block block = *BlockAt(static_cast<uint32_t>(rng->Below(blocks())));
    longest = std::max(longest, block.size());
    const uint64_t at = rng->Below(longest);
    if (at < block.size()) return block.items()[at].entry();
  }
}

void Index::Prefetch(uint64_t hash) const {
  if (many_) return __builtin_prefetch(PlaceOf(hash).block);
  __builtin_prefetch(root_.items() + Guess(hash >> kTagShift, root_.size()));
}

void Index::PrefetchEntry(uint64_t hash) const {
  const Place place = PlaceOf(hash);
  const Block block = *place.block;
  if (block.size() == 0) return;
  const uint32_t at = Lower(block, place.TagOf(hash));
  if (at < block.size()) __builtin_prefetch(block.items()[at].entry());
}

size_t Index::memory_bytes() const {
  size_t bytes = many_ ? (size_t{2} << depth_) * sizeof(Block) : 0;
  for (uint32_t i = 0; i < blocks(); ++i) bytes += RoomFor(BlockAt(i)->size()) * sizeof(Item);
  return bytes;
}

// Makes a directory, or one of twice the size, when every block of the last one is split.
void Index::GrowDirectory() {
  if (!many_) {
    Block* directory = NewArray<Block>(2);
    directory[0] = root_;
    directory[1] = Block();
    SetDirectory(directory);
    many_ = 1;
    return;
  }
  if (split_ != uint32_t{1} << depth_) return;
  const uint32_t size = uint32_t{2} << depth_;
  Block* wider = NewArray<Block>(size_t{2} * size);
  for (uint32_t i = 0; i < size; ++i) {
    wider[2 * i] = directory()[i];
    wider[2 * i + 1] = Block();
  }
  std::free(directory());
  SetDirectory(wider);
  ++depth_;
  split_ = 0;
}

void Index::Split(uint64_t seed, HashFunction hash_of) {
  GrowDirectory();
  Block* places = &directory()[2 * split_];
  const Block block = places[0];
  const uint32_t size = block.size();
  Item* items = block.items();
  // As entries stand in the order of their hashes, the halves are neighbours.
  const uint32_t half = size == 0 ? 0 : Lower(block, uint64_t{1} << 15);
  constexpr uint32_t kAhead = 16;
  constexpr size_t kShortKeyEndBytes = 31;  // the key often lies in the next cache line
  for (uint32_t i = 0; i < size; ++i) {
    if (i + kAhead < size) {
      const auto* ahead = reinterpret_cast<const char*>(items[i + kAhead].entry());
      __builtin_prefetch(ahead);
      __builtin_prefetch(ahead + kShortKeyEndBytes);
    }
    Entry* entry = items[i].entry();
    // Each tag loses its first bit to the prefix, and gets another one of the hash behind it.
    const uint64_t hash = hash_of(entry->key(), seed);
    items[i] = Item((hash << (depth_ + 1)) >> kTagShift, entry);
  }
  const auto part = [items](uint32_t from, uint32_t to) {
    Item* moved = NewArray<Item>(RoomFor(to - from));
    Copy(moved, items + from, to - from);
    // They are nearly sorted: only neighbours that had one tag can have changed places.
    for (uint32_t i = 1; i < to - from; ++i) {
      const Item item = moved[i];
      uint32_t at = i;
      for (; at > 0 && moved[at - 1].tag() > item.tag(); --at) moved[at] = moved[at - 1];
      moved[at] = item;
    }
    return Block(moved, to - from);
  };
  places[0] = part(0, half);
  places[1] = part(half, size);
  std::free(items);
  ++split_;
}

bool Index::Merge() {
  if (split_ == 0) ShrinkDirectory();
  if (!many_) return false;
  Block* places = &directory()[2 * (split_ - 1)];
  const uint32_t size = places[0].size() + places[1].size();
  if (size > 2 * kSplitAt) return false;
  --split_;
  Item* merged = NewArray<Item>(RoomFor(size));
  uint32_t at = 0;
  for (const uint64_t half : {0, 1}) {
    const Block block = places[half];
    for (uint32_t i = 0; i < block.size(); ++i) {
      merged[at++] = Item(half << 15 | block.items()[i].tag() >> 1, block.items()[i].entry());
    }
    std::free(block.items());
  }
  places[0] = Block(merged, size);
  places[1] = Block();
  return true;
}

void Index::ShrinkDirectory() {
  Block* wide = directory();
  if (depth_ == 0) {
    root_ = wide[0];
    many_ = 0;
    std::free(wide);
    return;
  }
  const uint32_t size = uint32_t{1} << depth_;
  Block* narrower = NewArray<Block>(size);
  for (uint32_t i = 0; i < size; ++i) narrower[i] = wide[2 * i];
  std::free(wide);
  SetDirectory(narrower);
  --depth_;
  split_ = uint32_t{1} << depth_;
}

}  // namespace gossamer
