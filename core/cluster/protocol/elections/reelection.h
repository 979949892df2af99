// Re-election: a fenced primary becomes a voter again if its candidate is lost.
//
// It needs a quorum without its own vote, because the candidate may have won and be using the
// shard's vote elsewhere. If too few voters are left, only an operator can decide. SOURCE:
// core/cluster/LEASES.md.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_REELECTION_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_REELECTION_H_

#include <cstdint>

#include "core/cluster/state/state.h"

namespace gossamer {

// How many other voters a re-election needs.
uint32_t VotesForReelection(const State& s);
// Takes a primary's next step, and reports a standstill. Safe to call at any time.
void ReelectionStep(Turn& t);

// True for a primary that is held back because another member of its shard may be serving.
bool MayOverrideFence(const State& s);
// Handles CLUSTER FAILOVER TAKEOVER on such a primary: it takes a new epoch and a first lease.
void OverrideFence(Turn& t);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_REELECTION_H_
