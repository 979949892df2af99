#include "sim/check/protocol/common/checker.h"

#include "core/cluster/state/state.h"
#include "sim/check/data/hazard_log.h"
#include "sim/scenario/expect/expectations.h"

namespace gossamer::sim {

void Checker::OnStart(const World& world) { Attach(ProbeOf(world, hazards_)); }

bool Checker::ExpectedByName() const {
  const Scenario* const scenario = probe().scenario();
  return scenario != nullptr && ExpectsByName(*scenario, own_.invariant);
}

void Checker::Report(Instant at, NodeIndex node, std::string text, std::string_view known_bug) {
  verdict_->Record(at, node.value, std::move(text), probe().bug_if_possible(node, known_bug));
}

void Checker::Exempt(Instant at, NodeIndex node, std::string_view reason) {
  if (++verdict_->exemptions[std::string(reason)] > 1) return;
  const uint32_t number = node == NodeIndex{} ? ExemptionCause::kAllNodes : node.value;
  verdict_->causes.emplace(reason, probe().hazards().CauseOf(reason, at, number));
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

std::string_view Checker::OtherRules(NodeIndex node) const {
  return probe().has_other_rules(node) ? ReasonOf(Hazard::kOtherRules) : "";
}

}  // namespace gossamer::sim
