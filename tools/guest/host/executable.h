// An Executable is a program that can run as a guest. Thread safety: a value, and pure but for the
// files and processes that FindExecutable uses.
#ifndef GOSSAMER_TOOLS_GUEST_HOST_EXECUTABLE_H_
#define GOSSAMER_TOOLS_GUEST_HOST_EXECUTABLE_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace gossamer::guest {

struct Executable {
  std::string path;                      // absolute, of an ELF file
  std::vector<std::string> arguments;    // that precede the caller's, beginning with argv[0]
  std::vector<std::string> environment;  // NAME=value
  std::vector<std::string> last_arguments = {};  // that follow the caller's
};

// `path` is a dynamically linked x86-64 program, or a script that passes its arguments to one with
// `exec`. A script is run once, with `--version`. The error says why the file cannot be a guest.
absl::StatusOr<Executable> FindExecutable(const std::string& path);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_HOST_EXECUTABLE_H_
