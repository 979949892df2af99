// A HyperLogLog is a string that counts distinct elements, to within 0.81 %, in at most 12 kB.
//
// It has 16384 registers, and each keeps the longest run of zeros in the hashes that fell to it. A
// sparse one writes runs of equal registers, a dense one six bits for each. The header holds the
// last count. The bytes are those of Valkey, so that dumps, replicas and GET agree.
//
// SOURCE: Valkey 9.1, hyperloglog.c. P. Flajolet et al., "HyperLogLog", 2007; O. Ertl, "New
// cardinality estimation algorithms for HyperLogLog sketches", 2017. Errors: clients can supply any
// bytes, so functions report corruption when they find it. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_COMMANDS_UTIL_HYPERLOGLOG_H_
#define GOSSAMER_CORE_COMMANDS_UTIL_HYPERLOGLOG_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace gossamer {

inline constexpr uint32_t kRegisters = 1 << 14;
inline constexpr size_t kHllHeaderBytes = 16;
inline constexpr size_t kDenseHllBytes = kHllHeaderBytes + kRegisters * 6 / 8;

using Registers = std::array<uint8_t, kRegisters>;

// The effect of adding an element: register `index` is raised to at least `value`.
struct RegisterFloor {
  uint32_t index = 0;
  uint8_t value = 0;
};
RegisterFloor FloorOf(std::string_view element);

// Returns an empty HyperLogLog.
std::string EmptyHll();
// Says whether the bytes begin as a HyperLogLog does, and have the right size if they are dense.
bool IsHll(std::string_view bytes);
bool IsDense(std::string_view bytes);

// Register access for the dense encoding. REQUIRES: IsHll and IsDense.
uint8_t DenseRegister(std::string_view bytes, uint32_t index);
void SetDenseRegister(std::span<char> bytes, RegisterFloor floor);
void SetDenseRegisters(std::span<char> bytes, const Registers& registers);

// Raises a register of a sparse one, which becomes dense when it would be longer than `most_bytes`
// otherwise, or when a value needs it. Returns whether anything changed; nothing if the bytes are
// damaged. REQUIRES: IsHll and not IsDense.
std::optional<bool> RaiseSparse(std::string* bytes, RegisterFloor floor, size_t most_bytes);
// Returns the same registers as a dense one, or nothing if the bytes are damaged.
std::optional<std::string> ToDense(std::string_view bytes);

// Raises `registers` to those of a HyperLogLog. Returns false if its bytes are damaged.
bool MergeRegisters(std::string_view bytes, Registers* registers);
uint64_t EstimateCount(const Registers& registers);

// Offset of the 8-byte cached cardinality in the header.
inline constexpr size_t kCountAt = 8;
// The count in the header, unless elements came since it was written.
std::optional<uint64_t> CachedCount(std::string_view bytes);
void CacheCount(std::span<char> bytes, uint64_t count);
void ForgetCount(std::span<char> bytes);

// Shows the runs of a sparse one: `Z:16384 v:3,1`. Nothing if the bytes are damaged.
std::optional<std::string> SparseText(std::string_view bytes);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_UTIL_HYPERLOGLOG_H_
