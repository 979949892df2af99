#include "sim/model/start/placement.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace gossamer::sim {
namespace {

class HostPlacer {
 public:
  explicit HostPlacer(const Scenario& scenario)
      : hosts_(scenario.hosts), zone_(hosts_.size()), load_(hosts_.size()) {
    for (size_t host = 0; host < hosts_.size() && !scenario.zones.empty(); ++host) {
      zone_[host] = scenario.zones[host % scenario.zones.size()];
    }
  }

  void Put(size_t host, NodeInfo* node) {
    node->host = hosts_[host].name;
    zone_[host] = node->zone;
    ++load_[host];
    used_[node->shard].push_back(host);
  }

  // Ties go to the host after that of the shard's last node, which keeps the loads even.
  std::optional<size_t> Best(const NodeInfo& node) {
    const std::vector<size_t>& used = used_[node.shard];
    const auto cost = [&](size_t host) {
      return std::pair(std::ranges::count(used, host), load_[host]);
    };
    const size_t first = used.empty() ? 0 : used.back() + 1;
    std::optional<size_t> best;
    for (size_t i = 0; i < hosts_.size(); ++i) {
      const size_t host = (first + i) % hosts_.size();
      if (zone_[host] == node.zone && (!best || cost(host) < cost(*best))) best = host;
    }
    return best;
  }

 private:
  const std::vector<HostSpec>& hosts_;
  std::vector<std::string> zone_;                // by host
  std::vector<size_t> load_;                     // nodes, by host
  std::map<int64_t, std::vector<size_t>> used_;  // the hosts of a shard's nodes
};

}  // namespace

void PlaceOnHosts(const Scenario& scenario, std::vector<NodeInfo>* nodes) {
  if (scenario.hosts.empty()) return;
  HostPlacer placer(scenario);
  for (size_t host = 0; host < scenario.hosts.size(); ++host) {
    for (const int64_t node : scenario.hosts[host].nodes) {
      placer.Put(host, &(*nodes)[static_cast<size_t>(node)]);
    }
  }
  for (NodeInfo& node : *nodes) {
    if (!node.host.empty()) continue;
    if (const std::optional<size_t> host = placer.Best(node)) placer.Put(*host, &node);
  }
}

}  // namespace gossamer::sim
