#include "sim/clients/routing_table.h"

#include <algorithm>

namespace gossamer::sim {

void RoutingTable::SetMap(std::shared_ptr<const ClientMap> map) {
  if (map != map_) primaries_.clear();
  map_ = std::move(map);
  moved_.clear();
}

void RoutingTable::NoteMoved(Slot slot, uint32_t address) {
  const auto successor = static_cast<uint16_t>(address);
  const uint16_t primary = EndpointOf(slot);
  const auto shard = map_->replicas.find(primary);
  if (!spec_->policy.moved_promotes_replica || shard == map_->replicas.end() ||
      std::ranges::count(shard->second, successor) == 0) {
    moved_[slot] = successor;
    return;
  }
  // Other clients share the map.
  auto map = std::make_shared<ClientMap>(*map_);
  std::ranges::replace(map->owner, primary, successor);
  map->replicas.erase(primary);
  std::ranges::replace(map->replicas[successor] = shard->second, successor, primary);
  for (auto& [moved, owner] : moved_) owner = owner == primary ? successor : owner;
  map_ = std::move(map);
  primaries_.clear();
}

uint16_t RoutingTable::EndpointOf(Slot slot) const {
  const auto moved = moved_.find(slot);
  return moved != moved_.end() ? moved->second : map_->owner[slot];
}

uint16_t RoutingTable::Dialed(uint16_t endpoint) const {
  if (!by_ip()) return endpoint;
  const auto ip = map_->ip_of.find(endpoint);
  return ip == map_->ip_of.end() ? endpoint : ip->second;
}

uint32_t RoutingTable::OwnerOf(Slot slot) const { return Dialed(EndpointOf(slot)); }

std::vector<uint16_t> RoutingTable::ReadersOf(Slot slot) const {
  using ReadFrom = WorkloadSpec::ReadFrom;
  const uint16_t primary = EndpointOf(slot);
  std::vector<uint16_t> readers;
  const auto replicas = map_->replicas.find(primary);
  if (spec_->read_from != ReadFrom::kPrimary && replicas != map_->replicas.end()) {
    readers = replicas->second;
  }
  if (readers.empty() || spec_->read_from == ReadFrom::kAny) readers.push_back(primary);
  for (uint16_t& reader : readers) reader = Dialed(reader);
  return readers;
}

std::vector<uint16_t> RoutingTable::Primaries() const {
  if (!primaries_.empty()) return primaries_;
  for (const auto& [primary, replicas] : map_->replicas) primaries_.push_back(Dialed(primary));
  return primaries_;
}

const std::vector<uint16_t>& RoutingTable::nodes() const {
  return by_ip() ? map_->members : map_->nodes;
}

bool RoutingTable::Lists(uint32_t address) const {
  return std::ranges::find(nodes(), Dialed(static_cast<uint16_t>(address))) != nodes().end();
}

void RoutingTable::NoteOutcome(uint32_t destination, bool write, Instant began, bool failed) {
  Outcome& last = outcomes_[{destination, write}];
  if (began >= last.began) last = {began, failed};
}

bool RoutingTable::Uses(uint32_t destination, bool write, const SlotSet& slots) const {
  bool uses = false;
  uint32_t seen = UINT32_MAX;  // neighbouring slots mostly have one owner
  slots.ForEach([&](Slot slot) {
    if (uses || std::exchange(seen, EndpointOf(slot)) == EndpointOf(slot)) return;
    uses = write ? OwnerOf(slot) == destination
                 : std::ranges::count(ReadersOf(slot), destination) != 0;
  });
  return uses;
}

Instant RoutingTable::FailingAt(const SlotSet& slots) const {
  Instant latest = kNever;
  for (const auto& [route, last] : outcomes_) {
    if (!last.failed || (latest != kNever && last.began <= latest)) continue;
    if (Uses(route.first, route.second, slots)) latest = last.began;
  }
  return latest;
}

}  // namespace gossamer::sim
