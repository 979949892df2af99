// The subcommands of gossamer-sim. Each is one file, with its options, help, examples and checks.
// It prints its result to stdout and everything else to stderr.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_COMMANDS_COMMANDS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_COMMANDS_COMMANDS_H_

#include "tools/gossamer_sim/cli/command.h"

namespace gossamer::tool {

Command AuditCommand();
Command CheckCommand();
Command CompareCommand();
Command CompletionCommand();
Command DiffCommand();
Command DigestsCommand();
Command ExplainCommand();
Command FidelityCommand();
Command FuzzCommand();
Command ListCommand();
Command ManCommand();
Command MergeCommand();
Command NewCommand();
Command PlotCommand();
Command ReplayCommand();
Command ReplayNodeCommand();
Command RunCommand();
Command SchemaCommand();
Command ShrinkCommand();
Command SweepCommand();

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_COMMANDS_COMMANDS_H_
