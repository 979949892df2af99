// The commands of the cluster. What they change and answer is the cluster core's; here they learn
// of the keys. SOURCE: Valkey 9.1, cluster.c clusterCommand().
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/cluster/protocol/saves.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/commands/dispatch/dispatch.h"
#include "core/commands/dispatch/unclaimed_imports.h"
#include "core/commands/table/families.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

void WriteReply(const CommandReply& value, ReplyWriter* w) {
  switch (value.kind) {
    case CommandReply::Kind::kSimple:
      return w->Simple(value.text);
    case CommandReply::Kind::kError:
      return w->Error(value.text);
    case CommandReply::Kind::kInteger:
      return w->Integer(value.integer);
    case CommandReply::Kind::kBulk:
      return w->Bulk(value.text);
    case CommandReply::Kind::kVerbatim:
      return w->Verbatim(value.text);
    case CommandReply::Kind::kNull:
      return w->Null();
    case CommandReply::Kind::kArray:
      w->Array(value.items.size());
      break;
    case CommandReply::Kind::kMap:
      w->Map(value.items.size() / 2);
      break;
  }
  for (const CommandReply& item : value.items) WriteReply(item, w);
}

// Counts the keys in the slots that the words name, by rising slot. Words that are no slots are
// the cluster core's to refuse. COUNTKEYSINSLOT is about the client's database, all others about
// every one.
std::vector<SlotKeys> CountKeys(const Call& call) {
  const bool asks = IsWord(call.words[1], "countkeysinslot");
  std::vector<SlotKeys> counts;
  for (const std::string_view word : call.words.subspan(std::min<size_t>(2, call.words.size()))) {
    const std::optional<int64_t> slot = ParseInteger(word);
    if (!slot || *slot < 0 || *slot >= static_cast<int64_t>(kSlots)) continue;
    const auto named = static_cast<Slot>(*slot);
    const uint64_t keys = asks ? call.data.keys.size_of_slot(call.session.database, named)
                               : KeysOfSlot(call.data, named);
    if (keys != 0) counts.push_back({static_cast<Slot>(*slot), keys});
  }
  std::sort(counts.begin(), counts.end(),
            [](const SlotKeys& a, const SlotKeys& b) { return a.slot < b.slot; });
  counts.erase(std::unique(counts.begin(), counts.end(),
                           [](const SlotKeys& a, const SlotKeys& b) { return a.slot == b.slot; }),
               counts.end());
  return counts;
}

void WriteKeysInSlot(Call& call) {
  const auto slot = static_cast<Slot>(*ParseInteger(call.words[2]));
  const auto most = static_cast<uint64_t>(*ParseInteger(call.words[3]));
  const uint64_t there = call.data.keys.size_of_slot(call.session.database, slot);
  uint64_t left = std::min(most, there);
  call.reply.Array(left);
  uint64_t position = 0;
  while (left > 0) {
    position = call.data.keys.ScanSlot(call.session.database, slot, position, left,
                                       [&](const Entry* entry) {
                                         if (left == 0) return;
                                         --left;
                                         call.reply.Bulk(entry->key());
                                       });
  }
}

constexpr Duration kViewAge = Millis(100);

// Returns the name under which the reply may be kept, or nothing.
std::string ViewName(const Call& call) {
  const bool view =
      call.words.size() == 2 && (IsWord(call.words[1], "nodes") || IsWord(call.words[1], "slots") ||
                                 IsWord(call.words[1], "shards"));
  if (!view) return "";
  return Lower(call.words[1]) + (call.reply.resp3() ? " 3" : " 2") +
         (call.session.ipv6 ? " ipv6" : "") + (call.session.tls ? " tls" : "");
}

ClusterCommand CommandOf(const Call& call) {
  ClusterCommand command;
  command.words.assign(call.words.begin() + 1, call.words.end());
  command.tls_client = call.session.tls;
  command.ipv6_client = call.session.ipv6;
  command.from_primary = call.session.from_primary;
  return command;
}

// Returns how long SETSLOT waits for replicas: TIMEOUT says it, which the cluster core has checked.
int64_t SetSlotTimeoutMs(const Call& call) {
  constexpr int64_t kUsualMs = 2000;
  int64_t ms = kUsualMs;
  for (size_t i = 4; i + 1 < call.words.size(); ++i) {
    if (IsWord(call.words[i], "timeout")) ms = ParseInteger(call.words[i + 1]).value_or(kUsualMs);
  }
  return ms;
}

// Has the replicas obey SETSLOT before this node does, so that its successor knows who has
// the slot. Returns true when the command waits for them, or has failed for lack of them. In a
// transaction or a script it is only sent to them. SOURCE: Valkey 9.2, cluster_legacy.c
// clusterCommandSetSlot().
bool LacksReplicas(Call& call) {
  constexpr uint32_t kFirstToObey = 0x70300;
  Session& s = call.session;
  if (!IsWord(call.words[1], "setslot")) return false;
  const bool resumed = std::exchange(s.resumed, false);
  if (s.from_primary || call.data.replica) return false;
  if (resumed && !s.in_exec) {
    if (HasCopies(call.data, s)) return false;
    call.reply.Error(kNoGoodReplicas);
    return true;
  }
  const auto able =
      std::ranges::count_if(call.data.followers, [&call](const ConnectedReplica& one) {
        // DEVIATION: Valkey waits for a dead replica until repl-timeout, even if it has been
        // removed.
        const bool removed = call.data.now.mono - one.acknowledged_at > Seconds(2) &&
                             !one.node_id.empty() && !call.host.FindNode(one.node_id);
        return one.online && one.version >= kFirstToObey && !removed;
      });
  if (able == 0) return false;
  // While writes are paused the stream must not go on.
  if (s.in_exec && call.data.writes_paused()) {
    call.reply.Error("TRYAGAIN SETSLOT cannot wait in a transaction or script for paused writes");
    return true;
  }
  if (WaitsForWrites(&call.data, &s)) return true;
  ClusterCommand command = CommandOf(call);
  command.only_checks = true;
  if (!call.host.RunCluster(command, CountKeys(call)).ok()) return false;
  // Otherwise the log would hold the command back, and its offset would be unknown.
  if (s.in_exec) call.data.log.OpenTransaction();
  call.data.log.Append(s.database.value, call.words);
  call.data.aof.LeaveOut(call.data.log.end(), WireBytes(call.words));
  if (s.in_exec) return false;
  s.wait_offset = call.data.log.end();
  s.wait_replicas = able;
  s.wait_disk.reset();
  BeginWait(call, Session::Wait::kCopies, SetSlotTimeoutMs(call));
  return true;
}

void RunCluster(Call& call, ReplyWriter* w) {
  const ClusterCommand command = CommandOf(call);
  const CommandReply reply = call.host.RunCluster(command, CountKeys(call));
  // Only the data side knows the names of keys.
  if (reply.ok() && IsWord(call.words[1], "getkeysinslot")) return WriteKeysInSlot(call);
  WriteReply(reply, w);
}

// Says whether the command is a step of moving one of this node's slots key by key.
bool MovesOwnSlot(const Call& call) {
  if (call.words.size() < 3 || call.data.replica) return false;
  const std::string_view name = call.words[1];
  const bool moves =
      IsWord(name, "setslot") || IsWord(name, "getkeysinslot") || IsWord(name, "countkeysinslot");
  const int64_t slot = moves ? ParseInteger(call.words[2]).value_or(-1) : -1;
  const Routing& routing = *call.data.routing;
  return slot >= 0 && slot < int64_t{kSlots} &&
         routing.owner[static_cast<Slot>(slot)] == routing.myself;
}

// The reply to SETSLOT NODE has the operator take the slot from its source. A target that restarts
// claims it again only if it has saved that it was importing it. Returns true when the command
// waits for that, or has failed.
bool LacksSavedImport(Call& call) {
  const Routing& routing = *call.data.routing;
  if (!routing.unsaved || call.session.from_primary || call.session.resumed ||
      call.words.size() < 5 || !IsWord(call.words[1], "setslot") ||
      !IsWord(call.words[3], "node")) {
    return false;
  }
  const int64_t number = ParseInteger(call.words[2]).value_or(-1);
  if (number < 0 || number >= kSlots) return false;
  const auto slot = static_cast<Slot>(number);
  if (!routing.importing.contains(slot) || !routing.unsaved->test(slot)) return false;
  if (routing.save_overdue || call.session.in_exec) {
    call.reply.Error(kImportNotSaved);
    return true;
  }
  call.session.wait = Session::Wait::kWrites;
  call.session.awaits_claim = true;
  return true;
}

// Before SETSLOT IMPORTING, discards the keys that an unclaimed import has left in the slot.
void PrepareImportingSlot(Call& call) {
  if (call.data.unclaimed_imports.empty() || call.session.from_primary || call.words.size() < 5 ||
      !IsWord(call.words[1], "setslot") || !IsWord(call.words[3], "importing")) {
    return;
  }
  // A command that is refused, such as one with a mistyped node ID, must delete nothing.
  ClusterCommand command = CommandOf(call);
  command.only_checks = true;
  if (!call.host.RunCluster(command, CountKeys(call)).ok()) return;
  const int64_t slot = ParseInteger(call.words[2]).value_or(-1);
  if (slot >= 0 && slot < kSlots)
    DiscardUnclaimedImport(static_cast<Slot>(slot), &call.data, &call.host);
}

void Cluster(Call& call) {
  if (!InCluster(call)) return;
  // The cluster member starts when the data is loaded.
  if (call.data.loading && !call.session.from_primary) return call.reply.Error(kLoadingError);
  if (!MayMoveSlots(call.data) && MovesOwnSlot(call)) return call.reply.Error(kDataUnchecked);
  DataState& data = call.data;
  const std::vector<SlotMigrations::Ref>& moving = data.migrations.under_way();
  // What the replicas have obeyed already is not refused any more.
  if (!moving.empty() && !data.replica && !call.session.resumed &&
      IsWord(call.words[1], "setslot")) {
    return call.reply.Error(moving[0]->exports ? "ERR Slot export in progress."
                                               : "ERR Slot import in progress.");
  }
  PrepareImportingSlot(call);
  if (LacksSavedImport(call) || LacksReplicas(call)) return;
  // What a client changed it sees at once.
  if (call.command.Has(CommandFlag::kAdmin)) data.cluster_views.clear();
  const std::string name = ViewName(call);
  if (name.empty()) return RunCluster(call, &call.reply);
  ClusterView& view = data.cluster_views[name];
  if (view.routing != data.routing || data.now.mono - view.made_at >= kViewAge) {
    view = {data.now.mono, data.routing, ""};
    ReplyWriter writer(call.reply.resp3() ? 3 : 2, &view.reply);
    RunCluster(call, &writer);
  }
  call.reply.Raw(view.reply);
}

// CLUSTER FLUSHSLOT slot [ASYNC|SYNC]. Replicas before Valkey 9.0 do not know it, so they are told
// of each key.
void FlushSlots(Call& call, const SlotSet& slots) {
  call.data.migrations.OnFlush(slots);
  const uint64_t keys = DropKeysOfSlots(slots, &call.data);
  call.logged = true;
  Changed(call, keys);
  call.reply.Simple("OK");
}

void FlushSlot(Call& call) {
  if (!InCluster(call)) return;
  // No other code checks the arity of CLUSTER's subcommands.
  if (!call.command.Fits(call.words.size())) return WrongArity(call.command, &call.reply);
  const std::optional<int64_t> slot = ParseInteger(call.words[2]);
  if (!slot || *slot < 0 || *slot >= kSlots) {
    return call.reply.Error("ERR Invalid or out of range slot");
  }
  const bool known =
      call.words.size() == 3 ||
      (call.words.size() == 4 && (IsWord(call.words[3], "async") || IsWord(call.words[3], "sync")));
  if (!known) return call.reply.Error(kSyntaxError);
  SlotSet flushed;
  flushed.set(static_cast<Slot>(*slot));
  FlushSlots(call, flushed);
}

void Asking(Call& call) {
  if (!InCluster(call)) return;
  call.session.asking = true;
  call.reply.Simple("OK");
}

void ReadOnly(Call& call) {
  call.session.readonly = true;
  call.reply.Simple("OK");
}

void ReadWrite(Call& call) {
  call.session.readonly = false;
  call.reply.Simple("OK");
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kClusterCommands[] = {
    {"asking", 1, kFast, kConnection, "3.0.0", Asking,
     "Lets the next command use an importing slot."},
    {"cluster", -2, kNoFlags, kNone, "3.0.0", Cluster, "Inspects and manages the cluster."},
    {"cluster|addslots", -3, kAdmin | kStale | kNoAsyncLoading, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|addslotsrange", -4, kAdmin | kStale | kNoAsyncLoading, kNone, "7.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|bumpepoch", 2, kAdmin | kStale | kNoAsyncLoading, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP.", {}, "", "nondeterministic_output"},
    {"cluster|canremove", 3, kAdmin | kNoScript | kStale | kNoAsyncLoading, kNone, "9.1.0", Cluster,
     "See CLUSTER HELP.", {}, "", "nondeterministic_output"},
    {"cluster|count-failure-reports", 3, kAdmin | kStale, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP.", {}, "", "nondeterministic_output"},
    {"cluster|countkeysinslot", 3, kStale, kNone, "3.0.0", Cluster, "See CLUSTER HELP."},
    {"cluster|delslots", -3, kAdmin | kStale | kNoAsyncLoading, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|delslotsrange", -4, kAdmin | kStale | kNoAsyncLoading, kNone, "7.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|explain", -2, kAdmin | kStale, kNone, "9.1.0", Cluster, "See CLUSTER HELP.", {}, "", "nondeterministic_output"},
    {"cluster|failover", -2, kAdmin | kStale | kNoAsyncLoading, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|flushslot", -3, kWrite | kAdmin | kNoAsyncLoading, kKeyspace, "9.0.0", FlushSlot,
     "Removes the keys of a slot."},
    {"cluster|flushslots", 2, kAdmin | kStale | kNoAsyncLoading, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|forget", 3, kAdmin | kStale | kNoAsyncLoading, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|getkeysinslot", 4, kStale, kNone, "3.0.0", Cluster, "See CLUSTER HELP.", {}, "",
     "nondeterministic_output"},
    {"cluster|help", 2, kLoading | kStale, kNone, "5.0.0", Cluster, "See CLUSTER HELP."},
    {"cluster|info", 2, kLoading | kStale, kNone, "3.0.0", Cluster, "See CLUSTER HELP.", {}, "",
     "nondeterministic_output"},
    {"cluster|keyslot", 3, kStale, kNone, "3.0.0", Cluster, "See CLUSTER HELP."},
    {"cluster|links", 2, kStale, kNone, "7.0.0", Cluster, "See CLUSTER HELP.", {}, "",
     "nondeterministic_output"},
    {"cluster|meet", -4, kAdmin | kStale | kNoAsyncLoading, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|myid", 2, kLoading | kStale, kNone, "3.0.0", Cluster, "See CLUSTER HELP."},
    {"cluster|myshardid", 2, kLoading | kStale, kNone, "7.2.0", Cluster, "See CLUSTER HELP.", {},
     "", "nondeterministic_output"},
    {"cluster|nodes", 2, kLoading | kStale, kNone, "3.0.0", Cluster, "See CLUSTER HELP.", {}, "",
     "nondeterministic_output"},
    {"cluster|replicas", 3, kAdmin | kStale, kNone, "5.0.0", Cluster, "See CLUSTER HELP.", {}, "",
     "nondeterministic_output"},
    {"cluster|replicate", -3, kAdmin | kNoScript | kStale | kNoAsyncLoading, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|reset", -2, kAdmin | kNoScript | kStale, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|saveconfig", 2, kAdmin | kStale | kNoAsyncLoading, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|set-config-epoch", 3, kAdmin | kStale | kNoAsyncLoading, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|setslot", -4, kAdmin | kStale | kNoAsyncLoading, kNone, "3.0.0", Cluster,
     "See CLUSTER HELP."},
    {"cluster|shards", 2, kLoading | kStale, kNone, "7.0.0", Cluster, "See CLUSTER HELP.", {}, "",
     "nondeterministic_output"},
    {"cluster|slaves", 3, kAdmin | kStale, kNone, "3.0.0", Cluster, "See CLUSTER HELP.", {}, "",
     "nondeterministic_output"},
    {"cluster|slots", 2, kLoading | kStale, kNone, "3.0.0", Cluster, "See CLUSTER HELP.", {}, "",
     "nondeterministic_output"},
    {"cluster|sync", 3, kAdmin | kNoScript | kStale | kNoAsyncLoading, kNone, "9.1.0", Cluster,
     "See CLUSTER HELP."},
    {"readonly", 1, kLoading | kStale | kFast, kConnection, "3.0.0", ReadOnly,
     "Allows reads from a replica on this connection."},
    {"readwrite", 1, kLoading | kStale | kFast, kConnection, "3.0.0", ReadWrite, "Disallows reads from a replica on this connection."},
};
// clang-format on

}  // namespace

std::span<const Command> ClusterCommands() { return kClusterCommands; }

}  // namespace gossamer
