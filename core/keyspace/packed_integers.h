// PackedIntegers are a set of integers in one block of the slab, in ascending order.
//
//   0 (4 bytes) · count and width (4 bytes) · integers
//
// Each takes 1 to 8 bytes: as many as the widest has needed so far. A block of PackedTexts never
// begins with four zeros, so an owner can keep either kind behind one pointer
// (PackedTexts::integers). Whoever owns the integers frees them. Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_PACKED_INTEGERS_H_
#define GOSSAMER_CORE_KEYSPACE_PACKED_INTEGERS_H_

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>

#include "core/keyspace/slab.h"

namespace gossamer {

class PackedIntegers {
 public:
  static constexpr size_t kMaxSize = (size_t{1} << 28) - 1;

  // Says whether there are integers. Nothing else may be called for a block of texts.
  bool active() const { return data_ != nullptr && header().zero == 0; }
  size_t size() const { return data_ == nullptr ? 0 : header().size; }
  size_t memory_bytes() const { return data_ == nullptr ? 0 : Slab::RoomFor(OffsetOf(size())); }
  // REQUIRES: index < size().
  int64_t at(size_t index) const;
  // Returns the index of a number.
  std::optional<size_t> Find(int64_t number) const;

  // REQUIRES: the set is empty, and the 1 to kMaxSize numbers are strictly ascending.
  void Assign(Slab* slab, std::span<const int64_t> numbers);
  // REQUIRES: the number is not there, and size() < kMaxSize.
  void Insert(Slab* slab, int64_t number);
  // REQUIRES: index < size().
  void Erase(Slab* slab, size_t index);
  void Free(Slab* slab);

 private:
  friend class PackedTexts;

  struct Header {
    uint32_t zero;
    uint32_t size : 28;
    uint32_t width_bytes : 4;
  };

  Header header() const {
    Header header;
    std::memcpy(&header, data_, sizeof(header));
    return header;
  }
  size_t OffsetOf(size_t index) const { return sizeof(Header) + index * header().width_bytes; }
  size_t CountBelow(int64_t number) const;
  void Store(size_t index, int64_t number);
  // Gives the block another size and header. The first bytes stay.
  void Reshape(Slab* slab, size_t size, uint32_t width_bytes);

  char* data_ = nullptr;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_PACKED_INTEGERS_H_
