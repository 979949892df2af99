#include "sim/fuzz/symptom.h"

#include <algorithm>
#include <cctype>
#include <tuple>
#include <utility>

#include "sim/measure/run_recorder.h"
#include "sim/scenario/expect/expectations.h"

namespace gossamer::sim {
namespace {

bool IsSafety(const Violation& violation) {
  return violation.invariant != "convergence" && !violation.invariant.ends_with("progress") &&
         violation.invariant != "promptness" && violation.invariant != "operations_finish";
}

bool CountsAsSymptom(const Scenario& scenario, std::string_view invariant) {
  return NeedsPrograms(invariant) ||
         std::ranges::any_of(scenario.expect, [&](const Expectation& e) {
           return e.kind == ExpectKind::kInvariant &&
                  (e.name == invariant || (e.name == "all" && IsInAll(invariant)));
         });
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
  return std::ranges::any_of(recorder.checkers().all, [&](const auto& checker) {
    return checker->kind() == Checker::Kind::kSafety &&
           std::ranges::count(checker->violations(), "", &Breach::known_bug) > 0 &&
           CountsAsSymptom(scenario, checker->name());
  });
}

std::vector<Symptom> SymptomsOf(const RunReport& report) {
  std::vector<Violation> violations = report.violations;
  std::ranges::stable_sort(violations, {}, [](const Violation& one) {
    // A reply that is missing or repeated makes the following ones wrong.
    return std::tuple(!one.known_bug.empty(), !IsSafety(one), one.at,
                      one.invariant != "valid_replies");
  });
  std::vector<Symptom> symptoms;
  for (const Violation& violation : violations) {
    Symptom symptom{violation.invariant, violation.text, violation.known_bug};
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
