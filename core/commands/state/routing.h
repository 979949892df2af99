// Routing says which keys this node serves, and where the others are.
//
// It is an immutable copy of what commands need of the cluster's state, so that they can run on
// another thread than the cluster's. SOURCE: Valkey 9.1, cluster.c getNodeByQuery(). Thread safety:
// values.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_ROUTING_H_
#define GOSSAMER_CORE_COMMANDS_STATE_ROUTING_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/state/state.h"
#include "core/slots/slot_set.h"

namespace gossamer {

class PlaceTable;

struct Routing {
  static constexpr uint16_t kNobody = UINT16_MAX;

  // Where clients reach a node, as "host:port", for clients by IPv4 and by IPv6.
  struct Place {
    std::string ipv4;
    std::string ipv6;
    std::string node_id = {};
  };

  // False outside of a cluster, where this node serves all keys.
  bool in_cluster = false;
  bool ok = true;  // the cluster's state
  bool allow_reads_when_down = false;
  bool allow_channels_when_down = true;
  bool primary = true;  // this node
  std::string shard_id;
  uint16_t myself = kNobody;
  uint16_t my_primary = kNobody;
  std::string primary_ip;  // of my_primary, for ROLE
  uint16_t primary_port = 0;
  uint16_t primary_tls_port = 0;
  std::vector<uint16_t> owner;  // by slot
  // By the number that `owner` uses. Read them with PlaceOf, since `shared_places` replaces them.
  std::vector<Place> places;
  std::vector<Place> tls_places;  // the same for clients with TLS, if this node takes any
  std::map<Slot, uint16_t> migrating;
  std::map<Slot, uint16_t> importing;
  // Slots of this node whose claim is not on disk yet. Commands for them wait, or are refused once
  // the save is overdue.
  std::optional<SlotSet> unsaved = {};
  bool save_overdue = false;
  // If set, it has the places, and `places` and `tls_places` are empty.
  std::shared_ptr<const PlaceTable> shared_places = {};
  // OwnsSlots looks at this slot first.
  Slot likely_owned = 0;
};

// Returns a routing with `places` of its own, for the nodes that it uses.
Routing RoutingOf(const State& s);
// Returns one with shared places, which formats no address and numbers nodes by their NodeKey.
// REQUIRES: `places` are those of `s`.
Routing RoutingOf(const State& s, std::shared_ptr<const PlaceTable> places);
// REQUIRES: `node` is a number that the routing uses; `tls` only if this node takes TLS clients.
const Routing::Place& PlaceOf(const Routing& routing, uint16_t node, bool tls = false);
inline const std::string& NodeIdOf(const Routing& routing, uint16_t node) {
  return PlaceOf(routing, node).node_id;
}
bool OwnsSlots(const Routing& routing);
// These two are for a member of a cluster. The first returns the id of the node that has all of the
// slots, or nothing.
std::string_view OwnerOfAll(const Routing& routing, const SlotSet& slots);
inline const std::string& MyNodeId(const Routing& routing) {
  return NodeIdOf(routing, routing.myself);
}

// The RDB AUX field that lists importing and migrating slots for replicas: `7<node,9>node,`.
// SOURCE: Valkey 9.1, cluster_legacy.c clusterEncodeOpenSlotsAuxField().
inline constexpr std::string_view kOpenSlotsField = "cluster-slot-states";
struct OpenSlotFact {
  Slot slot = 0;
  bool importing = false;
  std::string node_id;
};
std::string OpenSlotsText(const Routing& routing);
// Parses the field up to the first malformed item.
std::vector<OpenSlotFact> ReadOpenSlots(std::string_view text);

struct KeyAccess {
  bool write = false;
  bool channel = false;          // the name is a shard channel, not a key
  bool migrates = false;         // MIGRATE, which may run on a slot's source or target
  bool readonly_client = false;  // it said READONLY
  bool asking = false;           // it said ASKING
  bool ipv6 = false;
  bool tls = false;
  // How many of the command's keys this node has, for slots that are migrating or importing.
  uint32_t keys = 1;
  uint32_t present = 0;
  // MOVE or COPY to another database, whose key of that name may be at the other end.
  bool crosses_databases = false;
  // This node's lease has ended, which `ok` may not say yet.
  bool lease_over = false;
};

// Returns the error for a command whose keys are in `slot`: MOVED, ASK, TRYAGAIN, CLUSTERDOWN;
// nothing when the command is this node's to serve.
std::string Redirection(const Routing& routing, Slot slot, const KeyAccess& access);
// Says whether the slot belongs to this node or to its primary. REQUIRES: it is in a cluster.
inline bool IsOfMyShard(const Routing& routing, Slot slot) {
  const uint16_t owner = routing.owner[slot];
  return owner != Routing::kNobody && (owner == routing.myself || owner == routing.my_primary);
}
// Returns whether the slot is migrating or importing, so that Redirection depends on which keys
// exist.
inline bool IsOpen(const Routing& routing, Slot slot) {
  return (!routing.migrating.empty() && routing.migrating.contains(slot)) ||
         (!routing.importing.empty() && routing.importing.contains(slot));
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_ROUTING_H_
