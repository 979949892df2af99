// ClientNetwork places clients on machines, and says what a client finds at an address at this
// moment. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_CLIENT_NETWORK_H_
#define GOSSAMER_SIM_CLIENTS_CLIENT_NETWORK_H_

#include <cstdint>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "sim/clients/client_backend.h"

namespace gossamer::sim {

class ClientNetwork {
 public:
  using Contact = ClientBackend::Contact;

  // `beside`: the nodes on whose machines the clients run, in turn; empty: they have machines of
  // their own. The pointers outlive it.
  ClientNetwork(std::vector<uint32_t> beside, ClientBackend* backend, Rng* rng)
      : beside_(std::move(beside)), backend_(*backend), rng_(*rng) {}

  // Returns the node on whose machine the client runs, or kNoServer.
  uint32_t MachineOf(uint32_t client) const {
    return beside_.empty() ? kNoServer : beside_[client % beside_.size()];
  }

  Contact Probe(uint32_t client, uint32_t address) const {
    return backend_.Probe(MachineOf(client), address);
  }

  // Draws a one-way packet latency. If `node` is kNoServer, it is the intra-zone latency.
  Duration Latency(uint32_t client, uint32_t node) {
    return backend_.Latency(MachineOf(client), node, static_cast<uint32_t>(rng_.Next64() >> 32));
  }

 private:
  std::vector<uint32_t> beside_;
  ClientBackend& backend_;
  Rng& rng_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_CLIENT_NETWORK_H_
