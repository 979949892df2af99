// AppArguments are the options with which commands run the user's own client program.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_APP_ARGUMENTS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_APP_ARGUMENTS_H_

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/common/application.h"

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace gossamer::tool {

struct Arguments;

struct AppArguments {
  std::vector<std::string> commands;  // `compare` may have one for each side
  std::vector<std::string> variables;
  std::string settings_text;  // of `fuzz`
  std::optional<sim::AppSpec> settings;
  std::array<std::shared_ptr<const sim::Application>, 2> loaded;  // by side; null without --app
};

// Adds them to the commands that have been added before.
void AddAppOptions(CLI::App* app, AppArguments* out);
// Finds the programs. Throws UsageError for what is wrong.
void ReadApplications(Arguments* arguments);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_APP_ARGUMENTS_H_
