// ClientSide is a run's workload as its judge needs it, on simulated nodes or on binaries. Thread
// safety: none.
#ifndef GOSSAMER_SIM_MODEL_COMMON_CLIENT_SIDE_H_
#define GOSSAMER_SIM_MODEL_COMMON_CLIENT_SIDE_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/clients/clients.h"
#include "sim/clients/readings.h"
#include "sim/clients/sample.h"
#include "sim/clients/stored_value.h"
#include "sim/clients/workload_history.h"
#include "sim/node/byte_streams.h"

namespace gossamer::sim {

class Verdicts;

// Replicas are compared in at most so many keys of the plain clients.
inline constexpr uint32_t kComparedKeys = 256;

// The pointers and functions are valid until the world is destroyed.
struct ClientSide {
  ByteStreams* streams = nullptr;
  WorkloadHistory* history = nullptr;
  const Clients* clients = nullptr;
  bool lists = false;  // see RequestPool::UseLists
  std::vector<std::string> compared_keys;
  // Looks at a live node without changing the run. Returns nothing if it would not answer now.
  std::function<std::optional<Sample>(uint32_t node)> sample;
  // Ends the clients' requests, and returns what they have measured.
  std::function<ClientResult()> stop;
  // Reads the served keys from the nodes' memory, as far as that is possible. `with_files`: also
  // looks for the others on all nodes, which may change their files.
  std::function<Readings(bool with_files)> peek;
  // Returns the versions of the first keys on a node that has just started. Null for binaries,
  // which have not loaded their files by then.
  std::function<std::vector<uint32_t>(uint32_t node)> loaded = nullptr;
  // Returns the value of a compared key on a node that has just been sampled. May be null.
  DescribeValue describe = nullptr;
  // These return the known bug, if any, that may have made replicas differ by that time, or lost a
  // write. Both are null, or neither.
  std::function<std::string_view(Instant, uint32_t node)> known_divergence = nullptr;
  std::function<std::string_view(Instant, uint32_t node)> known_loss = nullptr;
  // Is called when the final read has ended, while the nodes still run. May be null.
  std::function<void()> after_final_read = nullptr;
  // Closes the connections that stopped clients still hold. May be null.
  std::function<void()> disconnect = nullptr;
  // Says whether a running node has not finished loading its files. May be null.
  std::function<bool()> is_loading = nullptr;
  // Says whether the application is still shutting down, and so may change keys. May be null.
  std::function<bool()> application_runs = nullptr;
  ReadKeys read_keys = nullptr;
  // Returns the node of a group to which clients are directed. Null for a cluster.
  std::function<uint32_t()> named_primary = nullptr;
  // Adds the verdicts that the hosts of binaries have reached by the time of `stop`. May be null.
  std::function<void(Verdicts*)> add_verdicts = nullptr;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_COMMON_CLIENT_SIDE_H_
