// Candidacy: asking for votes, counting them and withdrawing.
//
// The candidate is a replica (election.h) or a fenced primary (reelection.h). Its votes fence the
// rest of its shard, so it asks only when it can win, and announces when it gives up. SOURCE:
// core/cluster/LEASES.md.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_CANDIDACY_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_CANDIDACY_H_

#include <cstdint>

#include "core/cluster/state/state.h"

namespace gossamer {

// False for a peer that has no link, or whose answer is overdue. This shows long before PFAIL.
bool IsResponsive(const Turn& t, NodeKey node);
// Counts the other voters that were heard recently, and not before `since`. Pings the rest.
uint32_t CountResponsiveVoters(Turn& t, MonoMs since);
// True if votes would bind, and too many voters have been silent for T to form a quorum. Such an
// election cannot be won, but a voter that reaches both sides would keep the primary fenced.
bool IsCutOffFromQuorum(const Turn& t);
// True if enough nodes respond for a planned failover to `successor`, a member of this node's
// shard, to end with a lease. Those last heard before `since` do not count, and are pinged.
bool HandoverCanFinish(Turn& t, NodeKey successor, MonoMs since = kLongAgo);
// Provisional successors grant nothing, so two of them can wait for each other forever. A planned
// failover that will depend on other voters therefore does not overlap with another election, and
// counts only the votes of nodes that can confirm it.
bool AwaitsOtherElection(const Turn& t);
bool IsVoteWithoutGrant(const Turn& t, NodeKey voter, const Header& vote);

// Starts a round of voting in `epoch`, which becomes the current one. The caller sends the request.
void BeginVoting(Turn& t, Epoch epoch);
// True while this replica may still win with binding votes.
bool IsCandidate(const State& s);
// False if a binding vote of `voter` must be discarded.
bool VoteCounts(const State& s, NodeKey voter);
// True if `needed` votes count. If only the fences of live candidates prevent that, asks those
// candidates to withdraw.
bool HasVotes(Turn& t, uint32_t needed);
// True while a ping to `peer` is to carry that request.
bool AsksToWithdraw(const State& s, NodeKey peer);
// Withdraws and plans a new election, unless this node is blocked too and has priority.
void HandleWithdrawalRequest(Turn& t, NodeKey sender);
// Notifies all nodes if this replica's candidacy has ended since the last call.
void AnnounceWithdrawal(Turn& t);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_CANDIDACY_H_
