// `run --real` runs the same scenario against real processes.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_COMMANDS_REAL_COMMAND_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_COMMANDS_REAL_COMMAND_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "tools/gossamer_sim/cli/command.h"
#include "tools/gossamer_sim/cli/program_options.h"
#include "tools/gossamer_sim/run/exit_code.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {

struct RealArguments : ProgramArguments {
  std::string real_programs;  // separated by commas; empty: no real run
  std::optional<Duration> settle;
  std::string real_directory;    // kept; empty: a temporary one
  uint64_t simulated_seeds = 0;  // 1 to so many
};

void AddRealOptions(Command* run, RealArguments* out);
// Throws UsageError for an option of `run` that needs --real, or that --real rules out.
void CheckRealOptions(const Command& run, const RealArguments& arguments);
ExitCode RunOnRealServers(const RealArguments& arguments, const ScenarioFile& file,
                          const std::vector<uint64_t>& seeds, bool json);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_COMMANDS_REAL_COMMAND_H_
