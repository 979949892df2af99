#include "sim/model/network/topology.h"

#include "core/base/hash.h"

namespace gossamer::sim {
namespace {

uint64_t AddressHash(const IpText& ip, uint16_t cport) {
  return HashBytes(ip.bytes.data(), IpText::kBytes, cport);
}

}  // namespace

void Topology::SetAddress(uint32_t node, const IpText& ip, uint16_t cport) {
  ReleaseAddress(node);
  address_[node] = {ip, cport};
  has_address_[node] = 1;
  by_address_[AddressHash(ip, cport)] = node;
  if (former_.erase(AddressHash(ip, cport)) > 0) std::erase(vanished_, address_[node]);
}

void Topology::ReleaseAddress(uint32_t node) {
  ++version_;
  if (!has_address(node)) return;
  has_address_[node] = 0;
  const uint64_t hash = AddressHash(address_[node].ip, address_[node].cport);
  // A layout may list a failed node at the address of its replacement.
  const auto holder = by_address_.find(hash);
  if (holder == by_address_.end() || holder->second != node) return;
  by_address_.erase(holder);
  former_[hash] = node;
  vanished_.push_back(address_[node]);
}

uint32_t Topology::FormerAt(const Endpoint& endpoint) const {
  const auto it = former_.find(AddressHash(endpoint.ip, endpoint.cport));
  return it == former_.end() ? kNobody : it->second;
}

std::optional<IpText> Topology::OldestVanished(uint32_t node) const {
  for (const auto& [ip, port] : vanished_) {
    if (port == cport(node) && former_.at(AddressHash(ip, port)) != node) return ip;
  }
  return std::nullopt;
}

uint32_t Topology::NodeAt(const Endpoint& endpoint) const {
  const auto it = by_address_.find(AddressHash(endpoint.ip, endpoint.cport));
  if (it == by_address_.end()) return kNobody;
  const Address& known = address_[it->second];
  return known.ip == endpoint.ip && known.cport == endpoint.cport ? it->second : kNobody;
}

}  // namespace gossamer::sim
