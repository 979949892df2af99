// Succession: how long a new primary waits for the lease of the one before it.
//
// Its own grant and the votes tell when that lease ends. Until a quorum or its whole shard knows of
// the victory it does not count itself toward a quorum, as the predecessor, or a sibling that was
// elected too, may do the same. SOURCE: core/cluster/LEASES.md.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_SUCCESSION_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_SUCCESSION_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Notes when the grant of a voter to the predecessor ends, also if its vote comes after the
// victory.
void NoteGrantEnd(Turn& t, NodeKey voter, const Header& vote);
// Starts the wait of a node that was just elected. REQUIRES: State::leases has a succession.
void BeginSuccession(Turn& t);
// Starts the wait of a restarted primary whose nodes.conf has another primary in its shard: the
// last process may have been waiting for that one.
void RestoreSuccession(Turn& t);
// True for a successor of which a quorum may not know yet. Its predecessor could still count as the
// shard's voter elsewhere, so it must not complete a quorum for another shard.
bool IsProvisionalVoter(const State& s);
// Ends the succession when no other member of the shard can count itself any more.
void EndSuccessionIfSafe(Turn& t);

// Handles a primary that says that it is a replica now, and so has stopped serving.
void NoteDemotion(Turn& t, NodeKey node);
// Handles a refusal of the connection to `peer` that was opened last.
void NoteRefusal(Turn& t, NodeKey peer);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_SUCCESSION_H_
