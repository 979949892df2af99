// These structs hold what the command line says about several commands. A command derives its own
// arguments from one of them. Thread safety: values.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_ARGUMENTS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_ARGUMENTS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/cluster/settings/bugs.h"
#include "sim/model/common/run_options.h"
#include "sim/scenario/types/scenario.h"
#include "tools/gossamer_sim/run/programs.h"
#include "tools/gossamer_sim/run/progress.h"

namespace gossamer::tool {

// What every command has.
struct CommonArguments {
  std::vector<std::string> files;
  std::string typed;  // the whole command line, without passwords
  bool quiet = false;
  ProgressMode progress = ProgressMode::kAuto;
  ColorMode color = ColorMode::kAuto;
};

// How scenarios are run.
struct SimulationArguments : CommonArguments {
  std::string cell() const { return cells.empty() ? "" : cells.front(); }

  uint64_t jobs = 1;
  std::optional<size_t> threads;   // within each run
  std::vector<std::string> cells;  // only `sweep` uses more than one
  std::optional<uint64_t> seed;    // unset: the scenario's
  bool random_seed = false;
  bool seed_range = false;  // --seeds: from first_seed to last_seed
  uint64_t first_seed = 0;
  uint64_t last_seed = 0;
  sim::Transport transport = sim::Transport::kTyped;
  std::optional<std::string> rules;
  std::vector<Bug> bugs;  // beside the scenario's
  std::optional<std::string> cpu;
  std::optional<Duration> stop_at;
  uint64_t max_events = 0;
  bool end_when_settled = false;
  bool fail_fast = false;
  Programs programs;
  std::optional<Duration> gdb_at;
};

// Returns the options of a run of `scenario` that the command line asks for.
sim::RunOptions OptionsFor(const SimulationArguments& arguments, const sim::Scenario& scenario,
                           uint64_t seed);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_ARGUMENTS_H_
