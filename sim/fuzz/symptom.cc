#include "sim/fuzz/symptom.h"

#include <algorithm>
#include <cctype>

#include "sim/measure/run_recorder.h"
#include "sim/scenario/expect/expectations.h"

namespace gossamer::sim {
namespace {

bool IsSafety(const Violation& violation) {
  return violation.invariant != "convergence" && !violation.invariant.ends_with("progress") &&
         violation.invariant != "promptness";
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
  std::string out = rule + ": ";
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
    return checker->kind() == Checker::Kind::kSafety && checker->violation_count() > 0 &&
           CountsAsSymptom(scenario, checker->name());
  });
}

std::optional<Symptom> SymptomOf(const RunReport& report) {
  const Violation* first = nullptr;
  for (const Violation& violation : report.violations) {
    if (!CountsAsSymptom(report.scenario, violation.invariant)) continue;
    if (first == nullptr || (IsSafety(violation) && !IsSafety(*first)) ||
        (IsSafety(violation) == IsSafety(*first) && violation.at < first->at)) {
      first = &violation;
    }
  }
  if (first != nullptr) return Symptom{first->invariant, first->text};
  if (report.result.codec_mismatches > 0) {
    return Symptom{"codec", "a message changed on its way through the codec"};
  }
  for (const ExpectationResult& result : report.expectations) {
    if (result.verdict != Verdict::kFail) continue;
    const std::string& rule = report.scenario.expect[result.index].name;
    // Outages are of one kind if they have one cause, whichever nodes it lists in parentheses.
    const std::string& cause = report.unserved_cause;
    if (rule == "served" && !cause.empty()) return Symptom{rule, cause.substr(0, cause.find(" ("))};
    return Symptom{rule, result.reason};
  }
  return std::nullopt;
}

}  // namespace gossamer::sim
