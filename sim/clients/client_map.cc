#include "sim/clients/client_map.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "core/cluster/text/node_view.h"

namespace gossamer::sim {
namespace {

uint16_t AddressAt(std::string_view host, const State& s, NodeKey node, const Servers& servers) {
  uint16_t port = ClientPort(s, node, /*tls=*/false);
  if (port == 0) port = ClientPort(s, node, /*tls=*/true);
  return static_cast<uint16_t>(servers.AddressOf(std::string(host) + ":" + std::to_string(port)));
}

uint16_t IpAddressOf(const State& s, NodeKey node, const Servers& servers) {
  return AddressAt(ClientIp(s, node, {}), s, node, servers);
}

// Adds the node under the address that clients are told to use, and returns that address. Without a
// host name it is the IP address, because a scenario need not name each of its nodes.
uint16_t AddEndpoint(const State& s, NodeKey node, const Servers& servers, ClientMap* map) {
  const std::string& hostname = s.peers.facts(node).address.hostname;
  const bool by_name =
      s.options.preferred_endpoint_type == EndpointType::kHostname && !hostname.empty();
  const uint16_t ip = IpAddressOf(s, node, servers);
  const uint16_t endpoint = by_name ? AddressAt(hostname, s, node, servers) : ip;
  if (endpoint == kNoServer) return endpoint;
  if (endpoint != ip) map->ip_of[endpoint] = ip;
  map->nodes.push_back(endpoint);
  return endpoint;
}

}  // namespace

ClientMap MapOf(const ClusterNode& node, const Servers& servers) {
  const State& s = node.state();
  ClientMap map;
  map.owner.resize(kSlots);
  std::map<uint32_t, uint16_t> primaries;  // by NodeKey
  const auto add_shard = [&](NodeKey owner) {
    const auto [known, added] = primaries.emplace(owner.value, kNoServer);
    if (!added) return known->second;
    const uint16_t primary = known->second = AddEndpoint(s, owner, servers, &map);
    if (primary == kNoServer) return primary;
    std::vector<uint16_t>& replicas = map.replicas[primary];
    for (const NodeKey replica : ReplicasByName(s, owner)) {
      if (s.peers.Has(replica, flag::kFail)) continue;
      const uint16_t one = AddEndpoint(s, replica, servers, &map);
      if (one != kNoServer) replicas.push_back(one);
    }
    return primary;
  };
  s.slots.ForEachOwner(SlotSet::All(), [&](SlotRange range, NodeKey owner) {
    FillRange(range, owner.valid() ? add_shard(owner) : uint16_t{kNoServer}, &map.owner);
  });
  for (const NodeKey peer : s.peers.order()) {
    const uint16_t ip = IpAddressOf(s, peer, servers);
    if (ip != kNoServer) map.members.push_back(ip);
  }
  std::sort(map.members.begin(), map.members.end());
  return map;
}

}  // namespace gossamer::sim
