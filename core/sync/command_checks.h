// The preconditions of operator commands. FailedPrecondition says why a command is refused, and
// Unavailable that it may succeed later. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_SYNC_COMMAND_CHECKS_H_
#define GOSSAMER_CORE_SYNC_COMMAND_CHECKS_H_

#include <string>

#include "absl/status/status.h"
#include "core/sync/roles/leader.h"
#include "core/sync/state/shard_facts.h"

namespace gossamer::sync_replication {

// Fails if that primary has the ID of a synchronous shard without being its member, so that this
// node could never sync from it.
absl::Status CheckReplicate(const ShardFacts& facts, const std::string& primary);
// Fails if this replica may have the last complete copy, which a change of shard would discard.
absl::Status CheckLeaveShard(const ShardFacts& facts, const DataView& data);
// Fails if ACCEPT-LOSS on this node could discard better data. `leader` is null without a term.
absl::Status CheckNoBetterCopy(const ShardFacts& facts, const Leader* leader);

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_COMMAND_CHECKS_H_
