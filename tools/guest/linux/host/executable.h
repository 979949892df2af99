// An Executable is a program that can run as a guest. Thread safety: a value, and pure but for the
// files and processes that FindExecutable uses.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_HOST_EXECUTABLE_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_HOST_EXECUTABLE_H_

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace gossamer::guest {

struct Executable {
  std::string path;                      // absolute, of an ELF file
  std::vector<std::string> arguments;    // that precede the caller's, beginning with argv[0]
  std::vector<std::string> environment;  // NAME=value
  std::vector<std::string> last_arguments = {};  // that follow the caller's
  // An application, unlike a server, sees the host's files; see README.md. If its
  // environment has a name twice, the last value counts.
  bool is_application = false;
  std::string directory = {};  // in which an application starts
  bool is_static = false;
  // What the program inherits through execve, with bit 0 for signal 1.
  uint64_t blocked_signals = 0;
  uint64_t ignored_signals = 0;
};

// `path` is a dynamically linked x86-64 program, or a script that passes its arguments to one with
// `exec`. A script is run once, with `--version`. The error says why the file cannot be a guest.
absl::StatusOr<Executable> FindExecutable(const std::string& path);

// Returns whether the ELF file is statically linked, or why it cannot be a guest.
absl::StatusOr<bool> IsStaticallyLinked(const std::string& path);

// Returns the program, arguments and variables of a process that has just been executed.
Executable ExecutableOf(pid_t pid);

// Returns the NAME of NAME=value.
inline std::string_view NameOfVariable(std::string_view variable) {
  return variable.substr(0, variable.find('='));
}

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_HOST_EXECUTABLE_H_
