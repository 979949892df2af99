// Manual failover: an operator has a replica replace its primary, by CLUSTER FAILOVER.
//
// The primary helps by default; FORCE does without it, TAKEOVER without anybody's vote. SOURCE:
// core/cluster/PROTOCOL.md 13.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_MANUAL_FAILOVER_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_MANUAL_FAILOVER_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Starts one on the replica. The command has checked its role and whether it can reach its primary.
void StartManualFailover(Turn& t, ManualFailoverMode mode);
// Handles a replica's MFSTART on its primary, which then pauses writes.
void HandleMfStart(Turn& t, NodeKey sender);
// Postpones the time at which that pause ends by itself, for a resumption that has to wait.
void ExtendPause(Turn& t, int64_t added_ms);
// True while this primary keeps writes paused for a planned failover or its resumption. The wait of
// clients for a first lease uses the same pause, and must neither shorten nor end it.
bool PausesForFailover(const State& s);
// Ends the failover on either side. A primary that paused writes for it resumes them.
void ResetManualFailover(Turn& t);
// Ends a failover whose time limit has passed. The cron calls it.
void CheckManualFailoverTimeout(Turn& t);
// Has a primary that gives up a planned failover, which began in `epoch`, ask for a lease anew. If
// writes are `paused` they stay so until it has one, as its replica may have won.
void BeginResumption(Turn& t, Epoch epoch, bool paused);
// Ends that wait when the shard or a quorum has granted the lease, or the old lease is over.
void ResumeIfSafe(Turn& t, bool granted_by_shard, bool granted_by_quorum);
// Handles the bits kResuming and kTakeOver in a ping of `sender`.
void HandleFailoverSignals(Turn& t, NodeKey sender, const Header& ping);
// Goes on with the election once the replica has reached the offset at which its primary paused.
void ManualFailoverStep(Turn& t);
// Notes, on the replica, the offset in a header of its primary that has the flag PAUSED.
void NotePausedOffset(Turn& t, NodeKey sender, const Header& header);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_MANUAL_FAILOVER_H_
