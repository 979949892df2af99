// Heartbeat: how PING, PONG and MEET are built, and in which order their parts are handled.
//
// SOURCE: core/bus/WIRE.md 2 and 4; core/cluster/PROTOCOL.md 6.3.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_HEARTBEAT_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_HEARTBEAT_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Fills the header of a message from this node.
void FillHeader(const Turn& t, Header* header);
// Makes a message without body (AUTH_REQUEST, AUTH_ACK, MFSTART). `mflags0` adds to the flags that
// the state demands.
MessageRef MakeBare(Turn& t, MessageType type, uint8_t mflags0);

// Makes a PONG that answers nothing, for peers that know leases. It tells of the node `about`
// alone, or of none, and has the bits `signals`.
MessageRef MakeNotice(Turn& t, NodeKey about, uint8_t signals);

// Sends a PING or MEET on the peer's outbound link. Without one the message is dropped.
void SendPing(Turn& t, NodeKey peer, MessageType type, uint8_t signals = 0);
// Sends a PING if there is a link and the last one was answered.
void Probe(Turn& t, NodeKey peer, uint8_t signals);
// Sends a PONG to all nodes, or to the replicas of this node's shard only, once `after` is on disk.
void BroadcastPong(Turn& t, bool local_replicas_only, Ticket after = {});

// Handles a heartbeat that came on `link`. `sender` is the known node that sent it, or kNoKey.
void HandleHeartbeat(Turn& t, LinkId link, const LinkPeer& peer, NodeKey sender,
                     const Message& message);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_HEARTBEAT_H_
