// The results of 64 tests as bytes, which a vectorized loop can write, and as bits. Pure.
#ifndef GOSSAMER_CORE_BASE_BIT_RESULTS_H_
#define GOSSAMER_CORE_BASE_BIT_RESULTS_H_

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>

namespace gossamer {

// Each is 0 or 1.
using BitResults = std::array<uint8_t, 64>;

// Returns one bit for each result, the first in the lowest.
inline uint64_t BitsOf(const BitResults& results) {
  static_assert(std::endian::native == std::endian::little);
  uint64_t bits = 0;
  for (size_t i = 0; i < results.size(); i += 8) {
    uint64_t eight;
    std::memcpy(&eight, &results[i], sizeof(eight));
    bits |= (eight * 0x0102040810204080u >> 56) << i;
  }
  return bits;
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_BIT_RESULTS_H_
