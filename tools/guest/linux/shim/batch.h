// The guest's side of a Batch. Thread safety: one thread of a guest runs at a time.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_SHIM_BATCH_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_SHIM_BATCH_H_

#include <cstdint>
#include <optional>

#include "tools/guest/linux/shim/channel.h"

namespace gossamer::guest {

// Answers and queues the call if the batch determines its result and has room for it.
std::optional<int64_t> AddToBatch(const Request& request, Batch* batch);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_SHIM_BATCH_H_
