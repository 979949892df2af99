// The fault table says what each kind of fault is: its syntax, its category, how reports name it,
// and which engines can apply it. Code that only has to classify a fault asks this table and names
// no FaultKind. Thread safety: constant data.
#ifndef GOSSAMER_SIM_SCENARIO_SCHEMA_FAULT_TABLE_H_
#define GOSSAMER_SIM_SCENARIO_SCHEMA_FAULT_TABLE_H_

#include <cstdint>
#include <string_view>

#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

enum class FaultCategory : uint8_t {
  kExit,         // the process ends
  kPause,        // the process keeps its memory and its sockets, but does not run
  kSlowdown,     // the process runs, but is late with some of its work
  kClock,        // a clock of the node is wrong
  kPartition,    // a path carries nothing
  kConnections,  // existing connections fail, but new ones work
  kLatency,      // a path carries everything, but later
  kPackets,      // a path loses, repeats, changes or holds back some of what it carries
  kStorage,      // calls to the disk or the kernel hang or fail
  kFiles,        // stored files change
};

// Bits of FaultInfo::traits.
namespace fault_trait {
inline constexpr uint32_t kNone = 0;
// Live nodes need not agree while it lasts.
inline constexpr uint32_t kPreventsAgreement = 1 << 0;
// It can stop a failover without a sign in the nodes' states.
inline constexpr uint32_t kHidden = 1 << 1;
// It is over at once.
inline constexpr uint32_t kMomentary = 1 << 2;
// It can give a node a state that no correct node has had.
inline constexpr uint32_t kCorrupts = 1 << 3;
// It makes work take CPU time, even with `cpu: none`.
inline constexpr uint32_t kCostsCpu = 1 << 4;
// It also selects nodes that are down, since it affects their next start.
inline constexpr uint32_t kHitsStoppedNodes = 1 << 5;
}  // namespace fault_trait

// How reports name an item of the timeline. In both, '@' stands for the nodes.
struct StepWords {
  std::string_view cause;  // "killing @"
  std::string_view label;  // "@ killed"
};

// What simulated nodes need for a fault.
enum class ModelSupport : uint8_t { kAlways, kWithWorkload, kNever };

struct FaultEngines {
  ModelSupport model;
  std::string_view binary_refusal;  // why --binary cannot apply it; empty if it can
  std::string_view real_needs;      // what --real lacks for it; empty if a signal applies it
};

// No field has a default, so the compiler rejects a row that leaves one out.
struct FaultInfo {
  FaultKind kind;
  KindInfo syntax;
  FaultCategory category;
  uint32_t traits;
  StepWords words;
  FaultEngines engines;
};

const FaultInfo& FaultInfoOf(FaultKind kind);

// These are false for an action.
inline bool IsFaultOf(const TimelineItem& item, FaultCategory category) {
  return item.is_fault && FaultInfoOf(item.fault).category == category;
}
inline bool HasTrait(const TimelineItem& item, uint32_t trait) {
  return item.is_fault && (FaultInfoOf(item.fault).traits & trait) != 0;
}
inline bool CorruptsMessages(const TimelineItem& item) {
  return IsFaultOf(item, FaultCategory::kPackets) && HasTrait(item, fault_trait::kCorrupts);
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_SCHEMA_FAULT_TABLE_H_
