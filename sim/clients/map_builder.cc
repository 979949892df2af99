#include "sim/clients/map_builder.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "core/cluster/text/node_view.h"

namespace gossamer::sim {
namespace {

uint16_t AddressAt(std::string_view host, const State& s, NodeKey node, const Servers& servers) {
  uint16_t port = ClientPort(s, node, /*tls=*/false);
  if (port == 0) port = ClientPort(s, node, /*tls=*/true);
  return static_cast<uint16_t>(servers.AddressOf(std::string(host) + ":" + std::to_string(port)));
}

}  // namespace

MapBuilder::Numbers& MapBuilder::NumbersOf(const State& s, NodeKey node) {
  const PeerAddress& address = s.peers.facts(node).address;
  std::optional<Numbers>& known = numbers_[node.value];
  if (!known || known->address != address || known->tls_cluster != s.options.tls_cluster) {
    known = {address, s.options.tls_cluster, AddressAt(ClientIp(s, node, {}), s, node, servers_)};
  }
  return *known;
}

uint16_t MapBuilder::AddNode(const State& s, NodeKey node, bool primary, Listing* listing) {
  Numbers& numbers = NumbersOf(s, node);
  const std::string& hostname = numbers.address.hostname;
  // Without a host name it is the IP address, because a scenario need not name each of its nodes.
  const bool by_name =
      s.options.preferred_endpoint_type == EndpointType::kHostname && !hostname.empty();
  if (by_name && !numbers.by_name) numbers.by_name = AddressAt(hostname, s, node, servers_);
  const uint16_t endpoint = by_name ? *numbers.by_name : numbers.by_ip;
  if (endpoint != kNoServer) listing->nodes.push_back({endpoint, numbers.by_ip, primary});
  return endpoint;
}

MapBuilder::Listing MapBuilder::List(const State& s) {
  numbers_.resize(std::max(numbers_.size(), s.peers.row_count()));
  Listing listing;
  std::vector<std::optional<uint16_t>> primaries(s.peers.row_count());  // by NodeKey
  s.slots.ForEachOwner(SlotSet::All(), [&](SlotRange range, NodeKey owner) {
    if (!owner.valid()) return;
    std::optional<uint16_t>& primary = primaries[owner.value];
    const bool is_new = !primary;
    if (is_new) primary = AddNode(s, owner, /*primary=*/true, &listing);
    listing.ranges.push_back({range, *primary});
    if (!is_new || *primary == kNoServer) return;
    for (const NodeKey replica : ReplicasByName(s, owner)) {
      if (!s.peers.Has(replica, flag::kFail)) AddNode(s, replica, /*primary=*/false, &listing);
    }
  });
  listing.members.assign(s.peers.row_count(), kNoServer);
  for (const NodeKey peer : s.peers.order()) listing.members[peer.value] = NumbersOf(s, peer).by_ip;
  return listing;
}

ClientMap MapBuilder::Expand(const Listing& listing) {
  ClientMap map;
  map.owner.assign(kSlots, kNoServer);
  for (const Listing::Range& range : listing.ranges)
    FillRange(range.slots, range.owner, &map.owner);
  uint16_t primary = kNoServer;
  for (const Listing::Node& node : listing.nodes) {
    if (node.primary) primary = node.endpoint;
    std::vector<uint16_t>& replicas = map.replicas[primary];
    if (!node.primary) replicas.push_back(node.endpoint);
    if (node.endpoint != node.ip) map.ip_of[node.endpoint] = node.ip;
    map.nodes.push_back(node.endpoint);
  }
  map.members = listing.members;
  std::erase(map.members, kNoServer);
  std::ranges::sort(map.members);
  return map;
}

std::shared_ptr<const ClientMap> MapBuilder::Build(const State& s) {
  Listing listing = List(s);
  if (last_map_ == nullptr || listing != last_listing_) {
    last_map_ = std::make_shared<const ClientMap>(Expand(listing));
    last_listing_ = std::move(listing);
  }
  return last_map_;
}

}  // namespace gossamer::sim
