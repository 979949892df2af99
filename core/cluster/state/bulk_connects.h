// Connects in bulk: a cheaper way to retry dead peers, for hosts that know the answer in advance.
//
// Under the rules of Valkey every cron connects to every dead peer, which is 320 million connects
// in a storm of 2000 nodes. If a simulator knows that a peer keeps refusing, it puts the peer in
// bulk. A connect to it then has no entry in the link table and no Open effect. The host finds the
// connects in PeerTable::bulk_links() after each Tick, and closes each there when it is refused,
// which must be before the next Tick. Until then the peer has an outbound link like any other, so
// the node decides exactly as it would otherwise. If the node closes the link, as it does for a new
// address, the peer is no longer in bulk.
//
// Thread safety: none. Errors: none.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_BULK_CONNECTS_H_
#define GOSSAMER_CORE_CLUSTER_STATE_BULK_CONNECTS_H_

#include <vector>

#include "core/cluster/state/state.h"

namespace gossamer {

// ---- For hosts ----

// Says whether connects can be made in bulk under these rules. A refusal must mean no more than
// that the link is gone, and crons must be a full period apart. Sampling by the ring ignores such
// links.
bool AllowsBulkConnects(const Rules& rules);
// Puts `peer` in bulk, unless it has an outbound link or is in a handshake.
// REQUIRES: AllowsBulkConnects.
void BeginBulkConnects(State& s, NodeKey peer);
// Takes all peers out of bulk. REQUIRES: all refusals were reported.
void EndBulkConnects(State& s);

// ---- For the cron ----

// Begins a cron's connects in bulk, with one to each sleeping peer. Where the order of the table
// matters, as when the reconnect budget is too small, it wakes them and adds them to `rows`
// instead. REQUIRES: no row has changed since CollectCronRows.
void BeginBulkRound(Turn& t, std::vector<NodeKey>* rows);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_BULK_CONNECTS_H_
