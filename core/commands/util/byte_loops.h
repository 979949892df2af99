// Loops over long byte strings, for bitmaps and HyperLogLogs. They use the widest vector
// instructions that the processor has, and their results do not depend on that. Thread safety: pure
// functions.
#ifndef GOSSAMER_CORE_COMMANDS_UTIL_BYTE_LOOPS_H_
#define GOSSAMER_CORE_COMMANDS_UTIL_BYTE_LOOPS_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace gossamer {

// kBaseline is SSE2 on x86-64 and NEON on ARM64.
enum class Instructions : uint8_t { kBaseline, kAvx2 };
Instructions BestInstructions();

enum class ByteOperation : uint8_t { kAnd, kOr, kXor, kNot };

// REQUIRES for all of these: `with` is at most BestInstructions().
uint64_t CountSetBits(std::string_view bytes, Instructions with = BestInstructions());
// Returns how many bytes at the beginning are `byte`.
size_t CountLeading(std::string_view bytes, char byte, Instructions with = BestInstructions());
// Combines each byte of `source` into that of `target`, which is at least as long and does not
// overlap it. kNot ignores the target's byte.
void CombineBytes(ByteOperation operation, std::string_view source, char* target,
                  Instructions with = BestInstructions());

// `packed` has a number of six bits for each of `values`, the lowest bit first. REQUIRES: their
// count is a multiple of 4.
void RaiseToSixBitValues(const char* packed, std::span<uint8_t> values,
                         Instructions with = BestInstructions());
// REQUIRES also: all values are below 64.
void PackSixBitValues(std::span<const uint8_t> values, char* packed,
                      Instructions with = BestInstructions());

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_UTIL_BYTE_LOOPS_H_
