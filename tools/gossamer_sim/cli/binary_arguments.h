// BinaryArguments are the options with which commands run real programs in the simulator.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_BINARY_ARGUMENTS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_BINARY_ARGUMENTS_H_

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/common/guest_programs.h"

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace gossamer::tool {

struct Arguments;

struct BinaryArguments {
  std::vector<std::string> texts;  // of --binary; `compare` has one for each side
  std::string config_path;
  std::string base_text;  // of --against, if that names programs
  std::string diff_path;
  std::string gdb;
  std::optional<Duration> gdb_at;
  // For each text. Null stands for the model.
  std::array<std::shared_ptr<const sim::GuestPrograms>, 2> loaded;
  std::shared_ptr<const sim::GuestPrograms> base;  // may be null

  const sim::GuestPrograms* programs() const { return loaded[0].get(); }
};

// Adds them to the commands that have been added before.
void AddBinaryOptions(CLI::App* app, BinaryArguments* out);
// Loads the programs. Throws UsageError for what is wrong.
void ReadBinaries(Arguments* arguments);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_BINARY_ARGUMENTS_H_
