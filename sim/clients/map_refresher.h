// A MapRefresher fetches new slot maps for all clients, one refresh at a time for each.
//
// A refresh asks only addresses that the client knows: those of its map, and the seeds of its
// configuration. It fails if none of them answers. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_MAP_REFRESHER_H_
#define GOSSAMER_SIM_CLIENTS_MAP_REFRESHER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "sim/clients/client_backend.h"
#include "sim/clients/client_map.h"
#include "sim/clients/client_network.h"
#include "sim/engine/event_queue.h"
#include "sim/node/servers.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class MapRefresher {
 public:
  // Called at the end of each refresh, with null if it failed.
  using Done = std::function<void(uint32_t client, std::shared_ptr<const ClientMap> map)>;
  // Why a client wants a map.
  struct Trigger {
    bool periodic = false;
    uint32_t moved_by = kNoServer;  // the address that answered MOVED
    uint32_t failed = kNoServer;    // the address whose connection failed
  };

  // All references and pointers outlive it.
  MapRefresher(const WorkloadSpec& spec, ClientBackend* backend, ClientNetwork* network,
               EventQueue* queue, Rng* rng, Done done);

  void SetSeeds(std::vector<uint16_t> seeds) { seeds_ = std::move(seeds); }
  // Begins a refresh, unless one is under way or the policy says that it is too early. `known` are
  // the addresses of the client's map. Returns whether a refresh is under way now.
  bool Request(uint32_t client, const std::vector<uint16_t>& known, const Trigger& trigger);
  // Carries out an event of kAskMap or kMap.
  void Handle(const TimedEvent& event);

 private:
  struct Refresh {
    bool running = false;
    bool awaits_all = false;
    std::vector<uint16_t> addresses;  // in the order in which they are asked
    size_t next = 0;
    Instant asked_at;
    std::shared_ptr<const ClientMap> arriving;
    Instant ended_at = {kLongAgo};
  };

  std::vector<uint16_t> AddressesToAsk(const std::vector<uint16_t>& known, const Trigger& trigger);
  bool Answers(uint32_t client, uint32_t address) const;
  // Returns how much longer the client waits for an address that has not answered.
  Duration TimeLeft(uint32_t client, uint32_t address) const;
  void AskNext(uint32_t client);
  void AwaitAll(uint32_t client);
  void AwaitOne(uint32_t client);
  void Schedule(Duration after, uint8_t kind, uint32_t client);

  const ClientPolicy& policy_;
  ClientBackend& backend_;
  ClientNetwork& network_;
  EventQueue& queue_;
  Rng& rng_;
  Done done_;
  std::vector<uint16_t> seeds_;
  std::vector<Refresh> refreshes_;  // by client
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_MAP_REFRESHER_H_
