// durable_claim: a primary accepts writes only for slots that its nodes.conf assigns to it.
//
// Otherwise a restart or a withdrawal of the claim loses those writes. Valkey and Redis are not
// judged, as they serve no clients while they save. SOURCE: tools/manual/server/data_safety.md.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_DURABLE_CLAIM_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_DURABLE_CLAIM_H_

#include <map>

#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class DurableClaim : public Checker {
 public:
  DurableClaim() : Checker(Invariant::kDurableClaim) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnSecond(Instant at) override;

 private:
  // The unsaved slots that a node was last seen to refuse.
  struct Refused {
    Instant at;
    SlotSet slots;
  };

  // Checks the node's unsaved slots other than `skipped`, and updates its entry.
  void Check(Instant at, NodeIndex node, const SlotSet& skipped);

  std::map<NodeIndex, Refused> refused_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_DURABLE_CLAIM_H_
