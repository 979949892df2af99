// ClusterTopology runs the guests in cluster mode. Thread safety: that of a Machine.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_CLUSTER_TOPOLOGY_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_CLUSTER_TOPOLOGY_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tools/guest/cluster/topology.h"

namespace gossamer::guest {

class ClusterTopology final : public Topology {
 public:
  // The arguments outlive it.
  ClusterTopology(const sim::GuestWorld& world, const real::ConfigFile& config, Console* console)
      : world_(world), config_(config), console_(*console) {}

  void StartFirst(const Launch& launch, const std::function<void()>& start) override;
  std::vector<std::string> Configure(const Launch& launch) override;
  std::unique_ptr<NodeWatch> NewWatch(const Launch& launch) override;
  std::string Command(uint32_t node, std::vector<std::string> arguments,
                      std::vector<std::string>* refusals) override;

 private:
  void EnableSync(uint32_t node);

  const sim::GuestWorld& world_;
  const real::ConfigFile& config_;
  Console& console_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_CLUSTER_TOPOLOGY_H_
