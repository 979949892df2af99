// FollowWrappers() finds the program behind `#!` lines, `env` and shell scripts that end in `exec`.
// Thread safety: may be called from any thread.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_HOST_WRAPPERS_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_HOST_WRAPPERS_H_

#include "absl/status/statusor.h"
#include "tools/guest/linux/host/executable.h"

namespace gossamer::guest {

// Executes `command` on the host, and kills it before the first instruction of any program other
// than a shell or a text utility. Returns that program with its arguments, variables and directory.
// A script cannot open a socket. If it tries to change a file, or starts another program as a child
// process or in the background, the result is its shell, which then does that as a guest. It is an
// error if it ends.
absl::StatusOr<Executable> FollowWrappers(const Executable& command);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_HOST_WRAPPERS_H_
