// failover_ends: a manual failover that does not succeed ends by itself.
//
// Its primary takes no writes while it waits for the replica, so it gives up after
// cluster-manual-failover-timeout. The rule allows another two seconds, and a process that was
// stopped, or waited for its disk, has as long after it goes on. SOURCE:
// core/cluster/PROTOCOL.md 13.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_FAILOVER_ENDS_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_FAILOVER_ENDS_H_

#include <vector>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/common/disturbance.h"

namespace gossamer::sim {

class FailoverEnds : public Checker {
 public:
  FailoverEnds() : Checker(Invariant::kFailoverEnds) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnSecond(Instant at) override;

 private:
  void Begin() override { deadline_.assign(probe().node_count(), kNever); }

  FaultsApart apart_;
  std::vector<Instant> deadline_;  // by node: kNever, or when its manual failover must be over
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_FAILOVER_ENDS_H_
