#include "core/node/admin/info_text.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>

#include "core/commands/dispatch/eviction.h"
#include "core/commands/util/names.h"
#include "core/node/sync/sync_text.h"
#include "core/resp/double_text.h"

namespace gossamer::server {
namespace {

// Sections collects the text of INFO: lines of `key:value` under headings.
class Sections {
 public:
  explicit Sections(const std::vector<std::string>& wanted) : wanted_(wanted) {}

  // Writes the heading of a section, or returns false when the section is not asked for. Some are
  // `rare`: they come with "all" and "everything", and by their names.
  bool Begin(std::string_view name, bool rare = false) {
    std::string lower(name);
    for (char& c : lower) c = (c >= 'A' && c <= 'Z') ? static_cast<char>(c + ('a' - 'A')) : c;
    const bool shown =
        (wanted_.empty() && !rare) ||
        std::any_of(wanted_.begin(), wanted_.end(), [&](const std::string& w) {
          return w == lower || w == "all" || w == "everything" || (w == "default" && !rare);
        });
    if (shown) out_ += (out_.empty() ? "# " : "\r\n# ") + std::string(name) + "\r\n";
    return shown;
  }
  void Add(std::string_view key, std::string_view value) {
    out_ += std::string(key) + ":" + std::string(value) + "\r\n";
  }
  void Add(std::string_view key, int64_t value) { Add(key, std::to_string(value)); }
  void Count(std::string_view key, uint64_t value) { Add(key, std::to_string(value)); }
  std::string& text() { return out_; }

 private:
  const std::vector<std::string>& wanted_;
  std::string out_;
};

std::string Human(uint64_t bytes) {
  constexpr std::array<const char*, 5> kUnits = {"B", "K", "M", "G", "T"};
  auto value = static_cast<double>(bytes);
  size_t unit = 0;
  for (; value >= 1024 && unit + 1 < kUnits.size(); ++unit) value /= 1024;
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), unit == 0 ? "%.0f%s" : "%.2f%s", value, kUnits[unit]);
  return text.data();
}

// Returns part / whole with two decimals.
std::string Ratio(uint64_t part, uint64_t whole) {
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%.2f",
                whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole));
  return text.data();
}

std::string SecondsText(Duration time) {
  constexpr int64_t kSecond = 1'000'000;
  return std::to_string(time.us / kSecond) + "." +
         std::to_string(kSecond + time.us % kSecond).substr(1);
}

void AddListeners(const ServerConfig& config, Sections* out) {
  std::string addresses;
  for (const BindAddress& address : config.bind) {
    addresses += (address.optional ? ",bind=-" : ",bind=") + address.ip;
  }
  addresses += ",port=";
  if (config.port != 0) out->Add("listener0", "name=tcp" + addresses + std::to_string(config.port));
  if (!config.unix_socket.empty()) out->Add("listener1", "name=unix,bind=" + config.unix_socket);
  if (config.tls.port != 0) {
    out->Add("listener2", "name=tls" + addresses + std::to_string(config.tls.port));
  }
}

void AddServer(const ServerFacts& facts, const ServerConfig& config, Sections* out) {
  constexpr int64_t kSecondsPerDay = 86400;
  out->Add("redis_version", facts.version);
  out->Add("redis_git_sha1", "00000000");
  out->Add("redis_git_dirty", 0);
  out->Add("redis_build_id", "0");
  for (const std::string_view field : {"redis_mode", "server_mode"}) {
    out->Add(field, config.cluster_enabled ? "cluster" : "standalone");
  }
  out->Add("server_name", kServerNames.name);
  out->Add("valkey_version", kServerNames.version);
  out->Add("os", facts.process->OperatingSystem());
  out->Add("arch_bits", static_cast<int64_t>(sizeof(void*) * 8));
  out->Add("multiplexing_api", "epoll");
  out->Add("process_id", facts.process->id());
  std::string supervisor;
  DirectiveText("supervised", config, &supervisor);
  out->Add("process_supervised", supervisor);
  out->Add("run_id", facts.run_id);
  out->Add("tcp_port", config.port != 0 ? config.port : config.tls.port);
  out->Add("server_time_usec", facts.now.wall.us);
  out->Add("uptime_in_seconds", facts.uptime_s);
  out->Add("uptime_in_days", facts.uptime_s / kSecondsPerDay);
  out->Add("hz", config.hz);
  out->Add("configured_hz", config.hz);
  out->Add("lru_clock", facts.now.mono.us / 1'000'000 & Entry::kClockMask);
  out->Add("executable", facts.process->Executable());
  out->Add("config_file", config.file);
  out->Add("io_threads_active", config.io_threads > 1 ? 1 : 0);
  if (facts.shutdown_at != kNever) {
    out->Add("shutdown_in_milliseconds", (facts.shutdown_at - facts.now.mono).ms());
  }
  out->Add("availability_zone", config.cluster.availability_zone);
  AddListeners(config, out);
}

void AddClients(const ServerFacts& facts, const ServerConfig& config, const DataState& data,
                Sections* out) {
  out->Count("connected_clients", facts.clients);
  out->Count("connected_priority_clients", facts.priority_clients);
  out->Count("cluster_connections", facts.bus.links);
  out->Add("maxclients", config.max_clients);
  out->Count("client_recent_max_input_buffer", facts.most_input);
  out->Count("client_recent_max_output_buffer", facts.most_output);
  out->Count("blocked_clients", facts.blocked_clients);
  out->Count("total_blocking_keys", facts.awaited_keys);
  out->Count("total_blocking_keys_on_nokey", facts.keys_awaited_by_groups);
  out->Count("tracking_clients", data.tracking.clients());
  out->Count("pubsub_clients", facts.subscribers);
  out->Count("watching_clients", facts.watching_clients);
  out->Count("clients_in_timeout_table", facts.timed_clients);
  out->Count("total_watched_keys", data.watched.size());
  const bool paused = data.writes_paused();
  const char* const all_or_writes = data.pauses.HoldReads(data.now.mono) ? "all" : "write";
  out->Add("paused_reason", paused ? data.pauses.reason() : std::string_view("none"));
  out->Add("paused_actions", paused ? all_or_writes : "none");
  out->Add("paused_timeout_milliseconds",
           paused ? (data.pauses.writes_until() - data.now.mono).ms() : 0);
}

void AddScripts(const ScriptingState& state, Sections* out) {
  const ScriptCache& scripts = state.scripts;
  const FunctionLibraries& libraries = state.libraries;
  out->Count("used_memory_lua", scripts.engine_bytes());
  out->Add("used_memory_lua_human", Human(scripts.engine_bytes()));
  out->Count("used_memory_vm_eval", scripts.engine_bytes());
  out->Count("used_memory_scripts_eval", scripts.memory_bytes());
  out->Count("number_of_cached_scripts", scripts.size());
  out->Count("number_of_functions", libraries.function_count());
  out->Count("number_of_libraries", libraries.all().size());
  out->Count("used_memory_vm_functions", libraries.engine_bytes());
  out->Count("used_memory_vm_total", scripts.engine_bytes() + libraries.engine_bytes());
  out->Add("used_memory_vm_total_human", Human(scripts.engine_bytes() + libraries.engine_bytes()));
  out->Count("used_memory_functions", libraries.memory_bytes());
  out->Count("used_memory_scripts", scripts.memory_bytes() + libraries.memory_bytes());
  out->Add("used_memory_scripts_human", Human(scripts.memory_bytes() + libraries.memory_bytes()));
}

// The heap counts all pages of the slab as allocated.
ProcessInfo::Heap WithSlab(ProcessInfo::Heap heap, const Keyspace& keys) {
  const auto reduce = [](uint64_t* bytes, uint64_t by) { *bytes -= std::min(*bytes, by); };
  const Slab& slab = keys.slab();
  reduce(&heap.resident_bytes, slab.released_bytes());
  reduce(&heap.active_bytes, slab.released_bytes() + slab.empty_bytes());
  reduce(&heap.allocated_bytes,
         slab.released_bytes() + slab.empty_bytes() + slab.fragmented_bytes());
  return heap;
}

void AddDefrag(const DefragFacts& defrag, Sections* out) {
  out->Count("active_defrag_hits", defrag.counts.hits);
  out->Count("active_defrag_misses", defrag.counts.misses);
  out->Count("active_defrag_key_hits", defrag.counts.key_hits);
  out->Count("active_defrag_key_misses", defrag.counts.key_misses);
  out->Add("total_active_defrag_time", defrag.total.ms());
  out->Add("current_active_defrag_time", defrag.current.ms());
}

void AddHeap(const ProcessInfo::Heap& heap, uint64_t resident_bytes, Sections* out) {
  out->Count("allocator_allocated", heap.allocated_bytes);
  out->Count("allocator_active", heap.active_bytes);
  out->Count("allocator_resident", heap.resident_bytes);
  out->Add("allocator_frag_ratio", Ratio(heap.active_bytes, heap.allocated_bytes));
  out->Add("allocator_frag_bytes", static_cast<int64_t>(heap.active_bytes - heap.allocated_bytes));
  out->Add("allocator_rss_ratio", Ratio(heap.resident_bytes, heap.active_bytes));
  out->Add("allocator_rss_bytes", static_cast<int64_t>(heap.resident_bytes - heap.active_bytes));
  out->Add("rss_overhead_ratio", Ratio(resident_bytes, heap.resident_bytes));
  out->Add("rss_overhead_bytes", static_cast<int64_t>(resident_bytes - heap.resident_bytes));
}

void AddMemory(const ServerFacts& facts, const ServerConfig& config, const DataState& data,
               Sections* out) {
  const uint64_t resident = facts.process->ResidentBytes();
  const uint64_t keys = data.keys.memory_bytes() + facts.load.memory_bytes;
  const uint64_t peak = std::max(keys, data.stats.most_memory) + kEmptyServerBytes;
  // Tools compare it with maxmemory, so it is what that limits.
  const uint64_t used = keys + kEmptyServerBytes;
  out->Count("used_memory", used);
  out->Add("used_memory_human", Human(used));
  out->Count("used_memory_rss", resident);
  out->Add("used_memory_rss_human", Human(resident));
  out->Count("used_memory_peak", peak);
  out->Add("used_memory_peak_human", Human(peak));
  out->Count("used_memory_overhead", kEmptyServerBytes);
  out->Add("used_memory_peak_perc", Ratio(100 * used, peak) + "%");
  out->Count("used_memory_startup", kEmptyServerBytes);
  out->Count("used_memory_dataset", keys);
  out->Add("used_memory_dataset_perc", Ratio(100 * keys, used) + "%");
  AddHeap(WithSlab(facts.process->HeapBytes(), data.keys), resident, out);
  out->Count("total_system_memory", facts.process->SystemMemoryBytes());
  out->Add("total_system_memory_human", Human(facts.process->SystemMemoryBytes()));
  AddScripts(data.scripting, out);
  out->Count("maxmemory", data.options.max_memory);
  out->Add("maxmemory_human", Human(data.options.max_memory));
  std::string policy;
  DirectiveText("maxmemory-policy", config, &policy);
  out->Add("maxmemory_policy", policy);
  out->Add("mem_fragmentation_ratio", Ratio(resident, used));
  out->Add("mem_fragmentation_bytes", static_cast<int64_t>(resident - used));
  const auto log_bytes = static_cast<uint64_t>(data.log.end() - data.log.begin());
  out->Count("mem_replication_backlog", log_bytes);
  out->Count("mem_total_replication_buffers", std::max(log_bytes, facts.replica_bytes) +
                                                  static_cast<uint64_t>(facts.held_stream_bytes));
  out->Add("mem_replicas_repl_buffer", facts.held_stream_bytes);
  out->Count("mem_clients_slaves", facts.replica_bytes);
  out->Count("mem_clients_normal", facts.client_bytes);
  out->Count("mem_cluster_links", facts.bus.link_bytes);
  out->Count("mem_cluster_slot_import", facts.import_bytes);
  out->Count("mem_cluster_slot_export", facts.export_bytes);
  out->Count("mem_snapshots", data.keys.snapshot_bytes());
  out->Count("mem_tracking_table", data.tracking.memory_bytes());
  out->Add("mem_aof_buffer", 0);
  out->Add("mem_not_counted_for_evict", 0);
  out->Add("mem_allocator", "slab");
  out->Add("active_defrag_running", facts.defrag.cpu_percent);
  out->Count("lazyfree_pending_objects", data.keys.unfreed());
  out->Count("lazyfreed_objects", data.stats.lazily_freed);
}

// The time that is left follows from the speed so far. As in Valkey, it is 1 s while unknown.
void AddLoadProgress(const LoadFacts& load, WallTime now, Sections* out) {
  const auto elapsed_s =
      static_cast<uint64_t>(std::max<int64_t>(now.ms() / 1000 - load.began_s, 0));
  const bool known = elapsed_s != 0 && load.read_bytes != 0 && load.total_bytes >= load.read_bytes;
  out->Add("loading_start_time", load.began_s);
  out->Count("loading_total_bytes", load.total_bytes);
  out->Add("loading_rdb_used_mem", 0);
  out->Count("loading_loaded_bytes", load.read_bytes);
  out->Add("loading_loaded_perc", Ratio(100 * load.read_bytes, load.total_bytes));
  out->Count("loading_eta_seconds",
             known ? elapsed_s * (load.total_bytes - load.read_bytes) / load.read_bytes : 1);
}

void AddPersistence(const ServerFacts& facts, const DataState& data, Sections* out) {
  out->Add("loading", facts.loads ? 1 : 0);
  out->Add("async_loading", facts.same_history ? 1 : 0);
  out->Count("current_save_keys_processed", data.snapshot_under_way ? data.save.processed_keys : 0);
  out->Count("current_save_keys_total", data.snapshot_under_way ? data.save.total_keys : 0);
  out->Count("rdb_changes_since_last_save", data.stats.changes - data.save.changes_saved);
  out->Add("rdb_bgsave_in_progress", facts.saving_s >= 0 ? 1 : 0);
  out->Add("rdb_current_bgsave_type", facts.saving_s >= 0 ? "forkless" : "none");
  out->Add("rdb_last_bgsave_type", data.save.last_seconds >= 0 ? "forkless" : "none");
  out->Add("forkless_estimated_seconds_remaining", data.save.SecondsLeft(facts.saving_s));
  out->Add("rdb_last_save_time", data.last_save_s);
  out->Add("rdb_last_bgsave_status", data.save.last_ok && !data.save.interrupted ? "ok" : "err");
  out->Add("rdb_last_bgsave_time_sec", data.save.last_seconds);
  out->Add("rdb_current_bgsave_time_sec", facts.saving_s);
  out->Count("rdb_saves", data.save.count);
  out->Count("discard_backups", facts.discard_backups);
  out->Add("discard_postponed", facts.discard_postponed ? 1 : 0);
  for (const std::string_view field : {"rdb_last_cow_size", "aof_last_cow_size"})
    out->Add(field, 0);
  out->Count("rdb_last_load_keys_expired", data.save.expired_keys);
  out->Count("rdb_last_load_keys_loaded", data.save.loaded_keys);
  if (facts.loads || facts.same_history) AddLoadProgress(facts.load, data.now.wall, out);
  const AofFacts& aof = facts.aof;
  out->Add("aof_enabled", data.aof.on ? 1 : 0);
  // A tool that copies the directory waits for this, and must not see files go.
  out->Add("aof_rewrite_in_progress", aof.rewriting || aof.removing ? 1 : 0);
  out->Add("aof_rewrite_scheduled", aof.scheduled ? 1 : 0);
  out->Add("aof_last_rewrite_time_sec", aof.last_seconds);
  out->Add("aof_current_rewrite_time_sec", aof.current_seconds);
  out->Add("aof_last_bgrewrite_status", aof.last_ok ? "ok" : "err");
  out->Count("aof_rewrites", aof.rewrites);
  out->Count("aof_rewrites_consecutive_failures", aof.failures);
  out->Add("aof_last_write_status", data.aof.error.empty() ? "ok" : "err");
  if (data.aof.on) {
    out->Count("aof_current_size", aof.bytes);
    out->Count("aof_base_size", aof.bytes_at_rewrite);
    out->Add("aof_pending_rewrite", aof.scheduled ? 1 : 0);
    out->Add("aof_buffer_length", 0);
    out->Add("aof_pending_bio_fsync", aof.syncing ? 1 : 0);
    out->Count("aof_delayed_fsync", aof.delayed_syncs);
  }
  out->Count("nodes_conf_saves_failed", facts.bus.saves_failed);
}

// Estimates how many of the keys with an expiry, and of the hashes with expiring fields, are
// overdue.
void AddStaleShares(const DataState& data, Sections* out) {
  constexpr uint64_t kSamples = 100;
  constexpr uint64_t kMaxCountedHashes = 10'000;
  const Expiry now{data.now.wall.ms()};
  Rng rng = data.rng;
  uint64_t keys = 0;
  uint64_t stale_weight = 0;
  uint64_t hashes = 0;
  uint64_t stale_hashes = 0;
  for (DatabaseId database; database.value < data.keys.databases(); ++database.value) {
    const uint64_t expiring = data.keys.expiring(database);
    keys += expiring;
    for (uint64_t i = 0; expiring != 0 && i < kSamples; ++i) {
      const Entry* const entry = data.keys.RandomExpiring(database, &rng);
      if (entry != nullptr && entry->expiry().IsOverAt(now)) stale_weight += expiring;
    }
    hashes += data.keys.field_schedule(database).size();
    for (const auto& [due, key] : data.keys.field_schedule(database)) {
      if (!due.IsOverAt(now) || stale_hashes == kMaxCountedHashes) break;
      ++stale_hashes;
    }
  }
  out->Add("expired_stale_perc", Ratio(100 * stale_weight, kSamples * keys));
  out->Add("expired_keys_with_volatile_items_stale_perc", Ratio(100 * stale_hashes, hashes));
}

void AddStats(const ServerStats& port, const DataState& state, Sections* out) {
  const DataStats& data = state.stats;
  const Subscriptions& subscriptions = state.subscriptions;
  const KeyTracking& tracking = state.tracking;
  out->Count("total_connections_received", port.connections);
  out->Count("total_commands_processed", data.commands);
  out->Count("total_net_input_bytes", port.net_in);
  out->Count("total_net_output_bytes", port.net_out);
  out->Count("total_net_repl_input_bytes", data.replication_in_bytes);
  out->Count("total_net_repl_output_bytes", data.replication_out_bytes);
  out->Count("total_net_cluster_slot_import_bytes", data.import_bytes);
  out->Count("total_net_cluster_slot_export_bytes", data.export_bytes);
  out->Count("instantaneous_ops_per_sec", port.commands_per_s.value());
  out->Count("instantaneous_input_kbps", port.in_bytes_per_s.value() / 1024);
  out->Count("instantaneous_output_kbps", port.out_bytes_per_s.value() / 1024);
  out->Add("instantaneous_input_repl_kbps", Ratio(port.replication_in_bytes_per_s.value(), 1024));
  out->Add("instantaneous_output_repl_kbps", Ratio(port.replication_out_bytes_per_s.value(), 1024));
  out->Count("rejected_connections", port.rejected);
  out->Count("rejected_priority_connections", port.rejected_priority);
  out->Count("expired_keys", data.expired);
  out->Count("expired_fields", data.expired_fields);
  AddStaleShares(state, out);
  out->Add("expire_cycle_cpu_milliseconds", data.expiry_time.ms());
  out->Count("evicted_keys", data.evicted);
  out->Count("evicted_clients", port.evicted_clients);
  out->Count("evicted_scripts", state.scripting.scripts.evicted());
  out->Add("total_eviction_exceeded_time", data.time_over_limit.ms());
  out->Add("current_eviction_exceeded_time", data.current_time_over_limit.ms());
  out->Add("total_snapshot_pause_time", data.snapshot_pause_time.ms());
  out->Count("keyspace_hits", data.hits);
  out->Count("keyspace_misses", data.misses);
  out->Count("sync_full", data.full_syncs);
  out->Count("sync_partial_ok", data.partial_syncs);
  out->Count("sync_partial_err", data.refused_partial_syncs);
  out->Count("pubsub_channels", subscriptions.names(SubscriptionKind::kChannel).size());
  out->Count("pubsub_patterns", subscriptions.names(SubscriptionKind::kPattern).size());
  out->Count("pubsubshard_channels", subscriptions.names(SubscriptionKind::kShard).size());
  out->Add("latest_fork_usec", 0);
  out->Add("total_forks", 0);
  out->Count("migrate_cached_sockets", port.migrate_connections);
  out->Count("slave_expires_tracked_keys", state.expiring_on_replica.size());
  out->Count("tracking_total_keys", tracking.known_keys());
  out->Count("tracking_total_items", tracking.known_items());
  out->Count("tracking_total_prefixes", tracking.prefixes());
  out->Count("unexpected_error_replies", data.unexpected_errors);
  out->Count("total_error_replies", data.errors);
  out->Count("total_reads_processed", port.reads);
  out->Count("total_writes_processed", port.writes);
  out->Count("client_query_buffer_limit_disconnections", port.query_limit_closed);
  out->Count("client_output_buffer_limit_disconnections", port.output_limit_closed);
  for (size_t i = 0; i < kDenialNames.size(); ++i) {
    out->Count("acl_access_denied_" + std::string(kDenialNames[i].in_info), data.denied[i]);
  }
}

void AddTurns(const ServerFacts& facts, const DataState& data, Sections* out) {
  const ServerStats& stats = facts.stats;
  const uint64_t turns_per_s = stats.turns_per_s.value();
  out->Count("eventloop_cycles", stats.turns);
  out->Count("eventloop_duration_sum", stats.turn_ns / 1000);
  out->Add("eventloop_duration_cmd_sum", facts.clock->MicrosOf(data.stats.command_ticks));
  out->Count("instantaneous_eventloop_cycles_per_sec", turns_per_s);
  out->Count("instantaneous_eventloop_duration_usec",
             turns_per_s == 0 ? 0 : stats.turn_ns_per_s.value() / turns_per_s / 1000);
}

void AddTransferProgress(const ServerFacts& facts, Sections* out) {
  const LoadFacts& transfer = facts.transfer;
  out->Count("master_sync_total_bytes", transfer.total_bytes);
  out->Count("master_sync_read_bytes", transfer.read_bytes);
  // As in Valkey, this is negative while the size is unknown.
  out->Add("master_sync_left_bytes",
           static_cast<int64_t>(transfer.total_bytes - transfer.read_bytes));
  out->Add("master_sync_perc", Ratio(100 * transfer.read_bytes, transfer.total_bytes));
  out->Add("master_sync_last_io_seconds_ago", facts.transfer_silent_s);
}

std::string ReplicaText(const ConnectedReplica& replica, Instant now) {
  using enum ConnectedReplica::Channel;
  std::string state = replica.waits_for_dump ? "wait_bgsave" : "send_bulk";
  if (replica.channel == kMain) state = "bg_transfer";
  if (replica.online) state = "online";
  constexpr std::array<const char*, 3> kTypes = {"replica", "rdb-channel", "main-channel"};
  std::string compression;
  if (!replica.compression.empty()) {
    compression = ",repl_compression=" + std::string(replica.compression) +
                  ",repl_compressed_bytes=" + std::to_string(replica.compressed_bytes) +
                  ",repl_uncompressed_bytes=" + std::to_string(replica.uncompressed_bytes);
  }
  return "ip=" + replica.address + ",port=" + std::to_string(replica.port) + ",state=" + state +
         ",offset=" + std::to_string(std::max<int64_t>(replica.acknowledged, 0)) +
         ",lag=" + std::to_string((now - replica.acknowledged_at).us / 1'000'000) +
         ",type=" + kTypes[static_cast<size_t>(replica.channel)] + compression;
}

void AddReplication(const ServerFacts& facts, const ServerConfig& config, const DataState& data,
                    Sections* out) {
  const int64_t offset = data.log.end();
  out->Add("role", data.replica ? "slave" : "master");
  if (data.replica) {
    out->Add("master_host", data.primary.ip);
    out->Add("master_port", data.primary.port);
    out->Add("master_link_status", facts.in_sync ? "up" : "down");
    out->Add("master_last_io_seconds_ago", facts.in_sync ? facts.primary_silent_s : -1);
    if (!facts.in_sync) out->Add("master_link_down_since_seconds", facts.primary_silent_s);
    const std::string& error =
        data.primary.error.empty() ? facts.sync_disk_error : data.primary.error;
    if (!error.empty()) out->Add("master_sync_error", error);
    out->Add("master_sync_in_progress", facts.receives_dump ? 1 : 0);
    out->Add("slave_read_repl_offset", offset + facts.held_stream_bytes);
    out->Add("slave_repl_offset", offset);
    out->Add("replicas_repl_buffer_size", facts.held_stream_bytes);
    out->Count("replicas_repl_buffer_peak", facts.most_held_stream_bytes);
    if (facts.receives_dump) AddTransferProgress(facts, out);
    out->Add("last_successful_sync_duration_ms", data.primary.last_full_sync_ms);
    // Sentinel never promotes a replica with priority 0.
    out->Add("slave_priority",
             data.electable() && !data.loading_sync ? config.replica_priority : 0);
    out->Add("slave_read_only", data.options.replica_read_only ? 1 : 0);
    out->Add("replica_announced", config.replica_announced ? 1 : 0);
  }
  out->Count("connected_slaves", data.followers.size());
  if (data.options.min_replicas != 0 && data.options.min_replicas_max_lag_s != 0) {
    out->Add("min_slaves_good_slaves", CountGoodReplicas(data));
  }
  for (size_t i = 0; i < data.followers.size(); ++i) {
    out->Add("slave" + std::to_string(i), ReplicaText(data.followers[i], data.now.mono));
  }
  out->Count("replicas_waiting_psync", facts.open_offers);
  out->Add("master_failover_state", facts.failover);
  out->Add("master_replid", data.log.id());
  const bool forked = !data.log.former_id().empty();
  out->Add("master_replid2", forked ? data.log.former_id() : std::string(kNameLength, '0'));
  out->Add("master_repl_offset", offset);
  out->Add("second_repl_offset", data.log.former_end());
  out->Add("repl_backlog_active", data.log.active() ? 1 : 0);
  out->Count("repl_backlog_size", facts.backlog_bytes);
  out->Add("repl_backlog_first_byte_offset", data.log.active() ? data.log.begin() + 1 : 0);
  out->Add("repl_backlog_histlen", offset - data.log.begin());
}

void AddCpu(const ProcessInfo::Cpu& cpu, Sections* out) {
  out->Add("used_cpu_sys", SecondsText(cpu.process.system));
  out->Add("used_cpu_user", SecondsText(cpu.process.user));
  out->Add("used_cpu_sys_children", SecondsText(cpu.children.system));
  out->Add("used_cpu_user_children", SecondsText(cpu.children.user));
  // INFO is answered on the thread that runs the commands.
  out->Add("used_cpu_sys_main_thread", SecondsText(cpu.thread.system));
  out->Add("used_cpu_user_main_thread", SecondsText(cpu.thread.user));
  out->Add("used_active_time_main_thread", SecondsText(cpu.thread.system + cpu.thread.user));
}

void AddCommandStats(const ServerFacts& facts, const DataState& data, Sections* out) {
  for (size_t i = 0; i < data.stats_by_command.size(); ++i) {
    const CommandStats& stats = data.stats_by_command[i];
    if (stats.calls == 0 && stats.refused == 0) continue;
    const int64_t us = facts.clock->MicrosOf(stats.ticks);
    const double per_call =
        stats.calls == 0 ? 0 : static_cast<double>(us) / static_cast<double>(stats.calls);
    std::array<char, 160> text{};
    std::snprintf(text.data(), text.size(),
                  "calls=%llu,usec=%lld,usec_per_call=%.2f,rejected_calls=%llu,failed_calls=%llu",
                  static_cast<unsigned long long>(stats.calls),    // NOLINT(google-runtime-int)
                  static_cast<long long>(us), per_call,            // NOLINT(google-runtime-int)
                  static_cast<unsigned long long>(stats.refused),  // NOLINT(google-runtime-int)
                  static_cast<unsigned long long>(stats.failed));  // NOLINT(google-runtime-int)
    out->Add("cmdstat_" + std::string(data.commands.rows()[i].name), text.data());
  }
}

void AddErrorStats(const DataState& data, Sections* out) {
  for (const auto& [kind, count] : data.stats.errors_by_kind) {
    out->Add("errorstat_" + kind, "count=" + std::to_string(count));
  }
}

void AddLatencyStats(const ServerConfig& config, const DataState& data, Sections* out) {
  for (size_t i = 0; i < data.stats_by_command.size(); ++i) {
    const LatencyHistogram& latency = data.stats_by_command[i].latency;
    if (latency.calls() == 0) continue;
    std::string line;
    for (const double percent : config.latency_percentiles) {
      const uint64_t ns = latency.QuantileNs(static_cast<uint64_t>(percent * 10'000));
      std::array<char, 64> text{};
      std::snprintf(text.data(), text.size(), "%sp%s=%.3f", line.empty() ? "" : ",",
                    DoubleText(percent).c_str(), static_cast<double>(ns) / 1000);
      line += text.data();
    }
    out->Add("latency_percentiles_usec_" + std::string(data.commands.rows()[i].name), line);
  }
}

void AddTls(const TlsFacts& facts, int64_t now_s, Sections* out) {
  const auto add = [&](const std::string& name, const CertificateFacts& certificate) {
    out->Add(name + "_serial", certificate.serial);
    out->Add(name + "_expires_in_seconds", std::max<int64_t>(certificate.expires_s - now_s, 0));
  };
  add("tls_server_cert", facts.server);
  add("tls_server_alt_cert", facts.alternative);
  add("tls_client_cert", facts.client);
  add("tls_ca_cert", facts.authority);
}

// Estimates the average from the first keys in the order of their hashes, which is a random one.
int64_t AverageTtlMs(const DataState& data, DatabaseId database) {
  constexpr size_t kSamples = 200;
  double sum_ms = 0;
  size_t seen = 0;
  size_t live = 0;
  const auto add = [&](const Entry* entry) {
    ++seen;
    if (entry->expiry().IsOverAt({data.now.wall.ms()})) return;
    sum_ms += static_cast<double>(entry->expiry().unix_ms - data.now.wall.ms());
    ++live;
  };
  const size_t wanted = std::min<size_t>(kSamples, data.keys.expiring(database));
  for (uint32_t slot = 0; slot < data.keys.slots() && seen < wanted; ++slot) {
    data.keys.ScanExpiring(database, static_cast<Slot>(slot), 0, wanted - seen, add);
  }
  constexpr double kMaxMs = 9e18;
  return live == 0 ? 0 : static_cast<int64_t>(std::min(sum_ms / static_cast<double>(live), kMaxMs));
}

void AddKeyspace(const DataState& data, Sections* out) {
  for (uint32_t i = 0; i < data.keys.databases(); ++i) {
    const uint64_t keys = data.keys.shown_size({i});
    if (keys == 0) continue;
    out->Add(
        "db" + std::to_string(i),
        "keys=" + std::to_string(keys) + ",expires=" + std::to_string(data.keys.expiring({i})) +
            ",avg_ttl=" + std::to_string(AverageTtlMs(data, {i})) +
            ",keys_with_volatile_items=" + std::to_string(data.keys.field_schedule({i}).size()));
  }
}

}  // namespace

std::string InfoText(const ServerFacts& facts, const ServerConfig& config, const DataState& data,
                     const std::vector<std::string>& sections) {
  Sections out(sections);
  if (out.Begin("Server")) AddServer(facts, config, &out);
  if (out.Begin("TLS", true))
    AddTls(facts.process->Certificates(), data.now.wall.ms() / 1000, &out);
  if (out.Begin("Clients")) AddClients(facts, config, data, &out);
  if (out.Begin("Memory")) AddMemory(facts, config, data, &out);
  if (out.Begin("Persistence")) AddPersistence(facts, data, &out);
  if (out.Begin("Stats")) {
    AddStats(facts.stats, data, &out);
    AddDefrag(facts.defrag, &out);
    AddTurns(facts, data, &out);
  }
  if (out.Begin("Replication")) AddReplication(facts, config, data, &out);
  const bool sync_off = facts.sync.role == sync_replication::Role::kOff;
  if (out.Begin("Sync", /*rare=*/sync_off && facts.sync.missing.empty())) {
    for (const auto& [name, value] : SyncInfoFields(facts.sync, facts.held_clients)) {
      out.Add(name, value);
    }
  }
  if (out.Begin("Throttling", /*rare=*/true))
    out.Count("repl_throttle_activation_events", data.stats.throttle_pauses);
  if (out.Begin("CPU")) AddCpu(facts.process->CpuTimes(), &out);
  out.Begin("Modules");
  if (out.Begin("Commandstats", true)) AddCommandStats(facts, data, &out);
  if (out.Begin("Latencystats", true)) AddLatencyStats(config, data, &out);
  if (out.Begin("Errorstats")) AddErrorStats(data, &out);
  if (out.Begin("Cluster")) out.Add("cluster_enabled", config.cluster_enabled ? 1 : 0);
  if (out.Begin("Keyspace")) AddKeyspace(data, &out);
  return out.text();
}

}  // namespace gossamer::server
