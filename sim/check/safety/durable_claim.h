// durable_claim: a primary accepts writes only for slots that its nodes.conf assigns to it.
//
// Otherwise a restart or a withdrawal of the claim loses those writes. Valkey and Redis are not
// judged, as they serve no clients while they save. SOURCE: tools/gossamer_server/SAFETY.md.
#ifndef GOSSAMER_SIM_CHECK_SAFETY_DURABLE_CLAIM_H_
#define GOSSAMER_SIM_CHECK_SAFETY_DURABLE_CLAIM_H_

#include <set>
#include <string_view>

#include "sim/check/common/checker.h"

namespace gossamer::sim {

class DurableClaim : public Checker {
 public:
  std::string_view name() const override { return "durable_claim"; }
  std::string_view rule() const override {
    return "a primary accepts writes only for slots that its nodes.conf assigns to it";
  }
  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnSecond(Instant at) override;

 private:
  // Returns true if the node has to be checked again, as it still has unsaved slots.
  bool Check(Instant at, NodeIndex node);

  std::set<NodeIndex> unsaved_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_SAFETY_DURABLE_CLAIM_H_
