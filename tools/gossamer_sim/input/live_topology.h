// ReadLiveTopology() asks the node on the command line for the nodes of its cluster.
//
// Thread safety: that of the session.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_LIVE_TOPOLOGY_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_LIVE_TOPOLOGY_H_

#include <optional>
#include <string>

#include "sim/inventory/describe/cluster_description.h"
#include "tools/gossamer_sim/input/node_session.h"

namespace gossamer::tool {

struct LiveTopology {
  NodesConf view;
  std::string seed_id;            // of the node that was asked; empty if unknown
  bool has_cluster_nodes = true;  // false if the view is from CLUSTER SHARDS or SLOTS
};

// Fills *topology, and nodes, shard_zones and shard_health of *sources. Fails if the server gives
// no node list.
std::optional<NodeFailure> ReadLiveTopology(NodeSession* seed, LiveTopology* topology,
                                            sim::ClusterSources* sources);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_LIVE_TOPOLOGY_H_
