// false_fail: nobody sets FAIL on a node that is live and reachable.
//
// The protocol does not promise it: a quorum that cannot hear a node for a node timeout declares it
// dead, also when only its links were slow. So it is counted here, and the scenario's expectations
// decide. A node that was away counts again once it has been back for a node timeout: until then
// late reports about its absence are true. SOURCE: core/cluster/PROTOCOL.md 7.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_QUALITY_FALSE_FAIL_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_QUALITY_FALSE_FAIL_H_

#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/common/reach.h"

namespace gossamer::sim {

class FalseFail : public Checker {
 public:
  FalseFail() : Checker(Invariant::kFalseFail) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override {
    reach_.OnIncident(at, incident);
  }
  void OnIncidentEnd(Instant at, const Incident& incident) override {
    reach_.OnIncidentEnd(at, incident);
  }
  void OnRestart(Instant at, NodeIndex node, bool /*with_disk*/) override {
    reach_.OnRestart(at, node);
  }

 private:
  void Begin() override {
    reach_.BeginForFailureDetection(&probe());
    timeout_ = probe().node_timeout();
  }

  Reach reach_;
  Duration timeout_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_QUALITY_FALSE_FAIL_H_
