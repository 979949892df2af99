// The fault `syscall-error`: the errors that a correct program can get from Linux when it lacks
// memory, descriptors, tasks, ports or disk space. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_CALLS_INJECTED_ERRORS_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_CALLS_INJECTED_ERRORS_H_

#include "tools/guest/linux/calls/call.h"

namespace gossamer::guest {

// Draws whether the call fails, before its first attempt. Returns the error, or nothing if the
// call is to run, possibly as a short write.
Result InjectError(Call& call);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_CALLS_INJECTED_ERRORS_H_
