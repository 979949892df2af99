// This table says what each fault, action and expectation does and takes.

#include <span>
#include <string_view>
#include <vector>

#include "core/base/strings.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {
namespace {

constexpr KindInfo kFaults[] = {
    {.word = "kill",
     .about = "the process is killed; its host resets its connections and refuses new ones; it "
              "restarts after `for`",
     .required = "target",
     .optional = "for with_disk with_data with_sync_conf restore copy_of address rules"},
    {.word = "host-loss",
     .about = "the machine disappears: packets get no reply and no reset; it returns after `for`",
     .required = "target",
     .optional = "for with_disk with_data with_sync_conf restore copy_of address rules"},
    {.word = "pause",
     .about = "the process stops (SIGSTOP); its kernel still answers",
     .required = "target",
     .optional = "for"},
    {.word = "slow",
     .about =
         "the process runs `factor` times slower; with cpu none, relative to the redis-7 preset",
     .required = "target factor",
     .optional = "for"},
    {.word = "shutdown",
     .about = "a graceful shutdown: state is saved and connections are closed; the process "
              "restarts after `for`",
     .required = "target",
     .optional = "for with_disk with_data with_sync_conf restore copy_of address rules "
                 "shutdown_on_sigterm"},
    {.word = "partition",
     .about = "all packets are dropped, or only those of the cluster bus",
     .link = true,
     .optional = "direction shape mode for",
     .modes = "default bus"},
    {.word = "delay",
     .about = "messages are delayed",
     .link = true,
     .required = "latency",
     .optional = "jitter burst correlation direction shape for"},
    {.word = "loss",
     .about = "packets are lost, and TCP retransmits them later",
     .link = true,
     .required = "probability",
     .optional = "burst correlation direction shape for"},
    {.word = "duplicate",
     .about = "messages arrive twice",
     .link = true,
     .required = "probability",
     .optional = "burst correlation direction shape for"},
    {.word = "corrupt",
     .about = "messages arrive with a flipped bit",
     .link = true,
     .required = "probability",
     .optional = "burst correlation direction shape for"},
    {.word = "reorder",
     .about = "some messages are delayed: those on other connections overtake them, those on the "
              "same connection wait",
     .link = true,
     .required = "probability latency",
     .optional = "burst correlation direction shape for"},
    {.word = "slice",
     .about = "messages arrive in pieces of `size` bytes, `latency` apart",
     .link = true,
     .required = "size latency",
     .optional = "direction shape for"},
    {.word = "bandwidth",
     .about = "each link carries at most `rate`",
     .link = true,
     .required = "rate",
     .optional = "direction shape for"},
    {.word = "reset-connection", .about = "connections are reset, once", .link = true},
    {.word = "blackhole",
     .about =
         "connections stay open but deliver nothing, as when a firewall has dropped their state",
     .link = true,
     .optional = "direction shape for"},
    {.word = "disk-stall",
     .about = "no fsync completes during the fault",
     .required = "target",
     .optional = "for"},
    {.word = "disk-full", .about = "every save fails", .required = "target", .optional = "for"},
    {.word = "disk-corrupt",
     .about = "the stored state is corrupted, which the next start detects",
     .required = "target"},
    {.word = "clock-skew",
     .about = "the wall clock jumps by `offset`, or drifts by `drift` per second; with `mode: "
              "monotonic` the monotonic clock drifts instead, and stops at `drift: -1s`",
     .required = "target",
     .optional = "offset drift mode for",
     .modes = "default monotonic"},
    {.word = "stall",
     .about = "one thread of the process stops while the other one runs; needs a workload",
     .required = "target",
     .optional = "mode for",
     .modes = "data bus reply"},
    {.word = "disk-error",
     .about = "reads, writes and fsyncs, or only those of `mode`, fail with an I/O error; without "
              "`probability`, all of them do",
     .required = "target",
     .optional = "probability mode for",
     .modes = "default read write fsync"},
    {.word = "syscall-error",
     .about = "system calls fail or write only a part, in the ways that Linux documents for them; "
              "needs --binary",
     .required = "target probability",
     .optional = "for"},
};
static_assert(std::size(kFaults) == static_cast<size_t>(FaultKind::kSyscallError) + 1);

constexpr KindInfo kActions[] = {
    {.word = "restart",
     .about = "the process is started again; a running one is killed first",
     .required = "target",
     .optional = "with_disk with_data with_sync_conf restore copy_of address rules"},
    {.word = "failover",
     .about = "CLUSTER FAILOVER on replicas",
     .required = "target",
     .optional = "mode until timeout",
     .modes = "default force takeover"},
    {.word = "meet", .about = "CLUSTER MEET with node `to`", .required = "target to"},
    {.word = "forget",
     .about = "CLUSTER FORGET of node `to`",
     .required = "target to",
     .optional = "until timeout"},
    {.word = "reset",
     .about = "CLUSTER RESET",
     .required = "target",
     .optional = "mode",
     .modes = "soft hard"},
    {.word = "replicate",
     .about = "CLUSTER REPLICATE of node `to`",
     .required = "target to",
     .optional = "until timeout"},
    {.word = "rolling-restart",
     .about = "restarts the nodes one at a time, by default with a failover first for each primary",
     .required = "target",
     .optional = "order failover_first stop shutdown_on_sigterm down with_disk with_data "
                 "with_sync_conf address rules wait_for_sync"},
    {.word = "address-change",
     .about = "the process restarts with its disk under another address",
     .required = "target"},
    {.word = "config-set", .about = "CONFIG SET of cluster-* options", .required = "target config"},
    {.word = "migrate-slots",
     .about = "slots move from the target to node `to`",
     .required = "target to slots",
     .optional = "mode",
     .modes = "default atomic"},
    {.word = "command",
     .about = "a client sends `command`, followed by the ID of node `to` if given; an error reply "
              "is a refusal; needs a workload",
     .required = "target command",
     .optional = "to until timeout"},
    {.word = "add-node",
     .about =
         "a new primary without slots joins with its `replicas`, or a new replica of `to_shard`",
     .optional = "replicas to_shard restore copy_of"},
    {.word = "remove-node",
     .about = "the nodes' slots move to the other primaries; then they are stopped and forgotten",
     .required = "target",
     .optional = "mode reset_first",
     .modes = "default atomic"},
    {.word = "rebalance",
     .about = "slots move until all primaries, also those without slots, have equal shares",
     .optional = "mode",
     .modes = "default atomic"},
    {.word = "wait",
     .about = "the operator waits until a condition holds on the target",
     .required = "target until",
     .optional = "timeout"},
    {.word = "edit-config",
     .about =
         "directives are written to the configuration file, for the next start; needs a workload",
     .required = "target server"},
    {.word = "copy-disk",
     .about = "a snapshot of the node's disk is taken, for a later `restore`; needs a workload",
     .required = "target"},
    {.word = "reconcile",
     .about = "the Helm chart's logic runs until it has nothing left to do; needs a workload",
     .required = "target",
     .optional = "mode timeout",
     .modes = "heal recreate apply retire recover"},
};
static_assert(std::size(kActions) == static_cast<size_t>(ActionKind::kReconcile) + 1);

constexpr KindInfo kExpects[] = {
    {.word = "state",
     .about = "the state holds at `by`, or `within` a time after `after`",
     .optional = "by within after about",
     .modes = "any survivors"},
    {.word = "event",
     .about = "the event happens never, or between min and max times; by default at least once",
     .optional = "never min max about",
     .modes = "any live victims"},
    {.word = "metric", .about = "the quantity is within its bounds", .optional = "min max"},
    {.word = "invariant", .about = "no checker found a violation", .optional = "except"},
    {.word = "output",
     .about = "the application prints the text never, or in min to max lines; by default in at "
              "least one",
     .optional = "never min max"},
};
static_assert(std::size(kExpects) == static_cast<size_t>(ExpectKind::kOutput) + 1);

}  // namespace

std::span<const KindInfo> FaultKinds() { return kFaults; }
std::span<const KindInfo> ActionKinds() { return kActions; }
std::span<const KindInfo> ExpectKinds() { return kExpects; }

std::vector<std::string_view> KeysOf(const KindInfo& kind) {
  std::vector<std::string_view> keys = SplitWords(kind.required);
  if (kind.link) keys.insert(keys.end(), {"target", "between"});
  const std::vector<std::string_view> optional = SplitWords(kind.optional);
  keys.insert(keys.end(), optional.begin(), optional.end());
  return keys;
}

}  // namespace gossamer::sim
