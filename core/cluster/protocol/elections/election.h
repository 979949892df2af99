// Election: a replica asks the voting primaries for leave to replace its failed primary.
//
// Requests and votes leave only after the epoch that they use is on disk. SOURCE:
// core/cluster/PROTOCOL.md 12.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_ELECTION_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_ELECTION_H_

#include <cstdint>

#include "core/cluster/state/state.h"

namespace gossamer {

// Takes the replica's next step: it schedules, asks, or gives up. Safe to call at any time.
void ElectionStep(Turn& t);
// Asks `voter` again, to which there is a new link: the request may have been lost with the old
// one.
void RepeatRequest(Turn& t, NodeKey voter);
// Answers a request for votes (AUTH_REQUEST), or refuses it.
void HandleVoteRequest(Turn& t, NodeKey candidate, const Header& header);
// Counts a vote (AUTH_ACK) for this node.
void HandleVote(Turn& t, NodeKey voter, const Header& header);
// Has a candidate ask again in a new epoch after a moment, as its request may find no quorum.
void PlanRetry(Turn& t);
// Drops an election that runs or is scheduled, so that the next step schedules a new one at once.
void RestartElection(Turn& t);
// Handles a primary's claim of a new config epoch, with which a running election may be lost.
void NoteNewerClaim(Turn& t, NodeKey claimant, Epoch epoch);
// Does the same for a claim of which another node tells. DEVIATION: the releases take the epoch and
// go on waiting for votes; the claim itself is no news to them afterwards.
void NoteReportedClaim(Turn& t, NodeKey claimant, Epoch epoch);
// Handles the answer of this node's primary that it has restarted as this node's replica. Takes
// over if the other voters are too few to elect anyone, and forces an election if this node has the
// shard's best data but they are too old for an automatic one.
void NoteLostPromotion(Turn& t);
// Makes this node the primary in place of its own: it takes the role, the slots and `epoch`, if
// that is above its own, and tells everybody.
void PromoteMyself(Turn& t, Epoch epoch);

// A save has succeeded. If it has delayed the request for votes, the wait for them begins now.
// REQUIRES: Saves::pending_since is still that of this save.
void NoteRequestReleased(Turn& t);

// The unit D of election delays in milliseconds. SOURCE: core/cluster/PROTOCOL.md 12.2.
int64_t ElectionDelayBaseMs(const State& s);
int64_t ReplicaRank(const State& s);
int64_t FailedPrimaryRank(Turn& t);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_ELECTION_H_
