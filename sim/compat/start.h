// StartHosts of 0.1.0.
#ifndef GOSSAMER_SIM_COMPAT_START_H_
#define GOSSAMER_SIM_COMPAT_START_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/check.h"
#include "sim/model/start/start.h"

namespace gossamer::sim {

// REQUIRES: `tables` are those of the hosts' RunContext.
inline void StartHosts(const Scenario& scenario, uint64_t seed,
                       const std::optional<NodesConf>& conf, HostTables* tables, Network* network,
                       ReplicationModel* replication, Hosts* hosts, std::vector<NodeInfo>* nodes) {
  GOSSAMER_CHECK(nodes->empty() || tables == hosts->host(0).tables);
  StartHosts(scenario, seed, conf, network, replication, hosts, nodes);
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_START_H_
