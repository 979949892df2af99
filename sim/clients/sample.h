// A Sample is what a node reports in INFO at one instant. Thread safety: values.
#ifndef GOSSAMER_SIM_CLIENTS_SAMPLE_H_
#define GOSSAMER_SIM_CLIENTS_SAMPLE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace gossamer::sim {

// What INFO shows.
struct EvictionState {
  int64_t evicted_keys = 0;
  bool near_limit = false;  // it uses half of maxmemory
  int64_t keys = -1;        // in the database; -1 if that is not known
};

// What INFO shows of the limits that a process has met. The counts begin with the process.
struct LimitCounts {
  int64_t rejected_connections = 0;
  int64_t buffer_disconnections = 0;  // by a limit on the input, the output or all clients' memory
  int64_t syncs = 0;                  // full and partial ones that it has served
  uint64_t used_memory_bytes = 0;
  int64_t keys = 0;
};

struct Sample {
  uint32_t node = 0;
  bool is_primary = false;
  bool link_up = false;
  bool rewrites_aof = false;
  bool synchronous = false;    // it serves with synchronous replication
  bool awaits_term = false;    // that mode keeps it from serving
  bool awaits_repair = false;  // its files are damaged
  EvictionState eviction = {};
  std::string replication_id = {};
  int64_t offset = 0;
  // The stream that this one continues, if that is known, and where the node has left it.
  std::string previous_id = {};
  int64_t fork_offset = 0;
  std::vector<std::string> digests = {};  // of the values of the same keys on every node
  LimitCounts limits = {};
};

// Returns the value of the key with that index in Sample::digests, for a message.
using DescribeValue = std::function<std::string(uint32_t node, size_t key)>;

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_SAMPLE_H_
