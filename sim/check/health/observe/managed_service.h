// What the audit knows about managed services, which replace nodes themselves and forbid the
// commands that change a cluster.
//
// SOURCE: tools/manual/simulator/audit.md, "Managed services". Thread safety: no state.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_MANAGED_SERVICE_H_
#define GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_MANAGED_SERVICE_H_

#include <span>
#include <string_view>

#include "core/cluster/text/nodes_conf.h"
#include "sim/inventory/describe/cluster_description.h"

namespace gossamer::sim::audit {

struct ManagedService {
  std::string_view option;  // the value of --service
  std::string_view name;
  std::string_view failover;  // a sentence about what the service adds to the cluster's elections
  bool partial_coverage = false;  // cluster-require-full-coverage is known to default to no
  bool hidden_copies = false;     // a shard can have copies that the node list does not show
};

std::span<const ManagedService> ManagedServices();
// Returns null for an option that is not in the table.
const ManagedService* FindService(std::string_view option);
// Returns the service that host names, the bus port or INFO reveal, or null.
const ManagedService* RecognizeService(const ClusterSources& sources, const NodesConf& view);
// Returns the service whose ports the nodes have on one shared address, or null. Self-managed nodes
// on one host can look the same.
const ManagedService* ServiceWithSamePorts(const NodesConf& view);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_MANAGED_SERVICE_H_
