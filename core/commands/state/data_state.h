// DataState is everything that the data side of a node remembers: keys, options, counters, stream.
//
// It is to commands what State is to the rules of the cluster: they are free functions that read
// and change it, and do nothing else. The host sets `now` and `routing` before it runs commands.
// Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_DATA_STATE_H_
#define GOSSAMER_CORE_COMMANDS_STATE_DATA_STATE_H_

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/rare_path.h"
#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/cluster/settings/bugs.h"
#include "core/commands/acl/acl_log.h"
#include "core/commands/acl/acl_users.h"
#include "core/commands/state/command_log.h"
#include "core/commands/state/commit_gate.h"
#include "core/commands/state/hot_keys.h"
#include "core/commands/state/key_events.h"
#include "core/commands/state/key_tracking.h"
#include "core/commands/state/latency_histogram.h"
#include "core/commands/state/latency_log.h"
#include "core/commands/state/pauses.h"
#include "core/commands/state/routing.h"
#include "core/commands/state/scripting_state.h"
#include "core/commands/state/slot_migrations.h"
#include "core/commands/state/subscriptions.h"
#include "core/commands/state/watched_keys.h"
#include "core/commands/table/command_table.h"
#include "core/keyspace/keyspace.h"
#include "core/replication/log_term.h"
#include "core/replication/replication_log.h"
#include "core/replication/stored_position.h"

namespace gossamer {

// The maxmemory-policy: whether only keys with an expiry are evicted, and in which order.
struct EvictionPolicy {
  enum class Order : uint8_t { kNone, kLeastRecent, kLeastFrequent, kRandom, kSoonestExpiry };
  Order order = Order::kNone;
  bool only_expiring = false;
  bool ignores_reads = false;  // only a write makes a key recent
  friend bool operator==(const EvictionPolicy&, const EvictionPolicy&) = default;
};

// What eviction remembers from one call to the next.
struct EvictionState {
  struct Candidate {
    int64_t worth = 0;  // the eviction score at the time of sampling
    DatabaseId database;
    std::string key;
  };

  // The eviction pool, best candidate last, and the policy under which it was sampled.
  std::vector<Candidate> pool;
  EvictionPolicy policy;
  DatabaseId last_database;  // the database of the last randomly evicted key
  // Data above the limit that no recent write has brought, as after maxmemory was lowered, is
  // evicted in the background. This is how far that has come, and for which limit.
  uint64_t level_bytes = 0;
  uint64_t limit_bytes = 0;
};

// The directives of Valkey that concern data.
struct DataOptions {
  uint64_t max_memory = 0;  // bytes; 0: no limit
  EvictionPolicy eviction;
  int64_t eviction_samples = 5;
  int64_t eviction_tenacity = 10;  // 0 to 100
  bool replica_ignores_max_memory = true;
  int64_t lfu_log_factor = 10;
  int64_t lfu_decay_minutes = 1;
  int64_t max_bulk_bytes = int64_t{512} << 20;
  // The string size limit for replicated or replayed writes, unless max_bulk_bytes is higher. It
  // only keeps a damaged offset from exhausting the memory.
  int64_t max_replayed_bulk_bytes = int64_t{16} << 30;
  int64_t sparse_hll_bytes = 3000;  // a longer HyperLogLog is dense
  int64_t expire_effort = 1;        // 1 to 10
  // No writes while the last snapshot failed. Off where no snapshots are asked for.
  bool writes_need_dumps = false;
  int64_t min_replicas = 0;
  int64_t min_replicas_max_lag_s = 10;
  bool replica_serves_stale_data = true;
  bool replica_read_only = true;
  bool replicas_delete_lazily = true;  // lazyfree-lazy-server-del; this node always does
  // Another server is importing data into this one, and it alone deletes expired keys.
  bool import_mode = false;
  int64_t key_save_delay_us = 0;      // minimum snapshot time per key, for tests
  int64_t most_logged_denials = 128;  // maximum length of ACL LOG
  bool tries_any_dump = true;         // rdb-version-check relaxed
  int64_t listed_migrations = 1000;   // maximum length of CLUSTER GETSLOTMIGRATIONS
  int64_t migration_lag_bytes = 0;    // most unsent bytes at which a source pauses; -1: no limit
  std::string availability_zone;      // reported by HELLO
  uint32_t key_events = 0;            // KeyEventKind bits of notify-keyspace-events
  int64_t most_tracked_keys = 1'000'000;  // tracking-table-max-keys; 0: no limit
  bool insecure_scripts = false;          // lua-enable-insecure-api
  // Up to these sizes OBJECT ENCODING gives Valkey's names of packed forms: elements, and bytes of
  // the longest one. Keyspace::Shape has those that also change how collections are stored.
  int64_t packed_hash_fields = 512;
  int64_t packed_hash_bytes = 64;
  int64_t packed_set_members = 128;
  int64_t packed_set_bytes = 64;
  int64_t packed_integers = 512;  // members of a set of whole numbers
  int64_t packed_sorted_members = 128;
  int64_t packed_sorted_bytes = 64;
  int64_t packed_list = -2;  // elements; -1 to -5: 4 to 64 KiB
  // When a block of a stream is full; 0: no limit.
  int64_t stream_block_entries = 100;
  uint64_t stream_block_bytes = 4096;
  BugSet bugs;  // no directive sets them
};

struct DataStats {
  // Limit on separately counted error codes, because scripts can make up their own.
  static constexpr size_t kMaxKinds = 128;

  // `reply` excludes the leading `-`.
  void CountError(std::string_view reply, bool invented) {
    ++errors;
    std::string kind(reply.substr(0, reply.find_first_of(" \r")));
    const bool counted = !invented || kind == "ERR" || errors_by_kind.contains(kind) ||
                         errors_by_kind.size() < kMaxKinds;
    ++errors_by_kind[counted ? std::move(kind) : "ERRORSTATS_OVERFLOW"];
  }

  uint64_t commands = 0;
  uint64_t errors = 0;
  std::map<std::string, uint64_t> errors_by_kind;         // by the first word: ERR, WRONGTYPE
  std::array<uint64_t, kDenialNames.size()> denied = {};  // by DenialReason
  uint64_t hits = 0;
  uint64_t misses = 0;
  uint64_t expired = 0;
  uint64_t expired_fields = 0;
  uint64_t evicted = 0;
  uint64_t changes = 0;        // since the start
  uint64_t most_memory = 0;    // peak memory of the keyspace
  uint64_t command_ticks = 0;  // time spent on client requests, in the host's ticks
  uint64_t full_syncs = 0;
  uint64_t partial_syncs = 0;
  uint64_t refused_partial_syncs = 0;
  uint64_t replication_in_bytes = 0;
  uint64_t replication_out_bytes = 0;
  uint64_t import_bytes = 0;  // of atomic slot migrations, like the next
  uint64_t export_bytes = 0;
  uint64_t unexpected_errors = 0;  // of commands that the primary sent
  uint64_t lazily_freed = 0;       // in the unit of Keyspace::unfreed()
  Duration expiry_time = {};       // time spent in active expiry
  // How long the data have been above maxmemory: in total, and since they last fitted.
  Duration time_over_limit = {};
  Duration current_time_over_limit = {};
  Duration snapshot_pause_time = {};  // see Pauses::BySnapshot
  uint64_t throttle_pauses = 0;       // with PauseReason::kReplicaLag
};

// Calls of one command. Their time is the host's to measure.
struct CommandStats {
  uint64_t calls = 0;
  uint64_t failed = 0;
  uint64_t refused = 0;
  uint64_t ticks = 0;
  LatencyHistogram latency;
};

// Resource usage of the commands on one slot.
struct SlotStats {
  uint64_t cpu_ns = 0;
  uint64_t bytes_in = 0;
  uint64_t bytes_out = 0;
};

// A replica that is connected to this node, as WAIT and INFO see it.
struct ConnectedReplica {
  std::string address;
  uint16_t port = 0;
  bool online = false;
  uint32_t version = 0;      // as REPLCONF VERSION said: 0x90100 is 9.1.0
  int64_t acknowledged = 0;  // bytes of the stream; below 0: nothing since its full sync
  int64_t synced = -1;       // offset fsynced by the replica; negative if not reported
  Instant acknowledged_at;
  bool waits_for_dump = false;  // its RDB snapshot is not ready yet
  std::string node_id = {};     // its cluster node ID, if announced
  uint64_t sync_copy = 0;       // its copy ID, if it follows this node in the present term
  // In a dual-channel sync a replica has two entries until its snapshot is sent.
  enum class Channel : uint8_t { kOnly, kSnapshot, kMain } channel = Channel::kOnly;
  // The algorithm of its command stream, if any, and the bytes after and before compression.
  std::string_view compression = {};
  uint64_t compressed_bytes = 0;
  uint64_t uncompressed_bytes = 0;
  int rdb_version = 0;  // the newest that it can load; 0 for a tool that loads nothing
};

// The primary that a replica follows, as ROLE and INFO show it.
struct FollowedPrimary {
  std::string ip;
  uint16_t port = 0;
  std::string_view state = "connect";  // or connecting, sync, connected
  // Why this replica could not load or apply what the primary sent; empty once it is in sync again.
  std::string error = {};
  int64_t last_full_sync_ms = -1;  // from the start of its transfer to the end of its load
};

// Results and progress of RDB saves.
struct SaveFacts {
  bool last_ok = true;
  bool interrupted = false;   // the last one failed in a way that blocks no writes
  int64_t last_seconds = -1;  // duration of the last background save
  uint64_t count = 0;
  uint64_t changes_saved = 0;  // the value of DataStats::changes covered by the last save
  // The numbers of unexpired and expired keys in the snapshot loaded at startup.
  uint64_t loaded_keys = 0;
  uint64_t expired_keys = 0;
  // Of the snapshot under way.
  uint64_t total_keys = 0;
  uint64_t processed_keys = 0;

  // Estimates the rest of a snapshot that has taken so long; -1 without one or before its first
  // key.
  int64_t SecondsLeft(int64_t elapsed_s) const {
    if (elapsed_s < 0 || processed_keys == 0) return -1;
    const uint64_t left = total_keys - std::min(total_keys, processed_keys);
    return static_cast<int64_t>(left * static_cast<uint64_t>(elapsed_s) / processed_keys);
  }
};

// What commands need to know of the append-only file.
struct AofState {
  bool on = false;
  std::string error;   // why the last write failed; empty: it did not
  int64_t synced = 0;  // the replication offset known to be fsynced
  // Commands of the stream that are for replicas alone, and that the file has not passed yet:
  // where each begins and ends.
  std::deque<std::pair<int64_t, int64_t>> left_out;
  // Commands for the file alone, each with the position of the stream before which it stands.
  std::deque<std::pair<int64_t, std::string>> added;

  void LeaveOut(int64_t end, size_t bytes) {
    if (on) left_out.emplace_back(end - static_cast<int64_t>(bytes), end);
  }
};

// A reply about the cluster that is the same for all clients, kept for a moment. Otherwise each of
// the clients that ask for a map after a failover would have the cluster member build it.
struct ClusterView {
  Instant made_at;
  std::shared_ptr<const Routing> routing;  // a change of owners ends the view
  std::string reply;
};

struct DataState {
  DataState(const Keyspace::Shape& shape, const Renames& renamed, std::string history,
            uint64_t seed)
      : keys(shape), commands(renamed), log(std::move(history)), rng(seed, "data"), hot_keys(seed) {
    stats_by_command.resize(commands.rows().size());
  }

  bool Has(Bug bug) const { return options.bugs.Has(bug); }
  void Mark(RarePath path) { rare_paths.Mark(path); }
  bool writes_paused() const { return pauses.writes_until() > now.mono; }
  bool lease_over() const { return now.mono >= lease_end && !commit.replaces_lease; }
  // Says whether this node has data with which it may take over from its primary.
  bool electable() const { return complete && primary.error.empty(); }
  // Says whether a snapshot of `keys` would have the data that the log describes.
  bool savable() const { return complete && !loading && !loading_sync && !has_damaged_files; }
  bool withholds_stale_data() const {
    return replica && !options.replica_serves_stale_data && primary.state != "connected";
  }

  Keyspace keys;
  WatchedKeys watched{&keys, &now};
  KeyTracking tracking{&keys};
  Subscriptions subscriptions;
  ScriptingState scripting;
  class CommandTable commands;
  AclUsers users{&commands};
  AclLog acl_log;
  DataOptions options;
  std::shared_ptr<const Routing> routing = std::make_shared<Routing>();
  Instant lease_end = kNever;                        // ClusterNode::lease_end()
  std::map<std::string, ClusterView> cluster_views;  // by command and form of the reply
  ReplicationLog log;
  CommitGate commit;
  // The replication position of the loaded files, while a restarted primary compares it with its
  // replicas. A file that is saved meanwhile keeps it.
  std::optional<StoredPosition> unchecked_position;
  std::vector<ConnectedReplica> followers;
  FollowedPrimary primary;
  Rng rng;
  Now now;
  // A replica leaves it to its primary to remove keys.
  bool replica = false;
  // The exception: keys with an expiry that the replica's own clients wrote, by database and name.
  std::set<std::pair<uint32_t, std::string>> expiring_on_replica;
  // The node has all data of its shard, as of some moment.
  bool complete = true;
  // The data files could not be loaded to their end, and nothing may be written in their place yet.
  bool has_damaged_files = false;
  // The data have changes that the replication stream lacks, such as a replica's own evictions.
  bool unreplicated = false;
  // The database currently selected in the primary's replication stream.
  DatabaseId stream_database;
  // How often the data set was replaced without a record in the replication log.
  uint64_t data_sets = 0;
  bool loading = false;
  // FAILOVER has asked a replica to take over, and it is still open which of the two is the
  // primary.
  bool hands_over = false;
  // Expired keys are removed in the background, not only when they are accessed.
  bool active_expiry = true;
  bool skips_checksums = false;  // for tests: RESTORE reads damaged values
  bool cron_paused = false;      // for tests: the host does none of its regular work
  Pauses pauses;
  SlotMigrations migrations{&keys, &pauses, &now};
  // A MONITOR client may be connected.
  bool monitored = false;

  DataStats stats;
  std::vector<CommandStats> stats_by_command;  // by CommandTable::NumberOf
  std::vector<SlotStats> slot_stats;           // by slot; empty unless they are asked for
  CommandLog slow_commands;
  CommandLog large_requests;
  CommandLog large_replies;
  LatencyLog latency;
  int64_t last_save_s = 0;  // Unix time
  SaveFacts save;
  AofState aof;
  // Keys can be in one snapshot at a time only.
  bool snapshot_under_way = false;
  // A client is waiting for replicas, so they should be sent REPLCONF GETACK.
  bool acknowledgement_wanted = false;
  // A command has changed what a blocked client waits for, other than by changing a key.
  bool waits_changed = false;
  EvictionState eviction;
  // The data was above maxmemory, with nothing to evict, when the command under way began.
  bool out_of_memory = false;

  std::vector<KeyEvent> key_events;  // not published yet

  // Scratch space for the keys of the running command.
  std::vector<Key> keys_of_call;
  // On a replica: slots that it has seen leave its shard. Its primary's deletions may be missing.
  SlotSet departed_slots;
  // Slots that this node's primary has imported, until its claim to them is seen or refuted.
  struct UnclaimedImport {
    SlotSet slots;
    std::string source;
    std::optional<uint32_t> source_link;  // KnownNode::link when the import ended
    Instant next_check;
  };
  std::vector<UnclaimedImport> unclaimed_imports;
  // The log and the files are those of a full sync whose keys are still being loaded. `keys` is
  // empty meanwhile, and must be neither served nor saved.
  bool loading_sync = false;
  RarePathMarks rare_paths;
  // On a replica: what the replication stream has shown of slots that its shard is not known to
  // own.
  struct ForeignSlots {
    SlotSet filled;    // the primary has written their first key
    SlotSet imported;  // it has begun to import them, so a key does not show that it owns them
  } foreign_slots;
  // How much longer than usual each kind of background work may run in this turn, because clients
  // have kept it waiting.
  Duration background_credit;
  // Counts the calls of Reroute(). Another node's failure causes one, but leaves `routing` as it
  // is.
  uint64_t reroutes = 0;
  LogTerm log_term;
  HotKeys hot_keys;
};

// An empty replica loads a full sync while it arrives, and the keys appear at its end.
inline bool LoadsFirstSync(const DataState& data) {
  return data.replica && data.complete && data.primary.state == "sync" && data.keys.size() == 0;
}

// Counts the replicas that have the stream up to `offset`.
int64_t CountAcknowledged(const DataState& data, int64_t offset);
// Counts the replicas that min-replicas-to-write counts.
inline int64_t CountGoodReplicas(const DataState& data) {
  return std::ranges::count_if(data.followers, [&data](const ConnectedReplica& replica) {
    const Duration lag = data.now.mono - replica.acknowledged_at;
    return replica.online && lag <= Seconds(data.options.min_replicas_max_lag_s);
  });
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_DATA_STATE_H_
