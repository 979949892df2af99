// InfoText() is the text of INFO.
// SOURCE: Valkey 9.2, server.c genValkeyInfoString().
#ifndef GOSSAMER_CORE_NODE_ADMIN_INFO_TEXT_H_
#define GOSSAMER_CORE_NODE_ADMIN_INFO_TEXT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/commands/state/data_state.h"
#include "core/config/server_config.h"
#include "core/node/clients/server_stats.h"
#include "core/node/environment/cycle_clock.h"
#include "core/node/environment/member_port.h"
#include "core/node/environment/process.h"
#include "core/node/memory/active_defrag.h"
#include "core/storage/append_only_file.h"
#include "core/sync/state/status.h"

namespace gossamer::server {

// How far the files of the last process, or that of a full sync, are read.
struct LoadFacts {
  int64_t began_s = 0;  // Unix time
  uint64_t total_bytes = 0;
  uint64_t read_bytes = 0;
  uint64_t memory_bytes = 0;  // of the keys that are not in the keyspace yet
};

struct ServerFacts {
  std::string_view version;  // as Redis's
  std::string_view run_id;
  Now now;
  const ProcessInfo* process = nullptr;
  int64_t uptime_s = 0;
  Instant shutdown_at = kNever;  // at the latest
  size_t clients = 0;
  size_t priority_clients = 0;
  size_t blocked_clients = 0;
  size_t awaited_keys = 0;
  size_t keys_awaited_by_groups = 0;
  size_t subscribers = 0;
  size_t watching_clients = 0;
  uint64_t import_bytes = 0;  // of the connections of slot migrations, like the next
  uint64_t export_bytes = 0;
  uint64_t client_bytes = 0;
  uint64_t most_input = 0;  // of one client, now
  uint64_t most_output = 0;
  ServerStats stats;
  // Of a replica's link to its primary.
  bool in_sync = false;
  bool receives_dump = false;
  int64_t held_stream_bytes = 0;  // that wait for the end of a pause or a full sync
  std::string sync_disk_error;    // why the snapshot of the last full sync could not be stored
  int64_t primary_silent_s = -1;  // since its last byte; -1: no link
  std::string_view failover = "no-failover";
  int64_t saving_s = -1;       // that the dump under way has taken; -1: there is none
  bool same_history = false;   // of the dump that is received and the data at hand
  uint64_t replica_bytes = 0;  // that replicas have not taken
  uint64_t discard_backups = 0;
  bool discard_postponed = false;
  uint64_t timed_clients = 0;  // that wait with a timeout
  LoadFacts load;
  LoadFacts transfer;  // of the snapshot of a full sync
  int64_t transfer_silent_s = 0;
  bool loads = false;  // in Valkey's terms, which include a snapshot that is parsed as it arrives
  uint64_t most_held_stream_bytes = 0;
  uint64_t open_offers = 0;  // see ReplicaLinks
  AofFacts aof;
  uint64_t backlog_bytes = 0;
  BusFacts bus;
  DefragFacts defrag;
  sync_replication::Status sync;
  size_t held_clients = 0;
  const CycleClock* clock = nullptr;  // in whose ticks the times of commands are
};

// Returns the sections that are asked for, by their names in lower case, or all; unknown ones are
// left out.
std::string InfoText(const ServerFacts& facts, const ServerConfig& config, const DataState& data,
                     const std::vector<std::string>& sections);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_ADMIN_INFO_TEXT_H_
