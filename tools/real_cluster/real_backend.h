// RealBackend connects the clients of a workload to real servers on this machine. Addresses and
// nodes are both port numbers.
//
// A key is a hash. A write sets its field `value`, and adds a field with its version, so that the
// hash shows at the end which writes have survived. A read is HGET. Thread safety: none.
#ifndef GOSSAMER_TOOLS_REAL_CLUSTER_REAL_BACKEND_H_
#define GOSSAMER_TOOLS_REAL_CLUSTER_REAL_BACKEND_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/clients/client_backend.h"
#include "sim/scenario/types/scenario.h"
#include "tools/real_cluster/pipeline.h"

namespace gossamer::real {

// Reads the reply to CLUSTER SLOTS. Returns nothing if it is not one.
std::optional<sim::ClientMap> MapOfSlots(const resp::Reply& reply);

// Returns the port of "host:port", or kNoServer.
uint32_t PortOf(std::string_view address);

class RealBackend final : public sim::ClientBackend {
 public:
  using Answered =
      std::function<void(uint32_t node, const sim::DataRequest&, const sim::DataReply&)>;

  // `spec` outlives it. `ports` are those of the nodes at the start.
  RealBackend(const sim::WorkloadSpec& spec, std::vector<uint16_t> ports, Answered answered)
      : spec_(spec), ports_(std::move(ports)), answered_(std::move(answered)) {}

  // Until this call there is no first map, so the application sends nothing.
  void Begin() { begun_ = true; }
  // Waits for replies for at most so long. Read passes them to `answered`.
  void Wait(Duration timeout);
  void Read();

  uint32_t HolderOf(uint32_t address) const override { return address; }
  Contact Probe(uint32_t machine, uint32_t address) override;
  bool Answers(uint32_t node) override { return Map(node) != nullptr; }
  Duration Latency(uint32_t /*machine*/, uint32_t /*node*/, uint32_t /*bits*/) const override {
    return Micros(50);
  }
  std::shared_ptr<const sim::ClientMap> FirstMap() override;
  // Blocks for a few milliseconds when a node stops answering, and not again until it has answered.
  std::shared_ptr<const sim::ClientMap> Map(uint32_t node) override;
  void Send(uint32_t client, uint32_t machine, uint32_t node,
            const sim::DataRequest& request) override;

 private:
  using Pool = std::vector<std::unique_ptr<Pipeline>>;

  // These return null if the connection is refused.
  Pipeline* MapConnection(uint32_t node);
  Pipeline* DataConnection(uint32_t client, uint32_t node, bool readonly);

  const sim::WorkloadSpec& spec_;
  const std::vector<uint16_t> ports_;
  const Answered answered_;
  bool begun_ = false;
  std::map<uint32_t, std::unique_ptr<Pipeline>> map_connections_;  // by node
  // By client, node, and whether READONLY was sent.
  std::map<std::tuple<uint32_t, uint32_t, bool>, Pool> pools_;
  std::shared_ptr<const sim::ClientMap> latest_map_;
};

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_REAL_CLUSTER_REAL_BACKEND_H_
