#include "sim/clients/client_map.h"

#include "sim/clients/map_builder.h"

namespace gossamer::sim {

ClientMap MapOf(const ClusterNode& node, const Servers& servers) {
  return *MapBuilder(&servers).Build(node.state());
}

}  // namespace gossamer::sim
