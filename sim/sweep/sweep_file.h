// The file of a sweep has a line per run, in the order in which they ended. Thread safety: none.
#ifndef GOSSAMER_SIM_SWEEP_SWEEP_FILE_H_
#define GOSSAMER_SIM_SWEEP_SWEEP_FILE_H_

#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/sweep/sweep_line.h"

namespace gossamer::tool {

struct SweepFile {
  std::vector<SweepLine> lines;  // the n-th stands on line n + 1
  uint64_t whole_bytes = 0;      // before a last line that was torn by an interruption
  bool torn = false;             // there is such a line
};

// Reads the lines of a file that stands at `path`. What follows the last newline was torn and does
// not count. Another line that is none is an error, which begins with "path:line: ": DataLoss in a
// file of a sweep, InvalidArgument when the file is none.
absl::StatusOr<SweepFile> ReadSweepText(std::string_view text, const std::string& path);

// Says whether the file is empty, or begins as a line of a sweep does.
bool MayBeSweepFile(std::istream* in);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_SWEEP_FILE_H_
