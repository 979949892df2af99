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
#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

// A Breach of a rule has an invalid `node` where it concerns no node in particular.
struct Breach {
  Instant at;
  NodeIndex node;
  std::string text;
  std::string known_bug = {};  // see Checker::Report
};

// How often an invariant was checked, and how often it did not apply.
struct CaseCounts {
  uint64_t exempt() const;

  uint64_t judged = 0;  // with or without a violation
  Exemptions exemptions;
  ExemptionCauses causes = {};  // one for each reason
};

class Checker : public Observer {
 public:
  // A rule of safety is never broken, whatever fails. One of liveness is true after all faults are
  // over and time has passed. One of quality is not promised by the protocol; its breaches are
  // counted, and the scenario's expectations judge them.
  enum class Kind : uint8_t { kSafety, kLiveness, kQuality };

  // A rule can be broken millions of times by one mistake; this many breaches are kept in words,
  // and as many of known bugs.
  static constexpr size_t kKept = 20;

  virtual std::string_view name() const = 0;
  // Returns the rule in one line.
  virtual std::string_view rule() const = 0;
  virtual Kind kind() const { return Kind::kSafety; }

  // These return the first kKept breaches, by time, and the number of all of them.
  const std::vector<Breach>& violations() const { return violations_; }
  uint64_t violation_count() const { return count_; }
  const CaseCounts& cases() const { return cases_; }

  // Takes the cluster to watch. OnStart does it; tests call it with a probe of their own.
  void Attach(std::shared_ptr<const ClusterProbe> probe) {
    probe_ = std::move(probe);
    Begin();
  }
  void OnStart(const World& world) final { Attach(ProbeOf(world)); }
  bool WatchesLinks() const override { return false; }
  bool NeedsModel() const override;
  bool NeedsCluster() const override;

 protected:
  // Is the first call after Attach.
  virtual void Begin() {}
  const ClusterProbe& probe() const { return *probe_; }

  // Says whether the scenario has an expectation that names this invariant itself.
  bool ExpectedByName() const;

  // Each of these four counts one case. The first two judge it: the rule holds, or is violated.
  void Pass() { ++cases_.judged; }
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
  void RetractPass() { --cases_.judged; }

  // Takes the cases and violations of a check on a client history.
  void Adopt(const HistoryVerdict& verdict);
  // Returns an exemption if the node is not under test in a mixed cluster, or else an empty string.
  std::string_view OtherRules(NodeIndex node) const;
  // Returns that known bug if a step back of its clock can keep the node from suspecting a peer.
  std::string_view ClockStepBug(Instant at, NodeIndex node) const;

 private:
  std::shared_ptr<const ClusterProbe> probe_;
  std::vector<Breach> violations_;
  uint64_t count_ = 0;
  CaseCounts cases_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_CHECKER_H_
