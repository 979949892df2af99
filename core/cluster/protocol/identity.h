// Identity: who is at the other end of a link, and under which address.
//
// SOURCE: core/bus/WIRE.md 8; core/cluster/PROTOCOL.md 5.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_IDENTITY_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_IDENTITY_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Learns this node's own address from the socket on which another one reached it. SOURCE:
// core/bus/WIRE.md 8.
void LearnOwnIp(Turn& t, MessageType type, const LinkPeer& peer);

// Handles a MEET. An unknown sender is added in a handshake. The link to one that has been known
// for longer is opened anew, as that node has none from here. SOURCE: core/cluster/PROTOCOL.md 5.1
// and 5.2.
void HandleMeet(Turn& t, LinkId link, const LinkPeer& peer, NodeKey sender, const Message& message);
// Ends the sending of MEETs to a known node, as any heartbeat of it shows that it knows this one.
// SOURCE: core/cluster/PROTOCOL.md 5.1.
void EndMeet(State& s, NodeKey sender);

// Checks that whoever answers on this node's own link is the one that was called. False when the
// rest of the message must not be used: a handshake ends with its first answer, and other news come
// with the next heartbeat. SOURCE: core/cluster/PROTOCOL.md 5.1 and 5.3.
bool CheckIdentity(Turn& t, LinkId link, const Message& message);

// Takes over the address that a known node claims on a link that it opened.
void UpdateAddress(Turn& t, LinkId link, const LinkPeer& peer, NodeKey sender,
                   const Header& header);

// A node that an operator has removed must not bring itself back, since its old claim could win
// slots that were restored elsewhere. DEVIATION: Valkey accepts its repeated MEET. SOURCE:
// core/cluster/PROTOCOL.md 5.4.

// Adds the node to State::forgotten_nodes, which keeps the latest 1024.
void RememberForgotten(State& s, const NodeName& name);
// True for a forgotten node that gossip has introduced again, until its first heartbeat. The gossip
// may follow an operator's MEET, or come from a member that was down during the FORGET.
bool AwaitsReadmission(const State& s, NodeKey node);
// Says whether that node's message may be used. If another shard has its slots, it is forgotten
// again, which heartbeats pass on to the other members.
bool Readmit(Turn& t, NodeKey node, const Message& message);
// Handles a heartbeat on an inbound link that belongs to no node. Returns false, having done
// nothing, unless the sender has to stay out. `first`: it is the link's first message.
bool TurnAwayForgotten(Turn& t, LinkId link, const Message& message, bool first);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_IDENTITY_H_
