// Links: how a node opens and closes its bus connections and sends on them.
//
// As in Valkey, a message for a node without outbound link is silently not sent. SOURCE:
// core/cluster/PROTOCOL.md 4.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_LINKS_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_LINKS_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Opens an outbound link to `peer`. REQUIRES: it is known, has an address and no outbound link.
void OpenLink(Turn& t, NodeKey peer);
// These close the outbound and the inbound link of `peer`, if there is one.
void FreeOutLink(Turn& t, NodeKey peer);
void FreeInLink(Turn& t, NodeKey peer);
// Closes `link`, whether or not it belongs to a node.
void FreeLink(Turn& t, LinkId link);
// Forgets a link that is gone already, without asking the host to close it.
void ForgetLink(Turn& t, LinkId link);
// Notes that something came over an inbound link.
void NoteWord(State& s, LinkId link);
// Closes inbound links over which nothing came for T. Who opens a link speaks at once, and gives it
// up when no answer comes; its kernel may still deliver what was said, minutes later.
void FreeSilentLinks(Turn& t);
// Notes that the inbound `link` belongs to `peer`, and closes an older one of the same peer.
// SOURCE: core/cluster/PROTOCOL.md 4.2.
void BindInLink(Turn& t, LinkId link, NodeKey peer);

// Queues `message` on `link` and counts it. It leaves once `after` is on disk.
void SendOn(Turn& t, LinkId link, const MessageRef& message, Ticket after = {});
// Sends on the peer's outbound link. Without one it returns false and sends nothing.
bool SendTo(Turn& t, NodeKey peer, const MessageRef& message, Ticket after = {});
// Sends to every known node except this one and those in a handshake. SOURCE:
// core/cluster/PROTOCOL.md 4.3.
void Broadcast(Turn& t, const MessageRef& message, Ticket after = {});

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_LINKS_H_
