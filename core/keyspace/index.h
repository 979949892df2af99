// An Index is a set of entries by key, in the order of their hashes.
//
// Its blocks are sorted arrays with gaps, which hold 16 bits of the hash above the address. These
// bits give an entry its home in the block, and no gap lies between the entry and its home. So a
// look-up reads one or two cache lines, and an insertion moves only the entries up to the next gap.
//
// The blocks are those of linear hashing by the hash's first bits:
// when they are full on average, the next one is split in two, so no insertion moves more than one
// block. As the order is that of the hashes, a scan goes on from a position whatever was split or
// merged since, and meets each entry that stays. Entries with equal hash bits stand in an order
// that follows from the history of the index. No address decides anything.
//
// The index does not own the entries. The caller supplies each key's hash, always from the same
// function and seed. The methods are Litwin's linear hashing (VLDB 1980) and the ordered hash
// tables of Amble and Knuth (The Computer Journal, 1974). Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_INDEX_H_
#define GOSSAMER_CORE_KEYSPACE_INDEX_H_

#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "core/base/cache_line.h"
#include "core/base/hash.h"
#include "core/base/rng.h"
#include "core/keyspace/entry.h"

namespace gossamer {

class Relocator;

class Index {
 public:
  using HashFunction = uint64_t (*)(std::string_view key, uint64_t seed);

  // The average number of entries per block that triggers a split.
  static constexpr uint32_t kSplitAt = 800;

  Index() = default;
  // Most indexes of a small keyspace have never had an entry, and are not worth a call.
  ~Index() {
    if (root_.items() != nullptr) Clear();
  }
  Index(Index&& other) noexcept { Swap(&other); }
  Index& operator=(Index&& other) noexcept {
    Swap(&other);
    return *this;
  }

  uint32_t size() const { return size_; }
  // Returns the entry with the key, or null.
  Entry* Find(std::string_view key, uint64_t hash) const;
  // REQUIRES: no entry with the key is there, and `hash` is hash_of(key, seed).
  void Insert(Entry* entry, uint64_t hash, uint64_t seed, HashFunction hash_of = HashText);
  struct Hashed {
    uint64_t hash = 0;
    Entry* entry = nullptr;
  };
  // Fills an empty index in linear time. REQUIRES: the keys are distinct, and sorted by hash.
  void Assign(std::span<const Hashed> entries);
  // Puts another allocation of an entry in its place.
  void Replace(const Entry* old, Entry* now, uint64_t hash);
  // REQUIRES: the entry is there.
  void Erase(const Entry* entry, uint64_t hash);
  // Removes all entries and the index's memory.
  void Clear();
  // Offers the block at a position of a scan to the relocator.
  void Defragment(uint64_t position, Relocator* relocator);

  // Calls visit(entry) for the entries from `position` on, in the order of their hashes, until at
  // least `least` were visited and the next one has other hash bits. Returns where to go on, 0 at
  // the end; only its first 39 bits can be set. `visit` must not change the index.
  template <class Visit>
  uint64_t Scan(uint64_t position, size_t least, Visit visit) const;
  // Returns a uniformly random entry, or null if the index is empty.
  Entry* Random(Rng* rng) const;

  // These prefetch what Find will read, in this order. Each reads what the one before has fetched.
  void PrefetchDirectory(uint64_t hash) const { PrefetchLine(PlaceOf(hash).block); }
  void Prefetch(uint64_t hash) const;
  void PrefetchEntry(uint64_t hash) const { PrefetchLine(Candidate(hash)); }
  // Returns the entry that Find would compare first, or null.
  const Entry* Candidate(uint64_t hash) const;
  size_t memory_bytes() const;

 private:
  // User space of x86-64 and of ARM64 has addresses of 48 bits, unless a program asks for more.
  static constexpr uint32_t kTagShift = 48;
  static constexpr uint64_t kAddress = (uint64_t{1} << kTagShift) - 1;

  // A word of a block: a gap, or an entry under a tag, 16 bits of its hash. Each split uses up one
  // bit. Entries are aligned, which leaves room for spare bits, so most splits read no entry.
  class Item {
   public:
    static constexpr uint32_t kSpareBits = 3;

    Item() = default;
    // `bits` begin with the tag.
    Item(uint64_t bits, const Entry* entry)
        : word_((bits & ~kEntry) | reinterpret_cast<uintptr_t>(entry) >> kSpareBits) {}
    bool gap() const { return word_ == 0; }
    uint64_t bits() const { return word_ & ~kEntry; }
    uint64_t tag() const { return word_ >> kTagShift; }
    // These are false for a gap.
    bool Has(uint64_t wanted) const { return tag() == wanted && !gap(); }
    bool IsBelow(uint64_t tag) const { return word_ - 1 < tag << kTagShift; }
    bool IsAtLeast(uint64_t tag) const { return word_ > tag << kTagShift; }
    Entry* entry() const { return reinterpret_cast<Entry*>((word_ & kEntry) << kSpareBits); }

   private:
    static constexpr uint64_t kEntry = kAddress >> kSpareBits;

    uint64_t word_ = 0;
  };
  // A block: size() entries among room() items.
  class Block {
   public:
    Block() = default;
    Block(Item* items, uint32_t size)
        : word_(uint64_t{size} << kTagShift | reinterpret_cast<uintptr_t>(items)) {}
    uint32_t size() const { return static_cast<uint32_t>(word_ >> kTagShift); }
    [[gnu::always_inline]] uint32_t room() const { return RoomFor(size()); }
    Item* items() const { return reinterpret_cast<Item*>(word_ & kAddress); }

   private:
    uint64_t word_ = 0;
  };
  // Where a hash belongs. All hashes of the block share their first `depth` bits.
  struct Place {
    Block* block;
    uint32_t depth;

    uint64_t TagOf(uint64_t hash) const { return (hash << depth) >> kTagShift; }
  };

  // Arrays grow in quarters of a power of two. About a ninth of a large one always stays free.
  [[gnu::always_inline]] static uint32_t RoomFor(uint32_t size) {
    if (size <= 8) return (size + 1) & ~uint32_t{1};
    const uint32_t last = size + size / 32 * 4 - 1;
    return (last | (std::bit_floor(last) / 4 - 1)) + 1;
  }
  static uint32_t HomeOf(uint64_t tag, uint32_t room) {
    return static_cast<uint32_t>(tag * room >> 16);
  }
  // Returns a new array of `room` items with the first `size` entries at `from`.
  static Item* Spread(const Item* from, uint32_t size, uint32_t room);
  // Returns where the entries with this tag begin, or would begin.
  static uint32_t Lower(Block block, uint64_t tag);
  // Returns the item of an entry that is in the block.
  static uint32_t Locate(Block block, uint64_t tag, const Entry* entry);
  [[gnu::always_inline]] Place PlaceOf(uint64_t hash) const {
    if (!many_) return {const_cast<Block*>(&root_), 0};
    const uint64_t half = hash >> (63 - depth_);
    const uint32_t split = half / 2 < split_ ? 1 : 0;
    return {&directory()[half & (~uint64_t{1} | split)], uint32_t{depth_} + split};
  }
  uint32_t blocks() const { return (uint32_t{1} << depth_) + split_; }
  // Returns the block of that number, in the order of hashes.
  Block* BlockAt(uint32_t number) const;
  void Split(uint64_t seed, HashFunction hash_of);
  // Undoes the latest split, unless the block would be too large. Returns whether it did.
  bool Merge();
  void GrowDirectory();
  void ShrinkDirectory();
  void Swap(Index* other) noexcept;

  Block* directory() const { return reinterpret_cast<Block*>(root_.items()); }
  void SetDirectory(Block* directory) { root_ = Block(reinterpret_cast<Item*>(directory), 0); }

  // The only block or, if there are many, the address of the directory. That has two places for
  // each of 2^depth_ prefixes: the blocks of those before `split_` are split, the others use the
  // first place only.
  Block root_;
  uint32_t size_ = 0;
  uint32_t split_ : 25 = 0;
  uint32_t depth_ : 6 = 0;
  uint32_t many_ : 1 = 0;
};
static_assert(sizeof(Index) == 16);

template <class Visit>
uint64_t Index::Scan(uint64_t position, size_t least, Visit visit) const {
  size_t visited = 0;
  while (size_ != 0) {
    const Place place = PlaceOf(position);
    const Block block = *place.block;
    const Item* items = block.items();
    const uint32_t room = block.room();
    uint32_t at = Lower(block, place.TagOf(position));
    for (; at < room; ++at) {
      constexpr uint32_t kAhead = 12;
      if (at + kAhead < room && visited + kAhead < least) PrefetchLine(items[at + kAhead].entry());
      if (items[at].gap()) continue;
      // Entries with one tag are visited together, as a position cannot part them.
      if (visited >= least && (at == 0 || !items[at - 1].IsAtLeast(items[at].tag()))) break;
      visit(items[at].entry());
      ++visited;
    }
    const uint64_t prefix = place.depth == 0 ? 0 : position >> (64 - place.depth);
    if (at < room) {
      const uint64_t tag = items[at].tag() << (kTagShift - place.depth);
      return (place.depth == 0 ? 0 : prefix << (64 - place.depth)) | tag;
    }
    // After the last block this is 0.
    position = place.depth == 0 ? 0 : (prefix + 1) << (64 - place.depth);
    if (position == 0 || visited >= least) return position;
  }
  return 0;
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_INDEX_H_
