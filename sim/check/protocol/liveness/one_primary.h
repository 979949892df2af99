// one_primary: once every fault is over and time has passed, a shard has one primary.
//
// A primary that lost its slots to a replica of its shard follows the winner, and a replica that an
// operator resets leaves the shard. One without slots that stays beside another is a node that
// nobody uses. Primaries that were reset are left out: their replicas go with them. It applies when
// convergence does. SOURCE:
// core/cluster/PROTOCOL.md 9.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_ONE_PRIMARY_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_ONE_PRIMARY_H_

#include <vector>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/common/disturbance.h"

namespace gossamer::sim {

class OnePrimary : public Checker {
 public:
  OnePrimary() : Checker(Invariant::kOnePrimary) {}

  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnProgress(Instant at, const Incident& /*incident*/) override { disturbed_ = at; }
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnEnd(Instant at) override;

 private:
  Instant disturbed_;
  std::vector<NodeIndex> reset_;  // those that were primaries with slots
  FaultsApart apart_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_ONE_PRIMARY_H_
