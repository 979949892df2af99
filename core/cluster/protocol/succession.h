// Succession: how long a new primary waits for the lease of the one before it.
//
// Its own grant and the votes say when that lease ends. After binding votes it is a voter at once.
// After others it is provisional until a quorum or its whole shard knows of the victory. SOURCE:
// core/cluster/LEASES.md.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_SUCCESSION_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_SUCCESSION_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Notes when the grant of a voter to the predecessor ends, also if its vote comes after the
// victory.
void NoteGrantEnd(Turn& t, NodeKey voter, const Header& vote);
// Starts the wait of a node that was just elected. REQUIRES: State::leases has a succession.
void BeginSuccession(Turn& t);
// The same for a re-elected primary, which waits for any member that won in the meantime.
void BeginSuccessionAgain(Turn& t);
// Resumes the succession that was open when nodes.conf was saved.
void RestoreSuccession(Turn& t, const SavedLeases& saved);
// The same for a file that does not say. If it has another primary in this node's shard, the last
// process may have been waiting for that one.
void RestoreSuccession(Turn& t);
// True for a successor whose predecessor could still count as the shard's voter elsewhere. It does
// not count itself, and grants nothing to other shards.
bool IsProvisionalVoter(const State& s);
// Ends the succession when the wait is over and the node is no longer provisional.
void EndSuccessionIfSafe(Turn& t);

// Handles a primary that says that it is a replica now, and so has stopped serving.
void NoteDemotion(Turn& t, NodeKey node);
// Handles a refusal of the connection to `peer` that was opened last.
void NoteRefusal(Turn& t, NodeKey peer);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_SUCCESSION_H_
