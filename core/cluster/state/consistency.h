// Consistency: what must hold in a member's state after any input, whatever its peers sent.
//
// Tests and the simulator check it, and so does the reader of snapshots.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_CONSISTENCY_H_
#define GOSSAMER_CORE_CLUSTER_STATE_CONSISTENCY_H_

#include <string>

#include "core/cluster/state/state.h"

namespace gossamer {

// Says what contradicts what in `s`, or nothing if all of this holds. It also CHECKs the invariants
// of the tables. Thread safety: a pure function.
//
// - SlotMap and PeerFacts::slots say the same, and the number of assigned slots is right.
// - Open slots and slots that nobody claims refer to known nodes and owned slots.
// - Every replicaof names another known node, and the lists of replicas agree.
// - The node has exactly one role. As a primary it follows nobody, as a replica it owns nothing.
// - Its config epoch and its vote's epoch are not above the current one.
// - The links of nodes and the nodes of links agree.
// - Leases, the data check, the election and the manual failover refer to known nodes.
// - A succession has the end of one grant for each vote.
std::string CheckConsistency(const State& s);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_CONSISTENCY_H_
