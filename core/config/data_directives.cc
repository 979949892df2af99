#include "core/config/data_directives.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/config/directive_values.h"
#include "core/config/shutdown_mode.h"
#include "core/resp/double_text.h"

namespace gossamer::server {
namespace {

using Words = std::vector<std::string>;
using C = ServerConfig;
using Order = EvictionPolicy::Order;

struct PolicyName {
  std::string_view name;
  EvictionPolicy policy;
};
constexpr std::array<PolicyName, 9> kPolicies = {{
    {"volatile-lru", {Order::kLeastRecent, true}},
    {"volatile-lfu", {Order::kLeastFrequent, true}},
    {"volatile-random", {Order::kRandom, true}},
    {"volatile-ttl", {Order::kSoonestExpiry, true}},
    {"allkeys-lru", {Order::kLeastRecent, false}},
    {"allkeys-lfu", {Order::kLeastFrequent, false}},
    {"allkeys-random", {Order::kRandom, false}},
    {"noeviction", {Order::kNone, false}},
    {"", {}},
}};

absl::Status SetPolicy(const Words& words, C* config) {
  const std::string name = Lower(words[0]);
  for (const PolicyName& known : kPolicies) {
    if (known.name != name || name.empty()) continue;
    config->data.eviction = known.policy;
    return absl::OkStatus();
  }
  const auto text = [](const PolicyName& known) { return std::string(known.name); };
  const std::vector<PolicyName> named(kPolicies.begin(), kPolicies.end() - 1);
  return absl::InvalidArgumentError("argument(s) must be one of the following: " +
                                    JoinedOf(named, text));
}

std::string GetPolicy(const C& config) {
  for (const PolicyName& known : kPolicies) {
    if (known.policy == config.data.eviction) return std::string(known.name);
  }
  return "noeviction";
}

template <uint64_t DataOptions::*field>
absl::Status SetMemory(const Words& words, C* config) {
  if (ReadMemory(words[0], &(config->data.*field))) return absl::OkStatus();
  return absl::InvalidArgumentError("argument must be a memory value");
}

absl::Status SetClientsMemory(const Words& words, C* config) {
  const std::string& text = words[0];
  MemoryShare share{0, text.ends_with('%')};
  if (!ReadMemory(text.substr(0, text.size() - (share.percent ? 1 : 0)), &share.amount)) {
    return absl::InvalidArgumentError("argument must be a memory or percent value");
  }
  if (share.percent && share.amount > 100) {
    return absl::InvalidArgumentError("percentage argument must be less or equal to 100");
  }
  config->clients_memory = share;
  return absl::OkStatus();
}

std::string GetClientsMemory(const C& config) {
  return std::to_string(config.clients_memory.amount) + (config.clients_memory.percent ? "%" : "");
}

template <ShutdownMode C::*field>
absl::Status SetShutdown(const Words& words, C* config) {
  const std::string all = Lower(Joined(words, " "));
  std::vector<std::string_view> parts = SplitWords(all);
  std::erase(parts, "default");
  const std::optional<ShutdownMode> mode = ReadShutdownMode(parts);
  if (!mode || words.empty()) {
    return absl::InvalidArgumentError(
        "argument(s) must be one of the following: default, save or nosave, now, force, safe, "
        "failover");
  }
  config->*field = *mode;
  return absl::OkStatus();
}

absl::Status SetMigrationLag(const Words& words, C* config) {
  uint64_t bytes = 0;
  if (words[0] != "-1" && (!ReadMemory(words[0], &bytes) || bytes > INT64_MAX)) {
    return absl::InvalidArgumentError("argument must be between -1 and " +
                                      std::to_string(INT64_MAX) + " bytes");
  }
  config->data.migration_lag_bytes = words[0] == "-1" ? -1 : static_cast<int64_t>(bytes);
  return absl::OkStatus();
}

constexpr std::array<std::string_view, 2> kVersionChecks = {"strict", "relaxed"};

absl::Status SetVersionCheck(const Words& words, C* config) {
  const auto choice = ReadChoice(words[0], kVersionChecks);
  if (choice.ok()) config->data.tries_any_dump = *choice == 1;
  return choice.status();
}

absl::Status SetMaxBulk(const Words& words, C* config) {
  constexpr uint64_t kLeast = uint64_t{1} << 20;
  uint64_t bytes = 0;
  if (!ReadMemory(words[0], &bytes) || bytes < kLeast || bytes > INT64_MAX) {
    return absl::InvalidArgumentError("argument must be a memory value of at least " +
                                      std::to_string(kLeast) + " bytes");
  }
  config->data.max_bulk_bytes = static_cast<int64_t>(bytes);
  return absl::OkStatus();
}

template <int64_t DataOptions::*field, int64_t min, int64_t max>
absl::Status SetNumber(const Words& words, C* config) {
  const auto number = ReadInteger(words[0], min, max);
  if (number.ok()) config->data.*field = *number;
  return number.status();
}

template <int64_t DataOptions::*field>
std::string GetNumber(const C& config) {
  return std::to_string(config.data.*field);
}

// Pairs of seconds and changes. In a file each line adds one; `save ""` removes all.
absl::Status SetSave(const Words& words, C* config) {
  std::vector<std::string> numbers;
  for (const std::string& word : words) {
    for (const std::string_view part : SplitWords(word)) numbers.emplace_back(part);
  }
  if (numbers.empty()) {
    config->save_points.clear();
    config->save_points_set = true;
    return absl::OkStatus();
  }
  if (numbers.size() % 2 != 0) return absl::InvalidArgumentError("Invalid save parameters");
  // The first line takes the place of the defaults.
  if (!std::exchange(config->save_points_set, true)) config->save_points.clear();
  const std::vector<SavePoint> earlier = config->save_points;
  for (size_t i = 0; i < numbers.size(); i += 2) {
    const auto seconds = ReadInteger(numbers[i], 1, INT32_MAX);
    const auto changes = ReadInteger(numbers[i + 1], 0, INT32_MAX);
    if (!seconds.ok() || !changes.ok()) {
      return absl::InvalidArgumentError("Invalid save parameters");
    }
    // A rewritten file repeats what the command line says.
    const auto same = [&](SavePoint old) {
      return old.seconds == *seconds && old.changes == *changes;
    };
    if (std::ranges::none_of(earlier, same)) config->save_points.push_back({*seconds, *changes});
  }
  return absl::OkStatus();
}

std::string GetSave(const C& config) {
  const auto text = [](const SavePoint& point) {
    return std::to_string(point.seconds) + " " + std::to_string(point.changes);
  };
  return JoinedOf(config.save_points, text, " ");
}

template <auto field>
absl::Status SetFileName(const Words& words, C* config) {
  const std::string& name = words[0];
  if (name.empty() || name == "." || name == ".." || name.find('/') != std::string::npos) {
    return absl::InvalidArgumentError("expected a file name, not a path");
  }
  config->*field = name;
  return absl::OkStatus();
}

template <auto field, uint64_t min>
absl::Status SetBytes(const Words& words, C* config) {
  uint64_t bytes = 0;
  if (!ReadMemory(words[0], &bytes) || bytes < min) {
    return absl::InvalidArgumentError("argument must be a memory value");
  }
  config->*field = bytes;
  return absl::OkStatus();
}

template <auto field>
std::string GetBytes(const C& config) {
  return std::to_string(config.*field);
}

constexpr std::array<std::string_view, 3> kAppendFsync = {"always", "everysec", "no"};

absl::Status SetAppendFsync(const Words& words, C* config) {
  const auto choice = ReadChoice(words[0], kAppendFsync);
  if (choice.ok()) config->append_fsync = static_cast<AppendFsync>(*choice);
  return choice.status();
}

template <CommandLogLimit C::*limit>
absl::Status SetLeast(const Words& words, C* config) {
  const auto number = ReadInteger(words[0], -1, INT64_MAX);
  if (number.ok()) (config->*limit).least = *number;
  return number.status();
}

template <CommandLogLimit C::*limit>
std::string GetLeast(const C& config) {
  return std::to_string((config.*limit).least);
}

template <CommandLogLimit C::*limit>
absl::Status SetKept(const Words& words, C* config) {
  const auto number = ReadInteger(words[0], 0, INT64_MAX);
  if (number.ok()) (config->*limit).kept = *number;
  return number.status();
}

template <CommandLogLimit C::*limit>
std::string GetKept(const C& config) {
  return std::to_string((config.*limit).kept);
}

using D = DataOptions;

absl::Status SetKeyEvents(const Words& words, C* config) {
  const std::optional<uint32_t> kinds = ParseKeyEventKinds(words[0]);
  if (!kinds)
    return absl::InvalidArgumentError("letters of A g $ l s h z x e t d m n K E expected");
  config->data.key_events = *kinds;
  return absl::OkStatus();
}

absl::Status SetPercentiles(const Words& words, C* config) {
  std::vector<double> percentiles;
  const std::string all = Joined(words, " ");
  for (const std::string_view part : SplitWords(all)) {
    const std::string word(part);
    const std::optional<double> number = ParseDouble(word);
    if (!number || *number < 0 || *number > 100) {
      return absl::InvalidArgumentError("percentiles from 0 to 100 expected, not '" + word + "'");
    }
    percentiles.push_back(*number);
  }
  config->latency_percentiles = std::move(percentiles);
  return absl::OkStatus();
}

std::string GetPercentiles(const C& config) {
  return JoinedOf(config.latency_percentiles, DoubleText, " ");
}

constexpr Directive kDataDirectives[] = {
    {"acllog-max-len", 1, 1, true, SetNumber<&D::most_logged_denials, 0, INT64_MAX>,
     GetNumber<&D::most_logged_denials>},
    {"active-expire-effort", 1, 1, true, SetNumber<&D::expire_effort, 1, 10>,
     GetNumber<&D::expire_effort>},
    {"aof-disable-auto-gc", 1, 1, true, SetYesNo<&C::aof_keeps_obsolete>,
     GetYesNo<&C::aof_keeps_obsolete>},
    {"aof-load-truncated", 1, 1, true, SetYesNo<&C::aof_load_truncated>,
     GetYesNo<&C::aof_load_truncated>},
    {"aof-rewrite-incremental-fsync", 1, 1, true, SetYesNo<&C::aof_incremental_sync>,
     GetYesNo<&C::aof_incremental_sync>},
    {"aof-timestamp-enabled", 1, 1, true, SetYesNo<&C::aof_timestamps>,
     GetYesNo<&C::aof_timestamps>},
    {"aof-use-rdb-preamble", 1, 1, true, SetYesNo<&C::aof_begins_with_dump>,
     GetYesNo<&C::aof_begins_with_dump>},
    {"appenddirname", 1, 1, false, SetFileName<&C::aof_directory>, GetText<&C::aof_directory>},
    {"appendfilename", 1, 1, false, SetFileName<&C::aof_name>, GetText<&C::aof_name>},
    {"appendfsync", 1, 1, true, SetAppendFsync,
     [](const C& c) { return std::string(kAppendFsync[static_cast<size_t>(c.append_fsync)]); }},
    {"appendonly", 1, 1, true, SetYesNo<&C::append_only>, GetYesNo<&C::append_only>},
    {"auto-aof-rewrite-min-size", 1, 1, true, SetBytes<&C::aof_rewrite_min_bytes, 0>,
     GetBytes<&C::aof_rewrite_min_bytes>},
    {"auto-aof-rewrite-percentage", 1, 1, true,
     SetInteger<&C::aof_rewrite_percentage, 0, INT32_MAX>, GetInteger<&C::aof_rewrite_percentage>},
    {"cluster-databases", 1, 1, false, SetInteger<&C::cluster_databases, 1, INT32_MAX>,
     GetInteger<&C::cluster_databases>},
    {"cluster-slot-migration-log-max-len", 1, 1, true,
     SetNumber<&D::listed_migrations, 0, INT64_MAX>, GetNumber<&D::listed_migrations>},
    {"cluster-slot-stats-enabled", 1, 1, true, SetYesNo<&C::counts_slots>,
     GetYesNo<&C::counts_slots>},
    {"busy-reply-threshold", 1, 1, true, SetInteger<&C::busy_script_ms, 0, INT64_MAX>,
     GetInteger<&C::busy_script_ms>},
    {"commandlog-large-reply-max-len", 1, 1, true, SetKept<&C::large_replies>,
     GetKept<&C::large_replies>},
    {"commandlog-large-request-max-len", 1, 1, true, SetKept<&C::large_requests>,
     GetKept<&C::large_requests>},
    {"commandlog-reply-larger-than", 1, 1, true, SetLeast<&C::large_replies>,
     GetLeast<&C::large_replies>},
    {"commandlog-request-larger-than", 1, 1, true, SetLeast<&C::large_requests>,
     GetLeast<&C::large_requests>},
    {"data-plane-stall-timeout", 1, 1, true, SetInteger<&C::stall_timeout_ms, 0, INT32_MAX>,
     GetInteger<&C::stall_timeout_ms>},
    {"databases", 1, 1, false, SetInteger<&C::databases, 1, INT32_MAX>, GetInteger<&C::databases>},
    {"dbfilename", 1, 1, true, SetFileName<&C::dump_file>, GetText<&C::dump_file>},
    {"hash-max-listpack-entries", 1, 1, true, SetNumber<&D::packed_hash_fields, 0, INT64_MAX>,
     GetNumber<&D::packed_hash_fields>},
    {"hash-max-listpack-value", 1, 1, true, SetNumber<&D::packed_hash_bytes, 0, INT64_MAX>,
     GetNumber<&D::packed_hash_bytes>},
    {"hll-sparse-max-bytes", 1, 1, true, SetNumber<&D::sparse_hll_bytes, 0, INT64_MAX>,
     GetNumber<&D::sparse_hll_bytes>},
    {"import-mode", 1, 1, true,
     [](const Words& words, C* c) { return ReadYesNo(words[0], &c->data.import_mode); },
     [](const C& c) { return YesNo(c.data.import_mode); }},
    {"key-load-delay", 1, 1, true, SetInteger<&C::key_load_delay_us, INT32_MIN, INT32_MAX>,
     GetInteger<&C::key_load_delay_us>},
    {"latency-monitor-threshold", 1, 1, true, SetInteger<&C::latency_event_ms, 0, INT64_MAX>,
     GetInteger<&C::latency_event_ms>},
    {"latency-tracking", 1, 1, true, SetYesNo<&C::latency_tracking>,
     GetYesNo<&C::latency_tracking>},
    {"latency-tracking-info-percentiles", 0, 100, true, SetPercentiles, GetPercentiles},
    {"lazyfree-lazy-expire", 1, 1, true, SetYesNo<&C::expires_lazily>,
     GetYesNo<&C::expires_lazily>},
    {"lazyfree-lazy-server-del", 1, 1, true,
     [](const Words& words, C* c) { return ReadYesNo(words[0], &c->data.replicas_delete_lazily); },
     [](const C& c) { return YesNo(c.data.replicas_delete_lazily); }},
    {"lfu-decay-time", 1, 1, true, SetNumber<&D::lfu_decay_minutes, 0, INT32_MAX>,
     GetNumber<&D::lfu_decay_minutes>},
    {"lfu-log-factor", 1, 1, true, SetNumber<&D::lfu_log_factor, 0, INT32_MAX>,
     GetNumber<&D::lfu_log_factor>},
    {"list-max-listpack-size", 1, 1, true, SetNumber<&D::packed_list, INT32_MIN, INT32_MAX>,
     GetNumber<&D::packed_list>},
    {"lua-enable-insecure-api", 1, 1, true,
     [](const Words& words, C* c) { return ReadYesNo(words[0], &c->data.insecure_scripts); },
     [](const C& c) { return YesNo(c.data.insecure_scripts); }},
    {"maxmemory", 1, 1, true, SetMemory<&D::max_memory>,
     [](const C& c) { return std::to_string(c.data.max_memory); }},
    {"maxmemory-clients", 1, 1, true, SetClientsMemory, GetClientsMemory},
    {"maxmemory-policy", 1, 1, true, SetPolicy, GetPolicy},
    {"maxmemory-samples", 1, 1, true, SetNumber<&D::eviction_samples, 1, 64>,
     GetNumber<&D::eviction_samples>},
    {"min-replicas-max-lag", 1, 1, true, SetNumber<&D::min_replicas_max_lag_s, 0, INT32_MAX>,
     GetNumber<&D::min_replicas_max_lag_s>},
    {"min-replicas-to-write", 1, 1, true, SetNumber<&D::min_replicas, 0, INT32_MAX>,
     GetNumber<&D::min_replicas>},
    {"no-appendfsync-on-rewrite", 1, 1, true, SetYesNo<&C::no_sync_on_rewrite>,
     GetYesNo<&C::no_sync_on_rewrite>},
    {"notify-keyspace-events", 1, 1, true, SetKeyEvents,
     [](const C& c) { return KeyEventKindsText(c.data.key_events); }},
    {"proto-max-bulk-len", 1, 1, true, SetMaxBulk, GetNumber<&D::max_bulk_bytes>},
    {"rdb-del-sync-files", 1, 1, true, SetYesNo<&C::deletes_sync_files>,
     GetYesNo<&C::deletes_sync_files>},
    {"rdb-key-save-delay", 1, 1, true, SetNumber<&D::key_save_delay_us, INT32_MIN, INT32_MAX>,
     GetNumber<&D::key_save_delay_us>},
    {"rdb-save-incremental-fsync", 1, 1, true, SetYesNo<&C::rdb_incremental_sync>,
     GetYesNo<&C::rdb_incremental_sync>},
    {"rdb-version-check", 1, 1, true, SetVersionCheck,
     [](const C& c) { return std::string(kVersionChecks[c.data.tries_any_dump ? 1 : 0]); }},
    {"rdbchecksum", 1, 1, false, SetYesNo<&C::checksum_dumps>, GetYesNo<&C::checksum_dumps>},
    {"rdbcompression", 1, 1, true, SetYesNo<&C::compress_dumps>, GetYesNo<&C::compress_dumps>},
    {"repl-backlog-size", 1, 1, true, SetBytes<&C::backlog_bytes, 1>, GetBytes<&C::backlog_bytes>},
    {"repl-backlog-ttl", 1, 1, true, SetInteger<&C::backlog_ttl_s, 0, INT64_MAX>,
     GetInteger<&C::backlog_ttl_s>},
    {"repl-diskless-sync", 1, 1, true, SetYesNo<&C::diskless_sync>, GetYesNo<&C::diskless_sync>},
    {"repl-diskless-sync-delay", 1, 1, true, SetInteger<&C::sync_delay_s, 0, INT32_MAX>,
     GetInteger<&C::sync_delay_s>},
    {"repl-diskless-sync-max-replicas", 1, 1, true, SetInteger<&C::sync_replicas, 0, INT32_MAX>,
     GetInteger<&C::sync_replicas>},
    {"repl-timeout", 1, 1, true, SetInteger<&C::replication_timeout_s, 1, INT32_MAX>,
     GetInteger<&C::replication_timeout_s>},
    {"replica-read-only", 1, 1, true,
     [](const Words& words, C* c) { return ReadYesNo(words[0], &c->data.replica_read_only); },
     [](const C& c) { return YesNo(c.data.replica_read_only); }},
    {"replica-serve-stale-data", 1, 1, true,
     [](const Words& words, C* c) {
       return ReadYesNo(words[0], &c->data.replica_serves_stale_data);
     },
     [](const C& c) { return YesNo(c.data.replica_serves_stale_data); }},
    {"save", 0, 1000, true, SetSave, GetSave},
    {"set-max-intset-entries", 1, 1, true, SetNumber<&D::packed_integers, 0, INT64_MAX>,
     GetNumber<&D::packed_integers>},
    {"set-max-listpack-entries", 1, 1, true, SetNumber<&D::packed_set_members, 0, INT64_MAX>,
     GetNumber<&D::packed_set_members>},
    {"set-max-listpack-value", 1, 1, true, SetNumber<&D::packed_set_bytes, 0, INT64_MAX>,
     GetNumber<&D::packed_set_bytes>},
    {"shutdown-on-sigint", 0, 6, true, SetShutdown<&C::on_sigint>,
     [](const C& c) { return ShutdownModeText(c.on_sigint); }},
    {"shutdown-on-sigterm", 0, 6, true, SetShutdown<&C::on_sigterm>,
     [](const C& c) { return ShutdownModeText(c.on_sigterm); }},
    {"shutdown-timeout", 1, 1, true, SetInteger<&C::shutdown_timeout_s, 0, INT32_MAX>,
     GetInteger<&C::shutdown_timeout_s>},
    {"slot-migration-max-failover-repl-bytes", 1, 1, true, SetMigrationLag,
     GetNumber<&D::migration_lag_bytes>},
    {"slowlog-log-slower-than", 1, 1, true, SetLeast<&C::slow_commands>,
     GetLeast<&C::slow_commands>},
    {"slowlog-max-len", 1, 1, true, SetKept<&C::slow_commands>, GetKept<&C::slow_commands>},
    {"stop-writes-on-bgsave-error", 1, 1, true, SetYesNo<&C::stop_writes_unsaved>,
     GetYesNo<&C::stop_writes_unsaved>},
    {"stream-node-max-bytes", 1, 1, true, SetMemory<&D::stream_block_bytes>,
     [](const C& c) { return std::to_string(c.data.stream_block_bytes); }},
    {"stream-node-max-entries", 1, 1, true, SetNumber<&D::stream_block_entries, 0, INT64_MAX>,
     GetNumber<&D::stream_block_entries>},
    {"tracking-table-max-keys", 1, 1, true, SetNumber<&D::most_tracked_keys, 0, INT64_MAX>,
     GetNumber<&D::most_tracked_keys>},
    {"zset-max-listpack-entries", 1, 1, true, SetNumber<&D::packed_sorted_members, 0, INT64_MAX>,
     GetNumber<&D::packed_sorted_members>},
    {"zset-max-listpack-value", 1, 1, true, SetNumber<&D::packed_sorted_bytes, 0, INT64_MAX>,
     GetNumber<&D::packed_sorted_bytes>},
};

}  // namespace

std::span<const Directive> DataDirectives() { return kDataDirectives; }

}  // namespace gossamer::server
