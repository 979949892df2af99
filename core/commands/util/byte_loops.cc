#include "core/commands/util/byte_loops.h"

#include <algorithm>
#include <bit>
#include <cstring>

#if defined(__x86_64__)
#include <immintrin.h>
#endif

namespace gossamer {
namespace {

// The loops are plain C++ over blocks of a fixed size, which compilers turn into vector
// instructions. Each is inlined into one function for each instruction set.
constexpr size_t kLoopBlockBytes = 128;

template <class Loop>
[[gnu::flatten]] auto RunWithBaseline(Loop loop) {
  return loop();
}

#if defined(__x86_64__)
template <class Loop>
[[gnu::flatten, gnu::target("avx2,popcnt")]] auto RunWithAvx2(Loop loop) {
  return loop();
}
#endif

template <class Loop>
auto RunLoop([[maybe_unused]] Instructions with, Loop loop) {
#if defined(__x86_64__)
  if (with == Instructions::kAvx2) return RunWithAvx2(loop);
#endif
  return RunWithBaseline(loop);
}

[[gnu::always_inline]] inline uint64_t WordAt(const char* at) {
  uint64_t word = 0;
  std::memcpy(&word, at, sizeof(word));
  return word;
}

template <class Combine>
[[gnu::always_inline]] inline void CombineBlock(const char* __restrict from, char* __restrict to,
                                                size_t bytes, Combine combine) {
  for (size_t i = 0; i < bytes; ++i)
    to[i] = static_cast<char>(combine(static_cast<uint8_t>(to[i]), static_cast<uint8_t>(from[i])));
}

template <class Combine>
void CombineAll(std::string_view source, char* target, Instructions with, Combine combine) {
  RunLoop(with, [=] {
    size_t at = 0;
    for (; at + kLoopBlockBytes <= source.size(); at += kLoopBlockBytes)
      CombineBlock(&source[at], target + at, kLoopBlockBytes, combine);
    CombineBlock(source.data() + at, target + at, source.size() - at, combine);
  });
}

#if defined(__x86_64__)
// Compilers do not find the byte shuffles that these three need. Each returns how many bytes or
// values it has handled, and leaves the rest to the portable loop.
constexpr size_t kVectorBytes = 32;

[[gnu::target("avx2")]] __m256i VectorAt(const void* at) {
  return _mm256_loadu_si256(static_cast<const __m256i*>(at));
}

[[gnu::target("avx2")]] size_t CountSetBitsWithAvx2(std::string_view bytes, uint64_t* count) {
  const __m256i bits_of_nibble =
      _mm256_broadcastsi128_si256(_mm_setr_epi8(0, 1, 1, 2, 1, 2, 2, 3, 1, 2, 2, 3, 2, 3, 3, 4));
  const __m256i nibble = _mm256_set1_epi8(15);
  __m256i sums = {};
  size_t at = 0;
  for (; at + 8 * kVectorBytes <= bytes.size(); at += 8 * kVectorBytes) {
    __m256i per_byte = {};
#pragma GCC unroll 8
    for (size_t i = 0; i < 8; ++i) {
      const __m256i next = VectorAt(&bytes[at + i * kVectorBytes]);
      per_byte += _mm256_shuffle_epi8(bits_of_nibble, next & nibble) +
                  _mm256_shuffle_epi8(bits_of_nibble, _mm256_srli_epi16(next, 4) & nibble);
    }
    sums += _mm256_sad_epu8(per_byte, __m256i{});
  }
  *count = static_cast<uint64_t>(sums[0] + sums[1] + sums[2] + sums[3]);
  return at;
}

// A vector has 24 packed bytes, but 32 are read or written, so the last one is left out.
[[gnu::target("avx2")]] size_t RaiseWithAvx2(const char* packed, std::span<uint8_t> values) {
  using Bytes = uint8_t __attribute__((vector_size(kVectorBytes)));
  const __m256i halves = _mm256_setr_epi32(0, 1, 2, 0, 3, 4, 5, 0);
  const __m256i triples = _mm256_broadcastsi128_si256(
      _mm_setr_epi8(0, 1, 2, -1, 3, 4, 5, -1, 6, 7, 8, -1, 9, 10, 11, -1));
  size_t at = 0;
  for (; at + 2 * kVectorBytes <= values.size(); at += kVectorBytes) {
    __m256i next = _mm256_shuffle_epi8(
        _mm256_permutevar8x32_epi32(VectorAt(packed + at / 4 * 3), halves), triples);
    next = _mm256_blend_epi16(next, _mm256_slli_epi32(next, 4), 0b10101010);
    next =
        (next & _mm256_set1_epi16(0x3f)) | (_mm256_slli_epi16(next, 2) & _mm256_set1_epi16(0x3f00));
    const auto floors = reinterpret_cast<Bytes>(next);
    const auto old = reinterpret_cast<Bytes>(VectorAt(&values[at]));
    const Bytes raised = old < floors ? floors : old;
    std::memcpy(&values[at], &raised, kVectorBytes);
  }
  return at;
}

[[gnu::target("avx2")]] size_t PackWithAvx2(std::span<const uint8_t> values, char* packed) {
  const __m256i triples = _mm256_broadcastsi128_si256(
      _mm_setr_epi8(0, 1, 2, 4, 5, 6, 8, 9, 10, 12, 13, 14, -1, -1, -1, -1));
  const __m256i halves = _mm256_setr_epi32(0, 1, 2, 4, 5, 6, 3, 7);
  size_t at = 0;
  for (; at + 2 * kVectorBytes <= values.size(); at += kVectorBytes) {
    __m256i next = _mm256_maddubs_epi16(VectorAt(&values[at]), _mm256_set1_epi16(1 | 64 << 8));
    next = _mm256_madd_epi16(next, _mm256_set1_epi32(1 | 4096 << 16));
    next = _mm256_permutevar8x32_epi32(_mm256_shuffle_epi8(next, triples), halves);
    std::memcpy(packed + at / 4 * 3, &next, kVectorBytes);
  }
  return at;
}
#endif

}  // namespace

Instructions BestInstructions() {
#if defined(__x86_64__)
  if (__builtin_cpu_supports("avx2") && __builtin_cpu_supports("popcnt"))
    return Instructions::kAvx2;
#endif
  return Instructions::kBaseline;
}

uint64_t CountSetBits(std::string_view bytes, Instructions with) {
  uint64_t in_vectors = 0;
#if defined(__x86_64__)
  if (with == Instructions::kAvx2) bytes.remove_prefix(CountSetBitsWithAvx2(bytes, &in_vectors));
#endif
  return RunLoop(with, [bytes, in_vectors] {
    uint64_t count = in_vectors;
    size_t at = 0;
    for (; at + 8 <= bytes.size(); at += 8)
      count += static_cast<uint64_t>(std::popcount(WordAt(&bytes[at])));
    for (; at < bytes.size(); ++at)
      count += static_cast<uint64_t>(std::popcount(static_cast<uint8_t>(bytes[at])));
    return count;
  });
}

size_t CountLeading(std::string_view bytes, char byte, Instructions with) {
  return RunLoop(with, [bytes, byte] {
    const uint64_t word = static_cast<uint8_t>(byte) * (UINT64_MAX / UINT8_MAX);
    size_t at = 0;
    for (; at + kLoopBlockBytes <= bytes.size(); at += kLoopBlockBytes) {
      uint64_t different = 0;
      for (size_t i = 0; i < kLoopBlockBytes; i += 8) different |= WordAt(&bytes[at] + i) ^ word;
      if (different != 0) break;
    }
    while (at < bytes.size() && bytes[at] == byte) ++at;
    return at;
  });
}

void CombineBytes(ByteOperation operation, std::string_view source, char* target,
                  Instructions with) {
  switch (operation) {
    case ByteOperation::kAnd:
      return CombineAll(source, target, with, [](uint8_t a, uint8_t b) { return a & b; });
    case ByteOperation::kOr:
      return CombineAll(source, target, with, [](uint8_t a, uint8_t b) { return a | b; });
    case ByteOperation::kXor:
      return CombineAll(source, target, with, [](uint8_t a, uint8_t b) { return a ^ b; });
    case ByteOperation::kNot:
      return CombineAll(source, target, with, [](uint8_t /*a*/, uint8_t b) { return ~b; });
  }
}

void RaiseToSixBitValues(const char* __restrict packed, std::span<uint8_t> values,
                         [[maybe_unused]] Instructions with) {
  size_t done = 0;
#if defined(__x86_64__)
  if (with == Instructions::kAvx2) done = RaiseWithAvx2(packed, values);
#endif
  for (size_t i = done / 4; i < values.size() / 4; ++i) {
    const auto byte = [&](size_t k) { return static_cast<uint8_t>(packed[3 * i + k]); };
    const int floors[] = {byte(0), byte(0) >> 6 | byte(1) << 2, byte(1) >> 4 | byte(2) << 4,
                          byte(2) >> 2};
    for (size_t k = 0; k < 4; ++k)
      values[4 * i + k] = std::max(values[4 * i + k], static_cast<uint8_t>(floors[k] & 63));
  }
}

void PackSixBitValues(std::span<const uint8_t> values, char* __restrict packed,
                      [[maybe_unused]] Instructions with) {
  size_t done = 0;
#if defined(__x86_64__)
  if (with == Instructions::kAvx2) done = PackWithAvx2(values, packed);
#endif
  for (size_t i = done / 4; i < values.size() / 4; ++i) {
    for (size_t k = 0; k < 3; ++k)
      packed[3 * i + k] =
          static_cast<char>(values[4 * i + k] >> 2 * k | values[4 * i + k + 1] << (6 - 2 * k));
  }
}

}  // namespace gossamer
