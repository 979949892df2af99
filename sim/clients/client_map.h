// A ClientMap is what a client library knows of the cluster: who serves which slot, and who
// replicates it. It is what CLUSTER SLOTS says on the node that was asked. All of its numbers are
// addresses (Servers::AddressOf). Thread safety: values.
#ifndef GOSSAMER_SIM_CLIENTS_CLIENT_MAP_H_
#define GOSSAMER_SIM_CLIENTS_CLIENT_MAP_H_

#include <cstdint>
#include <map>
#include <vector>

#include "core/cluster/cluster_node.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

struct ClientMap {
  std::vector<uint16_t> owner;                         // by slot; kNoServer: nobody
  std::map<uint16_t, std::vector<uint16_t>> replicas;  // by primary, without those marked FAIL
  std::vector<uint16_t> nodes;                         // all of them, in the order of their slots
  // What CLUSTER NODES says instead.
  std::vector<uint16_t> members;       // the IP addresses of all nodes, including failed ones
  std::map<uint16_t, uint16_t> ip_of;  // for those of `nodes` that are not IP addresses
};

// Returns the map of one node. A MapBuilder is faster for the maps of many.
ClientMap MapOf(const ClusterNode& node, const Servers& servers);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_CLIENT_MAP_H_
