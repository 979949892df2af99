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

#include "CLI/App.hpp"
#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"

namespace gossamer::tool {

// Says whether the command line and the environment want colours on stdout, before anything is
// parsed.
bool HelpInColor(int argc, const char* const* argv);

// Makes `app` and its commands print our help, painted or not. It is called when all is added.
void SetHelp(CLI::App* app, bool color);

// Returns a command's options, positionals first, then those that every command takes.
std::vector<const CLI::Option*> OptionsOf(const CLI::App& command);

// Returns what stands for an option's value: "A..B", "auto
// plain
// none"; nothing for a flag.
std::string ValueName(const CLI::App& command, const CLI::Option& option);

// Returns lines of examples of a command, or of the program for "gossamer-sim".
std::string_view ExamplesOf(std::string_view command);

struct ExitCodeInfo {
  std::string_view code;
  std::string_view about;
};
const std::vector<ExitCodeInfo>& ExitCodes();

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_HELP_H_
