// NewArguments are the options of `new`.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_NEW_ARGUMENTS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_NEW_ARGUMENTS_H_

#include <cstdint>
#include <string>

#include "tools/gossamer_sim/cli/cluster_arguments.h"

namespace CLI {
class App;
}  // namespace CLI

namespace gossamer::tool {

struct Arguments;

struct NewArguments {
  ClusterArguments cluster;
  std::string lose;
  std::string inputs;  // path of a server's input log
  std::string out;     // path, empty: stdout
  bool force = false;
  std::string shards_text;
  std::string replicas_text;
  int64_t shards = 3;
  int64_t replicas = 1;
};

void AddNew(CLI::App* app, Arguments* out);

// Throws UsageError for what is wrong with them.
void CheckNew(Arguments* arguments);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_NEW_ARGUMENTS_H_
