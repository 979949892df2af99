#include "sim/fuzz/symptom.h"

#include <algorithm>
#include <cctype>
#include <tuple>
#include <utility>

#include "sim/measure/run_recorder.h"
#include "sim/scenario/expect/expectations.h"

namespace gossamer::sim {
namespace {

// Two primaries in a shard are a harm of their own, and not only a lack of progress.
bool IsSafety(const Violation& violation) {
  return InfoOf(violation.invariant).kind == InvariantKind::kSafety ||
         violation.invariant == Invariant::kOnePrimary;
}

bool CountsAsSymptom(const Scenario& scenario, Invariant invariant) {
  const InvariantInfo& info = InfoOf(invariant);
  const auto is_all = [](const Expectation& e) {
    return e.kind == ExpectKind::kInvariant && e.name == "all";
  };
  return !info.on_model() || ExpectsByName(scenario, invariant) ||
         (info.in_all() && std::ranges::any_of(scenario.expect, is_all));
}

}  // namespace

std::string Symptom::Kind() const {
  std::string out = rule + (known_bug.empty() ? "" : " (" + known_bug + ")") + ": ";
  bool number = false;
  for (const char c : text.substr(0, text.find(';'))) {
    const bool digit = std::isdigit(static_cast<unsigned char>(c)) != 0;
    // Lists of numbers have any length.
    const bool between = number && (c == ',' || c == '-' || c == ' ' || c == '.');
    if (digit && !number) out += '#';
    if (!digit && !between) out += c;
    number = digit || between;
  }
  return out;
}

bool HasSafetySymptom(const Scenario& scenario, const RunRecorder& recorder) {
  return std::ranges::any_of(recorder.checkers().verdicts(), [&](const InvariantVerdict& verdict) {
    return InfoOf(verdict.invariant).kind == InvariantKind::kSafety &&
           std::ranges::count(verdict.violations, "", &Violation::known_bug) > 0 &&
           CountsAsSymptom(scenario, verdict.invariant);
  });
}

std::vector<Symptom> SymptomsOf(const RunReport& report) {
  std::vector<Violation> violations = report.violations;
  std::ranges::stable_sort(violations, {}, [](const Violation& one) {
    // A reply that is missing or repeated makes the following ones wrong.
    return std::tuple(!one.known_bug.empty(), !IsSafety(one), one.at,
                      one.invariant != Invariant::kValidReplies);
  });
  std::vector<Symptom> symptoms;
  for (const Violation& violation : violations) {
    Symptom symptom{violation.name(), violation.text, violation.known_bug};
    if (CountsAsSymptom(report.scenario, violation.invariant) &&
        std::ranges::count(symptoms, symptom.Kind(), &Symptom::Kind) == 0) {
      symptoms.push_back(std::move(symptom));
    }
  }
  if (!symptoms.empty()) return symptoms;
  if (report.result.codec_mismatches > 0) {
    return {Symptom{"codec", "a message changed on its way through the codec"}};
  }
  for (const ExpectationResult& result : report.expectations) {
    if (result.verdict != Verdict::kFail) continue;
    const std::string& rule = report.scenario.expect[result.index].name;
    const bool of_state = rule == "app-unrecovered" || rule == "app-failures";
    if (of_state && report.app && !report.app->outcome.passes())
      return {Symptom{rule, report.app->outcome.problem}};
    // Outages are of one kind if they have one cause, whichever nodes it lists in parentheses.
    const std::string& cause = report.unserved_cause;
    const bool has_cause = rule == "served" && !cause.empty();
    return {Symptom{rule, has_cause ? cause.substr(0, cause.find(" (")) : result.reason}};
  }
  return {};
}

std::optional<Symptom> SymptomOf(const RunReport& report) {
  std::vector<Symptom> symptoms = SymptomsOf(report);
  return symptoms.empty() ? std::nullopt : std::optional(std::move(symptoms.front()));
}

}  // namespace gossamer::sim
