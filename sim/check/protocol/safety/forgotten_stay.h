// forgotten_stay: gossip does not bring back a node that was removed with CLUSTER FORGET.
//
// CLUSTER FORGET keeps the name out for cluster-blacklist-ttl, so that all nodes can be told. A
// MEET, a restart and CLUSTER RESET end that earlier. SOURCE: core/cluster/PROTOCOL.md 5.4.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_FORGOTTEN_STAY_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_FORGOTTEN_STAY_H_

#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class ForgottenStay : public Checker {
 public:
  ForgottenStay() : Checker(Invariant::kForgottenStay) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;

 private:
  struct Removal {
    NodeIndex node;
    NodeKey gone;
    Instant at;
    Instant until;  // end of the blacklisting; the run's start if no operator removed it
  };

  std::string_view ExemptionOf(Instant at, const Removal& removal, NodeKey introducer) const;

  std::vector<Removal> removals_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_FORGOTTEN_STAY_H_
