// A model of leases and fences: the events that can happen in a state, in any order.
//
// Any replica may stand at any time, which covers planned failovers and false suspicions. A node
// that is lost or cut off is one that takes no further step.
#ifndef GOSSAMER_TESTS_MODELS_LEASE_MODEL_H_
#define GOSSAMER_TESTS_MODELS_LEASE_MODEL_H_

#include "tests/models/explorer.h"
#include "tests/models/lease_bounds.h"
#include "tests/models/lease_rules.h"
#include "tests/models/lease_state.h"

namespace gossamer::models {

// Not thread-safe.
class LeaseModel {
 public:
  using State = LeaseState;

  explicit LeaseModel(const LeaseBounds& bounds) : rules_(bounds) {}

  State Initial() const;
  void ForEachStep(const State& state, const Visitor<State>& visit) const;

 private:
  LeaseRules rules_;
  mutable VisitedSet recovered_;  // Many states differ only in their silent nodes.
};

inline bool Serves(const LeaseNode& node) { return node.leased && !node.waits; }

}  // namespace gossamer::models

#endif  // GOSSAMER_TESTS_MODELS_LEASE_MODEL_H_
