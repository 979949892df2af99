#include "core/config/data_directives.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/config/directive_rows.h"
#include "core/config/shutdown_mode.h"
#include "core/resp/double_text.h"

namespace gossamer::server {
namespace {

using Words = std::vector<std::string>;
using C = ServerConfig;
using Order = EvictionPolicy::Order;

using SyncOptions = sync_replication::Options;

constexpr std::array<std::string_view, 10> kPolicyNames = {
    "volatile-lru", "volatile-lfu",   "volatile-random", "volatile-ttl", "allkeys-lru",
    "allkeys-lfu",  "allkeys-random", "noeviction",      "volatile-lrm", "allkeys-lrm"};
// In the order of their names.
constexpr std::array<EvictionPolicy, kPolicyNames.size()> kPolicies = {{
    {Order::kLeastRecent, true},
    {Order::kLeastFrequent, true},
    {Order::kRandom, true},
    {Order::kSoonestExpiry, true},
    {Order::kLeastRecent, false},
    {Order::kLeastFrequent, false},
    {Order::kRandom, false},
    {Order::kNone, false},
    {.order = Order::kLeastRecent, .only_expiring = true, .ignores_reads = true},
    {.order = Order::kLeastRecent, .only_expiring = false, .ignores_reads = true},
}};

absl::Status SetPolicy(const Words& words, C* config) {
  const auto choice = ReadChoice(words[0], kPolicyNames);
  if (choice.ok()) config->data.eviction = kPolicies[static_cast<size_t>(*choice)];
  return choice.status();
}

std::string GetPolicy(const C& config) {
  for (size_t i = 0; i < kPolicies.size(); ++i) {
    if (kPolicies[i] == config.data.eviction) return std::string(kPolicyNames[i]);
  }
  return "noeviction";
}

template <MemoryShare C::* field>
constexpr Directive Share(std::string_view name) {
  const auto set = [](const Words& words, C* config) {
    const std::string& text = words[0];
    MemoryShare share{0, text.ends_with('%')};
    if (!ReadMemory(text.substr(0, text.size() - (share.percent ? 1 : 0)), &share.amount)) {
      return absl::InvalidArgumentError("argument must be a memory or percent value");
    }
    if (share.percent && share.amount > 100) {
      return absl::InvalidArgumentError("percentage argument must be less or equal to 100");
    }
    config->*field = share;
    return absl::OkStatus();
  };
  const auto get = [](const C& config) {
    return std::to_string((config.*field).amount) + ((config.*field).percent ? "%" : "");
  };
  // CONFIG INFO shows a percentage as a negative number, as in Valkey.
  return Custom(name, "bytes or percentage", set, get).Between(-100, INT64_MAX);
}

// Redis also takes the names of single statistics.
absl::Status SetSlotStats(const Words& words, C* config) {
  constexpr std::array<std::string_view, 5> kWords = {"no", "yes", "cpu", "net", "mem"};
  config->counts_slots = false;
  for (const std::string& word : words) {
    const auto choice = ReadChoice(word, kWords);
    if (!choice.ok()) return choice.status();
    if (*choice != 0) config->counts_slots = true;
  }
  return absl::OkStatus();
}

constexpr std::array<std::string_view, 7> kShutdownChoices = {"default", "save", "nosave",  "now",
                                                              "force",   "safe", "failover"};

template <ShutdownMode C::* field>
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

// After "no" they are in the order of DumpCompression.
constexpr std::array<std::string_view, 5> kDumpCompressions = {"no", "yes", "lzf", "lz4", "zstd"};

void StoreDumpCompression(int64_t choice, C* config) {
  config->compress_dumps = choice != 0;
  if (choice != 0) config->dump_compression = static_cast<DumpCompression>(choice - 1);
}

int64_t LoadDumpCompression(const C& config) {
  return config.compress_dumps ? 1 + std::to_underlying(config.dump_compression) : 0;
}

constexpr std::array<std::string_view, 2> kVersionChecks = {"strict", "relaxed"};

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

using D = DataOptions;

absl::Status SetKeyEvents(const Words& words, C* config) {
  const std::optional<uint32_t> kinds = ParseKeyEventKinds(words[0]);
  if (!kinds) {
    return absl::InvalidArgumentError(
        "Invalid event class character; letters of A g $ l s h z x e t d p m n K E expected");
  }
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

constexpr std::string_view kPackedRange =
    "Values are stored as if it were at least the default and at most 2047.";
constexpr std::string_view kOnlyEncoding =
    "It changes the reply of OBJECT ENCODING, but not how values are stored.";

constexpr Directive kDataDirectives[] = {
    Integer<&C::data, &D::most_logged_denials>("acllog-max-len", 0, INT64_MAX),
    Integer<&C::data, &D::expire_effort>("active-expire-effort", 1, 10),
    Flag<&C::aof_keeps_obsolete>("aof-disable-auto-gc").Hidden(),
    Flag<&C::aof_load_truncated>("aof-load-truncated"),
    Flag<&C::aof_incremental_sync>("aof-rewrite-incremental-fsync"),
    Flag<&C::aof_timestamps>("aof-timestamp-enabled"),
    Flag<&C::aof_begins_with_dump>("aof-use-rdb-preamble"),
    Custom("appenddirname", "file name", SetFileName<&C::aof_directory>, GetText<&C::aof_directory>)
        .Fixed(),
    Custom("appendfilename", "file name", SetFileName<&C::aof_name>, GetText<&C::aof_name>).Fixed(),
    Choice<&C::append_fsync>("appendfsync"),
    Flag<&C::append_only>("appendonly"),
    Memory<&C::aof_rewrite_min_bytes>("auto-aof-rewrite-min-size"),
    Integer<&C::aof_rewrite_percentage>("auto-aof-rewrite-percentage", 0, INT32_MAX),
    Integer<&C::busy_script_ms>("busy-reply-threshold", 0, INT64_MAX),
    Integer<&C::cluster_databases>("cluster-databases", 1, INT32_MAX).Fixed(),
    Integer<&C::discard_backups>("cluster-discard-backups", 0, 1000),
    Integer<&C::data, &D::listed_migrations>("cluster-slot-migration-log-max-len", 0, INT64_MAX),
    Flag<&C::counts_slots>("cluster-slot-stats-enabled")
        .With(&Directive::set, &SetSlotStats)
        .With(&Directive::syntax, std::string_view("yes, no, or some of cpu, net, mem"))
        .Arguments(1, 3)
        .Partly("Any value but no counts CPU time and traffic. Memory is not counted by slot."),
    Integer<&C::large_replies, &CommandLogLimit::kept>("commandlog-large-reply-max-len", 0,
                                                       INT64_MAX),
    Integer<&C::large_requests, &CommandLogLimit::kept>("commandlog-large-request-max-len", 0,
                                                        INT64_MAX),
    Memory<&C::large_replies, &CommandLogLimit::least>("commandlog-reply-larger-than", -1,
                                                       INT64_MAX),
    Memory<&C::large_requests, &CommandLogLimit::least>("commandlog-request-larger-than", -1,
                                                        INT64_MAX),
    Integer<&C::stall_timeout_ms>("data-plane-stall-timeout", 0, INT32_MAX),
    Integer<&C::databases>("databases", 1, INT32_MAX).Fixed(),
    Custom("dbfilename", "file name", SetFileName<&C::dump_file>, GetText<&C::dump_file>),
    Integer<&C::data, &D::packed_hash_fields>("hash-max-listpack-entries", 0, INT64_MAX)
        .Partly(kPackedRange),
    Memory<&C::data, &D::packed_hash_bytes>("hash-max-listpack-value", 0, INT64_MAX)
        .Partly("A value below 64 changes only the reply of OBJECT ENCODING."),
    Memory<&C::data, &D::sparse_hll_bytes>("hll-sparse-max-bytes", 0, INT64_MAX),
    Integer<&C::hot_keys, &HotKeyOptions::sampled_percent>("hotkeys-sampling-percentage", 1, 100),
    Integer<&C::hot_keys, &HotKeyOptions::most_keys>("hotkeys-top-k", 0, 1000),
    Integer<&C::hot_keys, &HotKeyOptions::window_s>("hotkeys-window-seconds", 1, 300),
    Flag<&C::data, &D::import_mode>("import-mode"),
    Integer<&C::key_load_delay_us>("key-load-delay", INT32_MIN, INT32_MAX)
        .Hidden()
        .Partly("A negative value means no delay."),
    Integer<&C::latency_event_ms>("latency-monitor-threshold", 0, INT64_MAX)
        .Partly("Commands, expiry and eviction are monitored, but disk writes are not."),
    Flag<&C::latency_tracking>("latency-tracking"),
    Custom("latency-tracking-info-percentiles", "numbers, 0 to 100", SetPercentiles, GetPercentiles)
        .Arguments(0, 100),
    Flag<&C::expires_lazily>("lazyfree-lazy-expire")
        .Partly("A large value that a command finds expired is always freed in the background."),
    Flag<&C::data, &D::replicas_delete_lazily>("lazyfree-lazy-server-del")
        .Partly("It only selects whether DEL or UNLINK is propagated."),
    Integer<&C::data, &D::lfu_decay_minutes>("lfu-decay-time", 0, INT32_MAX),
    Integer<&C::data, &D::lfu_log_factor>("lfu-log-factor", 0, INT32_MAX),
    Integer<&C::data, &D::packed_list>("list-max-listpack-size", INT32_MIN, INT32_MAX)
        .Partly(kOnlyEncoding),
    Flag<&C::data, &D::insecure_scripts>("lua-enable-insecure-api").Hidden(),
    Memory<&C::data, &D::max_memory>("maxmemory"),
    Share<&C::clients_memory>("maxmemory-clients"),
    Integer<&C::data, &D::eviction_tenacity>("maxmemory-eviction-tenacity", 0, 100).Lenient(),
    Custom("maxmemory-policy", "an eviction policy", SetPolicy, GetPolicy).Among(kPolicyNames),
    Integer<&C::data, &D::eviction_samples>("maxmemory-samples", 1, 64),
    Share<&C::scripts_memory>("maxmemory-scripts"),
    Integer<&C::data, &D::min_replicas_max_lag_s>("min-replicas-max-lag", 0, INT32_MAX),
    Integer<&C::data, &D::min_replicas>("min-replicas-to-write", 0, INT32_MAX),
    Integer<&C::sync, &SyncOptions::min_replicas>("min-sync-replicas", 0, INT32_MAX),
    Flag<&C::no_sync_on_rewrite>("no-appendfsync-on-rewrite")
        .Partly("It does not weaken appendfsync always."),
    Custom("notify-keyspace-events", "event classes", SetKeyEvents,
           [](const C& c) { return KeyEventKindsText(c.data.key_events); }),
    Memory<&C::data, &D::max_bulk_bytes>("proto-max-bulk-len", 1 << 20, INT64_MAX),
    Flag<&C::deletes_sync_files>("rdb-del-sync-files"),
    Integer<&C::data, &D::key_save_delay_us>("rdb-key-save-delay", INT32_MIN, INT32_MAX)
        .Hidden()
        .Partly("SAVE ignores it, and a negative value means no delay."),
    Flag<&C::rdb_incremental_sync>("rdb-save-incremental-fsync"),
    Choice<&C::data, &D::tries_any_dump>("rdb-version-check", kVersionChecks),
    Flag<&C::checksum_dumps>("rdbchecksum")
        .Fixed()
        .Partly("A checksum that a file has is always verified, and a synchronous shard always "
                "writes one."),
    Choice("rdbcompression", kDumpCompressions)
        .With(&Directive::store, &StoreDumpCompression)
        .With(&Directive::load, &LoadDumpCompression)
        .Partly("The payloads of DUMP and MIGRATE are always compressed with LZF."),
    Flag<&C::dual_channel>("dual-channel-replication-enabled"),
    Memory<&C::backlog_bytes>("repl-backlog-size", 1),
    Integer<&C::backlog_ttl_s>("repl-backlog-ttl", 0, INT64_MAX),
    Choice<&C::replication_compression>("repl-compression"),
    Flag<&C::diskless_sync>("repl-diskless-sync"),
    Integer<&C::sync_delay_s>("repl-diskless-sync-delay", 0, INT32_MAX),
    Integer<&C::sync_replicas>("repl-diskless-sync-max-replicas", 0, INT32_MAX),
    Flag<&C::throttles_for_replicas>("repl-throttling-enabled")
        .Partly("Writes pause for up to 100 ms at a time, instead of being limited to a rate."),
    Integer<&C::replication_timeout_s>("repl-timeout", 1, INT32_MAX),
    Memory<&C::sync_buffer_bytes>("replica-full-sync-buffer-limit", 0, INT64_MAX).Hidden(),
    Flag<&C::data, &D::replica_ignores_max_memory>("replica-ignore-maxmemory").Lenient(),
    Flag<&C::data, &D::replica_read_only>("replica-read-only"),
    Flag<&C::data, &D::replica_serves_stale_data>("replica-serve-stale-data"),
    Custom("save", "pairs of seconds and changes", SetSave, GetSave).Arguments(0, 1000),
    Integer<&C::data, &D::packed_integers>("set-max-intset-entries", 0, INT64_MAX),
    Integer<&C::data, &D::packed_set_members>("set-max-listpack-entries", 0, INT64_MAX)
        .Partly(kPackedRange),
    Integer<&C::data, &D::packed_set_bytes>("set-max-listpack-value", 0, INT64_MAX)
        .Partly(kOnlyEncoding),
    Custom("shutdown-on-sigint", "options of SHUTDOWN", SetShutdown<&C::on_sigint>,
           [](const C& c) { return ShutdownModeText(c.on_sigint); })
        .Among(kShutdownChoices)
        .Arguments(0, 6),
    Custom("shutdown-on-sigterm", "options of SHUTDOWN", SetShutdown<&C::on_sigterm>,
           [](const C& c) { return ShutdownModeText(c.on_sigterm); })
        .Among(kShutdownChoices)
        .Arguments(0, 6),
    Integer<&C::shutdown_timeout_s>("shutdown-timeout", 0, INT32_MAX),
    Memory<&C::data, &D::migration_lag_bytes>("slot-migration-max-failover-repl-bytes", -1,
                                              INT64_MAX),
    Integer<&C::logged_words, &LoggedWords::most_words>("slowlog-entry-max-argc", 2, INT32_MAX)
        .Hidden(),
    Integer<&C::logged_words, &LoggedWords::most_bytes>("slowlog-entry-max-string-len", 1,
                                                        INT64_MAX)
        .Hidden(),
    Integer<&C::slow_commands, &CommandLogLimit::least>("slowlog-log-slower-than", -1, INT64_MAX),
    Integer<&C::slow_commands, &CommandLogLimit::kept>("slowlog-max-len", 0, INT64_MAX),
    Flag<&C::stop_writes_unsaved>("stop-writes-on-bgsave-error"),
    Memory<&C::data, &D::stream_block_bytes>("stream-node-max-bytes"),
    Integer<&C::data, &D::stream_block_entries>("stream-node-max-entries", 0, INT64_MAX),
    Flag<&C::sync, &SyncOptions::eligible>("sync-eligible"),
    Choice<&C::sync, &SyncOptions::reads>("sync-reads"),
    Integer<&C::sync, &SyncOptions::replica_timeout_ms>("sync-replica-timeout", 10, INT32_MAX),
    Flag<&C::sync, &SyncOptions::enabled>("sync-replication"),
    Flag<&C::sync, &SyncOptions::restarts_alone>("sync-restart-alone"),
    Integer<&C::sync, &SyncOptions::witnesses>("sync-witnesses", 0, 15),
    Integer<&C::data, &D::most_tracked_keys>("tracking-table-max-keys", 0, INT64_MAX),
    Integer<&C::data, &D::packed_sorted_members>("zset-max-listpack-entries", 0, INT64_MAX)
        .Partly(kPackedRange),
    Memory<&C::data, &D::packed_sorted_bytes>("zset-max-listpack-value", 0, INT64_MAX)
        .Partly(kOnlyEncoding),
};

}  // namespace

std::span<const Directive> DataDirectives() { return kDataDirectives; }

}  // namespace gossamer::server
