// The file of a fuzz campaign has a line of JSON per block, in the order in which they ended.
//
// Each line stands for itself: it says which campaign, build, generator and shard it is of. Of two
// lines of one block the one with more runs counts, as a block that was interrupted is run anew.
// Files are untrusted; nothing is thrown. Thread safety: pure functions.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FUZZ_FILE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FUZZ_FILE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/sweep/shard.h"
#include "tools/gossamer_sim/fuzz/fuzz_block.h"

namespace gossamer::tool {

inline constexpr int kFuzzSchemaVersion = 1;

struct FuzzLine {
  FuzzPlan plan;
  std::string build;
  std::optional<Shard> shard;
  uint64_t number = 0;  // of the block
  FuzzBlock block;
  int generator = sim::kGeneratorVersion;
};

struct FuzzFile {
  std::vector<FuzzLine> lines;  // the n-th stands on line n + 1
  uint64_t whole_bytes = 0;     // before a last line that was torn by an interruption
  bool torn = false;            // there is such a line
};

// Returns the line without a newline.
std::string WriteFuzzLine(const FuzzLine& line);

// Says whether the text begins as a line of a campaign does.
bool IsFuzzText(std::string_view text);

// Reads the lines of a file that stands at `path`. What follows the last newline was torn and does
// not count. Another line that is none is an error, which begins with "path:line: ".
absl::StatusOr<FuzzFile> ReadFuzzText(std::string_view text, const std::string& path);

// Returns in what two plans differ: "rules 'valkey-9.1', not 'gossamer'", or nothing.
std::string Difference(const FuzzPlan& plan, const FuzzPlan& expected);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FUZZ_FILE_H_
