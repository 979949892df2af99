// A RoutingTable is where one client sends its requests: its slot map, what redirections have said
// since, and how the requests of each route ended (see ClientAtEnd).
//
// Destinations are addresses (Servers::AddressOf), or kNoServer for none. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_ROUTING_TABLE_H_
#define GOSSAMER_SIM_CLIENTS_ROUTING_TABLE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/clients/client_map.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class RoutingTable {
 public:
  // `spec` outlives it. Everything else requires that SetMap has been called.
  explicit RoutingTable(const WorkloadSpec* spec) : spec_(spec) {}

  // Forgets earlier redirections.
  void SetMap(std::shared_ptr<const ClientMap> map);
  // Changes the owner of the slot, or of its whole shard (ClientPolicy::moved_promotes_replica).
  void NoteMoved(Slot slot, uint32_t address);

  uint32_t OwnerOf(Slot slot) const;
  // Returns the destinations among which a read chooses. There is at least one.
  std::vector<uint16_t> ReadersOf(Slot slot) const;
  std::vector<uint16_t> Primaries() const;
  // Returns the addresses that the client's command for the map has listed.
  const std::vector<uint16_t>& nodes() const;
  // Returns the address that this client uses for an endpoint of the map.
  uint16_t Dialed(uint16_t endpoint) const;
  // Says whether the map has the address, as an IP address or a host name.
  bool Lists(uint32_t address) const;

  // A request has ended that went to `destination` first.
  void NoteOutcome(uint32_t destination, bool write, Instant began, bool failed);
  // Returns ClientAtEnd::failing_at. `slots` are those that have keys.
  Instant FailingAt(const SlotSet& slots) const;

 private:
  // Of the finished requests of a route, the one that began last.
  struct Outcome {
    Instant began = {kLongAgo};
    bool failed = false;
  };

  bool by_ip() const { return spec_->policy.map_source == ClientPolicy::MapSource::kClusterNodes; }
  uint16_t EndpointOf(Slot slot) const;
  bool Uses(uint32_t destination, bool write, const SlotSet& slots) const;

  const WorkloadSpec* spec_;
  std::shared_ptr<const ClientMap> map_;
  mutable std::vector<uint16_t> primaries_;  // caches Primaries
  std::map<Slot, uint16_t> moved_;
  std::map<std::pair<uint32_t, bool>, Outcome> outcomes_;  // by destination and `write`
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_ROUTING_TABLE_H_
