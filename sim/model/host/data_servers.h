// DataServers shows the simulated hosts to the clients of a workload. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_HOST_DATA_SERVERS_H_
#define GOSSAMER_SIM_MODEL_HOST_DATA_SERVERS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/engine/quantiles.h"
#include "sim/model/common/node_info.h"
#include "sim/model/cpu/cpu.h"
#include "sim/model/host/hosts.h"
#include "sim/model/host/replication.h"
#include "sim/model/network/network.h"
#include "sim/node/servers.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class DataServers final : public Servers {
 public:
  // All of them outlive it.
  DataServers(const Scenario& scenario, const std::vector<NodeInfo>* nodes, const Hosts* hosts,
              const Network* network, const CpuModel* cpu, const ReplicationModel* replication,
              const EventQueue* queue);

  size_t size() const override { return nodes_.size(); }
  const ClusterNode* node(uint32_t node) const override { return hosts_.host(node).node.get(); }
  bool host_up(uint32_t node) const override { return network_.host_up(node); }
  Instant ReadyAt(uint32_t node) const override;
  Now NowOf(uint32_t node) const override { return hosts_.NowOf(node); }
  Duration MonotonicDrift(uint32_t node) const override { return hosts_.host(node).mono_drift; }
  bool disk_full(uint32_t node) const override { return hosts_.host(node).disk.full(); }
  ErrorRates error_rates(uint32_t node) const override {
    return hosts_.host(node).disk.error_rates();
  }
  Instant SyncedAt(uint32_t node) const override {
    return queue_.now() + hosts_.host(node).disk.SyncTime(queue_.now());
  }
  uint32_t IndexOf(NodeKey key) const override { return hosts_.IndexOf(key); }
  uint32_t NodeAt(std::string_view host_and_port) const override;
  uint32_t SourceOf(uint32_t node) const override;
  bool Reachable(uint32_t a, uint32_t b) const override { return network_.Reachable(a, b); }
  Duration Latency(uint32_t from, uint32_t to, uint32_t bits) const override;
  Instant ArrivalOf(uint32_t from, uint32_t to, uint64_t bytes, Instant leave, Instant previous,
                    uint64_t bits) const override;
  std::pair<std::string, uint16_t> ContactOf(uint32_t node) const override {
    return {nodes_[node].ip, nodes_[node].port};
  }
  uint32_t AddressOf(std::string_view host_and_port) const override;
  uint32_t HolderOf(uint32_t address) const override;
  bool refuses_vacant() const override { return refuses_vacant_; }
  std::span<const std::string> passwords() const override { return passwords_; }
  bool BusPasses(uint32_t from, uint32_t to) const override {
    return network_.topology().Passes(from, to);
  }

 private:
  struct Address {
    std::string host;
    std::string port;
    uint32_t holder = kNoServer;  // at the last look-up
    bool announced = false;       // the holder announces the host, which therefore follows it
    bool by_dns = false;          // it does so as its host name
  };

  bool HasIp(uint32_t node, std::string_view ip) const;
  void FindHolder(Address* address) const;

  const std::vector<NodeInfo>& nodes_;
  const Hosts& hosts_;
  const Network& network_;
  const CpuModel& cpu_;
  const EventQueue& queue_;
  Quantiles latency_;
  Quantiles between_zones_;
  bool data_have_threads_;  // the data plane has its own thread, apart from the bus
  bool refuses_vacant_;
  Duration dns_delay_;
  std::vector<std::string> passwords_;
  // Addresses get their numbers on first use.
  mutable std::vector<Address> addresses_;
  mutable std::map<std::string, uint32_t, std::less<>> address_numbers_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_DATA_SERVERS_H_
