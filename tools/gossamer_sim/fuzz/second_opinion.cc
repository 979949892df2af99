#include "tools/gossamer_sim/fuzz/second_opinion.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "sim/fuzz/shrink.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {
namespace {

constexpr uint64_t kOpinionSeeds = 4;

// An invariant that had no case to judge under the other rules has not been violated either.
bool MeetsExpectations(const RunOutcome& outcome) {
  if (outcome.report == nullptr || outcome.code == ExitCode::kInterrupted) return false;
  const sim::RunReport& report = *outcome.report;
  return std::ranges::all_of(report.expectations, [&report](const sim::ExpectationResult& one) {
    const bool invariant = report.scenario.expect[one.index].kind == sim::ExpectKind::kInvariant;
    return one.verdict == sim::Verdict::kPass || (invariant && one.verdict != sim::Verdict::kFail);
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

}  // namespace gossamer::tool
