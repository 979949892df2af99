// ResolveCommand() finds the application that a command line starts. Thread safety: may be called
// from any thread, while none changes the environment or the working directory.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_HOST_COMMAND_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_HOST_COMMAND_H_

#include <span>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "tools/guest/linux/host/executable.h"

namespace gossamer::guest {

// `command` is a simple command of a POSIX shell; see shell_words.h. Its program is searched in
// PATH and then in node_modules/.bin, and `#!` lines and wrapper scripts are followed; see
// wrappers.h.
//
// The application starts in the current directory. Its environment has a few fixed variables, those
// of the caller with which runtimes find their libraries, `variables` (NAME=value), and the
// assignments of the command. The later ones take precedence.
//
// The error is kInvalidArgument and says what to pass instead, or kUnavailable if the host forbids
// ptrace or seccomp.
absl::StatusOr<Executable> ResolveCommand(std::string_view command,
                                          std::span<const std::string> variables);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_HOST_COMMAND_H_
