// Health: whether the cluster is ok or has failed, as this node sees it.
//
// SOURCE: core/cluster/PROTOCOL.md 8.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_HEALTH_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_HEALTH_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// A primary neither serves nor votes for this long after its start.
inline constexpr int64_t kWritableDelayMs = 2000;

void UpdateClusterState(Turn& t);
// True for a restarted primary that no voter has answered, although one has accepted a connection
// or kWritableDelayMs has not passed. That is how voters treat a node whose slots were reassigned.
bool MayBeForgotten(const State& s);
// Ends the service of a primary if it has been silent for so long that others may replace it.
void StopIfSilent(Turn& t);
// Counts the voting primaries, and the reachable ones among them, into s.health without a verdict.
// It costs nothing while the peer table has not changed.
void CountVoters(State& s);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_HEALTH_H_
