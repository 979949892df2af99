#include "sim/check/common/checker.h"

#include <algorithm>

#include "sim/judge/hazard_log.h"
#include "sim/scenario/expect/expectations.h"

namespace gossamer::sim {

uint64_t CaseCounts::exempt() const {
  uint64_t all = 0;
  for (const auto& [reason, count] : exemptions) all += count;
  return all;
}

bool Checker::NeedsModel() const { return !JudgesPrograms(name()); }

bool Checker::ExpectedByName() const {
  const Scenario* const scenario = probe().scenario();
  return scenario != nullptr && std::ranges::any_of(scenario->expect, [this](const Expectation& e) {
           return e.kind == ExpectKind::kInvariant && e.name == name();
         });
}

void Checker::Report(Instant at, NodeIndex node, std::string text) {
  ++cases_.judged;
  if (++count_ <= kKept) violations_.push_back({at, node, std::move(text)});
}

void Checker::ReportUnless(std::string_view exemption, Instant at, NodeIndex node,
                           std::string text) {
  exemption.empty() ? Report(at, node, std::move(text)) : Exempt(exemption);
}

void Checker::Adopt(const HistoryVerdict& verdict) {
  for (const HistoryVerdict::Violation& violation : verdict.violations) {
    Report(violation.at, NodeIndex{violation.node}, violation.text);
  }
  // The verdict counts most of its violations as judged already.
  cases_.judged = std::max(cases_.judged, verdict.judged);
  cases_.exemptions = verdict.exemptions;
}

std::string_view Checker::OtherRules(NodeIndex node) const {
  return probe().has_other_rules(node) ? ReasonOf(Hazard::kOtherRules) : "";
}

}  // namespace gossamer::sim
