// These functions look at the files that a command line names before anything is run.
//
// Thread safety: pure functions of the command line and the files.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_COMMAND_FILES_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_COMMAND_FILES_H_

#include <initializer_list>
#include <string>
#include <string_view>

#include "tools/gossamer_sim/cli/command.h"
#include "tools/gossamer_sim/run/exit_code.h"

namespace gossamer::tool {

// Returns the name with _ for all that might not fit into a file name. The name of a study may hold
// any character.
std::string FileNameOf(std::string name);

// Throws UsageError unless each of these options that is given names a file of its own. Only
// --events may name stdout.
void CheckReportFiles(const Command& command, std::initializer_list<std::string_view> names);

// Says on stderr which inputs cannot be read (kEnvironment) and which outputs would overwrite an
// input (kUsage). Returns kPass when there are none.
ExitCode CheckCommandFiles(const Command& command);
// These do the same for one input that no option names, and for one output.
ExitCode CheckReadable(const std::string& input);
ExitCode CheckNotOverwritten(const std::string& input, const std::string& option,
                             const std::string& output);

// Says whether both paths name the same file, which need not exist. An empty path names none.
bool IsSamePath(const std::string& a, const std::string& b);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_COMMAND_FILES_H_
