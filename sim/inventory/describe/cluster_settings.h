// DescribeSettings() decides the rules, options, data size, write rate and persistence of an
// existing cluster.
//
// It is a part of DescribeCluster(). What cannot be read becomes an assumption, never an error.
// Thread safety: a pure function.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_CLUSTER_SETTINGS_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_CLUSTER_SETTINGS_H_

#include "core/cluster/text/nodes_conf.h"
#include "sim/inventory/describe/cluster_description.h"

namespace gossamer::sim {

void DescribeSettings(const ClusterSources& sources, const NodesConf& layout,
                      ClusterDescription* description);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_CLUSTER_SETTINGS_H_
