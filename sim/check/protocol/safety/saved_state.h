// saved_state: what a node writes into nodes.conf reads back as the same state.
//
// A node that cannot read its own file does not start again, and one that reads something else
// starts with claims that it never had. It is looked at where a node's role changes, and at the
// end. SOURCE: core/bus/WIRE.md 9.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_SAVED_STATE_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_SAVED_STATE_H_

#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class SavedState : public Checker {
 public:
  SavedState() : Checker(Invariant::kSavedState) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnEnd(Instant at) override;

 private:
  void Look(Instant at, NodeIndex node);
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_SAVED_STATE_H_
