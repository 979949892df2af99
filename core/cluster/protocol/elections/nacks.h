// Refusals of votes (AUTH_NACK), from which a candidate learns that it cannot win in its epoch.
//
// SOURCE: core/cluster/FAILOVER.md, "Refused votes".
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_NACKS_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_NACKS_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Tells `candidate` why its request in `epoch` is refused, if it reads such messages.
void SendNack(Turn& t, NodeKey candidate, Epoch epoch, VoteRefusal refusal);
// Notes a voter's refusal of this replica's last request, if a new epoch may overcome it.
void HandleNack(Turn& t, NodeKey voter, const VoteNack& nack);
// True if a voter has refused, and those that have voted or may still vote are no quorum.
bool IsRefusedByVoters(const State& s);
// True if a request has to carry flag::kVoteNacks, because a voter sends refusals only then.
bool MustAskForNacks(const State& s);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_NACKS_H_
