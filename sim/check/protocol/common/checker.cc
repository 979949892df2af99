#include "sim/check/protocol/common/checker.h"

#include <algorithm>

#include "core/cluster/state/state.h"
#include "sim/check/data/hazard_log.h"
#include "sim/scenario/expect/expectations.h"

namespace gossamer::sim {

uint64_t CaseCounts::exempt() const {
  uint64_t all = 0;
  for (const auto& [reason, count] : exemptions) all += count;
  return all;
}

bool Checker::NeedsCluster() const { return !JudgesGroups(name()); }
bool Checker::NeedsModel() const { return !JudgesPrograms(name()); }

bool Checker::ExpectedByName() const {
  const Scenario* const scenario = probe().scenario();
  return scenario != nullptr && std::ranges::any_of(scenario->expect, [this](const Expectation& e) {
           return e.kind == ExpectKind::kInvariant && e.name == name();
         });
}

void Checker::Report(Instant at, NodeIndex node, std::string text, std::string_view known_bug) {
  ++cases_.judged;
  ++count_;
  const State* const state =
      known_bug.empty() || node == NodeIndex{} ? nullptr : probe().state(node);
  if (state != nullptr && state->rules.name == "gossamer") known_bug = {};
  if (!known_bug.empty() && !probe().may_show_bug(node, known_bug)) known_bug = {};
  const auto is_alike = [&](const Breach& one) {
    return one.known_bug.empty() == known_bug.empty();
  };
  if (std::cmp_greater_equal(std::ranges::count_if(violations_, is_alike), kKept)) return;
  if (!known_bug.empty()) text.append("; known bug ").append(known_bug);
  violations_.push_back({at, node, std::move(text), std::string(known_bug)});
}

void Checker::Exempt(Instant at, NodeIndex node, std::string_view reason) {
  if (++cases_.exemptions[std::string(reason)] > 1) return;
  const uint32_t number = node == NodeIndex{} ? ExemptionCause::kAllNodes : node.value;
  cases_.causes.emplace(reason, probe().hazards().CauseOf(reason, at, number));
}

void Checker::ReportUnless(std::string_view exemption, Instant at, NodeIndex node, std::string text,
                           std::string_view known_bug) {
  exemption.empty() ? Report(at, node, std::move(text), known_bug) : Exempt(at, node, exemption);
}

std::string_view Checker::ClockStepBug(Instant at, NodeIndex node) const {
  const State* const s = probe().state(node);
  if (s == nullptr || s->rules.name == "gossamer") return {};
  // After the clock has caught up, detection takes its usual time.
  const bool affected = at.us / 1000 < s->clock_step.caught_up + s->timeout_ms() * 3;
  return affected && s->clock_step.at < s->clock_step.caught_up ? "clock_steps_back" : "";
}

void Checker::Adopt(const HistoryVerdict& verdict) {
  for (const HistoryVerdict::Violation& violation : verdict.violations) {
    Report(violation.at, NodeIndex{violation.node}, violation.text, violation.known_bug);
  }
  // The verdict counts most of its violations as judged already.
  cases_.judged = std::max(cases_.judged, verdict.judged);
  cases_.exemptions = verdict.exemptions;
  cases_.causes = verdict.causes;
  AddCauses(probe().hazards(), &cases_.causes);
}

std::string_view Checker::OtherRules(NodeIndex node) const {
  return probe().has_other_rules(node) ? ReasonOf(Hazard::kOtherRules) : "";
}

}  // namespace gossamer::sim
