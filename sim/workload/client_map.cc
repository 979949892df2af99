#include "sim/workload/client_map.h"

#include <algorithm>

namespace gossamer::sim {

ClientMap MapOf(const ClusterNode& node, const Servers& servers) {
  const State& s = node.state();
  ClientMap map;
  map.owner.resize(kSlots);
  s.slots.ForEachOwner(SlotSet::All(), [&](SlotRange range, NodeKey owner) {
    const auto primary = static_cast<uint16_t>(owner.valid() ? servers.IndexOf(owner) : kNoServer);
    FillRange(range, primary, &map.owner);
    if (primary == kNoServer || map.replicas.contains(primary)) return;
    std::vector<uint16_t>& replicas = map.replicas[primary];
    s.peers.ForEachReplica(owner, [&](NodeKey replica) {
      const uint32_t one = servers.IndexOf(replica);
      if (one != kNoServer && !s.peers.Has(replica, flag::kFail)) {
        replicas.push_back(static_cast<uint16_t>(one));
      }
    });
    std::sort(replicas.begin(), replicas.end());
  });
  for (const auto& [primary, replicas] : map.replicas) {
    map.nodes.push_back(primary);
    map.nodes.insert(map.nodes.end(), replicas.begin(), replicas.end());
  }
  return map;
}

}  // namespace gossamer::sim
