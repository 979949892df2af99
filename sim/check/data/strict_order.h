// JudgeStrictOrder() checks `no_lost_write` and the strict form of `linearizable` for the plain
// clients.
//
// The versions of a key are a tree (write_history.h). Once a client has seen a version, in the
// reply to its write or to a read, every later request has to find that version or one below it.
// SOURCE: sim/README.md, "Checkers of synchronous replication". Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_DATA_STRICT_ORDER_H_
#define GOSSAMER_SIM_CHECK_DATA_STRICT_ORDER_H_

#include <string_view>

#include "absl/functional/function_ref.h"
#include "core/base/time.h"
#include "sim/check/common/verdict.h"
#include "sim/check/data/loss_policy.h"
#include "sim/clients/client_result.h"
#include "sim/clients/readings.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim::judge {

// Returns the exemption for a write whose key is unreadable, or an empty string.
using UnreadableExemption = absl::FunctionRef<std::string_view(const WriteHistory::Write&)>;

// Adds to *verdicts and *result. REQUIRES: the history has kept its requests, and its survivors are
// marked.
void JudgeStrictOrder(const WriteHistory& history, const Readings& readings,
                      const LossPolicy& policy, UnreadableExemption unreadable, Instant end,
                      Verdicts* verdicts, DurabilityResult* result);

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_STRICT_ORDER_H_
