// A ClientBackend is the cluster as Clients use it: simulated nodes, or real servers.
//
// Clients know addresses, which are numbers. A `machine` is the node on whose machine a client
// runs, or kNoServer. Answers are those of the moment. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_CLIENT_BACKEND_H_
#define GOSSAMER_SIM_CLIENTS_CLIENT_BACKEND_H_

#include <cstdint>
#include <memory>

#include "core/base/time.h"
#include "sim/clients/client_map.h"
#include "sim/clients/data_request.h"

namespace gossamer::sim {

class ClientBackend {
 public:
  enum class Contact : uint8_t {
    kListening,    // a process accepts connections, though it may be paused
    kRefused,      // the machine answers, but no process runs
    kUnreachable,  // the machine is down or cut off
    kVacant,       // no machine has the address, so nothing answers
  };

  virtual ~ClientBackend() = default;

  // Returns the node that has the address, or kNoServer.
  virtual uint32_t HolderOf(uint32_t address) const = 0;
  virtual Contact Probe(uint32_t machine, uint32_t address) = 0;
  // Says whether a node that listens also answers.
  virtual bool Answers(uint32_t node) = 0;
  // Maps 32 random bits to a one-way packet latency. If `node` is kNoServer, it is the intra-zone
  // latency.
  virtual Duration Latency(uint32_t machine, uint32_t node, uint32_t bits) const = 0;

  // Returns the map with which an application starts, or null while there is no cluster to use.
  virtual std::shared_ptr<const ClientMap> FirstMap() = 0;
  // Returns what the node answers to CLUSTER SLOTS, or null if it does not answer.
  virtual std::shared_ptr<const ClientMap> Map(uint32_t node) = 0;
  // The owner of the backend passes the answer to Clients::OnAnswered.
  virtual void Send(uint32_t client, uint32_t machine, uint32_t node,
                    const DataRequest& request) = 0;

  // Says whether Map has returned null only because the node's reply is on its way. It then has to
  // be called again within kMapPoll.
  static constexpr Duration kMapPoll = Millis(1);
  virtual bool AwaitsMap(uint32_t /*node*/) { return false; }
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_CLIENT_BACKEND_H_
