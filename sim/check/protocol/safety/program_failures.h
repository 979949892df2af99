// no_crash and no_hang: a real program neither ends with an error nor loops forever. Each node
// counts as a case.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_PROGRAM_FAILURES_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_PROGRAM_FAILURES_H_

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "sim/check/evidence/known_crashes.h"
#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class ProgramFailures : public Checker {
 public:
  explicit ProgramFailures(bool hangs)
      : Checker(hangs ? Invariant::kNoHang : Invariant::kNoCrash), hangs_(hangs) {}

  void OnProgramFailure(const ProgramFailure& failure) override {
    if (failure.hangs != hangs_) return;
    ReportUnless(
        failure.exemption, failure.at, failure.node, NodeText(failure.node) + " " + failure.text,
        hangs_ && LooksUpPrimary(failure) ? "endless_primary_lookup" : KnownCrashOf(failure));
  }
  void OnEnd(Instant /*at*/) override {
    while (probe().runs_programs() && verdict().judged < probe().node_count()) Pass();
  }

 private:
  // The compiler may have inlined the lookup, which cannot end in a ring of replicas.
  bool LooksUpPrimary(const ProgramFailure& failure) const {
    const PeerTable* const peers = probe().peers(failure.node);
    const auto leads_into_ring = [peers](NodeKey node) {
      for (size_t i = 0; i < peers->size() && node.valid(); ++i)
        node = peers->facts(node).replicaof;
      return node.valid();
    };
    return HasFrame(failure, "clusterNodeGetPrimary") ||
           (HasFrame(failure, "cluster") && peers != nullptr &&
            std::ranges::any_of(peers->order(), leads_into_ring));
  }

  const bool hangs_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_PROGRAM_FAILURES_H_
