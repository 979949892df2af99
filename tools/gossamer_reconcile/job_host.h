// Runs a Job against real servers and Kubernetes. Thread safety: call it once per process.
#ifndef GOSSAMER_TOOLS_GOSSAMER_RECONCILE_JOB_HOST_H_
#define GOSSAMER_TOOLS_GOSSAMER_RECONCILE_JOB_HOST_H_

#include "absl/status/status.h"
#include "core/reconcile/reconcile.h"

namespace gossamer::reconcile {

// It reads the variables JOB, RELEASE, CONFIG_MAP and GATE. The error is Cancelled if a later job
// has taken over.
absl::Status RunJob(Wanted wanted, Duration patience);

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_TOOLS_GOSSAMER_RECONCILE_JOB_HOST_H_
