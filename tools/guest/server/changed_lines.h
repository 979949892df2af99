// Finds the instructions of a program that belong to the lines which a diff has changed.
// Thread safety: no shared state.
#ifndef GOSSAMER_TOOLS_GUEST_SERVER_CHANGED_LINES_H_
#define GOSSAMER_TOOLS_GUEST_SERVER_CHANGED_LINES_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace gossamer::real {

// The numbers of lines in the new version, by path.
using LinesByFile = std::map<std::string, std::set<int64_t>>;
// The lines, as "src/cluster.c:12", by their address in the ELF file.
using LinesByAddress = std::map<uint64_t, std::set<std::string>>;

struct ProgramLines {
  LinesByAddress by_address;
  // Changed C and C++ files that are no part of the program, or were compiled without -g.
  std::set<std::string> absent_files;
};

// Returns the added lines of a unified diff, and the line after each deletion without a
// replacement. The error names the line of a text that is no such diff.
absl::StatusOr<LinesByFile> ParseDiff(std::string_view diff);

// `table` is the output of `objdump --dwarf=decodedline --wide`. Lines without code are left out.
ProgramLines FindInLineTable(std::string_view table, const LinesByFile& lines);

// Runs objdump on the ELF file. It is an error if the file has no debug information.
absl::StatusOr<ProgramLines> FindInProgram(const std::string& path, const LinesByFile& lines);

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_GUEST_SERVER_CHANGED_LINES_H_
