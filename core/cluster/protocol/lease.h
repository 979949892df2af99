// Lease: a primary serves only while no successor can, and a successor only after that.
//
// A primary holds a lease from all other members of its shard, or else from a quorum of voters. Its
// successor is one of the first and is elected by a quorum, so it learns when either kind ends.
// This is the holder's side; grants.h has the other, succession.h the successor's wait. DEVIATION:
// in Valkey and Redis the two may serve side by side for a while. SOURCE: core/cluster/LEASES.md.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_LEASE_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_LEASE_H_

#include <cstddef>
#include <cstdint>

#include "core/cluster/state/state.h"

namespace gossamer {

// How long this node's leases last, and how often it renews that of its shard.
int64_t LeaseMs(const State& s);
int64_t LeaseRenewalMs(const State& s);

// True when the node has a lease at `now`, or needs none.
bool HoldsLease(const State& s, MonoMs now);
// When the lease ends; kNever if none is needed, Instant{} before the first one. A host serves no
// key from then on, whatever the cluster's state says: a process that was stopped may read a
// command before its cron runs. With SyncTerm::kHeld the lease is still kept, since it
// also confirms this node as a voter for other shards, but the host does not apply it.
Instant LeaseEnd(const State& s);
// True for a voter whose grants a node without fences must not count, as it may have been replaced.
bool IsUnconfirmedVoter(const State& s, MonoMs now);
// How many other voters make a quorum with this node; more than there are if it is fenced.
size_t GrantsForQuorum(Turn& t);

// Extends the lease by what was granted, and does what has waited for that.
void CountGrants(Turn& t);
// Sends the requests that are due.
void AskForLeases(Turn& t);
// Runs CountGrants and AskForLeases. The cron calls it.
void KeepLease(Turn& t);
// The number that a ping to `peer` carries; 0 if it asks for nothing.
uint8_t OpenLeaseRequest(const State& s, NodeKey peer);
// Takes in the answer to a ping.
void HandleLeaseAnswer(Turn& t, NodeKey peer, const Header& header);
// Lets this node count itself toward a quorum for one lease from `since`.
void CountMyselfFrom(Turn& t, MonoMs since);
// Lets only the grants of new requests extend the lease, and makes those at once.
void AskAnew(Turn& t);
// Handles a change of LeaseMs. A lease never lasts longer than this node's headers say.
void NoteLeaseLength(Turn& t);

// Starts the lease of a node that was just promoted. Only FORCE and TAKEOVER bring one without
// grants.
void BeginLease(Turn& t);
// Drops the lease of a node that gives up its slots, and all that waits for it.
void DropLease(Turn& t);
// Drops what is known of a node that leaves the table. Grants to it last as they would have.
void ForgetLeasesOf(State& s, NodeKey node);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_LEASE_H_
