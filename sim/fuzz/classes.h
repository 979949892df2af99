// Classes are the kinds of things that a fuzzed scenario can have: each fault and action of the
// language, and each feature of a cluster.
//
// A generator switches whole classes off at random, as what always happens together hides bugs
// that need one without the other (swarm testing). Reports count how many runs had each. Thread
// safety: constants and pure functions.
#ifndef GOSSAMER_SIM_FUZZ_CLASSES_H_
#define GOSSAMER_SIM_FUZZ_CLASSES_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/base/enum_names.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

enum class Feature : uint8_t {
  kOptions,
  kZones,
  kMixedRules,
  kCosts,
  kLatency,
  kSteadyLoss,
  kSlowDisk,
  kWrites,
  kColdStart,
  kMeetStart,
  kMixedClients,
  kHosts,
  kPods,
  kDataSize,
  kLastingDamage,
  kTriggers,
  kSyncReplication,
  kProcedures,
  // The rest is drawn only for real programs.
  kUsers,
  kDatabases,
  kFunctions,
  kSubscribers,
  kConsumers,
  kThreadDelays,
};

inline constexpr size_t kClasses = kFaultKinds + kCount<ActionKind> + kCount<Feature>;

using ClassSet = std::bitset<kClasses>;

constexpr size_t ClassOf(FaultKind kind) { return static_cast<size_t>(kind); }
constexpr size_t ClassOf(ActionKind kind) { return kFaultKinds + static_cast<size_t>(kind); }
constexpr size_t ClassOf(Feature feature) {
  return kFaultKinds + kCount<ActionKind> + static_cast<size_t>(feature);
}

constexpr bool IsOfPrograms(size_t index) { return index >= ClassOf(Feature::kUsers); }

// Returns "host-loss", "failover", "mixed-rules". REQUIRES: index < kClasses.
std::string_view ClassName(size_t index);
// Returns what the scenario has.
ClassSet ClassesOf(const Scenario& scenario);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_CLASSES_H_
