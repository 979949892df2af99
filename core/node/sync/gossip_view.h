// Reads what synchronous replication needs to know of the cluster member. Thread safety: that of
// the State.
#ifndef GOSSAMER_CORE_NODE_SYNC_GOSSIP_VIEW_H_
#define GOSSAMER_CORE_NODE_SYNC_GOSSIP_VIEW_H_

#include "core/cluster/state/state.h"
#include "core/commands/state/routing.h"
#include "core/config/server_config.h"
#include "core/sync/state/view.h"

namespace gossamer::server {

// The node's own role and shard are those of `routing`, which commands obey. The member may be
// ahead of it.
sync_replication::ClusterView GossipView(const State& s, const Routing& routing,
                                         const ServerConfig& config);
sync_replication::ForeignPrimaries FindForeignPrimaries(const State& s);

// True if the node table has no member of the record's shard, and none of its copies.
bool IsForgottenShard(const State& s, const sync_replication::Record& record);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_SYNC_GOSSIP_VIEW_H_
