// PlaceCluster() decides in which zone and on which host each node of an existing cluster is.
//
// It is a part of DescribeCluster(). Thread safety: a pure function.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_CLUSTER_PLACEMENT_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_CLUSTER_PLACEMENT_H_

#include <cstddef>
#include <string>
#include <vector>

#include "core/cluster/text/nodes_conf.h"
#include "sim/inventory/describe/cluster_description.h"

namespace gossamer::sim {

struct ClusterPlacement {
  // Each is empty, or has every node with an address except the unplaced ones. `zones` is also
  // empty if the layout itself has the zones.
  std::vector<ZoneMembers> zones;
  std::vector<ZoneMembers> hosts;
  // The lines of failed nodes whose zone or host is unknown, while that of all others is known.
  std::vector<size_t> unplaced;
  std::vector<std::string> assumptions;
};

// It is an error if --zones, --hosts or --kubernetes do not fit the cluster or each other.
Parsed<ClusterPlacement> PlaceCluster(const ClusterSources& sources, const NodesConf& layout);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_CLUSTER_PLACEMENT_H_
