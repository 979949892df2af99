#include "core/persistence/crc64.h"

#include <array>
#include <cstddef>
#include <cstring>

namespace gossamer {
namespace {

constexpr size_t kSlices = 16;
using Table = std::array<std::array<uint64_t, 256>, kSlices>;

constexpr uint64_t Reflected(uint64_t word) {
  uint64_t out = 0;
  for (int bit = 0; bit < 64; ++bit) out |= ((word >> bit) & 1) << (63 - bit);
  return out;
}

// The first table takes one byte; each further one takes a byte that so many others follow.
constexpr Table MakeTable() {
  constexpr uint64_t kPolynomial = Reflected(0xad93d23594c935a9u);
  Table table{};
  for (uint64_t byte = 0; byte < 256; ++byte) {
    uint64_t crc = byte;
    for (int bit = 0; bit < 8; ++bit) crc = (crc & 1) != 0 ? (crc >> 1) ^ kPolynomial : crc >> 1;
    table[0][byte] = crc;
  }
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

}  // namespace

uint64_t Crc64(uint64_t crc, std::string_view bytes) {
  while (bytes.size() >= kSlices) {
    uint64_t words[2];
    std::memcpy(words, bytes.data(), sizeof(words));
    // The second word does not depend on the CRC so far, so its lookups overlap the previous step.
    crc = Lookup(words[1], 0) ^ Lookup(words[0] ^ crc, 8);
    bytes.remove_prefix(kSlices);
  }
  for (const char c : bytes) {
    crc = kTable[0][(crc ^ static_cast<uint8_t>(c)) & 0xff] ^ (crc >> 8);
  }
  return crc;
}

}  // namespace gossamer
