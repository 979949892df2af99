// RunCommandLine parses a command line with CLI11 and calls the command that it names.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_COMMAND_LINE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_COMMAND_LINE_H_

#include "tools/gossamer_sim/cli/command.h"
#include "tools/gossamer_sim/run/exit_code.h"

namespace gossamer::tool {

// Adds the options that every command takes to `program`, and runs the command. --help and
// --version are printed to stdout. A wrong command line is explained on stderr and gives kUsage.
ExitCode RunCommandLine(Command* program, int argc, const char* const* argv);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_COMMAND_LINE_H_
