// The simulator's side of a Batch. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_CALLS_READY_SOCKETS_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_CALLS_READY_SOCKETS_H_

#include "tools/guest/linux/kernel/kernel.h"

namespace gossamer::guest {

// Begins a new batch with the sockets for which the thread can answer its own calls.
void DescribeReadySockets(const Kernel& kernel, const Thread& thread, Batch* batch);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_CALLS_READY_SOCKETS_H_
