// fit_replica: a replica replaces its primary by itself only if the operator's settings let it.
//
// cluster-replica-no-failover holds it back for good, cluster-replica-validity-factor when it has
// not followed its primary for too long. The rule measures from when the two were last in sync, and
// allows the node timeout that detection takes. SOURCE: core/cluster/PROTOCOL.md 12.1.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_FIT_REPLICA_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_FIT_REPLICA_H_

#include <vector>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class FitReplica : public Checker {
 public:
  FitReplica() : Checker(Invariant::kFitReplica) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnSyncEnd(Instant at, const SyncEnd& end) override;
  void OnSecond(Instant at) override;

 private:
  void Begin() override { in_sync_.assign(probe().node_count(), kNever); }

  std::vector<Instant> in_sync_;  // by node: when it was last seen to follow its primary's stream
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_FIT_REPLICA_H_
