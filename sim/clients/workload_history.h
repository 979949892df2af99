// The WorkloadHistory is everything that the clients of a run have sent and received. The clients
// write it, and sim/check/data and sim/check/nodes check it. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_WORKLOAD_HISTORY_H_
#define GOSSAMER_SIM_CLIENTS_WORKLOAD_HISTORY_H_

#include <cstddef>

#include "sim/clients/traffic/history.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim {

struct WorkloadHistory {
  explicit WorkloadHistory(size_t plain_keys) : writes(plain_keys) {}

  // Plain clients send millions of GETs and SETs, so these are stored as version numbers.
  WriteHistory writes;
  // Mixed clients send any command, which is stored with its arguments and its reply.
  traffic::History commands;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_WORKLOAD_HISTORY_H_
