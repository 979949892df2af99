#include "sim/scenario/schema/fault_table.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <span>

namespace gossamer::sim {
namespace {

using fault_trait::kCorrupts;
using fault_trait::kCostsCpu;
using fault_trait::kHidden;
using fault_trait::kHitsStoppedNodes;
using fault_trait::kMomentary;
using fault_trait::kNone;
using fault_trait::kPreventsAgreement;

constexpr char kNoVirtualTime[] = "the code of a binary takes no virtual time; use 'pause'";
constexpr char kReliableTcp[] = "a binary uses TCP, which delivers each byte once and unchanged";
constexpr char kNetwork[] = "a simulated network";
constexpr char kDisk[] = "a simulated disk";

#pragma GCC diagnostic push
#pragma GCC diagnostic error "-Wmissing-field-initializers"
constexpr FaultInfo kFaults[] = {
    {.kind = FaultKind::kKill,
     .syntax =
         {.word = "kill",
          .about =
              "the process is killed; its host resets its connections and refuses new ones; it "
              "restarts after `for`",
          .required = "target",
          .optional =
              "for with_disk with_data with_sync_conf restore copy_of address rules torn_write"},
     .category = FaultCategory::kExit,
     .traits = kNone,
     .words = {"killing @", "@ killed"},
     .engines = {ModelSupport::kAlways, "", ""}},
    {.kind = FaultKind::kHostLoss,
     .syntax =
         {.word = "host-loss",
          .about =
              "the machine disappears: packets get no reply and no reset; it returns after `for`",
          .required = "target",
          .optional = "for with_disk with_data with_sync_conf restore copy_of address rules"},
     .category = FaultCategory::kExit,
     .traits = kNone,
     .words = {"losing @", "@ lost"},
     .engines =
         {ModelSupport::kAlways, "",
          "a simulated network: a lost host is silent, the kernel of a killed process answers"}},
    {.kind = FaultKind::kPause,
     .syntax = {.word = "pause",
                .about = "the process stops (SIGSTOP); its kernel still answers",
                .required = "target",
                .optional = "for"},
     .category = FaultCategory::kPause,
     .traits = kNone,
     .words = {"pausing @", "@ paused"},
     .engines = {ModelSupport::kAlways, "", ""}},
    {.kind = FaultKind::kSlow,
     .syntax = {.word = "slow",
                .about = "the process runs `factor` times slower; with cpu none, relative to the "
                         "redis-7 preset",
                .required = "target factor",
                .optional = "for"},
     .category = FaultCategory::kSlowdown,
     .traits = kPreventsAgreement | kHidden | kCostsCpu,
     .words = {"slowing down @", "@ slowed down"},
     .engines = {ModelSupport::kAlways, kNoVirtualTime, "a simulated processor"}},
    {.kind = FaultKind::kShutdown,
     .syntax = {.word = "shutdown",
                .about =
                    "a graceful shutdown: state is saved and connections are closed; the process "
                    "restarts after `for`",
                .required = "target",
                .optional = "for with_disk with_data with_sync_conf restore copy_of address rules "
                            "shutdown_on_sigterm"},
     .category = FaultCategory::kExit,
     .traits = kNone,
     .words = {"shutting down @", "@ shut down"},
     .engines = {ModelSupport::kAlways, "", ""}},
    {.kind = FaultKind::kPartition,
     .syntax = {.word = "partition",
                .about = "all packets are dropped, or only those of the cluster bus",
                .link = true,
                .optional = "direction shape mode for",
                .modes = "default bus"},
     .category = FaultCategory::kPartition,
     .traits = kPreventsAgreement,
     .words = {"cutting off @", "@ cut off"},
     .engines = {ModelSupport::kAlways, "", kNetwork}},
    {.kind = FaultKind::kDelay,
     .syntax = {.word = "delay",
                .about = "messages are delayed",
                .link = true,
                .required = "latency",
                .optional = "jitter burst correlation direction shape for"},
     .category = FaultCategory::kLatency,
     .traits = kPreventsAgreement | kHidden,
     .words = {"network delay", "network delay at @"},
     .engines = {ModelSupport::kAlways, "", kNetwork}},
    {.kind = FaultKind::kLoss,
     .syntax = {.word = "loss",
                .about = "packets are lost, and TCP retransmits them later",
                .link = true,
                .required = "probability",
                .optional = "burst correlation direction shape for"},
     .category = FaultCategory::kPackets,
     .traits = kPreventsAgreement | kHidden,
     .words = {"packet loss", "packet loss at @"},
     .engines = {ModelSupport::kAlways, "", kNetwork}},
    {.kind = FaultKind::kDuplicate,
     .syntax = {.word = "duplicate",
                .about = "messages arrive twice",
                .link = true,
                .required = "probability",
                .optional = "burst correlation direction shape for"},
     .category = FaultCategory::kPackets,
     .traits = kPreventsAgreement,
     .words = {"packet duplication", "packet duplication at @"},
     .engines = {ModelSupport::kAlways, kReliableTcp, kNetwork}},
    {.kind = FaultKind::kCorrupt,
     .syntax = {.word = "corrupt",
                .about = "messages arrive with a flipped bit",
                .link = true,
                .required = "probability",
                .optional = "burst correlation direction shape for"},
     .category = FaultCategory::kPackets,
     .traits = kPreventsAgreement | kHidden | kCorrupts,
     .words = {"packet corruption", "packet corruption at @"},
     .engines = {ModelSupport::kAlways, kReliableTcp, kNetwork}},
    {.kind = FaultKind::kReorder,
     .syntax =
         {.word = "reorder",
          .about =
              "some messages are delayed: those on other connections overtake them, those on the "
              "same connection wait",
          .link = true,
          .required = "probability latency",
          .optional = "burst correlation direction shape for"},
     .category = FaultCategory::kPackets,
     .traits = kPreventsAgreement | kHidden,
     .words = {"packet reordering", "packet reordering at @"},
     .engines = {ModelSupport::kAlways, "", kNetwork}},
    {.kind = FaultKind::kSlice,
     .syntax = {.word = "slice",
                .about = "messages arrive in pieces of `size` bytes, `latency` apart",
                .link = true,
                .required = "size latency",
                .optional = "direction shape for"},
     .category = FaultCategory::kPackets,
     .traits = kPreventsAgreement | kHidden,
     .words = {"packet fragmentation", "packet fragmentation at @"},
     .engines = {ModelSupport::kAlways, "", kNetwork}},
    {.kind = FaultKind::kBandwidth,
     .syntax = {.word = "bandwidth",
                .about = "each link carries at most `rate`",
                .link = true,
                .required = "rate",
                .optional = "direction shape for"},
     .category = FaultCategory::kPackets,
     .traits = kPreventsAgreement | kHidden,
     .words = {"a bandwidth limit", "bandwidth limit at @"},
     .engines = {ModelSupport::kAlways, "", kNetwork}},
    {.kind = FaultKind::kResetConnection,
     .syntax = {.word = "reset-connection", .about = "connections are reset, once", .link = true},
     .category = FaultCategory::kConnections,
     .traits = kMomentary,
     .words = {"resetting connections", "connections of @ reset"},
     .engines = {ModelSupport::kAlways, "", kNetwork}},
    {.kind = FaultKind::kBlackhole,
     .syntax = {.word = "blackhole",
                .about = "connections stay open but deliver nothing, as when a firewall has "
                         "dropped their state",
                .link = true,
                .optional = "direction shape for"},
     .category = FaultCategory::kConnections,
     .traits = kPreventsAgreement | kHidden,
     .words = {"a network black hole", "network black hole at @"},
     .engines = {ModelSupport::kAlways, "", kNetwork}},
    {.kind = FaultKind::kDiskStall,
     .syntax = {.word = "disk-stall",
                .about = "no fsync completes during the fault",
                .required = "target",
                .optional = "for"},
     .category = FaultCategory::kStorage,
     .traits = kPreventsAgreement | kHidden,
     .words = {"a disk stall on @", "disk stall on @"},
     .engines = {ModelSupport::kAlways, "", kDisk}},
    {.kind = FaultKind::kDiskFull,
     .syntax = {.word = "disk-full",
                .about = "every save fails",
                .required = "target",
                .optional = "for"},
     .category = FaultCategory::kStorage,
     .traits = kPreventsAgreement | kHidden,
     .words = {"a full disk on @", "disk full on @"},
     .engines = {ModelSupport::kAlways, "", kDisk}},
    {.kind = FaultKind::kDiskCorrupt,
     .syntax = {.word = "disk-corrupt",
                .about = "the stored state is corrupted, which the next start detects",
                .required = "target"},
     .category = FaultCategory::kFiles,
     .traits = kCorrupts,
     .words = {"disk corruption on @", "disk corruption on @"},
     .engines = {ModelSupport::kAlways, "", kDisk}},
    {.kind = FaultKind::kClockSkew,
     .syntax =
         {.word = "clock-skew",
          .about = "the wall clock jumps by `offset`, or drifts by `drift` per second; with `mode: "
                   "monotonic` the monotonic clock drifts instead, and stops at `drift: -1s`",
          .required = "target",
          .optional = "offset drift mode for",
          .modes = "default monotonic"},
     .category = FaultCategory::kClock,
     .traits = kNone,
     .words = {"clock skew on @", "clock skew on @"},
     .engines = {ModelSupport::kAlways, "", "simulated clocks: all processes share the machine's"}},
    {.kind = FaultKind::kStall,
     .syntax = {.word = "stall",
                .about =
                    "one thread of the process stops while the other one runs; needs a workload",
                .required = "target",
                .optional = "mode for",
                .modes = "data bus reply"},
     .category = FaultCategory::kSlowdown,
     .traits = kPreventsAgreement | kHidden,
     .words = {"a stalled thread on @", "thread stalled on @"},
     .engines = {ModelSupport::kWithWorkload, kNoVirtualTime, "simulated threads"}},
    {.kind = FaultKind::kDiskError,
     .syntax =
         {.word = "disk-error",
          .about =
              "reads, writes and fsyncs, or only those of `mode`, fail with an I/O error; without "
              "`probability`, all of them do",
          .required = "target",
          .optional = "probability mode for",
          .modes = "default read write fsync"},
     .category = FaultCategory::kStorage,
     .traits = kPreventsAgreement | kHidden | kHitsStoppedNodes,
     .words = {"a failing disk on @", "disk errors on @"},
     .engines = {ModelSupport::kAlways, "", kDisk}},
    {.kind = FaultKind::kSyscallError,
     .syntax =
         {.word = "syscall-error",
          .about =
              "system calls fail or write only a part, in the ways that Linux documents for them; "
              "needs --binary",
          .required = "target probability",
          .optional = "for"},
     .category = FaultCategory::kStorage,
     .traits = kPreventsAgreement | kHidden | kHitsStoppedNodes,
     .words = {"system call failure on @", "system call errors on @"},
     .engines = {ModelSupport::kNever, "", "the simulated kernel of --binary"}},
    {.kind = FaultKind::kFileDamage,
     .syntax =
         {.word = "file-damage",
          .about = "at its next start, the node finds `file` deleted, truncated, rolled back, with "
                   "a flipped bit, or swapped for that of the node `copy_of`; needs a workload",
          .required = "target file damage",
          .optional = "copy_of byte"},
     .category = FaultCategory::kFiles,
     .traits = kHitsStoppedNodes,
     .words = {"file damage on @", "files of @ damaged"},
     .engines = {ModelSupport::kWithWorkload, "", kDisk}},
};
#pragma GCC diagnostic pop

constexpr bool IsInOrderOfKinds() {
  for (size_t i = 0; i < std::size(kFaults); ++i) {
    if (kFaults[i].kind != static_cast<FaultKind>(i)) return false;
  }
  return true;
}
static_assert(std::size(kFaults) == kFaultKinds && IsInOrderOfKinds());

constexpr std::array<KindInfo, kFaultKinds> kFaultSyntax = [] {
  std::array<KindInfo, kFaultKinds> syntax;
  std::ranges::transform(kFaults, syntax.begin(), &FaultInfo::syntax);
  return syntax;
}();

}  // namespace

const FaultInfo& FaultInfoOf(FaultKind kind) { return kFaults[static_cast<size_t>(kind)]; }

std::span<const KindInfo> FaultKinds() { return kFaultSyntax; }

}  // namespace gossamer::sim
