// The table of the invariants: what each one says, and in which runs it is judged. sim/check judges
// them. The table is here because their names are words of the language, which the loader checks.
// Thread safety: constants.
#ifndef GOSSAMER_SIM_SCENARIO_EXPECT_INVARIANTS_H_
#define GOSSAMER_SIM_SCENARIO_EXPECT_INVARIANTS_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace gossamer::sim {

// In the order of the reports. kVoteOnce has the name "vote_once".
enum class Invariant : uint8_t {
  kVoteOnce,
  kQuorumWin,
  kEpochOwner,
  kDurableVote,
  kEpochsMonotonic,
  kReplicationTree,
  kOneOwner,
  kOneWriter,
  kMinorityStops,
  kSavedState,
  kBoundedTables,
  kQuorumFail,
  kFailoverEnds,
  kFitReplica,
  kLostWrites,
  kKeptWrites,
  kLinearizable,
  kExclusiveWrites,
  kConfirmedWrites,
  kReplicaData,
  kRestoredData,
  kSyncStatus,
  kCompleteScan,
  kBoundedMemory,
  kNoLostWrite,
  kSyncProgress,
  kForgottenStay,
  kShardSettles,
  kInternalState,
  kNeededEviction,
  kOwnedKeys,
  kSyncRules,
  kDurableClaim,
  kFreshViews,
  kNeededChanges,
  kOnePrimary,
  kConvergence,
  kProgress,
  kPromptness,
  kFalseFail,
  kNoCrash,
  kNoHang,
  kSlotMaps,
  kReplicaProgress,
  kOperationProgress,
  kDiskWaits,
  kValidReplies,
  kNoAlarm,
  kConsistentInfo,
  kOneLeader,
  kGroupSettles,
  kOperationsFinish,
};

enum class InvariantKind : uint8_t {
  kSafety,    // holds whatever fails
  kLiveness,  // holds after all faults are over and time has passed
  kQuality,   // is not promised; its violations are only counted, and expectations judge them
};

struct InvariantInfo {
  // What runs on the nodes: the model, or real programs (--binary).
  enum class Engines : uint8_t { kModel, kBinary, kAnyEngine };
  // A group is real programs without cluster mode.
  enum class Topologies : uint8_t { kCluster, kGroup, kAnyTopology };
  // Whether `invariant: all` includes it.
  enum class Expected : uint8_t { kInAll, kByName };

  bool on_model() const { return engines != Engines::kBinary; }
  bool on_binaries() const { return engines != Engines::kModel; }
  bool on_clusters() const { return topologies != Topologies::kGroup; }
  bool on_groups() const { return topologies != Topologies::kCluster; }
  bool in_all() const { return expected == Expected::kInAll; }

  Invariant id;
  InvariantKind kind;
  Engines engines;
  Topologies topologies;
  Expected expected;
  std::string_view rule;
  // Valkey and Redis are known to break it. SOURCE: tools/manual/evidence/bugs.md.
  bool broken_by_releases = false;
};

// Returns the rows, in the order of the enum.
std::span<const InvariantInfo> Invariants();
const InvariantInfo& InfoOf(Invariant invariant);
std::string InvariantName(Invariant invariant);
// Returns nothing for "all" and for any other word that names no invariant.
std::optional<Invariant> InvariantNamed(std::string_view name);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_EXPECT_INVARIANTS_H_
