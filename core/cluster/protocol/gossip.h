// Gossip: what a heartbeat tells of other nodes, and what its receiver learns from that.
//
// Most of a cluster's work is done here, so it is written for speed. SOURCE:
// core/cluster/PROTOCOL.md 6.2 and 6.4.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_GOSSIP_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_GOSSIP_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Fills the gossip of a heartbeat to `receiver`, which is kNoKey on a link that is nobody's yet. A
// `brief` one tells of three nodes and the suspected ones, however large the cluster is.
void SelectGossip(Turn& t, NodeKey receiver, Heartbeat* heartbeat, bool brief = false);
// Fills it with the one entry about `node`.
void GossipAbout(Turn& t, NodeKey node, Heartbeat* heartbeat);
// Takes in the gossip of a message. `sender` is kNoKey for a MEET from an unknown node.
void ApplyGossip(Turn& t, NodeKey sender, const Heartbeat& heartbeat);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_GOSSIP_H_
