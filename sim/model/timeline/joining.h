// A Joining is what an operator does to bring a node without a nodes.conf into the cluster, like
// `valkey-cli --cluster add-node`: CLUSTER MEET, and for a replica CLUSTER REPLICATE.
//
// Thread safety: none. Errors: it gives up after a minute, and says why.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_JOINING_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_JOINING_H_

#include <optional>
#include <string>

#include "core/base/time.h"
#include "sim/model/timeline/cluster_access.h"

namespace gossamer::sim {

class Joining {
 public:
  // A replica follows the primary of the shard that its NodeInfo names.
  Joining(NodeIndex node, bool as_replica, Instant now)
      : node_(node), as_replica_(as_replica), since_(now) {}

  // Does what is due. Returns nothing while it has to be called again, then an empty text if the
  // node has joined, or else why it has not.
  std::optional<std::string> Continue(ClusterAccess* cluster);

 private:
  std::optional<NodeIndex> FindSponsor(ClusterAccess* cluster) const;
  // Returns what the node still lacks, or an empty text.
  std::string Step(ClusterAccess* cluster);

  NodeIndex node_;
  bool as_replica_;
  Instant since_;
  std::optional<NodeIndex> sponsor_;  // the node that it has met
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_JOINING_H_
