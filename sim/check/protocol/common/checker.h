// A Checker is an observer that holds one rule of the protocol against a run.
//
// Each checker has a file of its own, whose header states the rule and what it follows from. A
// checker changes nothing and keeps what it needs from the events. It never aborts: what it finds
// is a violation with time, node and text.
//
// It also counts each case that it meets, as judged or as exempt. SOURCE: sim/README.md,
// "Exemptions". Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_CHECKER_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_CHECKER_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/check/common/verdict.h"
#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

class Checker : public Observer {
 public:
  explicit Checker(Invariant invariant) : own_{invariant} {}
  Checker(const Checker&) = delete;
  Checker& operator=(const Checker&) = delete;

  // Has it exempt cases for these hazards, and record into *verdicts unless that is null. Both
  // outlive their use. On its own, a checker knows no hazards and keeps its verdict to itself.
  void Join(const HazardLog* hazards, Verdicts* verdicts) {
    hazards_ = hazards;
    if (verdicts != nullptr) verdict_ = &(*verdicts)[own_.invariant];
  }

  const InvariantVerdict& verdict() const { return *verdict_; }
  const std::vector<Violation>& violations() const { return verdict_->violations; }
  uint64_t violation_count() const { return verdict_->violation_count(); }

  // Takes the cluster to watch. OnStart does it; tests call it with a probe of their own.
  void Attach(std::shared_ptr<const ClusterProbe> probe) {
    probe_ = std::move(probe);
    Begin();
  }
  void OnStart(const World& world) final;
  bool WatchesLinks() const override { return false; }
  bool NeedsModel() const override { return !InfoOf(own_.invariant).on_binaries(); }
  bool NeedsCluster() const override { return !InfoOf(own_.invariant).on_groups(); }

 protected:
  // Is the first call after Attach.
  virtual void Begin() {}
  const ClusterProbe& probe() const { return *probe_; }

  // Says whether the scenario has an expectation that names this invariant itself.
  bool ExpectedByName() const;

  // Each of these four counts one case. The first two judge it: the rule holds, or is violated.
  void Pass() { ++verdict_->judged; }
  // `known_bug` names the entry of tools/manual/evidence/bugs.md whose cause is present, if any. It
  // is ignored if the node runs Gossamer, which has none of them, or a version without that bug.
  void Report(Instant at, NodeIndex node, std::string text, std::string_view known_bug = {});
  // `reason` is a short phrase that is the same for all such cases: "corrupted message".
  void Exempt(Instant at, NodeIndex node, std::string_view reason);
  // The same for a case of no particular time or node.
  void Exempt(std::string_view reason) { Exempt({}, {}, reason); }
  // Calls Exempt, or Report if `exemption` is empty.
  void ReportUnless(std::string_view exemption, Instant at, NodeIndex node, std::string text,
                    std::string_view known_bug = {});

  // Takes back a Pass, so that a case that is watched over time can be counted again.
  void RetractPass() { --verdict_->judged; }

  // Returns an exemption if the node is not under test in a mixed cluster, or else an empty string.
  std::string_view OtherRules(NodeIndex node) const;
  // Returns that known bug if a step back of its clock can keep the node from suspecting a peer.
  std::string_view ClockStepBug(Instant at, NodeIndex node) const;

 private:
  std::shared_ptr<const ClusterProbe> probe_;
  const HazardLog* hazards_ = nullptr;
  InvariantVerdict own_;
  InvariantVerdict* verdict_ = &own_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_CHECKER_H_
