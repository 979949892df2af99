#include "core/base/sip_hash.h"

#include <bit>
#include <cstddef>
#include <cstring>

namespace gossamer {
namespace {

static_assert(std::endian::native == std::endian::little);

class SipState {
 public:
  SipState(uint64_t key0, uint64_t key1)
      : v0_(key0 ^ 0x736f6d6570736575u),
        v1_(key1 ^ 0x646f72616e646f6du),
        v2_(key0 ^ 0x6c7967656e657261u),
        v3_(key1 ^ 0x7465646279746573u) {}

  void Absorb(uint64_t block) {
    v3_ ^= block;
    Round();
    v0_ ^= block;
  }

  uint64_t Finish() {
    v2_ ^= 0xff;
    Round();
    Round();
    Round();
    return v0_ ^ v1_ ^ v2_ ^ v3_;
  }

 private:
  void Round() {
    v0_ += v1_;
    v2_ += v3_;
    v1_ = std::rotl(v1_, 13) ^ v0_;
    v3_ = std::rotl(v3_, 16) ^ v2_;
    v0_ = std::rotl(v0_, 32) + v3_;
    v2_ += v1_;
    v1_ = std::rotl(v1_, 17) ^ v2_;
    v3_ = std::rotl(v3_, 21) ^ v0_;
    v2_ = std::rotl(v2_, 32);
  }

  uint64_t v0_, v1_, v2_, v3_;
};

template <class Integer>
uint64_t LoadAt(std::string_view bytes, size_t at) {
  Integer value;
  std::memcpy(&value, bytes.data() + at, sizeof(value));
  return value;
}

// Returns the bytes behind the last whole block. Overlapping loads take the place of a loop whose
// length the processor could not predict.
uint64_t PartialBlock(std::string_view bytes) {
  const size_t size = bytes.size();
  const size_t left = size % 8;
  if (left == 0) return 0;
  if (size >= 8) return LoadAt<uint64_t>(bytes, size - 8) >> (64 - 8 * left);
  if (size >= 4) {
    return LoadAt<uint32_t>(bytes, 0) | LoadAt<uint32_t>(bytes, size - 4) << (8 * (size - 4));
  }
  const auto byte = [bytes](size_t at) { return LoadAt<uint8_t>(bytes, at) << (8 * at); };
  return byte(0) | byte(size / 2) | byte(size - 1);
}

}  // namespace

uint64_t SipHash13(std::string_view bytes, uint64_t key0, uint64_t key1) {
  SipState state(key0, key1);
  for (size_t at = 0; at + 8 <= bytes.size(); at += 8) state.Absorb(LoadAt<uint64_t>(bytes, at));
  state.Absorb(uint64_t{bytes.size()} << 56 | PartialBlock(bytes));
  return state.Finish();
}

}  // namespace gossamer
