// Reads what synchronous replication needs to know of the cluster member. Thread safety: that of
// the State.
#ifndef GOSSAMER_CORE_NODE_SYNC_GOSSIP_VIEW_H_
#define GOSSAMER_CORE_NODE_SYNC_GOSSIP_VIEW_H_

#include "core/cluster/state/state.h"
#include "core/commands/state/routing.h"
#include "core/config/server_config.h"
#include "core/sync/view.h"

namespace gossamer::server {

// The node's own role and shard are those of `routing`, which commands obey. The member may be
// ahead of it.
sync_replication::ClusterView GossipView(const State& s, const Routing& routing,
                                         const ServerConfig& config);
sync_replication::ForeignPrimaries FindForeignPrimaries(const State& s);
// Says whether the node is down, as far as this one can tell.
bool SeemsDown(const State& s, NodeKey node);
// True if the node is connected to this one, and its messages show that it does not run Gossamer.
bool IsForeign(const State& s, NodeKey node);
// True if slots without an owner here may belong to another shard, whose primary this node does not
// hear or has just forgotten.
bool MayMissSlotOwner(const State& s, Instant now);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_SYNC_GOSSIP_VIEW_H_
