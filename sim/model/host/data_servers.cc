#include "sim/model/host/data_servers.h"

#include <algorithm>
#include <string>

#include "core/cluster/text/node_view.h"
#include "sim/scenario/types/added_nodes.h"

namespace gossamer::sim {

static_assert(kNoServer == kNobody);

DataServers::DataServers(const Scenario& scenario, const std::vector<NodeInfo>* nodes,
                         const Hosts* hosts, const Network* network, const CpuModel* cpu,
                         const ReplicationModel* /*replication*/, const EventQueue* queue)
    : nodes_(*nodes),
      hosts_(*hosts),
      network_(*network),
      cpu_(*cpu),
      queue_(*queue),
      latency_(scenario.latency.quantiles),
      between_zones_(scenario.between_zones.value_or(scenario.latency).quantiles),
      data_have_threads_(scenario.cpu.preset == "gossamer"),
      refuses_vacant_(scenario.refuses_vanished),
      dns_delay_(scenario.dns_delay),
      passwords_(PasswordsOf(scenario)) {}

bool DataServers::HasIp(uint32_t node, std::string_view ip) const {
  return nodes_[node].ip == ip && network_.topology().has_address(node);
}

Instant DataServers::ReadyAt(uint32_t node) const {
  if (!hosts_.live(node)) return kNever;
  const Host& host = hosts_.host(node);
  if (host.saving_until > queue_.now()) return host.saving_until;
  if (host.rules.saves_inline && host.last_blocked.until > queue_.now())
    return cpu_.busy_until(node);
  if (data_have_threads_ || cpu_.Free(node)) return queue_.now();
  // Commands run between the turns of the bus. They take no place in the line for a core, as only
  // those turns leave it.
  constexpr Duration kAskAgain = Micros(100);
  if (cpu_.waits_for_core(node)) return queue_.now() + kAskAgain;
  return std::max(cpu_.busy_until(node), queue_.now());
}

uint32_t DataServers::NodeAt(std::string_view host_and_port) const {
  const size_t colon = host_and_port.rfind(':');
  const std::string_view host = host_and_port.substr(0, colon);
  const auto found = std::find_if(nodes_.begin(), nodes_.end(), [&](const NodeInfo& info) {
    return HasIp(info.index.value, host) &&
           std::to_string(info.port) == host_and_port.substr(colon + 1);
  });
  return found == nodes_.end() ? kNoServer : found->index.value;
}

uint32_t DataServers::AddressOf(std::string_view host_and_port) const {
  const auto known = address_numbers_.find(host_and_port);
  if (known != address_numbers_.end()) return known->second;
  const size_t colon = host_and_port.rfind(':');
  const std::string_view host = host_and_port.substr(0, colon);
  const std::string_view port = host_and_port.substr(colon + 1);
  if (host.empty() || host == "?" || port == "0" || addresses_.size() == kNoServer) {
    return kNoServer;
  }
  const auto number = static_cast<uint32_t>(addresses_.size());
  addresses_.push_back({std::string(host), std::string(port)});
  address_numbers_.emplace(host_and_port, number);
  // Only a running process says what it announces, and it may be gone at the first request.
  FindHolder(&addresses_.back());
  return number;
}

uint32_t DataServers::HolderOf(uint32_t address) const {
  Address& a = addresses_[address];
  if (a.holder == kNoServer || (!a.announced && !HasIp(a.holder, a.host))) FindHolder(&a);
  if (a.holder == kNoServer || !a.announced) return a.holder;
  const NodeInfo& info = nodes_[a.holder];
  const bool stale =
      a.by_dns && !info.previous_ip.empty() && queue_.now() < info.moved_at + dns_delay_;
  if (!stale && HasIp(a.holder, info.ip)) return a.holder;
  return NodeAt((stale ? info.previous_ip : info.ip) + ":" + std::to_string(info.port));
}

void DataServers::FindHolder(Address* address) const {
  address->holder = kNoServer;
  for (const NodeInfo& info : nodes_) {
    bool has_host = HasIp(info.index.value, address->host);
    bool by_dns = false;
    bool has_port = std::to_string(info.port) == address->port;
    if (const ClusterNode* running = node(info.index.value)) {
      const State& s = running->state();
      const PeerAddress& own = s.peers.facts(s.myself).address;
      by_dns = own.hostname == address->host;
      has_host = has_host || by_dns || own.client_ipv4 == address->host;
      for (const bool tls : {false, true}) {
        has_port = has_port || std::to_string(ClientPort(s, s.myself, tls)) == address->port;
      }
    }
    if (!has_host || !has_port) continue;
    address->holder = info.index.value;
    address->announced = info.ip != address->host;
    address->by_dns = by_dns;
    return;
  }
}

uint32_t DataServers::SourceOf(uint32_t node) const {
  const ClusterNode* const member = hosts_.host(node).node.get();
  if (member == nullptr || !member->state().data.link_up) return kNoServer;
  const NodeKey primary = member->state().my_primary();
  return primary.valid() ? hosts_.IndexOf(primary) : kNoServer;
}

Instant DataServers::ArrivalOf(uint32_t from, uint32_t to, uint64_t bytes, Instant leave,
                               Instant previous, uint64_t bits) const {
  if (from != kNoServer && to != kNoServer) {
    return network_.ArrivalOf({from, to, bytes, leave, bits}, previous);
  }
  return Servers::ArrivalOf(from, to, bytes, leave, previous, bits);
}

Duration DataServers::Latency(uint32_t from, uint32_t to, uint32_t bits) const {
  const bool near = from == kNoServer || nodes_[from].zone == nodes_[to].zone;
  return (near ? latency_ : between_zones_).At(bits);
}

}  // namespace gossamer::sim
