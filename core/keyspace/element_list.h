// An ElementList is the value of a list: blocks of packed texts, one if it is small.
//
// Access by index scans the block sizes, then the elements of one block. Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_ELEMENT_LIST_H_
#define GOSSAMER_CORE_KEYSPACE_ELEMENT_LIST_H_

#include <cstddef>
#include <deque>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "core/keyspace/collection.h"
#include "core/keyspace/packed_texts.h"

namespace gossamer {

class ElementList final : public Collection {
 public:
  using Collection::Collection;
  ~ElementList() override;

  size_t size() const override;
  std::unique_ptr<Collection> Copy() const override;
  bool FreeSome(uint64_t* position, size_t elements) override;
  bool Defragment(Position* position, size_t elements, Relocator* relocator) override;
  size_t memory_bytes() const override;
  size_t slab_bytes() const override;
  size_t allocations() const override { return blocks(); }
  void Prefetch() const override {
    many_ == nullptr ? only_.Prefetch() : PrefetchLine(many_.get());
  }
  // Estimates the size of the elements as a Valkey listpack.
  size_t packed_bytes() const;
  bool has_several_blocks() const { return many_ != nullptr; }

  // Returns the element, valid until the list changes. REQUIRES: it exists.
  HeldText at(size_t place) const;
  // Puts an element in front of that at `place`, or at the end. It must not be a part of the list.
  void Insert(size_t place, std::string_view element);
  // The same at the end, a block at a time.
  void Append(std::span<const std::string_view> elements);
  void Set(size_t place, std::string_view element);
  // Removes the elements from `begin` on, up to `end`.
  void Erase(size_t begin, size_t end);

  // Calls visit(text) from a place on, until it returns false.
  template <class Visit>
  void VisitFrom(size_t place, Visit visit) const {
    Place from = Find(place, false);
    for (; from.block < blocks(); from = {from.block + 1, 0}) {
      const PackedTexts& texts = block(from.block);
      for (size_t at = PlaceIn(texts, from.at); at != texts.end(); at = texts.Next(at)) {
        if (!visit(texts.at(at).view())) return;
      }
    }
  }
  // The same in the other direction. REQUIRES: there is an element at `place`.
  template <class Visit>
  void VisitBackFrom(size_t place, Visit visit) const {
    Place from = Find(place, false);
    while (true) {
      const PackedTexts& texts = block(from.block);
      std::vector<size_t> places(from.at + 1, texts.begin());
      for (size_t i = 1; i <= from.at; ++i) places[i] = texts.Next(places[i - 1]);
      for (; !places.empty(); places.pop_back()) {
        if (!visit(texts.at(places.back()).view())) return;
      }
      if (from.block == 0) return;
      --from.block;
      from.at = size_of(from.block) - 1;
    }
  }

  // Calls visit(coded texts) for each block. See TakeCodedText.
  template <class Visit>
  void ForEachBlock(Visit visit) const {
    for (size_t i = 0; i < blocks(); ++i) visit(block(i).coded());
  }

 private:
  friend class FrozenList;

  // A block exceeds this size only if it holds a single element. With its header it fills a size
  // class of the slab.
  static constexpr size_t kMaxBytes = 2048 - PackedTexts::begin();

  // The element count is stored outside the packed data, so a lookup by index touches little
  // memory.
  struct Block {
    PackedTexts texts;
    uint64_t size : 16 = 0;
    uint64_t id : 48 = 0;  // identifies the block to a FrozenList
  };
  struct Blocks {
    Block New() { return {{}, 0, next_id++ & ((uint64_t{1} << 48) - 1)}; }

    std::deque<Block> list;   // none is empty
    size_t size = 0;          // total number of elements
    size_t bytes = 0;         // total bytes of the elements
    size_t memory_bytes = 0;  // slab memory of all blocks
    uint64_t next_id = 0;
  };
  // A text in a block, by its number there.
  struct Place {
    size_t block = 0;
    size_t at = 0;
  };

  size_t blocks() const { return many_ == nullptr ? 1 : many_->list.size(); }
  const PackedTexts& block(size_t i) const {
    return many_ == nullptr ? only_ : many_->list[i].texts;
  }
  size_t size_of(size_t i) const { return many_ == nullptr ? only_.count() : many_->list[i].size; }
  static size_t PlaceIn(const PackedTexts& texts, size_t number);
  // Returns where the element at a place is, or the end of the last block. With `at_end` the end of
  // a block is meant instead of the beginning of the next.
  Place Find(size_t place, bool at_end) const;
  // Calls change(texts) for one of several blocks, and keeps views and sums up to date.
  template <class Change>
  void Edit(Block* block, Change change);
  // Changes texts of a block.
  void Replace(size_t block, size_t at, size_t removed, std::span<const CodedText> texts);
  // Splits a block in two, one of which may be empty.
  void Split(Place place);
  // Joins a block with the next one if both are small.
  void Join(size_t block);

  PackedTexts only_;
  std::unique_ptr<Blocks> many_;  // if there are several
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_ELEMENT_LIST_H_
