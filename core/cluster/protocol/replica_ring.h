// Replica rings: nodes that were told at the same time to replicate each other have no primary.
//
// SOURCE: core/cluster/PROTOCOL.md 10.2.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_REPLICA_RING_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_REPLICA_RING_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// True when `sender`, a primary in the table, may follow the replica `primary` without a failover
// between the two. Their epochs then say nothing about who is right.
bool MayCloseRing(const State& s, NodeKey sender, NodeKey primary);
// Makes this node a primary if it has the lowest name in a ring that all members have confirmed.
void BreakReplicaRing(Turn& t);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_REPLICA_RING_H_
