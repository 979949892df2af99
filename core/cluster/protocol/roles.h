// Roles: how nodes become primaries and replicas, and what they say of their roles.
//
// SOURCE: core/cluster/PROTOCOL.md 10.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_ROLES_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_ROLES_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Makes `node`, which may be this one, a primary that follows nobody. Does nothing if it is one.
void SetNodePrimary(Turn& t, NodeKey node);
// True when this node may follow a primary of another shard without an operator's word.
bool MayChangeShard(const State& s);
// Returns a member of this primary's shard that has slots and a higher epoch, or kNoKey.
NodeKey MySuccessor(const State& s);
// Gives this node a new shard ID.
void StartOwnShard(Turn& t);
// The same if this primary has been replaced. With its imports it would be a second primary.
void LeaveSuccessorsShard(Turn& t);
// Does the same for an asynchronous primary that keeps its slots after the cluster has settled.
// SOURCE: core/cluster/LEASES.md, "How they work".
void ResolveDuplicateShardId(Turn& t);
// Gives the shard ID of `primary` to its replicas and to theirs.
void RelinkReplicasOf(Turn& t, NodeKey primary);
// Counts the primaries with slots that have the shard ID of `member`.
uint32_t VotersInShardOf(const State& s, NodeKey member);
// Makes this node a replica of `primary`; slots that it still owns are given up. `close_slots`
// closes its open slots, `full_sync` says that its data are of no use. REQUIRES: known, not myself.
void BecomeReplicaOf(Turn& t, NodeKey primary, bool close_slots, bool full_sync);
// Notes that `node`, which is not this one, replicates from `primary`. Keeps MIGRATE_TO right and
// does nothing else.
void RelinkReplica(Turn& t, NodeKey node, NodeKey primary);

// If this node's primary follows another node, follows that one. SOURCE: core/cluster/PROTOCOL.md
// 10.2.
void LeaveSubReplica(Turn& t);

// Ends the FAIL of a node that is a primary now, or has a new epoch, as it or others say: a quorum
// has just elected it, or an operator chose it.
void ForgetOldFail(Turn& t, NodeKey claimant);

// Takes back this node's word that its primary is FAIL, because the primary is back, or it has
// another one or none. DEVIATION: 9.1 never takes it back.
void ClearMyPrimaryFail(State& s);

// Handles the role that the header of a heartbeat claims. Returns false when the claim is outdated
// and the rest of the message must not be used. `fresh` says that the message was written after
// everything that is known of its sender. *was_replica tells whether the sender was a replica until
// now. SOURCE: core/cluster/PROTOCOL.md 10.1.
bool ApplyClaimedRole(Turn& t, NodeKey sender, const Header& header, bool fresh, bool* was_replica);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_ROLES_H_
