// These functions look at the files that a command line names before anything is run.
//
// Thread safety: pure functions of the command line and the files.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_COMMAND_FILES_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_COMMAND_FILES_H_

#include <string>
#include <utility>
#include <vector>

#include "tools/gossamer_sim/cli/arguments.h"
#include "tools/gossamer_sim/run/exit_code.h"

namespace gossamer::tool {

// Returns the name with _ for all that might not fit into a file name. The name of a study may hold
// any character.
std::string FileNameOf(std::string name);

// Returns the options that name a report of a run, with their paths; an empty path was not asked
// for.
std::vector<std::pair<const char*, const std::string*>> ReportsOf(const Arguments& arguments);

// Says on stderr which inputs cannot be read (kEnvironment) and which outputs would overwrite an
// input (kUsage). Returns kPass when there are none.
ExitCode CheckCommandFiles(const Arguments& arguments);

// Says whether both paths name the same file, which need not exist. An empty path names none.
bool IsSamePath(const std::string& a, const std::string& b);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_COMMAND_FILES_H_
