// These functions write the help of the program and of each command. --help fits a screen: it has
// the common commands or options, and the first examples. --help-all has every command or option in
// groups, all examples and the exit codes. The manual page is made from the same parts.
//
// Lines have at most 100 columns. Thread safety: pure functions.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_HELP_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_HELP_H_

#include <string>
#include <string_view>
#include <vector>

#include "tools/gossamer_sim/cli/command.h"

namespace gossamer::tool {

// Says whether the command line and the environment want colours on stdout, before anything is
// parsed.
bool HelpInColor(const std::vector<std::string>& words);

// These return the texts of --help and of --help-all.
std::string ShortHelp(const Command& command, bool color);
std::string CompleteHelp(const Command& command, bool color);

// Returns "gossamer-sim run", or "gossamer-sim" for the program.
std::string FullName(const Command& command);

// Returns --help and --help-all.
const std::vector<Option>& HelpOptions();

// Returns a command's own options, then those that every command takes.
std::vector<const Option*> OptionsOf(const Command& command);

// Returns the long spellings without their dashes.
std::vector<std::string> LongNames(const Option& option);

// Returns what stands for an option's value: "A..B", "auto|plain|none"; nothing for a flag.
std::string ValueName(const Option& option);

struct ExitCodeInfo {
  std::string_view code;
  std::string_view about;
};
const std::vector<ExitCodeInfo>& ExitCodes();

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_HELP_H_
