// Grants: when a node gives a primary a lease, and how it honors that grant.
//
// It gives leases to one member of a shard at a time, and none to a primary that it knows to be
// replaced or fenced. It votes whatever it has granted, and the vote says how
// long that still lasts. SOURCE: core/cluster/LEASES.md.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_GRANTS_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_GRANTS_H_

#include <cstdint>

#include "core/cluster/state/state.h"

namespace gossamer {

// Decides on the lease for which a ping of `primary` asks. True when it is granted.
bool GrantLease(Turn& t, NodeKey primary, const Header& ping);
// Shortens the grant to a primary whose leases are shorter now. REQUIRES: `answer` is the answer to
// the ping that is pending.
void ShortenGrant(Turn& t, NodeKey primary, const Header& answer);
// Forgets grants that have ended.
void DropOldGrants(Turn& t);
// For how long `primary`, whose leases last `length_ms`, may still count on this node.
int64_t GrantLeftMs(const Turn& t, NodeKey primary, int64_t length_ms);
// How long the leases of this node's primary, or of its predecessor, last.
int64_t PrimaryLeaseMs(const State& s);

// Notes a vote to replace or re-elect `primary`, and writes into it how long the winner must wait.
void VoteAgainst(Turn& t, NodeKey primary, const Header& request, Header* vote);
// Lets a node that has become a replica have leases again, should it be elected.
void ForgetVoteAgainst(State& s, NodeKey node);
// True for one lease after a vote that does not bind. Its winner has this time to become known.
bool VotedAgainst(const Turn& t, NodeKey primary);
// Returns when the grant reported in a vote has certainly expired.
MonoMs GrantEndOfVote(const Turn& t, const Header& vote);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_GRANTS_H_
