// These functions say what keeps a replica from replacing its primary at this moment.
//
// They read the nodes' own states and apply the conditions of
// core/cluster/protocol/elections/election.cc. An answer is one lower-case clause without a final
// period, and is never empty. A call takes time linear in the number of nodes for each live
// replica. Thread safety: none, as for the probe.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_FAILOVER_OBSTACLE_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_FAILOVER_OBSTACLE_H_

#include <string>

#include "core/base/ids.h"
#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/check/protocol/common/reach.h"

namespace gossamer::sim {

// Explains why no replica has replaced `primary`, which the clause calls "it". Of several replicas
// it describes the one that is closest to a promotion. `view` says which replicas exist that do not
// run. REQUIRES: `view` contains `primary`.
std::string FailoverObstacle(const ClusterProbe& probe, const Reach& reach, const PeerTable& view,
                             NodeKey primary);

// Explains what the manual failover of `replica` waits for. REQUIRES: probe.state(replica).
std::string ManualFailoverObstacle(const ClusterProbe& probe, const Reach& reach,
                                   NodeIndex replica);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_FAILOVER_OBSTACLE_H_
