// NodeSettings are the typed values of those directives on which a server's guarantees depend.
// Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_NODE_SETTINGS_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_NODE_SETTINGS_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

using Directives = std::map<std::string, std::string>;

// What the append-only file promises, from the least to the most.
enum class AofMode : uint8_t { kOff, kNoFsync, kEverySecond, kAlways };

struct NodeSettings {
  AofMode aof = AofMode::kOff;
  bool skips_fsync_in_rewrite = false;
  bool keeps_snapshots = false;  // nothing removes an RDB file that was saved
  bool saves_on_sigterm = false;
  std::string data_files;       // their directory and names
  bool shutdown_waits = false;  // for replicas, at least as long as by default
  bool flushes_before_load = false;

  bool sync_replication = false;
  bool sync_eligible = false;
  int64_t min_sync_replicas = 0;
  bool has_default_witnesses = false;  // or more
  Duration sync_replica_timeout;

  uint64_t max_memory_bytes = 0;  // 0: no limit
  bool evicts_any_key = false;    // also one without an expiry
  uint64_t max_bulk_bytes = 0;
  Duration replication_timeout;
  Duration replication_ping_period;
  Duration full_sync_delay;
  Duration delay_per_key;               // of saving and loading together
  bool renames_needed_command = false;  // one that nodes or an operator's tools send

  Duration node_timeout;
  Duration failover_timeout;
  bool checks_data = false;  // Gossamer's data check waits for at least 15 s
  // How long a restarted member of a synchronous shard waits for another one; may be kEndless.
  Duration restart_wait;
  bool loads_truncated_aof = true;
  bool is_cache = false;  // it has neither save points nor an append-only file
  bool evicts = false;    // keys of any kind
};

// Returns the directives that a server needs for this workload.
Directives DirectivesOf(const WorkloadSpec& workload);
// Returns the name under which a directive and its aliases are kept in Directives.
std::string DirectiveKey(std::string_view name);
// Directives that only another server knows, and values that this one refuses, are skipped.
NodeSettings ParseSettings(const Directives& directives);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_NODE_SETTINGS_H_
