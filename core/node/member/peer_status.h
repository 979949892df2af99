// What the data plane asks the cluster member about other nodes. Thread safety: that of the State.
#ifndef GOSSAMER_CORE_NODE_MEMBER_PEER_STATUS_H_
#define GOSSAMER_CORE_NODE_MEMBER_PEER_STATUS_H_

#include "core/cluster/state/state.h"

namespace gossamer::server {

// Says whether the node is down, as far as this one can tell.
bool SeemsDown(const State& s, NodeKey node);
// True if the node is connected to this one, and its messages show that it does not run Gossamer.
bool IsForeign(const State& s, NodeKey node);
// True if slots without an owner here may belong to another shard, whose primary this node does not
// hear or has just forgotten.
bool MayMissSlotOwner(const State& s, Instant now);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_MEMBER_PEER_STATUS_H_
