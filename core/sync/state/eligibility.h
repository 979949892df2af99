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
  kOutsideSet,    // its copy is not in the in-sync set, and has no sponsor
  kMaybeDropped,  // a newer record drops its copy, and may have been confirmed
  kMemberAhead,   // after a restart, another member has more data
};

struct Eligibility {
  bool ok() const { return obstacle == Obstacle::kNone; }

  Obstacle obstacle = Obstacle::kNone;  // the first one
  // The node has every acknowledged write. Only its disk or `ahead` can still be an obstacle.
  bool qualified = false;
  const NodeView* ahead = nullptr;  // the member to which a qualified node yields
};

// Says whether this node could win a term and serve if it became the primary, or why not.
Eligibility MayLead(const ShardFacts& facts);

// Returns the in-sync copy with whose vote this node, which is outside the set, may win a term.
const Holder* Sponsor(const ShardFacts& facts);
// Returns the running member with the best data, unless that is this node.
std::optional<PeerStates::RankedNode> BetterCopy(const ShardFacts& facts);
// Returns a member that runs but does not answer, or null.
const NodeView* UnrankedMember(const ShardFacts& facts);

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_ELIGIBILITY_H_
