#include "core/keyspace/index.h"

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <span>
#include <utility>
#include <vector>

#include "core/base/cache_line.h"
#include "core/base/check.h"
#include "core/keyspace/relocator.h"

namespace gossamer {
namespace {

// Blocks below this share of kSplitAt on average are merged.
constexpr uint32_t kMergeFactor = 4;
// Random hashes never fill a block so far. Keys that are added or removed in the order of a scan
// do: a copy of a large set, or an RDB file that was written with the same hash seed.
constexpr uint32_t kCrowdedBlock = 3 * Index::kSplitAt;

template <class T>
T* NewArray(size_t size) {
  if (size == 0) return nullptr;
  auto* array = static_cast<T*>(std::malloc(size * sizeof(T)));
  GOSSAMER_CHECK(array != nullptr);
  return array;
}

}  // namespace

// All members are plain numbers.
void Index::Swap(Index* other) noexcept {
  auto* mine = reinterpret_cast<std::byte*>(this);
  std::swap_ranges(mine, mine + sizeof(Index), reinterpret_cast<std::byte*>(other));
}

Index::Block* Index::BlockAt(uint32_t number) const {
  if (!many_) return const_cast<Block*>(&root_);
  return &directory()[number < 2 * split_ ? number : 2 * (number - split_)];
}

Index::Item* Index::Spread(const Item* from, uint32_t size, uint32_t room) {
  Item* const items = NewArray<Item>(room);
  std::fill_n(items, room, Item());
  // A gap is copied, too, and then overwritten: the processor could not predict a branch.
  for (uint32_t next = 0, latest = room - size; latest < room; ++from) {
    const uint32_t entries = from->gap() ? 0 : 1;
    next = std::max(std::min(HomeOf(from->tag(), room), latest), next);
    items[next] = *from;
    next += entries;
    latest += entries;
  }
  return items;
}

uint32_t Index::Lower(Block block, uint64_t tag) {
  const Item* items = block.items();
  const uint32_t room = block.room();
  uint32_t at = HomeOf(tag, room);
  // Keys that are added in the order of a scan form one long run, and belong at its end. No gap
  // lies between an entry and its home, so all lower tags from here on are in this run.
  constexpr uint32_t kMaxSteps = 16;
  const auto is_below = [tag](Item item) { return item.IsBelow(tag); };
  for (const uint32_t far = at + kMaxSteps; at < room && is_below(items[at]); ++at) {
    if (at == far)
      return static_cast<uint32_t>(std::partition_point(items + at, items + room, is_below) -
                                   items);
  }
  while (at > 0 && items[at - 1].IsAtLeast(tag)) --at;
  return at;
}

uint32_t Index::Locate(Block block, uint64_t tag, const Entry* entry) {
  uint32_t at = Lower(block, tag);
  while (block.items()[at].entry() != entry) ++at;
  return at;
}

// The lookups are flattened because GCC runs out of its inlining budget in a unity build.
[[gnu::flatten]] Entry* Index::Find(std::string_view key, uint64_t hash) const {
  const Place place = PlaceOf(hash);
  const Block block = *place.block;
  const Item* items = block.items();
  const uint64_t tag = place.TagOf(hash);
  for (uint32_t at = Lower(block, tag); at < block.room() && items[at].Has(tag); ++at) {
    if (items[at].entry()->key() == key) return items[at].entry();
  }
  return nullptr;
}

void Index::Insert(Entry* entry, uint64_t hash, uint64_t seed, HashFunction hash_of) {
  const Place place = PlaceOf(hash);
  const uint32_t size = place.block->size();
  GOSSAMER_CHECK(size < UINT16_MAX);
  const uint32_t room = RoomFor(size + 1);
  Item* items = place.block->items();
  if (room != RoomFor(size)) std::free(std::exchange(items, Spread(items, size, room)));
  *place.block = Block(items, size + 1);
  const uint64_t tag = place.TagOf(hash);
  uint32_t at = Lower(*place.block, tag);
  // Equal tags stand in the order of insertion.
  while (at < room && items[at].Has(tag)) ++at;
  Item carried(hash << place.depth, entry);
  for (; at < room && !carried.gap(); ++at) std::swap(carried, items[at]);
  // Without a gap up to the end, the whole run moves the other way.
  while (!carried.gap()) std::swap(carried, items[--at]);
  ++size_;
  if (size_ > uint64_t{kSplitAt} * blocks()) Split(seed, hash_of);
  // Blocks are split in turn, so the crowded one has to wait for others, most of which are empty.
  constexpr int kMaxSplits = 32;
  for (int i = 0; i < kMaxSplits && PlaceOf(hash).block->size() > kCrowdedBlock; ++i) {
    Split(seed, hash_of);
  }
}

void Index::Assign(std::span<const Hashed> entries) {
  GOSSAMER_CHECK(size_ == 0 && entries.size() <= UINT32_MAX);
  Clear();
  size_ = static_cast<uint32_t>(entries.size());
  // Keys that come from a scan have only a part of the hashes, and need more blocks.
  uint32_t wanted = (size_ + kSplitAt - 1) / kSplitAt;
  for (size_t i = kCrowdedBlock; i < entries.size(); i += kSplitAt) {
    const int common_bits = std::countl_zero(entries[i - kCrowdedBlock].hash ^ entries[i].hash);
    wanted = std::max(wanted, uint32_t{2} << std::min(common_bits, 22));
  }
  for (; blocks() < wanted; ++split_) GrowDirectory();
  std::vector<Item> items;
  while (!entries.empty()) {
    const Place place = PlaceOf(entries.front().hash);
    const auto end = std::ranges::partition_point(
        entries, [&](const Hashed& one) { return PlaceOf(one.hash).block == place.block; });
    const auto size = static_cast<uint32_t>(end - entries.begin());
    GOSSAMER_CHECK(size < UINT16_MAX);
    items.resize(size);
    for (uint32_t i = 0; i < size; ++i)
      items[i] = Item(entries[i].hash << place.depth, entries[i].entry);
    *place.block = Block(Spread(items.data(), size, RoomFor(size)), size);
    entries = entries.subspan(size);
  }
}

void Index::Replace(const Entry* old, Entry* now, uint64_t hash) {
  const Place place = PlaceOf(hash);
  Item& item = place.block->items()[Locate(*place.block, place.TagOf(hash), old)];
  item = Item(item.bits(), now);
}

void Index::Erase(const Entry* entry, uint64_t hash) {
  const Place place = PlaceOf(hash);
  const uint32_t size = place.block->size() - 1;
  const uint32_t room = place.block->room();
  Item* items = place.block->items();
  uint32_t at = Locate(*place.block, place.TagOf(hash), entry);
  // The new gap must not separate an entry from its home.
  const auto home = [&](uint32_t of) {
    return items[of].gap() ? of : HomeOf(items[of].tag(), room);
  };
  for (; at + 1 < room && home(at + 1) <= at; ++at) items[at] = items[at + 1];
  for (; at > 0 && home(at - 1) >= at; --at) items[at] = items[at - 1];
  items[at] = Item();
  if (RoomFor(size) != room) std::free(std::exchange(items, Spread(items, size, RoomFor(size))));
  *place.block = Block(items, size);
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
  for (uint32_t i = 0; i < blocks(); ++i) std::free(BlockAt(i)->items());
  if (many_) std::free(directory());
  root_ = Block();
  size_ = 0;
  split_ = 0;
  depth_ = 0;
  many_ = 0;
}

void Index::Defragment(uint64_t position, Relocator* relocator) {
  Block& block = *PlaceOf(position).block;
  if (block.size() == 0 || !relocator->WantsFromHeap(block.items(), block.room() * sizeof(Item)))
    return;
  Item* const moved = NewArray<Item>(block.room());
  std::copy_n(block.items(), block.room(), moved);
  std::free(std::exchange(block, Block(moved, block.size())).items());
}

Entry* Index::Random(Rng* rng) const {
  if (size_ == 0) return nullptr;
  // A block is drawn, and then a place in it. The place may be beyond its end, so that entries of
  // short blocks are not drawn more often than others.
  uint32_t longest = many_ ? RoomFor(kCrowdedBlock) : 0;
  while (true) {
    const Block block = many_ ? *BlockAt(static_cast<uint32_t>(rng->Below(blocks()))) : root_;
    longest = std::max(longest, block.room());
    const uint64_t at = rng->Below(longest);
    if (at < block.room() && !block.items()[at].gap()) return block.items()[at].entry();
  }
}

void Index::Prefetch(uint64_t hash) const {
  constexpr uint32_t kItemsPerLine = 8;
  const Place place = PlaceOf(hash);
  const Block block = *place.block;
  // Lower also looks at the item before the home.
  const uint32_t first = std::max(HomeOf(place.TagOf(hash), block.room()), 1U) - 1;
  PrefetchLine(block.items() + first);
  if (first + kItemsPerLine < block.room()) PrefetchLine(block.items() + first + kItemsPerLine);
}

[[gnu::flatten]] const Entry* Index::Candidate(uint64_t hash) const {
  const Place place = PlaceOf(hash);
  const Block block = *place.block;
  const uint64_t tag = place.TagOf(hash);
  const uint32_t at = Lower(block, tag);
  return at < block.room() && block.items()[at].Has(tag) ? block.items()[at].entry() : nullptr;
}

size_t Index::memory_bytes() const {
  size_t bytes = many_ ? (size_t{2} << depth_) * sizeof(Block) : 0;
  for (uint32_t i = 0; i < blocks(); ++i) bytes += BlockAt(i)->room() * sizeof(Item);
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
  uint32_t half = 0;
  for (uint32_t from = 0, to = 0; to < size; ++from) {
    const Item item = items[from];
    half += item.IsBelow(uint64_t{1} << 15) ? 1 : 0;
    // Each tag loses its first bit to the prefix, and gets a spare one behind it.
    items[to] = Item(item.bits() << 1, item.entry());
    to += item.gap() ? 0 : 1;
  }
  const uint32_t depth = uint32_t{depth_} + 1;
  constexpr uint32_t kAhead = 16;
  const bool out_of_spare_bits = depth % (Item::kSpareBits + 1) == 0;
  for (uint32_t i = 0; out_of_spare_bits && i < size; ++i) {
    if (i + kAhead < size) PrefetchBytes(items[i + kAhead].entry(), 2 * kCacheLineBytes);
    items[i] = Item(hash_of(items[i].entry()->key(), seed) << depth, items[i].entry());
  }
  const auto part = [items](uint32_t from, uint32_t to) {
    // They are nearly sorted: only neighbours that had one tag can have changed places.
    for (uint32_t i = from + 1; i < to; ++i) {
      for (uint32_t at = i; at > from && items[at - 1].tag() > items[at].tag(); --at) {
        std::swap(items[at - 1], items[at]);
      }
    }
    return Block(Spread(items + from, to - from, RoomFor(to - from)), to - from);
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
  std::vector<Item> merged;
  merged.reserve(size);
  for (const uint64_t half : {0, 1}) {
    for (const Item item : std::span(places[half].items(), places[half].room())) {
      if (!item.gap()) merged.emplace_back(half << 63 | item.bits() >> 1, item.entry());
    }
    std::free(places[half].items());
  }
  places[0] = Block(Spread(merged.data(), size, RoomFor(size)), size);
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
