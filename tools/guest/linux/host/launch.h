// LaunchWithShim() starts a real process in a state that does not depend on the simulator's: fixed
// addresses, environment, limits and signals, no vDSO, and the shim preloaded. Thread safety: may
// be called from any thread; the process dies with that thread.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_HOST_LAUNCH_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_HOST_LAUNCH_H_

#include <sys/types.h>

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/guest/linux/host/executable.h"

namespace gossamer::guest {

// Returns an array for execve, which ends with null.
std::vector<char*> PointersTo(std::vector<std::string>* texts);

// Returns a new file in memory with the shim, which the caller has to close, or -1.
int OpenShim();

// Returns the process, which the caller has to reap. The error names the step that the host
// refused.
absl::StatusOr<pid_t> LaunchWithShim(const Executable& executable,
                                     std::span<const std::string> arguments, int channels_fd,
                                     uint64_t seed);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_HOST_LAUNCH_H_
