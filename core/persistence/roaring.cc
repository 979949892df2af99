#include "core/persistence/roaring.h"

#include <algorithm>
#include <bit>
#include <cstdint>

#include "core/persistence/rdb_cursor.h"

namespace gossamer {
namespace {

// A bucket has the bits whose numbers share their upper 32 bits, and a container those that also
// share the next 16.
class RoaringReader {
 public:
  RoaringReader(std::string_view roaring, std::span<char> bitmap) : at_(roaring), bitmap_(bitmap) {}

  // Returns how many bytes it has read, or 0 after an error.
  size_t Read() {
    for (auto buckets = at_.Little<uint64_t>(); buckets > 0 && at_.ok(); --buckets) {
      ReadBucket(uint64_t{at_.Little<uint32_t>()} << 32);
    }
    return at_.ok() ? at_.at() : 0;
  }

 private:
  static constexpr uint64_t kContainerBits = uint64_t{1} << 16;

  void ReadBucket(uint64_t first_bit) {
    constexpr uint32_t kWithoutRuns = 12346;
    constexpr uint32_t kWithRuns = 12347;
    constexpr uint64_t kLeastWithOffsets = 4;
    constexpr uint32_t kMostInArray = 4096;
    const auto cookie = at_.Little<uint32_t>();
    const bool has_runs = (cookie & 0xffff) == kWithRuns;
    if (!has_runs && cookie != kWithoutRuns) return at_.Fail("an unknown cookie");
    const uint64_t containers = has_runs ? (cookie >> 16) + 1 : at_.Little<uint32_t>();
    const std::string_view run_flags = at_.Take(has_runs ? (containers + 7) / 8 : 0);
    RdbCursor headers(at_.Take(4 * containers));
    if (!has_runs || containers >= kLeastWithOffsets) at_.Take(4 * containers);
    for (uint64_t i = 0; i < containers && at_.ok(); ++i) {
      const uint64_t base = first_bit + headers.Little<uint16_t>() * kContainerBits;
      const uint32_t count = headers.Little<uint16_t>() + 1U;
      if (has_runs && (run_flags[i / 8] >> (i % 8) & 1) != 0) {
        ReadRuns(base);
      } else if (count <= kMostInArray) {
        for (uint32_t j = 0; j < count; ++j) Set(base + at_.Little<uint16_t>(), 1);
      } else {
        ReadWords(base);
      }
    }
  }

  void ReadRuns(uint64_t base) {
    for (auto runs = at_.Little<uint16_t>(); runs > 0 && at_.ok(); --runs) {
      const uint64_t first = base + at_.Little<uint16_t>();
      Set(first, at_.Little<uint16_t>() + 1U);
    }
  }

  void ReadWords(uint64_t base) {
    for (uint64_t bit = 0; bit < kContainerBits; bit += 64) {
      for (auto word = at_.Little<uint64_t>(); word != 0; word &= word - 1) {
        Set(base + bit + static_cast<uint64_t>(std::countr_zero(word)), 1);
      }
    }
  }

  // Bits must ascend, so that the work is bounded by the size of the bitmap.
  void Set(uint64_t bit, uint64_t count) {
    const uint64_t bits = 8 * uint64_t{bitmap_.size()};
    if (bit < end_ || bit >= bits || count > bits - bit) at_.Fail("a bit out of place");
    if (!at_.ok()) return;
    for (end_ = bit + count; bit < end_;) {
      const uint64_t offset = bit % 8;
      const uint64_t some = std::min(8 - offset, end_ - bit);
      bitmap_[bit / 8] |= static_cast<char>((0xff00 >> some & 0xff) >> offset);
      bit += some;
    }
  }

  RdbCursor at_;
  std::span<char> bitmap_;
  uint64_t end_ = 0;  // behind the last bit that was set
};

}  // namespace

bool ExpandRoaring(std::string_view roaring, std::span<char> bitmap) {
  return !roaring.empty() && RoaringReader(roaring, bitmap).Read() == roaring.size();
}

}  // namespace gossamer
