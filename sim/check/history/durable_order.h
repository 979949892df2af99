// JudgeDurableOrder() checks `no_lost_write` and the strict form of `linearizable` on the commands
// of the mixed clients: each answered command finds the value that the answered one before it left,
// also across failovers, restarts and migrations.
//
// A command without a reply proves nothing. It may take effect if it ran on a value that was
// possible, and then does so on all of its keys or on none. SOURCE: sim/README.md, "Checkers of
// synchronous replication". Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_HISTORY_DURABLE_ORDER_H_
#define GOSSAMER_SIM_CHECK_HISTORY_DURABLE_ORDER_H_

#include <cstdint>
#include <span>

#include "sim/check/history/key_order.h"
#include "sim/clients/history.h"
#include "sim/clients/values.h"
#include "sim/scenario/expect/durable_promise.h"

namespace gossamer::sim::traffic {

// What a primary that owns a key's slot has at the end of the run.
struct FinalValue {
  uint32_t key = 0;
  uint32_t node = 0;
  uint32_t term = 0;
  ValueId value = kAbsent;
  Expiry now;  // as in Access
  Instant at;
};

// Adds the verdicts of `linearizable` to *verdicts, and returns that of `no_lost_write`.
HistoryVerdict JudgeDurableOrder(uint32_t tags, const KeyOrder& order,
                                 std::span<const FinalValue> at_end, const Values& values,
                                 const DurablePromise& promise, Verdicts* verdicts);

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_HISTORY_DURABLE_ORDER_H_
