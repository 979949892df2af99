#include "tools/gossamer_sim/run/trial_start.h"

#include <algorithm>
#include <utility>

namespace gossamer::tool {

RunOutcome TryApplication(sim::Scenario scenario, const Programs& programs) {
  scenario.timeline.clear();
  scenario.expect.clear();
  constexpr Duration kLength = Millis(5000);
  scenario.duration = std::max(scenario.duration, kLength);
  RunRequest request;
  request.options.stop_at = kLength;
  request.scenario = &scenario;
  request.checks_repeatability = false;
  request.generated = true;
  programs.AddTo(&request.options);
  RunOutcome outcome = std::move(RunAll({request}, 1, nullptr).front());
  if (outcome.code == ExitCode::kInterrupted) outcome.report.reset();
  if (!outcome.error.empty()) Fail(outcome.code, outcome.error);
  return outcome;
}

}  // namespace gossamer::tool
