#include "tools/gossamer_sim/run/trial_start.h"

#include <utility>

namespace gossamer::tool {

RunOutcome TryApplication(sim::Scenario scenario, const Programs& programs) {
  scenario.timeline.clear();
  scenario.expect.clear();
  scenario.duration = Millis(5000);
  RunRequest request;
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
