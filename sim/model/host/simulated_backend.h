// SimulatedBackend connects Clients to the simulated nodes. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_HOST_SIMULATED_BACKEND_H_
#define GOSSAMER_SIM_MODEL_HOST_SIMULATED_BACKEND_H_

#include <cstdint>
#include <memory>

#include "sim/clients/client_backend.h"
#include "sim/model/host/data_nodes.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

// The part that depends only on the machines and their addresses.
class ServersBackend : public ClientBackend {
 public:
  // `servers` outlive it.
  explicit ServersBackend(const Servers* servers) : servers_(*servers) {}

  uint32_t HolderOf(uint32_t address) const override { return servers_.HolderOf(address); }

  Contact Probe(uint32_t machine, uint32_t address) override {
    const uint32_t node = servers_.HolderOf(address);
    if (node == kNoServer) return servers_.refuses_vacant() ? Contact::kRefused : Contact::kVacant;
    const bool local = machine == kNoServer || machine == node;
    const bool passes = local ? servers_.host_up(node) : servers_.Reachable(machine, node);
    if (!passes) return Contact::kUnreachable;
    return servers_.node(node) == nullptr ? Contact::kRefused : Contact::kListening;
  }

  bool Answers(uint32_t node) override { return servers_.ReadyAt(node) != kNever; }

  Duration Latency(uint32_t machine, uint32_t node, uint32_t bits) const override {
    if (node == kNoServer) return servers_.Latency(kNoServer, 0, bits);
    return servers_.Latency(machine, node, bits);
  }

  std::shared_ptr<const ClientMap> FirstMap() override {
    for (uint32_t i = 0; i < servers_.size(); ++i) {
      const ClusterNode* node = servers_.node(i);
      if (node == nullptr || !node->state().health.ok) continue;
      if (std::shared_ptr<const ClientMap> map = Map(i)) return map;
    }
    return nullptr;
  }

 protected:
  const Servers& servers_;
};

class SimulatedBackend final : public ServersBackend {
 public:
  // Both outlive it.
  SimulatedBackend(const Servers* servers, DataNodes* data)
      : ServersBackend(servers), data_(*data) {}

  std::shared_ptr<const ClientMap> Map(uint32_t node) override { return data_.Map(node); }

  void Send(uint32_t client, uint32_t machine, uint32_t node, const DataRequest& request) override {
    data_.Send(client, machine, node, request);
  }

 private:
  DataNodes& data_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_SIMULATED_BACKEND_H_
