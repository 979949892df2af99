// Early warning: failure detection starts soon after a node dies, and its result is propagated
// immediately.
//
// Nothing here shortens the wait itself: each reporter has had no answer for T. A primary without
// leases that may only be cut off is left to the heartbeats, as it stops no sooner than they find
// it out. DEVIATION: Valkey and Redis have heartbeats only. SOURCE: core/cluster/FAILOVER.md,
// "Faster failover".
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_EARLY_WARNING_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_EARLY_WARNING_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Notes how the outbound link to `peer` ended.
void NoteLinkEnd(Turn& t, NodeKey peer, bool refused);

// Alerts all nodes when this node's primary no longer asks for its lease. The cron calls it.
void WatchPrimary(Turn& t);
// Probes the primary that `replica` has reported as silent.
void HandleAlarm(Turn& t, NodeKey replica);

// Tells the shard of `suspect` that this voter has begun or ceased to suspect it.
void TellOfSuspicion(Turn& t, NodeKey suspect);
// Repeats that notification while a primary is FAIL and not yet replaced: its replicas may have
// missed the FAIL, and gossip rarely mentions such a node. The cron calls it.
void RemindHeirs(Turn& t);
// True if marking `node` FAIL would make its Valkey or Redis replica request votes in the epoch of
// another election that has just begun. They might split the votes and wait four node timeouts.
bool FailWouldCollide(const Turn& t, NodeKey node);
// Declares the FAILs that had to wait for that reason. The cron calls it.
void RetryFails(Turn& t);
// Asks all voters, now and then, while a suspicion lasts. The cron calls it.
void PollVoters(Turn& t);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_EARLY_WARNING_H_
