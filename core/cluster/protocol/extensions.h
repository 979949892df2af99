// Extensions: what heartbeats carry behind their gossip.
//
// They tell names, addresses for clients, the shard, and nodes to forget. SOURCE: core/bus/WIRE.md
// 4.2 and 4.3.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_EXTENSIONS_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_EXTENSIONS_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// The extensions that heartbeats carry now. They are made anew only when something in them changed.
ExtensionsRef CurrentExtensions(Turn& t);
// True when `peer` has said that it reads extensions.
bool PeerTakesExtensions(const State& s, NodeKey peer);
// Applies a known node's extensions: its own attributes and its list of forgotten nodes. That list
// may include the sender, which is then unknown afterwards.
void ApplyExtensions(Turn& t, NodeKey sender, const Heartbeat& heartbeat);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_EXTENSIONS_H_
