// FuzzArguments are the options of `fuzz` and `shrink`.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_FUZZ_ARGUMENTS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_FUZZ_ARGUMENTS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/time.h"

namespace CLI {
class App;
}  // namespace CLI

namespace gossamer::tool {

struct Arguments;

// The value of `fuzz --against` that compares a binary with its model.
inline constexpr char kAgainstModel[] = "model";
struct Raw;

struct FuzzArguments {
  std::string budget_text;
  std::string nodes_text;
  std::optional<Duration> budget;  // wall time; without it and --seeds a minute
  int64_t min_nodes = 3;
  int64_t max_nodes = 50;
  std::string block_text;
  uint64_t block = 0;  // seeds that learn from each other, on one machine; 0: the default
  bool beyond = false;
  bool data_only = false;
  bool sync_only = false;
  bool procedures_only = false;
  bool errors_only = false;
  std::string topology;  // empty for a cluster
  bool protocol_only = false;
  std::string against;                // rules for a second opinion, also of shrink; empty: none
  std::string out;                    // path of the results; empty: none, or a shard's
  std::string findings = "findings";  // a directory; also of merge

  std::string shrunk;  // shrink: path; empty: beside, <name>_small.yaml
};

void AddFuzz(CLI::App* app, Raw* raw, Arguments* out);

// Checks what was typed and fills the rest. Throws UsageError for what is wrong.
void CheckFuzz(Arguments* arguments);
void CheckShrink(Arguments* arguments);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_FUZZ_ARGUMENTS_H_
