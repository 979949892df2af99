#include "core/commands/state/place_table.h"

#include <algorithm>
#include <string>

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

Routing::Place PlaceOfNode(const State& s, NodeKey node, bool tls) {
  Routing::Place place = {PlaceText(s, node, {.tls = tls}), {}, s.peers.name(node).str()};
  const PeerAddress& address = s.peers.facts(node).address;
  const bool alike = address.client_ipv4 == address.client_ipv6;
  place.ipv6 = alike ? place.ipv4 : PlaceText(s, node, {.tls = tls, .ipv6 = true});
  return place;
}

bool PlaceTable::Describes(const State& s, NodeKey node) const {
  if (!s.peers.Contains(node)) return !Contains(node.value);
  if (!Contains(node.value)) return false;
  const Entry& entry = *entries_[node.value];
  return entry.name == s.peers.name(node) && entry.address == s.peers.facts(node).address;
}

std::shared_ptr<const PlaceTable> PlaceTable::Of(const State& s,
                                                 std::shared_ptr<const PlaceTable> similar) {
  const Format format = {s.options.preferred_endpoint_type, s.options.tls_cluster};
  if (similar == nullptr || similar->format_ != format) {
    similar = std::make_shared<const PlaceTable>();
  }
  const size_t size = std::max(s.peers.row_count(), similar->size());
  std::shared_ptr<PlaceTable> table;
  for (NodeKey node{0}; node.value < size; ++node.value) {
    if (similar->Describes(s, node)) continue;
    if (table == nullptr) {
      table = std::make_shared<PlaceTable>(*similar);
      table->format_ = format;
      table->entries_.resize(size);
    }
    table->entries_[node.value] =
        s.peers.Contains(node)
            ? std::make_shared<const Entry>(Entry{s.peers.name(node), s.peers.facts(node).address,
                                                  PlaceOfNode(s, node, /*tls=*/false),
                                                  PlaceOfNode(s, node, /*tls=*/true)})
            : nullptr;
  }
  return table != nullptr ? table : similar;
}

}  // namespace gossamer
