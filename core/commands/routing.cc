#include "core/commands/routing.h"

#include "core/cluster/text/node_view.h"

namespace gossamer {
namespace {

std::string PlaceText(const State& s, NodeKey node, ViewClient client) {
  const std::string& hostname = s.peers.facts(node).address.hostname;
  std::string host;
  switch (s.options.preferred_endpoint_type) {
    case EndpointType::kIp:
      host = std::string(ClientIp(s, node, client));
      break;
    case EndpointType::kHostname:
      host = hostname.empty() ? "?" : hostname;
      break;
    case EndpointType::kUnknown:
      break;
  }
  return host + ":" + std::to_string(ClientPort(s, node, client.tls));
}

}  // namespace

Routing RoutingOf(const State& s) {
  Routing routing;
  routing.in_cluster = true;
  routing.ok = s.health.ok;
  routing.allow_reads_when_down = s.options.allow_reads_when_down;
  routing.primary = s.i_am_primary();
  // Most nodes own slots, and a replica's primary does.
  std::vector<uint16_t> numbers(s.peers.row_count(), Routing::kNobody);
  const auto number_of = [&](NodeKey node) {
    if (!node.valid()) return Routing::kNobody;
    uint16_t& number = numbers[node.value];
    if (number == Routing::kNobody) {
      number = static_cast<uint16_t>(routing.places.size());
      routing.places.push_back({PlaceText(s, node, {}), PlaceText(s, node, {.ipv6 = true})});
    }
    return number;
  };
  routing.myself = number_of(s.myself);
  const NodeKey primary = s.my_primary();
  routing.my_primary = number_of(primary);
  if (primary.valid()) {
    routing.primary_ip = std::string(ClientIp(s, primary, {}));
    routing.primary_port = ClientPort(s, primary, false);
  }
  routing.owner.resize(kSlots);
  s.slots.ForEachOwner(SlotSet::All(), [&](SlotRange range, NodeKey owner) {
    FillRange(range, number_of(owner), &routing.owner);
  });
  for (const auto& [slot, node] : s.slots.migrating()) routing.migrating[slot] = number_of(node);
  for (const auto& [slot, node] : s.slots.importing()) routing.importing[slot] = number_of(node);
  return routing;
}

std::string Redirection(const Routing& routing, Slot slot, const KeyAccess& access) {
  if (!routing.in_cluster) return "";
  const uint16_t owner = routing.owner[slot];
  if (owner == Routing::kNobody) return "CLUSTERDOWN Hash slot not served";
  if (!routing.ok) {
    if (!routing.allow_reads_when_down) return "CLUSTERDOWN The cluster is down";
    if (access.write) return "CLUSTERDOWN The cluster is down and only accepts read commands";
  }
  const auto place = [&](uint16_t node) {
    const Routing::Place& where = routing.places[node];
    return std::to_string(slot) + " " + (access.ipv6 ? where.ipv6 : where.ipv4);
  };
  const bool partly = access.present != 0 && access.present != access.keys;
  constexpr char kTryAgain[] = "TRYAGAIN Multiple keys request during rehashing of slot";
  if (owner == routing.myself) {
    const auto target = routing.migrating.find(slot);
    if (target == routing.migrating.end() || access.present == access.keys) return "";
    return partly ? kTryAgain : "ASK " + place(target->second);
  }
  if (access.asking && routing.importing.contains(slot)) {
    return access.keys > 1 && access.present != access.keys ? kTryAgain : "";
  }
  if (access.readonly_client && !access.write && routing.my_primary == owner) return "";
  return "MOVED " + place(owner);
}

}  // namespace gossamer
