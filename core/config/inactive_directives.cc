#include "core/config/inactive_directives.h"

#include <array>
#include <string_view>

#include "core/config/directive_rows.h"

namespace gossamer::server {
namespace {

constexpr Directive Inactive(Directive row, Support support, std::string_view fallback,
                             std::string_view reason) {
  row.support = support;
  row.fallback = fallback;
  row.reason = reason;
  return row.Lenient();
}
constexpr Directive Meaningless(Directive row, std::string_view fallback, std::string_view reason) {
  return Inactive(row, Support::kMeaningless, fallback, reason);
}
constexpr Directive Missing(Directive row, std::string_view fallback, std::string_view reason) {
  return Inactive(row, Support::kNotImplemented, fallback, reason);
}
constexpr Directive Unchecked(std::string_view name) {
  return Directive{.name = name}.Arguments(1, SIZE_MAX);
}

constexpr std::string_view kNoFork = "Snapshots are written without a child process.";
constexpr std::string_view kOwnThreads = "I/O threads serve their own clients from start to end.";
constexpr std::string_view kLazyFree = "Large values are always freed in the background.";
constexpr std::string_view kSharedReplies =
    "Strings of 16 KiB or more are always sent without a copy.";
constexpr std::string_view kNoRdma = "There is no RDMA transport.";
constexpr std::string_view kForValkeyTests = "It is for debugging Valkey itself.";
constexpr std::string_view kNoModules = "Modules cannot be loaded.";
constexpr std::string_view kNoArrays = "It is for the array type of Redis 8.8, which is missing.";
constexpr std::string_view kRemoved = "Valkey no longer has it either.";

constexpr std::array<std::string_view, 2> kForkPolicies = {"require-fork", "prefer-forkless"};
constexpr std::array<std::string_view, 3> kModuleAccess = {"no", "local", "yes"};
constexpr std::array<std::string_view, 3> kErrorBehaviors = {"ignore", "panic",
                                                             "panic-on-replicas"};
constexpr std::array<std::string_view, 3> kSanitizing = {"no", "yes", "clients"};

constexpr Directive kInactiveDirectives[] = {
    Meaningless(Flag("activerehashing"), "yes", "The index grows without rehashing."),
    Meaningless(Flag("always-show-logo").Fixed(), "no", "There is no logo."),
    Meaningless(Unchecked("aof-rewrite-cpulist").Fixed(), "", kNoFork),
    Missing(Integer("array-slice-size", 256, 65536).Hidden(), "4096", kNoArrays),
    Missing(Integer("array-sparse-kmax", 0, 256).Hidden(), "10", kNoArrays),
    Missing(Integer("array-sparse-kmin", 0, 256).Hidden(), "5", kNoArrays),
    Meaningless(Unchecked("bgsave-cpulist").Fixed(), "", kNoFork),
    Missing(Unchecked("bio-cpulist").Fixed(), "", "server-cpulist applies to all threads."),
    Meaningless(Flag("crash-memcheck-enabled"), "yes", "A crash report includes no memory test."),
    Meaningless(Unchecked("debug-context").Hidden(), "", kForValkeyTests),
    Meaningless(Flag("dynamic-hz"), "yes", kRemoved),
    Meaningless(Flag("enable-debug-assert").Fixed().Hidden(), "no", kForValkeyTests),
    Missing(Choice("enable-module-command", kModuleAccess).Fixed(), "no", kNoModules),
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
    Meaningless(Integer("prefetch-batch-max-size", 0, 128), "16",
                "The keys of up to 32 pipelined commands are always prefetched."),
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

}  // namespace

std::span<const Directive> InactiveDirectives() { return kInactiveDirectives; }

}  // namespace gossamer::server
