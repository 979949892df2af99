// A MapBuilder makes the ClientMaps of the simulated nodes of one run.
//
// Nodes mostly agree. So it looks up each node's address once, not once for each map, and returns
// the previous map again if the new one is equal. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_MAP_BUILDER_H_
#define GOSSAMER_SIM_CLIENTS_MAP_BUILDER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "core/cluster/state/state.h"
#include "sim/clients/client_map.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

class MapBuilder {
 public:
  // `servers` outlives it.
  explicit MapBuilder(const Servers* servers) : servers_(*servers) {}

  std::shared_ptr<const ClientMap> Build(const State& s);

 private:
  // The numbers (Servers::AddressOf) of a node, as the last map that listed it saw them.
  struct Numbers {
    PeerAddress address;
    bool tls_cluster = false;
    uint16_t by_ip = kNoServer;
    std::optional<uint16_t> by_name = {};  // looked up on demand
  };
  // What a map lists, in the order of the slots. It is much cheaper to make than the map.
  struct Listing {
    struct Node {
      uint16_t endpoint = kNoServer;
      uint16_t ip = kNoServer;
      bool primary = false;  // otherwise a replica of the last primary before it

      friend bool operator==(const Node&, const Node&) = default;
    };
    struct Range {
      SlotRange slots;
      uint16_t owner = kNoServer;

      friend bool operator==(const Range&, const Range&) = default;
    };

    std::vector<Node> nodes;
    std::vector<Range> ranges;
    std::vector<uint16_t> members;  // by NodeKey

    friend bool operator==(const Listing&, const Listing&) = default;
  };

  Numbers& NumbersOf(const State& s, NodeKey node);
  // Adds the node unless it has no address, and returns the address that clients are told to use.
  uint16_t AddNode(const State& s, NodeKey node, bool primary, Listing* listing);
  Listing List(const State& s);
  static ClientMap Expand(const Listing& listing);

  const Servers& servers_;
  std::vector<std::optional<Numbers>> numbers_;  // by NodeKey
  Listing last_listing_;
  std::shared_ptr<const ClientMap> last_map_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_MAP_BUILDER_H_
