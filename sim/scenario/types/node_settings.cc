#include "sim/scenario/types/node_settings.h"

#include <algorithm>
#include <cstdlib>

#include "core/base/strings.h"
#include "core/cluster/settings/config_options.h"
#include "core/config/server_config.h"
#include "sim/scenario/types/directive_values.h"

namespace gossamer::sim {
namespace {

constexpr std::string_view kNeededCommands[] = {
    "asking",   "auth",    "cluster",        "config", "del",  "exec",
    "hello",    "info",    "migrate",        "multi",  "ping", "psync",
    "replconf", "restore", "restore-asking", "select", "sync", "wait"};

server::ServerConfig ConfigOf(const Directives& directives) {
  server::ServerConfig config;
  for (const auto& [name, value] : directives) {
    // Scenarios give the times of cluster options with units.
    if (!ApplyOption(name, value, &config.cluster).ok())
      SetScenarioDirective(name, value, &config).IgnoreError();
  }
  return config;
}

AofMode AofModeOf(const StorageOptions& options) {
  if (!options.append_only) return AofMode::kOff;
  if (options.append_fsync == AppendFsync::kAlways) return AofMode::kAlways;
  return options.append_fsync == AppendFsync::kNo ? AofMode::kNoFsync : AofMode::kEverySecond;
}

}  // namespace

Directives DirectivesOf(const WorkloadSpec& workload) {
  using enum WorkloadSpec::Persistence;
  const WorkloadSpec::Persistence kept = workload.persistence;
  const char* const fsync = kept == kAofNo ? "no" : kept == kAofEverySecond ? "everysec" : "always";
  // Of two entries with one name, the first counts.
  Directives directives = workload.server;
  directives.insert({{"save", kept == kDumps ? "3600 1 300 100 60 10000" : ""},
                     {"rdb-del-sync-files", kept == kNone ? "yes" : "no"},
                     {"appendonly", kept == kDumps || kept == kNone ? "no" : "yes"},
                     {"appendfsync", fsync},
                     {"min-replicas-to-write", std::to_string(workload.min_replicas_to_write)},
                     {"min-replicas-max-lag", std::to_string(workload.min_replicas_max_lag_s())}});
  return directives;
}

std::string DirectiveKey(std::string_view name) {
  return std::string(server::CanonicalName(Lower(name)));
}

NodeSettings ParseSettings(const Directives& directives) {
  const server::ServerConfig usual;
  const server::ServerConfig config = ConfigOf(directives);
  const server::ShutdownMode& stop = config.on_sigterm;
  const EvictionPolicy& eviction = config.data.eviction;
  const auto is_renamed = [&](std::string_view name) {
    return config.renamed_commands.contains(name);
  };
  // A negative delay applies to one key in so many, and is a microsecond then.
  const auto delay = [](int64_t us) { return Micros(std::max<int64_t>(us, 0)); };
  return {
      .aof = AofModeOf(config),
      .skips_fsync_in_rewrite = config.no_sync_on_rewrite,
      .keeps_snapshots = !config.save_points.empty() || !config.deletes_sync_files,
      .saves_on_sigterm = !stop.no_save && !config.save_points.empty(),
      .data_files = DumpPath(config) + " " + config.aof_directory + "/" + config.aof_name,
      .shutdown_waits = !stop.now && config.shutdown_timeout_s >= usual.shutdown_timeout_s,
      .flushes_before_load = config.sync_load == server::SyncLoad::kFlushBeforeLoad,
      .sync_replication = config.sync.enabled,
      .sync_eligible = config.sync.eligible,
      .min_sync_replicas = config.sync.min_replicas,
      .has_default_witnesses = config.sync.witnesses >= usual.sync.witnesses,
      .sync_replica_timeout = Millis(config.sync.replica_timeout_ms),
      .max_memory_bytes = config.data.max_memory,
      .evicts_any_key = config.data.max_memory > 0 && !eviction.only_expiring &&
                        eviction.order != EvictionPolicy::Order::kNone,
      .max_bulk_bytes = static_cast<uint64_t>(config.data.max_bulk_bytes),
      .replication_timeout = Seconds(config.replication_timeout_s),
      .replication_ping_period = config.cluster.repl_ping_replica_period,
      .full_sync_delay = Seconds(config.sync_delay_s),
      .delay_per_key = delay(config.key_load_delay_us) + delay(config.data.key_save_delay_us),
      .renames_needed_command = std::ranges::any_of(kNeededCommands, is_renamed),
      .node_timeout = config.cluster.node_timeout,
      .failover_timeout = config.cluster.manual_failover_timeout,
      .checks_data = config.cluster.data_check_patience() >= usual.cluster.data_check_patience(),
      .restart_wait = config.sync.restarts_alone ? config.cluster.data_check_patience() : kEndless,
      .loads_truncated_aof = config.aof_load_truncated,
      .is_cache = config.is_cache(),
      .evicts = config.data.max_memory > 0 && eviction.order != EvictionPolicy::Order::kNone};
}

}  // namespace gossamer::sim
