// FindWriteStalls() finds the shards and the slots whose writes keep failing at the end of a run,
// for the checker `sync_progress`. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_NODES_WRITE_STALLS_H_
#define GOSSAMER_SIM_CHECK_NODES_WRITE_STALLS_H_

#include <cstdint>
#include <vector>

#include "sim/clients/client_result.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim {

// The node that holds a key at the end of the run.
struct KeyHolder {
  uint32_t node = 0;  // the owner of its slot, or kNoServer
  bool serves = false;
};

// `holders` is by key. Returns one stall at most for each node and for each slot that no node
// serves, without `obstacle` and `missing`. REQUIRES: the history has kept its requests.
std::vector<WriteStall> FindWriteStalls(const WriteHistory& history,
                                        const std::vector<KeyHolder>& holders);

// Returns when the last successful write ended. REQUIRES: the history has kept its requests.
Instant LastAcknowledgedWrite(const WriteHistory& history);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_NODES_WRITE_STALLS_H_
