// What the judges of a run have found: for each invariant its cases, exemptions and violations.
// SOURCE: sim/README.md, "Exemptions". Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_COMMON_VERDICT_H_
#define GOSSAMER_SIM_CHECK_COMMON_VERDICT_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/scenario/expect/invariants.h"

namespace gossamer::sim {

enum class Verdict : uint8_t { kPass, kFail, kInconclusive };
std::string_view VerdictName(Verdict verdict);

// The numbers of cases that are exempt from an invariant, by reason.
using Exemptions = std::map<std::string, uint64_t, std::less<>>;

// The recorded event that exempts a case, and the node and the period that it affects.
struct ExemptionCause {
  static constexpr uint32_t kAllNodes = UINT32_MAX;

  uint32_t node = kAllNodes;
  Instant from;
  Instant until = kNever;
  std::string event;  // "sync.conf is deleted"
};
// Returns "node 3, 8.000 to 9.000 s: kill node 3".
std::string CauseText(const ExemptionCause& cause);
// By reason, the cause of its first case.
using ExemptionCauses = std::map<std::string, ExemptionCause, std::less<>>;

// Why a case is exempt from an invariant. Without a reason, it is not.
struct Exemption {
  explicit operator bool() const { return reason != nullptr; }

  const char* reason = nullptr;  // a literal
  ExemptionCause cause = {};
};

struct Violation {
  std::string name() const { return InvariantName(invariant); }

  Invariant invariant = {};
  Instant at = {};
  uint32_t node = ExemptionCause::kAllNodes;  // or none in particular
  std::string text = {};
  std::string known_bug = {};  // the entry of tools/manual/evidence/bugs.md whose cause is present
};

struct InvariantVerdict {
  // One mistake can break a rule millions of times. So many violations are kept in words.
  static constexpr size_t kKept = 20;

  std::string name() const { return InvariantName(invariant); }
  uint64_t exempt() const;
  uint64_t violation_count() const { return violations.size() + unlisted; }
  // An invariant that has judged no case is inconclusive.
  Verdict result() const;

  // Counts a case of that time and node as exempt for that reason, or as judged if it is empty.
  // The case itself is the cause until AddCauses finds an earlier event.
  void Count(Instant at, uint32_t node, std::string_view exemption);
  // The same for a case of no particular time or node.
  void Count(std::string_view exemption) { Count({}, ExemptionCause::kAllNodes, exemption); }
  // The same with a known cause. REQUIRES: an exemption has an event.
  void CountCase(const Exemption& exemption);

  // Counts a violated case in the verdict that the run's report shows. It lists the first kKept
  // violations, and as many of known bugs, whose names it adds to the texts.
  void Record(Instant at, uint32_t node, std::string text, std::string_view known_bug = {});
  // These two are for judges that search a history in any order, and count their cases themselves.
  // They keep the earliest kKept violations, and one of each known bug. The Examination records
  // those.
  void Report(Instant at, uint32_t node, std::string text, std::string known_bug = {});
  void Add(const InvariantVerdict& other);
  // Moves the violations into the measured run, since reports have only its times.
  void ClampTo(Instant end);

  Invariant invariant = {};
  uint64_t judged = 0;  // cases to which the rule was applied, with or without a violation
  std::vector<Violation> violations = {};
  uint64_t unlisted = 0;  // further violations that were recorded
  Exemptions exemptions = {};
  ExemptionCauses causes = {};  // one for each reason
};

// Verdicts has one verdict for each invariant, in the order of the table.
class Verdicts {
 public:
  Verdicts();

  InvariantVerdict& operator[](Invariant invariant) { return all_[std::to_underlying(invariant)]; }
  const InvariantVerdict& operator[](Invariant invariant) const {
    return all_[std::to_underlying(invariant)];
  }
  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }

  // Counts a case, and returns `holds`.
  bool Judge(Invariant invariant, bool holds) {
    ++(*this)[invariant].judged;
    return holds;
  }
  void Exempt(Invariant invariant, Instant at, uint32_t node, std::string_view reason) {
    (*this)[invariant].Count(at, node, reason);
  }
  // `text` may quote binary values; they are escaped.
  void Report(Invariant invariant, Instant at, uint32_t node, std::string_view text);
  void Add(const InvariantVerdict& verdict) { (*this)[verdict.invariant].Add(verdict); }

 private:
  std::vector<InvariantVerdict> all_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_COMMON_VERDICT_H_
