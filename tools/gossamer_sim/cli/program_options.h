// These functions declare the options with which commands run real programs in the simulator:
// servers with --binary, and the user's own client with --app.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_PROGRAM_OPTIONS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_PROGRAM_OPTIONS_H_

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/gossamer_sim/cli/command.h"
#include "tools/gossamer_sim/run/arguments.h"
#include "tools/gossamer_sim/run/programs.h"
#include "tools/guest/cluster/programs.h"

namespace gossamer::tool {

struct ProgramArguments : SimulationArguments {
  const Programs& side(size_t index) const { return index == 0 ? programs : programs_b; }

  // Only `compare` has two sides, and a binary or an application for each.
  size_t sides = 1;
  std::vector<std::string> binaries;
  std::string config_path;
  std::vector<std::string> apps;
  std::vector<std::string> app_variables;

  // These are of single commands, and affect how the servers are loaded.
  std::optional<guest::Breakpoint> breakpoint;
  std::string diff_path;
  std::string topology;   // of drawn scenarios; empty for a cluster
  std::string against;    // rules for a second opinion; empty: none
  std::string base_text;  // of --against, if that names programs

  // LoadPrograms fills these, and `programs`.
  Programs programs_b;
  std::shared_ptr<const sim::GuestPrograms> base;  // may be null
};

// Adds --binary and --config-file, for `sides`. REQUIRES: the command's own --config, if it has
// one, has been added.
void AddBinaryOptions(Command* command, ProgramArguments* out);
// Adds --app and --app-env, for `sides`.
void AddAppOptions(Command* command, ProgramArguments* out);
void AddAgainst(Command* command, ProgramArguments* out, std::string about);

// Moves `against` to `base_text` if it names a program, and else reads it as a rule set.
void ReadAgainst(ProgramArguments* arguments);
// Loads the programs. Throws UsageError for what is wrong, also for options that they rule out.
void LoadPrograms(const Command& command, ProgramArguments* arguments);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_PROGRAM_OPTIONS_H_
