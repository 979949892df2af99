// The table of operations: everything that the generator can do to a cluster, with its weights and
// preconditions. A new kind of fault or action needs a row here and nothing else.
// Thread safety: constants and pure functions.
#ifndef GOSSAMER_SIM_FUZZ_OPERATIONS_H_
#define GOSSAMER_SIM_FUZZ_OPERATIONS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "sim/fuzz/profile.h"
#include "sim/fuzz/timeline_builder.h"

namespace gossamer::sim {

// Preconditions, as bits.
namespace needs {
inline constexpr uint32_t kReplicas = 1 << 0;
inline constexpr uint32_t kTwoShards = 1 << 1;
inline constexpr uint32_t kTwoNodes = 1 << 2;
inline constexpr uint32_t kWorkload = 1 << 3;
// It may give data or slots away, or damage bytes.
inline constexpr uint32_t kBeyond = 1 << 4;
// Outside the protocol's guarantees unless replication is synchronous.
inline constexpr uint32_t kBeyondOrSync = 1 << 5;
// Valkey and Redis are known not to survive it, so with such nodes it is outside the guarantees.
inline constexpr uint32_t kOwnRules = 1 << 6;
inline constexpr uint32_t kConfirmedReads = 1 << 7;
inline constexpr uint32_t kFormedStart = 1 << 8;
inline constexpr uint32_t kThreeNodes = 1 << 9;
inline constexpr uint32_t kPrograms = 1 << 10;
// Like kOwnRules, but the known bugs of a real program are told from new ones.
inline constexpr uint32_t kOwnRulesOrPrograms = 1 << 11;
}  // namespace needs

struct Operation {
  size_t kind = 0;                          // the class (classes.h) that enables it
  std::array<uint32_t, kProfiles> weights;  // by Profile
  uint32_t preconditions = 0;
  void (*add)(TimelineBuilder*);  // adds one item, or a few
};

// Events, which end by themselves.
std::span<const Operation> Operations();
// Lasting damage.
std::span<const Operation> Damages();

// Returns the preconditions that hold.
uint32_t PreconditionsMet(TimelineBuilder* builder);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_OPERATIONS_H_
