// JudgeWrites() counts the lost writes of the plain clients and checks `kept_writes`. Under a
// strict LossPolicy it also checks `no_lost_write` and the strict form of `linearizable`.
//
// The versions of a key are a tree (write_history.h). Once a client has seen a version, in the
// reply to its write or to a read, every later request has to find that version or one below it.
// SOURCE: sim/README.md, "Checkers of synchronous replication". Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_HISTORY_WRITE_CHECKS_H_
#define GOSSAMER_SIM_CHECK_HISTORY_WRITE_CHECKS_H_

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "sim/check/history/loss_policy.h"
#include "sim/clients/client_result.h"
#include "sim/clients/clients.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim {

inline constexpr std::string_view kNotServed = "shard down at the end";  // an exemption

// Leaves out reads that miss a lost write: they show the loss, not a replica that is behind.
void CountStaleReads(const WriteHistory& history, std::span<const Clients::StaleRead> reads,
                     ClientResult* result);

// `owners` has, by key, the node that serves it at `end`, or kNoServer. REQUIRES: the survivors of
// the history are marked, and under a strict policy it has kept its requests.
void JudgeWrites(const WriteHistory& history, const std::vector<uint32_t>& owners,
                 const LossPolicy& policy, Instant end, ClientResult* result);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_HISTORY_WRITE_CHECKS_H_
