// An Index is a set of entries by key, in the order of their hashes.
//
// Its blocks are sorted arrays, which hold 16 bits of the hash above the address. A look-up
// guesses the place from the hash. The blocks are those of linear hashing by the hash's first bits:
// when they are full on average, the next one is split in two, so no insertion moves more than one
// block. As the order is that of the hashes, a scan goes on from a position whatever was split or
// merged since, and meets each entry that stays. Entries with equal hash bits stand in an order
// that follows from the history of the index. No address decides anything.
//
// The index does not own the entries. The caller supplies each key's hash, always from the same
// function and seed. The method is Litwin's linear hashing (VLDB 1980). Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_INDEX_H_
#define GOSSAMER_CORE_KEYSPACE_INDEX_H_

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "core/base/hash.h"
#include "core/base/rng.h"
#include "core/keyspace/entry.h"

namespace gossamer {

class Index {
 public:
  using HashFunction = uint64_t (*)(std::string_view key, uint64_t seed);

  // So many entries a block on average start a split.
  static constexpr uint32_t kSplitAt = 800;

  Index() = default;
  ~Index() { Clear(); }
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
  // Puts another allocation of an entry in its place.
  void Replace(const Entry* old, Entry* now, uint64_t hash);
  // REQUIRES: the entry is there.
  void Erase(const Entry* entry, uint64_t hash);
  // Removes all entries and the index's memory.
  void Clear();

  // Calls visit(entry) for the entries from `position` on, in the order of their hashes, until at
  // least `least` were visited and the next one has other hash bits. Returns where to go on, 0 at
  // the end; only its first 39 bits can be set. `visit` must not change the index.
  template <class Visit>
  uint64_t Scan(uint64_t position, size_t least, Visit visit) const;
  // Returns an entry that was drawn evenly among all, or null if there is none.
  Entry* Random(Rng* rng) const;

  // Asks the processor for the memory that Find will need first.
  void Prefetch(uint64_t hash) const;
  // The same for the entry itself, once the block is near.
  void PrefetchEntry(uint64_t hash) const;
  size_t memory_bytes() const;

 private:
  // A word of a block: an entry under a tag, 16 bits of its hash.
  class Item {
   public:
    Item() = default;
    Item(uint64_t tag, const Entry* entry)
        : word_(tag << kTagShift | reinterpret_cast<uintptr_t>(entry)) {}
    uint64_t tag() const { return word_ >> kTagShift; }
    Entry* entry() const { return reinterpret_cast<Entry*>(word_ & kAddress); }

   private:
    uint64_t word_ = 0;
  };
  // A block: so many items at an address.
  class Block {
   public:
    Block() = default;
    Block(Item* items, uint32_t size)
        : word_(uint64_t{size} << kTagShift | reinterpret_cast<uintptr_t>(items)) {}
    uint32_t size() const { return static_cast<uint32_t>(word_ >> kTagShift); }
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
  // User space of x86-64 and of ARM64 has addresses of 48 bits, unless a program asks for more.
  static constexpr uint32_t kTagShift = 48;
  static constexpr uint64_t kAddress = (uint64_t{1} << kTagShift) - 1;

  Place PlaceOf(uint64_t hash) const;
  // Returns the first item whose tag is not below `tag`.
  static uint32_t Lower(Block block, uint64_t tag);
  static uint32_t Guess(uint64_t tag, uint32_t size) {
    return static_cast<uint32_t>(tag * size >> 16);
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
    uint32_t at = block.size() == 0 ? 0 : Lower(block, place.TagOf(position));
    for (; at < block.size(); ++at) {
      // Entries with one tag are visited together, as a position cannot part them.
      if (visited >= least && (at == 0 || items[at].tag() != items[at - 1].tag())) break;
      visit(items[at].entry());
      ++visited;
    }
    const uint64_t prefix = place.depth == 0 ? 0 : position >> (64 - place.depth);
    if (at < block.size()) {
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
