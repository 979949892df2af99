// Lease: a primary serves only while no successor can, and a successor only after that.
//
// A primary holds a lease from all other members of its shard, or else from a quorum of voters. Its
// successor is one of the first and is elected by a quorum, so it learns when either kind ends.
// This is the holder's side; grants.h has the other. DEVIATION: in the releases the two may serve
// side by side for a while. SOURCE: core/README.md, "Faster failover".
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_LEASE_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_LEASE_H_

#include <cstdint>

#include "core/cluster/state/state.h"

namespace gossamer {

// How long a lease lasts, and how often a primary renews that of its shard.
int64_t LeaseMs(const State& s);
int64_t LeaseRenewalMs(const State& s);

// True when the node has a lease at `now`, or needs none.
bool HoldsLease(const State& s, MonoMs now);
// When the lease ends; kNever if none is needed. A host serves no key from then on, whatever the
// cluster's state says: a process that was stopped may read a command before its cron runs.
Instant LeaseEnd(const State& s);

// Counts what was granted, and asks for what is lacking. The cron calls it.
void KeepLease(Turn& t);
// The number that a ping to `peer` carries; 0 if it asks for nothing.
uint8_t OpenLeaseRequest(const State& s, NodeKey peer);
// Takes in the answer to a ping.
void HandleLeaseAnswer(Turn& t, NodeKey peer, const Header& header);
// Lets a successor count itself toward a quorum for one lease, if `peer`, which has refused the
// connection that was opened last, is its predecessor.
void NoteRefusal(Turn& t, NodeKey peer);

// Notes when the grant of a voter to the predecessor ends, also if its vote comes after the
// victory.
void NoteGrantEnd(Turn& t, NodeKey voter, const Header& vote);
// Gives a node that was just promoted its first lease, which counts from `asked`.
void BeginLease(Turn& t, MonoMs asked);
// Ends the wait for a predecessor that says that it is a replica.
void NoteDemotion(Turn& t, NodeKey node);

// Drops what is known of a node that leaves the table.
void ForgetLeasesOf(State& s, NodeKey node);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_LEASE_H_
