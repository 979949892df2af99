// These functions compare the data, users, modules, functions and settings of two nodes. Both the
// findings and the preconditions of remedies use them.
//
// Texts contain names from the cluster and must be escaped. SOURCE:
// tools/manual/simulator/audit.md, "Copies of a shard". Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_COPIES_H_
#define GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_COPIES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/health/observe/observed_cluster.h"

namespace gossamer::sim::audit {

// ---- Data ----

enum class CopyState : uint8_t {
  kUnknown,
  kContained,   // the primary has everything that the replica has
  kAhead,       // the replica may have data that the primary lacks, which a full sync erases
  kIncomplete,  // the replica counts as in sync, but lacks keys
};
CopyState CompareData(const ObservedNode& replica, const ObservedNode& primary);
// Returns how many of its keys are in slots that its shard neither owns nor imports.
std::optional<uint64_t> ForeignKeyCount(const ObservedNode& node);
// Returns the running primaries with less than a tenth of the keys that their slots suggest.
Nodes NearlyEmptyPrimaries(const ObservedCluster& cluster);
// Returns those of the nearly empty primaries whose missing keys a silent node without slots
// may have in its files.
Nodes EmptiedPrimariesOf(const ObservedCluster& cluster, const Nodes& nearly_empty,
                         const ObservedNode& silent);
// True if the INFO field `limit` of `node` is below both that field and `usage` of `primary`.
bool HasTooLowLimit(const ObservedNode& node, const ObservedNode& primary, const char* limit,
                    const char* usage);

// ---- Definitions ----

enum class Aspect : uint8_t {
  kUsers,
  kModules,
  kFunctions,
  kSettings,  // those that can change what clients or restarts do, and all unfamiliar ones
  kTuning,    // settings that only affect performance, or whose effect the audit works out
};
bool IsKnown(Aspect aspect, const ObservedNode& node);
// Returns the names of what is known to differ, or to exist on only one of the nodes.
std::vector<std::string> Differences(Aspect aspect, const ObservedNode& a, const ObservedNode& b);
// Returns a phrase such as "the ACL users a and b".
std::string DifferencesText(Aspect aspect, const std::vector<std::string>& names);
// Returns all its settings that were read.
const ServerFields& SettingsOf(const ObservedNode& node);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_COPIES_H_
