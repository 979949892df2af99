// Answers the kubelet's readiness probe over HTTP. Thread safety: any thread may set the time.
#ifndef GOSSAMER_TOOLS_GOSSAMER_RECONCILE_PROBE_H_
#define GOSSAMER_TOOLS_GOSSAMER_RECONCILE_PROBE_H_

#include <atomic>
#include <cstdint>

#include "absl/status/status.h"

namespace gossamer::reconcile {

// Starts a thread that reports the pod as ready until that time of the monotonic clock. The
// variable has to last as long as the process.
absl::Status StartProbe(uint16_t port, const std::atomic<int64_t>* ready_until_us);

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_TOOLS_GOSSAMER_RECONCILE_PROBE_H_
