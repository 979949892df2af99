#include "core/base/crc64.h"

#include <array>
#include <cstddef>
#include <cstring>

#if defined(__x86_64__)
#include <immintrin.h>
#endif

namespace gossamer {
namespace {

constexpr size_t kSlices = 16;
using Table = std::array<std::array<uint64_t, 256>, kSlices>;

constexpr uint64_t Reflected(uint64_t word) {
  uint64_t out = 0;
  for (int bit = 0; bit < 64; ++bit) out |= ((word >> bit) & 1) << (63 - bit);
  return out;
}

constexpr uint64_t kPolynomial = Reflected(0xad93d23594c935a9u);

// A CRC is a polynomial whose highest bit stands for 1. Multiplies it by x to this power.
constexpr uint64_t TimesPowerOfX(uint64_t crc, size_t power) {
  for (; power > 0; --power) crc = (crc & 1) != 0 ? (crc >> 1) ^ kPolynomial : crc >> 1;
  return crc;
}

constexpr uint64_t kOne = uint64_t{1} << 63;

constexpr uint64_t Product(uint64_t one, uint64_t other) {
  uint64_t product = 0;
  for (; one != 0; one <<= 1, other = TimesPowerOfX(other, 1))
    product ^= (one & kOne) != 0 ? other : 0;
  return product;
}

// The first table takes one byte; each further one takes a byte that so many others follow.
constexpr Table MakeTable() {
  Table table{};
  for (uint64_t byte = 0; byte < 256; ++byte) table[0][byte] = TimesPowerOfX(byte, 8);
  for (size_t slice = 1; slice < kSlices; ++slice) {
    for (size_t byte = 0; byte < 256; ++byte) {
      const uint64_t before = table[slice - 1][byte];
      table[slice][byte] = table[0][before & 0xff] ^ (before >> 8);
    }
  }
  return table;
}

constexpr Table kTable = MakeTable();

// Returns the contribution of eight bytes that are followed by `following` more.
uint64_t Lookup(uint64_t word, size_t following) {
  uint64_t crc = 0;
  for (size_t i = 0; i < 8; ++i) crc ^= kTable[following + 7 - i][(word >> (8 * i)) & 0xff];
  return crc;
}

uint64_t CrcByTable(uint64_t crc, std::string_view bytes) {
  while (bytes.size() >= kSlices) {
    uint64_t words[2];
    std::memcpy(words, bytes.data(), sizeof(words));
    // The second word does not depend on the CRC so far, so its lookups overlap the previous step.
    crc = Lookup(words[1], 0) ^ Lookup(words[0] ^ crc, 8);
    bytes.remove_prefix(kSlices);
  }
  if (bytes.size() >= sizeof(uint64_t)) {
    uint64_t word = 0;
    std::memcpy(&word, bytes.data(), sizeof(word));
    crc = Lookup(word ^ crc, 0);
    bytes.remove_prefix(sizeof(word));
  }
  for (const char c : bytes) {
    crc = kTable[0][(crc ^ static_cast<uint8_t>(c)) & 0xff] ^ (crc >> 8);
  }
  return crc;
}

#if defined(__x86_64__)
// A block of 16 bytes can be replaced by its product with a power of x, added to a later block,
// without a change to the CRC. Four such chains run at once, since a multiplication takes long.
constexpr size_t kLanes = 4;
constexpr size_t kLanesBytes = kLanes * sizeof(__m128i);

// Returns what stands for `block` at a place kBytes later.
template <size_t kBytes>
[[gnu::target("pclmul")]] __m128i Folded(__m128i block) {
  // With reflected bits, the multiplication itself adds a factor of x.
  constexpr auto kFirst = static_cast<int64_t>(TimesPowerOfX(kOne, 8 * kBytes + 63));
  constexpr auto kSecond = static_cast<int64_t>(TimesPowerOfX(kOne, 8 * kBytes - 1));
  const __m128i factors = _mm_set_epi64x(kSecond, kFirst);
  return _mm_clmulepi64_si128(block, factors, 0x00) ^ _mm_clmulepi64_si128(block, factors, 0x11);
}

__m128i TakeBlock(std::string_view* bytes) {
  __m128i block;
  std::memcpy(&block, bytes->data(), sizeof(block));
  bytes->remove_prefix(sizeof(block));
  return block;
}

// REQUIRES: there are at least kLanesBytes.
[[gnu::flatten, gnu::target("pclmul")]] uint64_t CrcByFolding(uint64_t crc,
                                                              std::string_view bytes) {
  __m128i lanes[kLanes];
  for (__m128i& lane : lanes) lane = TakeBlock(&bytes);
  lanes[0] ^= _mm_cvtsi64_si128(static_cast<int64_t>(crc));
  while (bytes.size() >= kLanesBytes) {
    for (__m128i& lane : lanes) lane = Folded<kLanesBytes>(lane) ^ TakeBlock(&bytes);
  }
  __m128i last = lanes[0];
  for (size_t i = 1; i < kLanes; ++i) last = Folded<sizeof(last)>(last) ^ lanes[i];
  while (bytes.size() >= sizeof(last)) last = Folded<sizeof(last)>(last) ^ TakeBlock(&bytes);
  return CrcByTable(CrcByTable(0, {reinterpret_cast<const char*>(&last), sizeof(last)}), bytes);
}
#endif

}  // namespace

uint64_t Crc64(uint64_t crc, std::string_view bytes) {
#if defined(__x86_64__)
  if (bytes.size() >= kLanesBytes && __builtin_cpu_supports("pclmul"))
    return CrcByFolding(crc, bytes);
#endif
  return CrcByTable(crc, bytes);
}

// Each byte has multiplied the earlier CRC by the eighth power of x.
uint64_t Crc64Before(uint64_t crc, uint64_t crc_of_bytes, uint64_t size) {
  constexpr uint64_t kInverseOfX = ((kOne ^ kPolynomial) << 1) | 1;
  static_assert(TimesPowerOfX(kInverseOfX, 1) == kOne);
  crc ^= crc_of_bytes;
  for (uint64_t bits = size * 8, factor = kInverseOfX; bits != 0; bits >>= 1) {
    if ((bits & 1) != 0) crc = Product(crc, factor);
    factor = Product(factor, factor);
  }
  return crc;
}

}  // namespace gossamer
