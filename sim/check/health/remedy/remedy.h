// A Remedy is something that the audit advises. RunbookOf() looks it up in the table of remedies,
// evaluates its preconditions, and writes its commands. No other code writes a command.
//
// A precondition is verified, violated or unknown. A violated one withholds the commands. An
// unknown one leaves the decision to a live audit if the input was saved, and else to the operator.
//
// Texts contain names from the cluster and must be escaped. SOURCE:
// tools/manual/simulator/audit.md, "Advice". Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_REMEDY_REMEDY_H_
#define GOSSAMER_SIM_CHECK_HEALTH_REMEDY_REMEDY_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/health/observe/observed_cluster.h"
#include "sim/check/health/remedy/claims.h"
#include "sim/check/health/remedy/cli_command.h"

namespace gossamer::sim::audit {

// A part of a runbook that can be pasted into a shell as a whole.
struct Block {
  enum class Kind : uint8_t { kCheck, kRun, kWait };

  Kind kind = Kind::kRun;
  std::string text;  // without its final colon or period
  Script commands;
  // A person runs the audit again where a script waits or tests. These are the commands for a
  // person, if they differ; none means that the block is only for scripts.
  std::optional<Script> plain = std::nullopt;
};

struct Remedy {
  enum class Kind : uint8_t {
    kManual,       // a repair without commands, which may let the targets' replicas sync
    kResync,       // the same for a broken replication link
    kSaveCopy,     // of a replica that may have more than its primary
    kPromoteCopy,  // over a running primary that is empty
    kForcedFailover,
    kTakeover,
    kMeet,
    kForget,
    kFinishMigration,
    kCloseSlots,     // --cluster fix, for open slots without a target
    kCoverSlots,     // the same for slots without an owner
    kReassignSlots,  // the same for slots of ghost nodes
    kRebalance,
    kFailover,
    kReplicate,
    kSetOption,
    kEnableAof,
    kRewriteConfig,
    kLowerMinimum,  // min-replicas-to-write
    kRestoreMinimum,
    kCommands,  // each target's own `command`, which may let replicas sync
  };
  struct Target {
    size_t node = 0;
    std::optional<size_t> primary = {};  // which it follows, replaces, or gets slots from
    Nodes siblings = {};                 // the other running replicas of a primary that it replaces
    std::string command = {};            // kCommands; quoted for the shell
  };
  struct Address {
    std::string host;
    uint16_t port = 0;
    uint16_t bus_port = 0;  // 0: the default
  };

  Kind kind = Kind::kManual;
  std::vector<Target> targets = {};
  std::vector<Address> addresses = {};  // kMeet: the first meets the others
  std::string directive = {};           // kSetOption, with the next two
  std::string value = {};
  std::string reply_pattern = {};  // matches that value in the reply of CONFIG GET
  std::string condition = {};      // "Only if ...", in place of the table's
  bool resets_counts = false;      // kSetOption and kEnableAof: see HasUnsavedSettings()
  Nodes claimants = {};            // kReassignSlots: the primaries that claim slots of the ghosts
};

// Returns the nodes as targets, each with its present primary and siblings.
std::vector<Remedy::Target> TargetsOf(const ObservedCluster& cluster, const Nodes& nodes);
Nodes NodesOfTargets(const Remedy& remedy);

// The preconditions that are not verified.
struct OpenPreconditions {
  std::vector<std::string> violated;  // each says what is wrong, and what to do first
  std::set<Claim> unverified;
  std::vector<std::string> conditions;  // "Only if ..."
};

struct Runbook {
  std::string_view name = "manual";
  std::string destroys = {};  // sentences: what happens if a precondition does not hold
  OpenPreconditions open = {};
  std::vector<Block> blocks = {};  // empty if it is withheld
  Script commands = {};            // those of the blocks, without waits and temporary settings
  bool is_deferred = false;        // it has no commands, because only a live audit may advise them

  bool withheld() const { return !open.violated.empty(); }
};

OpenPreconditions EvaluatePreconditions(const ObservedCluster& cluster, const Remedy& remedy);
// `follows_deferred`: the remedy depends on an earlier one that is deferred.
Runbook RunbookOf(const ObservedCluster& cluster, const Remedy& remedy,
                  bool follows_deferred = false);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_REMEDY_REMEDY_H_
