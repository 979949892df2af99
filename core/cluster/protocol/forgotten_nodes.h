// Forgotten nodes: a node that an operator has removed cannot bring itself back.
//
// Its old claim could otherwise win slots that have been restored elsewhere. It returns by an
// operator's CLUSTER MEET in either direction, or by the gossip of a member that knows it.
// DEVIATION: Valkey accepts the MEET by which it repairs a one-sided membership. SOURCE:
// core/cluster/PROTOCOL.md 5.4. Thread safety: that of the State.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_FORGOTTEN_NODES_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_FORGOTTEN_NODES_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Adds the node to State::forgotten_nodes, which keeps the latest 1024.
void RememberForgotten(State& s, const NodeName& name);
// Handles a heartbeat on an inbound link that belongs to no node. Returns false, having done
// nothing, unless the sender has to stay out. `first`: it is the link's first message.
bool TurnAwayForgotten(Turn& t, LinkId link, const Message& message, bool first);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_FORGOTTEN_NODES_H_
