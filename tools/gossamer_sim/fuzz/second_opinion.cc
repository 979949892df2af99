#include "tools/gossamer_sim/fuzz/second_opinion.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/fuzz/shrink.h"
#include "sim/scenario/expect/invariants.h"
#include "tools/gossamer_sim/fuzz/search_request.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {
namespace {

constexpr uint64_t kOpinionSeeds = 4;
// The model draws other random numbers than a binary, so it needs many tries to match a race.
constexpr uint64_t kModelSeeds = 32;

// An invariant that had no case to judge under the other rules has not been violated either.
bool MeetsExpectations(const RunOutcome& outcome) {
  if (outcome.report == nullptr || outcome.code == ExitCode::kInterrupted) return false;
  const sim::RunReport& report = *outcome.report;
  return std::ranges::all_of(report.expectations, [&report](const sim::ExpectationResult& one) {
    const bool invariant = report.scenario.expect[one.index].kind == sim::ExpectKind::kInvariant;
    return one.verdict == sim::Verdict::kPass || (invariant && one.verdict != sim::Verdict::kFail);
  });
}

// Returns the reasons by the names of the expectations and invariants that failed.
std::map<std::string, std::string> FailuresOf(const sim::RunReport& report) {
  std::map<std::string, std::string> failures;
  for (const sim::Violation& violation : report.violations) {
    if (sim::InfoOf(violation.invariant).on_binaries())
      failures.emplace(violation.name(), violation.text);
  }
  for (const sim::ExpectationResult& result : report.expectations) {
    const sim::Expectation& expected = report.scenario.expect[result.index];
    if (result.verdict == sim::Verdict::kFail && expected.kind != sim::ExpectKind::kInvariant)
      failures.emplace(expected.name, result.reason);
  }
  return failures;
}

bool IsInconclusive(const sim::RunReport& report, const std::string& name) {
  return std::ranges::any_of(report.expectations, [&](const sim::ExpectationResult& result) {
    return result.verdict == sim::Verdict::kInconclusive &&
           report.scenario.expect[result.index].name == name;
  });
}

}  // namespace

bool OtherRulesPass(const sim::Scenario& scenario, const sim::Symptom& symptom,
                    const std::string& rules, size_t jobs) {
  sim::Scenario control = sim::UnderRules(scenario, rules);
  sim::ExpectOnly(symptom, &control);
  // Most controls fail with the first seed, so the others run only as threads are free.
  for (uint64_t tried = 0; tried < kOpinionSeeds;) {
    std::vector<RunRequest> requests(std::min<uint64_t>(jobs, kOpinionSeeds - tried));
    for (RunRequest& request : requests) {
      request.scenario = &control;
      request.options.seed = scenario.seed + tried++;
    }
    if (!std::ranges::all_of(RunAll(requests, jobs, nullptr), MeetsExpectations)) return false;
  }
  return true;
}

std::optional<ModelComparison> CompareWithModel(const sim::Scenario& scenario,
                                                const sim::RunReport& binary) {
  const auto failures = FailuresOf(binary);
  auto only_binary = failures;
  std::map<std::string, std::string> only_model;
  RunRequest request = SearchRequest(scenario, {binary.programs});
  request.options.programs = nullptr;
  for (uint64_t i = 0; i < kModelSeeds; ++i, ++request.options.seed) {
    const RunOutcome outcome = std::move(RunAll({request}, 1, nullptr).front());
    if (outcome.report == nullptr || outcome.code == ExitCode::kInterrupted) return std::nullopt;
    const auto model = FailuresOf(*outcome.report);
    if (i == 0) only_model = model;
    std::erase_if(only_binary, [&](const auto& one) { return model.contains(one.first); });
    std::erase_if(only_model, [&](const auto& one) {
      return !model.contains(one.first) || failures.contains(one.first) ||
             IsInconclusive(binary, one.first);
    });
    if (only_binary.empty() && only_model.empty()) return ModelComparison{{}, !failures.empty()};
  }
  const auto& [rule, reason] = *(only_binary.empty() ? only_model : only_binary).begin();
  const char* const side = only_binary.empty() ? "only in the model: " : "only on the binary: ";
  return ModelComparison{sim::Symptom{rule, side + reason}};
}

}  // namespace gossamer::tool
