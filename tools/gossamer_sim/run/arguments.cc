#include "tools/gossamer_sim/run/arguments.h"

namespace gossamer::tool {

sim::RunOptions OptionsFor(const SimulationArguments& arguments, const sim::Scenario& scenario,
                           uint64_t seed) {
  sim::RunOptions options;
  options.seed = seed;
  options.transport = arguments.transport;
  options.rules = arguments.rules;
  options.bugs = arguments.bugs;
  if (arguments.cpu) {
    options.cpu = scenario.cpu;
    options.cpu->preset = *arguments.cpu;
  }
  arguments.programs.AddTo(&options);
  options.stop_at = arguments.stop_at;
  options.max_events = arguments.max_events;
  return options;
}

}  // namespace gossamer::tool
