// Decides whether a node may lead its shard, and which member has the best data. SOURCE:
// core/sync/README.md, "Taking over". Thread safety: pure functions. Returned
// pointers are valid until the facts change.
#ifndef GOSSAMER_CORE_SYNC_STATE_ELIGIBILITY_H_
#define GOSSAMER_CORE_SYNC_STATE_ELIGIBILITY_H_

#include <cstdint>
#include <optional>

#include "core/sync/state/shard_facts.h"

namespace gossamer::sync_replication {

// Why a node may not lead, in the order in which an operator has to remove the obstacles.
enum class Obstacle : uint8_t {
  kNone,
  kStateFileFails,
  kAofFails,
  kSharedShardId,  // the record may be that of an unrelated shard with the same ID
  kNoRecord,
  kOutsideSet,    // its copy is not in the in-sync set
  kMaybeDropped,  // a newer record drops its copy, and may have been confirmed
};

struct Eligibility {
  bool ok() const { return obstacle == Obstacle::kNone; }

  Obstacle obstacle = Obstacle::kNone;  // the first one
  bool qualified = false;  // its copy is in the set, so only its disk can still be an obstacle
};

// Says whether this node could win a term and serve if it became the primary, or why not.
Eligibility MayLead(const ShardFacts& facts);

// Returns the member whose log this restarted node has to copy before it leads, or null. That log
// has every acknowledged write that this node has, and any that it has lost.
const NodeView* BestLog(const ShardFacts& facts);
// Returns the running member with the best data, unless that is this node.
std::optional<PeerStates::RankedNode> BetterCopy(const ShardFacts& facts);
// Returns a member that runs but does not answer, or null.
const NodeView* UnrankedMember(const ShardFacts& facts);

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_ELIGIBILITY_H_
