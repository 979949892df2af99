#include "core/commands/util/byte_loops.h"

#include <algorithm>
#include <bit>
#include <cstring>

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

}  // namespace

Instructions BestInstructions() {
#if defined(__x86_64__)
  if (__builtin_cpu_supports("avx2") && __builtin_cpu_supports("popcnt"))
    return Instructions::kAvx2;
#endif
  return Instructions::kBaseline;
}

uint64_t CountSetBits(std::string_view bytes, Instructions with) {
  return RunLoop(with, [bytes] {
    uint64_t count = 0;
    size_t at = 0;
    for (; at + kLoopBlockBytes <= bytes.size(); at += kLoopBlockBytes) {
#pragma GCC unroll 16
      for (size_t i = 0; i < kLoopBlockBytes; i += 8)
        count += static_cast<uint64_t>(std::popcount(WordAt(&bytes[at] + i)));
    }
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
    case ByteOperation::kMax:
      return CombineAll(source, target, with, [](uint8_t a, uint8_t b) { return std::max(a, b); });
  }
}

}  // namespace gossamer
