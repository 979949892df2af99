// Grants: when a node gives a primary a lease, and how it keeps its word.
//
// It gives leases to one member of a shard at a time, and none to a primary that it knows to be
// replaced or has just voted to replace. It votes whatever it has granted, and the vote says how
// long that still lasts. SOURCE: core/README.md, "Faster failover".
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_GRANTS_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_GRANTS_H_

#include <cstdint>

#include "core/cluster/state/state.h"

namespace gossamer {

// Decides on the lease for which a ping of `primary` asks. True when it is granted.
bool GrantLease(Turn& t, NodeKey primary, const Header& ping);
// Forgets grants that have ended.
void DropOldGrants(Turn& t);
// For how long `primary` may still count on this node.
int64_t GrantLeftMs(const Turn& t, NodeKey primary);

// Notes a vote to replace `primary`, and returns the number by which the vote tells GrantLeftMs.
uint8_t VoteAgainst(Turn& t, NodeKey primary);
// True while the winner of such a vote may hold the lease that the votes gave it.
bool VotedAgainst(const Turn& t, NodeKey primary);
// When the grant of which a vote tells has ended for certain.
MonoMs GrantEndOfVote(const Turn& t, const Header& vote);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_GRANTS_H_
