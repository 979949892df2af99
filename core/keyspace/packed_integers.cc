#include "core/keyspace/packed_integers.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace gossamer {
namespace {

uint32_t WidthBytesOf(int64_t number) {
  const auto magnitude = static_cast<uint64_t>(number < 0 ? ~number : number);
  // One more bit is the sign.
  return static_cast<uint32_t>(std::bit_width(magnitude)) / 8 + 1;
}

}  // namespace

// Reads the 8 bytes that end with the number, which the header makes possible for the first one.
int64_t PackedIntegers::at(size_t index) const {
  static_assert(sizeof(Header) >= sizeof(int64_t));
  int64_t bytes = 0;
  std::memcpy(&bytes, data_ + OffsetOf(index + 1) - sizeof(bytes), sizeof(bytes));
  return bytes >> (8 * (sizeof(bytes) - header().width_bytes));
}

// The lowest bytes of a number come first, as in PackedTexts.
void PackedIntegers::Store(size_t index, int64_t number) {
  std::memcpy(data_ + OffsetOf(index), &number, header().width_bytes);
}

size_t PackedIntegers::CountBelow(int64_t number) const {
  size_t low = 0;
  for (size_t high = size(); low < high;) {
    const size_t middle = (low + high) / 2;
    if (at(middle) < number) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

std::optional<size_t> PackedIntegers::Find(int64_t number) const {
  const size_t index = CountBelow(number);
  return index < size() && at(index) == number ? std::optional(index) : std::nullopt;
}

void PackedIntegers::Reshape(Slab* slab, size_t size, uint32_t width_bytes) {
  const size_t bytes = sizeof(Header) + size * width_bytes;
  data_ = static_cast<char*>(data_ == nullptr ? slab->Allocate(bytes)
                                              : slab->Resize(data_, OffsetOf(this->size()), bytes));
  const Header header{0, static_cast<uint32_t>(size), width_bytes};
  std::memcpy(data_, &header, sizeof(header));
}

void PackedIntegers::Assign(Slab* slab, std::span<const int64_t> numbers) {
  Reshape(slab, numbers.size(),
          std::max(WidthBytesOf(numbers.front()), WidthBytesOf(numbers.back())));
  for (size_t i = 0; i < numbers.size(); ++i) Store(i, numbers[i]);
}

void PackedIntegers::Insert(Slab* slab, int64_t number) {
  const size_t count = size();
  const size_t index = CountBelow(number);
  if (count != 0 && WidthBytesOf(number) <= header().width_bytes) {
    Reshape(slab, count + 1, header().width_bytes);
    std::memmove(data_ + OffsetOf(index + 1), data_ + OffsetOf(index),
                 OffsetOf(count) - OffsetOf(index));
  } else {
    PackedIntegers narrow = std::exchange(*this, {});
    Reshape(slab, count + 1, WidthBytesOf(number));
    for (size_t i = 0; i < count; ++i) Store(i < index ? i : i + 1, narrow.at(i));
    narrow.Free(slab);
  }
  Store(index, number);
}

void PackedIntegers::Erase(Slab* slab, size_t index) {
  if (size() == 1) return Free(slab);
  std::memmove(data_ + OffsetOf(index), data_ + OffsetOf(index + 1),
               OffsetOf(size()) - OffsetOf(index + 1));
  Reshape(slab, size() - 1, header().width_bytes);
}

void PackedIntegers::Free(Slab* slab) {
  if (data_ != nullptr) slab->Free(data_, OffsetOf(size()));
  data_ = nullptr;
}

}  // namespace gossamer
