#include "core/config/inactive_directives.h"

#include <array>
#include <string_view>

#include "core/base/enum_names.h"
#include "core/config/directive_rows.h"

namespace gossamer::server {
namespace {

constexpr Directive Inactive(Directive row, Support support, std::string_view fallback,
                             std::string_view reason) {
  row.support = support;
  row.fallback = fallback;
  row.reason = reason;
  return row.With(&Directive::lenient, support != Support::kRefused);
}
constexpr Directive Meaningless(Directive row, std::string_view fallback, std::string_view reason) {
  return Inactive(row, Support::kMeaningless, fallback, reason);
}
constexpr Directive Missing(Directive row, std::string_view fallback, std::string_view reason) {
  return Inactive(row, Support::kNotImplemented, fallback, reason);
}
constexpr Directive Refused(Directive row, std::string_view fallback, std::string_view reason) {
  return Inactive(row, Support::kRefused, fallback, reason);
}
constexpr Directive Unchecked(std::string_view name) {
  return Directive{.name = name}.Arguments(1, SIZE_MAX);
}

constexpr std::string_view kNoFork = "Snapshots are written without a child process.";
constexpr std::string_view kOwnThreads = "I/O threads serve their own clients from start to end.";
constexpr std::string_view kLazyFree = "Large values are always freed in the background.";
constexpr std::string_view kSharedReplies =
    "Strings of 16 KiB or more are always sent without a copy.";
constexpr std::string_view kPrefetched =
    "The keys of up to 32 pipelined commands are always prefetched.";
constexpr std::string_view kNoRdma = "There is no RDMA transport.";
constexpr std::string_view kForValkeyTests = "It is for debugging Valkey itself.";
constexpr std::string_view kNoModules = "Modules cannot be loaded.";
constexpr std::string_view kNoArrays = "It is for the array type of Redis 8.8, which is missing.";
constexpr std::string_view kRemoved = "Valkey no longer has it either.";

constexpr std::array<std::string_view, 2> kForkPolicies = {"require-fork", "prefer-forkless"};
constexpr std::array<std::string_view, 3> kErrorBehaviors = {"ignore", "panic",
                                                             "panic-on-replicas"};
constexpr std::array<std::string_view, 3> kSanitizing = {"no", "yes", "clients"};

constexpr Directive kInactiveDirectives[] = {
    Meaningless(Flag("activerehashing"), "yes", "The index grows without rehashing."),
    Meaningless(Flag("always-show-logo").Fixed(), "no", "There is no logo."),
    Meaningless(Unchecked("aof-rewrite-cpulist").Fixed(), "", kNoFork),
    Meaningless(Unchecked("bgsave-cpulist").Fixed(), "", kNoFork),
    Missing(Unchecked("bio-cpulist").Fixed(), "", "server-cpulist applies to all threads."),
    Meaningless(Flag("crash-memcheck-enabled"), "yes", "A crash report includes no memory test."),
    Meaningless(Unchecked("debug-context").Hidden(), "", kForValkeyTests),
    Meaningless(Flag("dynamic-hz"), "yes", kRemoved),
    Meaningless(Flag("enable-debug-assert").Fixed().Hidden(), "no", kForValkeyTests),
    Missing(Choice("enable-module-command", kNamesOf<Access>).Fixed(), "no", kNoModules),
    Meaningless(Integer("events-per-io-thread", 0, INT32_MAX), "2", kOwnThreads),
    Meaningless(Flag("extended-redis-compatibility"), "no",
                "HELLO and INFO always include the names that clients of Redis expect."),
    Meaningless(Flag("forkless-infrastructure-enabled").Fixed(), "no", kNoFork),
    Meaningless(Choice("forkless-policy", kForkPolicies), "require-fork", kNoFork),
    Meaningless(Unchecked("gopher-enabled").Fixed().Hidden(), "no", kRemoved),
    Meaningless(Unchecked("ignore-warnings"), "", "No kernel check prevents the start."),
    Meaningless(Flag("io-threads-always-active").Hidden(), "no", kOwnThreads),
    Meaningless(Flag("io-threads-do-reads").Fixed(), "no", kOwnThreads),
    Meaningless(Flag("lazyfree-lazy-eviction"), "yes", kLazyFree),
    Meaningless(Flag("lazyfree-lazy-user-del"), "yes", kLazyFree),
    Meaningless(Flag("lazyfree-lazy-user-flush"), "yes", kLazyFree),
    Missing(Integer("list-compress-depth", 0, INT32_MAX), "0", "Lists are not compressed."),
    Meaningless(Unchecked("list-max-ziplist-entries").Fixed().Hidden(), "", kRemoved),
    Meaningless(Unchecked("list-max-ziplist-value").Fixed().Hidden(), "", kRemoved),
    Meaningless(Integer("loading-process-events-interval-bytes", 1024, INT64_MAX).Hidden(),
                "2097152", "Clients are answered every 5 ms while data is loading."),
    Missing(Unchecked("loadmodule"), "", kNoModules),
    Missing(Unchecked("locale-collate"), "", "SORT ALPHA and scripts compare strings by bytes."),
    Meaningless(Unchecked("lua-replicate-commands").Fixed().Hidden(), "yes", kRemoved),
    Meaningless(Integer("min-io-threads-avoid-copy-reply", 0, INT32_MAX).Hidden(), "7",
                kSharedReplies),
    Meaningless(Integer("min-string-size-avoid-copy-reply", 0, INT32_MAX).Hidden(), "16384",
                kSharedReplies),
    Meaningless(Integer("min-string-size-avoid-copy-reply-threaded", 0, INT32_MAX).Hidden(),
                "65536", kSharedReplies),
    Meaningless(Integer("prefetch-batch-max-size", 0, 128), "16", kPrefetched),
    Missing(Integer("priority-preemptive-poll-interval-us", 0, INT32_MAX), "2000",
            "The cluster bus has its own thread. Replication links take turns with clients, each "
            "of which runs for 1 ms at a time."),
    Meaningless(Choice("propagation-error-behavior", kErrorBehaviors), "ignore",
                "A replica that cannot apply a write performs a full sync."),
    Missing(Unchecked("rdma-bind"), "", kNoRdma),
    Missing(Integer("rdma-completion-vector", -1, 1024).Fixed(), "-1", kNoRdma),
    Missing(Integer("rdma-port", 0, UINT16_MAX), "0", kNoRdma),
    Missing(Integer("rdma-rx-size", 64 << 10, 16 << 20).Fixed(), "1048576", kNoRdma),
    Missing(Flag("repl-disable-tcp-nodelay"), "no", "Writes are sent to replicas without delay."),
    Meaningless(Flag("replica-ignore-disk-write-errors"), "no",
                "A replica never exits because of a disk error; it reports the error in INFO."),
    Meaningless(Flag("replica-lazy-flush"), "yes", kLazyFree),
    Meaningless(Unchecked("req-res-logfile").Fixed().Hidden(), "", kForValkeyTests),
    Meaningless(Choice("sanitize-dump-payload", kSanitizing), "no",
                "RDB files and payloads of RESTORE are always validated completely."),
    Meaningless(Flag("use-exit-on-panic").Hidden(), "no", kForValkeyTests),
    Missing(Integer("watchdog-period", 0, INT32_MAX).Hidden(), "0",
            "There is no software watchdog."),
};

constexpr std::string_view kNoBackupCommand = "There is no BACKUP command; see gossamer-backup.";
constexpr std::string_view kNoTemplates = "Hashes do not share the names of their fields.";
constexpr std::string_view kNoHistograms = "INFO has no histograms of keys.";
constexpr std::string_view kNoIdempotence = "XADD does not detect repeated entries.";
constexpr std::string_view kOtherMigration =
    "It is for CLUSTER MIGRATION of Redis; this server has CLUSTER MIGRATESLOTS of Valkey.";

constexpr auto kInactiveRedisDirectives = [] {
  std::array rows = {
      Missing(Memory("aof-load-corrupt-tail-max-size", 0, INT64_MAX), "0",
              "A corrupt append-only file always prevents the start."),
      Missing(Integer("array-slice-size", 256, 65536), "4096", kNoArrays),
      Missing(Integer("array-sparse-kmax", 0, 256), "10", kNoArrays),
      Missing(Integer("array-sparse-kmin", 0, 256), "5", kNoArrays),
      Missing(Integer("backup-sealed-ttl", 0, INT64_MAX), "0", kNoBackupCommand),
      Missing(Unchecked("backupdirname").Fixed(), "backupdir", kNoBackupCommand),
      Missing(Flag("bitmap-default-roaring"), "no", "Bitmaps are always strings."),
      Missing(Integer("cluster-compatibility-sample-ratio", 0, 100), "0",
              "Commands that would fail in cluster mode are not counted."),
      Meaningless(Memory("cluster-slot-migration-handoff-max-lag-bytes", 0, INT64_MAX), "1048576",
                  kOtherMigration),
      Meaningless(Integer("cluster-slot-migration-max-archived-tasks", 1, INT32_MAX), "32",
                  kOtherMigration),
      Meaningless(Integer("cluster-slot-migration-sync-buffer-drain-timeout", 0, INT64_MAX),
                  "60000", kOtherMigration),
      Meaningless(Integer("cluster-slot-migration-write-pause-timeout", 0, INT64_MAX), "10000",
                  kOtherMigration),
      Missing(Flag("config-rewrite-source-aware").Fixed(), "no",
              "CONFIG REWRITE writes only the main file, and repeats no included value."),
      Meaningless(Integer("hash-max-template-entries", 0, INT64_MAX), "0", kNoTemplates),
      Meaningless(Integer("hash-min-template-entries", 0, INT64_MAX), "0", kNoTemplates),
      Meaningless(Integer("hash-rdb-load-max-template-entries", 0, INT64_MAX), "0", kNoTemplates),
      Meaningless(Integer("hash-rdb-load-min-template-entries", 0, INT64_MAX), "0", kNoTemplates),
      Meaningless(Integer("hash-rdb-load-template-disassembly-threshold", 0, INT64_MAX), "0",
                  kNoTemplates),
      Meaningless(Unchecked("io-threads-client-types").Fixed(), "all", kOwnThreads),
      Missing(Flag("key-memory-histograms"), "no", kNoHistograms),
      Missing(Flag("lazyexpire-nested-arbitrary-keys"), "yes",
              "Transactions and scripts remove expired keys as other commands do."),
      Meaningless(Integer("lookahead", 1, INT32_MAX), "16", kPrefetched),
      Missing(Flag("off-cpu-tracking"), "yes", "Times of commands are not split by their cause."),
      Refused(Unchecked("preload-file").Fixed(), "",
              "Put the data into dir, under the name that dbfilename or appenddirname gives."),
      Meaningless(Integer("repl-compression-max-latency", 0, INT32_MAX), "100",
                  "Writes are sent to replicas without delay."),
      Meaningless(Flag("repl-rdb-channel"), "yes",
                  "dual-channel-replication-enabled selects a second connection for full syncs."),
      Missing(Integer("stream-idmp-duration", 1, 86400), "100", kNoIdempotence),
      Missing(Integer("stream-idmp-maxsize", 1, 10000), "100", kNoIdempotence),
      Missing(Flag("stream-stats"), "no", kNoHistograms),
  };
  for (Directive& row : rows) row = row.Hidden();
  return rows;
}();

}  // namespace

std::span<const Directive> InactiveDirectives() { return kInactiveDirectives; }

std::span<const Directive> InactiveRedisDirectives() { return kInactiveRedisDirectives; }

}  // namespace gossamer::server
