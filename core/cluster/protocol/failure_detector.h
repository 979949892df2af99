// Failure detector: how a node suspects others (PFAIL), agrees with a quorum (FAIL), and ends both.
//
// SOURCE: core/cluster/PROTOCOL.md 7.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_FAILURE_DETECTOR_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_FAILURE_DETECTOR_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// True when this process was stopped and has not yet read all that came meanwhile: its last cron is
// over half a node timeout late. DEVIATION: the releases count old suspicions as new ones then, and
// call nodes dead that have long been back.
bool WasStopped(const Turn& t);
// Gives everybody another node timeout to answer, as if all had just been asked.
void TrustAgain(Turn& t);
// Drops, in the cron after that one, the reports that were read in between.
void DropLateReports(Turn& t);
// For how long `node` may be silent: T, or cluster-dead-node-timeout if it refuses connections.
int64_t TimeoutOfMs(const State& s, NodeKey node);
// True when `node` owes an answer, and nothing has come from it for that time.
bool IsSilent(const Turn& t, NodeKey node);
// True while this process has not waited for the suspect itself. What it read in nodes.conf may be
// hours old, and so may its belief that it votes. DEVIATION: the releases count it and pass it on.
bool SuspectsFromFile(const Turn& t, NodeKey suspect);
// Updates State::clock_step. The cron calls it.
void WatchWallClock(Turn& t);
// Suspects `node` if neither an answer nor anything else came from it for the node timeout. The
// cron calls it.
void CheckSilence(Turn& t, NodeKey node);
// Marks a suspected `node` FAIL when a quorum agrees, and tells everybody.
void TryFail(Turn& t, NodeKey node);
// Sends a FAIL message about `node` to all nodes.
void BroadcastFail(Turn& t, NodeKey node);
// Has `replica` replace this node, for servers that do so only after a FAIL. Its siblings are not
// notified, so that it has no rival.
void ReportMyselfFailed(Turn& t, NodeKey replica);
// Returns how long other nodes keep the FAIL flag of a primary that answers their pings.
int64_t LongestFailMs(const State& s);
// Marks `node` FAIL. `told_by` is the sender of the FAIL message, or kNoKey when this node found a
// quorum with `reports` reports.
void MarkFail(Turn& t, NodeKey node, NodeKey told_by, uint32_t reports);
// Ends PFAIL, or FAIL where the rules allow it, because `node` answered on the link to it.
void ClearOnPong(Turn& t, NodeKey node);
// Notes when `node` answered, and calls ClearOnPong.
void HandleAnswer(Turn& t, NodeKey node);
// These take in what a gossip entry of `reporter` says: that `node` is failing, or that it is not.
void ReportFailing(Turn& t, NodeKey node, NodeKey reporter);
void ReportAlive(Turn& t, NodeKey node, NodeKey reporter);
// The number of reports about `node` that count by the rules of the release. Keeps the mark
// kHasReports of the peer table right.
uint32_t LiveReports(Turn& t, NodeKey node);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_FAILURE_DETECTOR_H_
