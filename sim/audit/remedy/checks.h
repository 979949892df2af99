// CheckBlock() writes the read-only commands that decide a precondition which the input leaves
// open.
//
// They print no secret, and do not give the expected answer if a node refuses them. Thread safety:
// values and a pure function.
#ifndef GOSSAMER_SIM_AUDIT_REMEDY_CHECKS_H_
#define GOSSAMER_SIM_AUDIT_REMEDY_CHECKS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "sim/audit/observe/observed_cluster.h"
#include "sim/audit/remedy/cli_command.h"

namespace gossamer::sim::audit {

// A part of a runbook that can be pasted into a shell as a whole.
struct Block {
  enum class Kind : uint8_t { kCheck, kRun, kWait };

  Kind kind = Kind::kRun;
  std::string text;  // without its final colon or period
  Script commands;
  std::optional<std::string> expected = {};  // the output of a check, unless `text` describes it
};

enum class Check : uint8_t {
  kInSync,
  kSameKeyCount,
  kIsEmpty,
  kHasKeys,
  kPrimaryHasData,
  kNewestReplica,
  kKeysInOwnSlots,
  kSameSoftware,
  kSameFunctions,
  kSameUsers,
  kSameSettings,
  kReplicationLogin,
  kDirectoryExists,
  kSavesSucceed,
  kOwnSnapshot,
  kOwnAppendOnlyFiles,
  kNoIncludedDefinitions,
  kOwnConfiguration,
};

// REQUIRES: `nodes` is sorted and not empty.
Block CheckBlock(const ObservedCluster& cluster, Check check, const Nodes& nodes);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_REMEDY_CHECKS_H_
