// Parallel elections: shards that lose their primaries together do not wait for each other.
//
// Each takes an epoch that no other takes, and voters give their one vote of an epoch also when a
// later epoch has overtaken the request. DEVIATION: Valkey and Redis vote in the newest epoch only,
// so
// their elections queue. SOURCE: core/cluster/FAILOVER.md, "Faster failover".
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_PARALLEL_ELECTIONS_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_PARALLEL_ELECTIONS_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// True when a quorum of voters that are not suspected gives such late votes.
bool ElectsInParallel(const State& s);
// The epoch of this node's next request for votes. REQUIRES: an epoch is left.
Epoch NextElectionEpoch(const Turn& t);

// True when this node may vote although the request's epoch is not the newest.
bool MayVoteLate(const State& s, NodeKey candidate, const Header& request);
void LogVote(State& s, NodeKey candidate, Epoch epoch);
// Rules out late votes in all epochs so far, in which another process may have had this node's
// vote.
void RestartVoteLog(State& s);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_PARALLEL_ELECTIONS_H_
