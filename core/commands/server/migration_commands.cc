// The commands of atomic slot migration. Tools match the texts of their errors. SOURCE: Valkey 9.1,
// cluster_migrateslots.c clusterCommandMigrateSlots().
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/commands/dispatch/slot_import.h"
#include "core/commands/dispatch/unclaimed_imports.h"
#include "core/commands/table/families.h"

namespace gossamer {
namespace {

// The functions that return a bool have put an error into the reply when it is false.

bool IsMigrationCall(Call& call) {
  // No other code checks the arity of CLUSTER's subcommands.
  if (call.command.Fits(call.words.size())) return InCluster(call);
  WrongArity(call.command, &call.reply);
  return false;
}

bool MayMigrate(Call& call) {
  const Routing& routing = *call.data.routing;
  if (!routing.primary)
    return Reject(call, "ERR Slot migration can only be used on primary nodes.");
  if (!call.data.commit.refusal.empty()) return Reject(call, call.data.commit.refusal);
  if (!routing.importing.empty()) return Reject(call, "ERR Slots are being manually imported");
  return routing.migrating.empty() || Reject(call, "ERR Slots are being manually migrated");
}

// Returns the first slot that is in both.
std::optional<Slot> SharedSlot(SlotSet a, const SlotSet& b) {
  a &= b;
  return a.empty() ? std::nullopt : std::optional(a.Ranges().front().first);
}

// Reads pairs of slots from *at on, up to a word that is no number.
bool ReadSlotRanges(Call& call, size_t* at, SlotSet* slots) {
  const auto text = [](int64_t first, int64_t last) {
    return std::to_string(first) + "-" + std::to_string(last);
  };
  for (; *at < call.words.size(); *at += 2) {
    const std::optional<int64_t> first = ParseInteger(call.words[*at]);
    if (!first) break;
    if (*at + 1 == call.words.size()) return Reject(call, "ERR No end slot for final slot range");
    const int64_t last = ParseInteger(call.words[*at + 1]).value_or(-1);
    if (std::min(*first, last) < 0 || std::max(*first, last) >= kSlots) {
      return Reject(call, "ERR Invalid or out of range slot");
    }
    if (*first > last) {
      return Reject(call, "ERR Start slot number " + std::to_string(*first) +
                              " is greater than end slot number " + std::to_string(last) + ".");
    }
    SlotSet range;
    range.SetRange({static_cast<Slot>(*first), static_cast<Slot>(last)});
    if (const std::optional<Slot> twice = SharedSlot(range, *slots)) {
      const std::vector<SlotRange> before = slots->Ranges();
      const SlotRange other = *std::ranges::lower_bound(before, *twice, {}, &SlotRange::last);
      return Reject(call, "ERR Slot range " + text(*first, last) +
                              " overlaps with previous range " + text(other.first, other.last) +
                              ".");
    }
    *slots |= range;
  }
  return !slots->empty() || Reject(call, "ERR No slot ranges specified");
}

// `otherwise`: the error if they are all another node's.
bool AreOwnedBy(Call& call, const SlotSet& slots, std::string_view node,
                std::string_view otherwise) {
  const Routing& routing = *call.data.routing;
  const std::string_view owner = OwnerOfAll(routing, slots);
  if (!owner.empty()) return owner == node || Reject(call, otherwise);
  std::optional<Slot> unserved;
  slots.ForEach([&](Slot slot) {
    if (!unserved && routing.owner[slot] == Routing::kNobody) unserved = slot;
  });
  if (!unserved) return Reject(call, "ERR Requested slots span multiple shards");
  return Reject(call, "ERR Slot " + std::to_string(*unserved) + " has no node served.");
}

SlotSet SlotsUnderWay(const DataState& data, bool exports) {
  SlotSet slots;
  for (const SlotMigrations::Ref& one : data.migrations.under_way()) {
    if (one->exports == exports) slots |= one->slots;
  }
  return slots;
}

// ---- What operators ask ----

// Reads SLOTSRANGE first last ... NODE id [AUTH user password].
bool ReadExport(Call& call, size_t* at, SlotMigration* one) {
  std::string_view word = call.words[(*at)++];
  // valkey-cli 9.1 sends the end of its C string, too.
  if (word.ends_with('\0')) word.remove_suffix(1);
  if (!IsWord(word, "slotsrange")) return Reject(call, kSyntaxError);
  one->source = MyNodeId(*call.data.routing);
  if (!ReadSlotRanges(call, at, &one->slots) ||
      !AreOwnedBy(call, one->slots, one->source, "ERR Slots are not served by this node.")) {
    return false;
  }
  if (const auto slot = SharedSlot(SlotsUnderWay(call.data, /*exports=*/true), one->slots)) {
    return Reject(call, "ERR I am already migrating slot " + std::to_string(*slot) + ".");
  }
  if (const auto slot = SharedSlot(call.data.commit.released, one->slots)) {
    return Reject(call,
                  "ERR Slot " + std::to_string(*slot) + " has been released to another shard.");
  }
  if (*at + 1 >= call.words.size() || !IsWord(call.words[*at], "node")) {
    return Reject(call, kSyntaxError);
  }
  const std::string& target = one->target = call.words[*at + 1];
  *at += 2;
  if (target.size() != kNameLength) return Reject(call, "ERR Invalid node name: " + target);
  if (!call.host.FindNode(target)) return Reject(call, "ERR Unknown node name: " + target);
  if (target == one->source) return Reject(call, "ERR Target node can not be this node.");
  if (*at == call.words.size() || !IsWord(call.words[*at], "auth")) return true;
  if (*at + 2 >= call.words.size()) return Reject(call, kSyntaxError);
  one->credentials = {std::string(call.words[*at + 1]), std::string(call.words[*at + 2])};
  *at += 3;
  return true;
}

// Only lists the exports, all or none. The host gives each a connection.
void MigrateSlots(Call& call) {
  if (!IsMigrationCall(call) || !MayMigrate(call)) return;
  if (!MayMoveSlots(call.data)) return call.reply.Error(kDataUnchecked);
  std::vector<SlotMigration> exports;
  SlotSet named;
  for (size_t at = 2; at < call.words.size();) {
    SlotMigration& one = exports.emplace_back();
    if (!ReadExport(call, &at, &one)) return;
    if (SharedSlot(named, one.slots))
      return call.reply.Error("ERR Slot ranges in migrations overlap");
    named |= one.slots;
  }
  for (SlotMigration& one : exports) {
    while (one.name.size() < kNameLength) one.name += "0123456789abcdef"[call.data.rng.Below(16)];
    one.exports = true;
    one.state = MigrationState::kConnecting;
    call.data.migrations.Add(std::move(one));
  }
  call.reply.Simple("OK");
}

void CancelSlotMigrations(Call& call) {
  if (!IsMigrationCall(call)) return;
  bool any = false;
  for (const SlotMigrations::Ref& one : std::vector(call.data.migrations.under_way())) {
    if (!one->exports) continue;
    any = one->cancelled = true;
    if (one->state == MigrationState::kGranted) continue;
    call.data.migrations.Enter(one.get(), MigrationState::kCancelled);
  }
  any ? call.reply.Simple("OK") : call.reply.Error("ERR No migrations ongoing");
}

void GetSlotMigrations(Call& call) {
  if (!IsMigrationCall(call)) return;
  const auto text = [&call](std::string_view name, std::string_view value) {
    call.reply.Bulk(name);
    call.reply.Bulk(value);
  };
  const auto number = [&call](std::string_view name, int64_t value) {
    call.reply.Bulk(name);
    call.reply.Integer(value);
  };
  call.reply.Array(call.data.migrations.all().size());
  for (const SlotMigrations::Ref& one : call.data.migrations.all()) {
    call.reply.Map(one->source.empty() ? 10 : 12);
    text("name", one->name);
    text("operation", one->exports ? "EXPORT" : "IMPORT");
    text("slot_ranges", one->RangesText());
    if (!one->source.empty()) {
      text("target_node", one->target);
      text("source_node", one->source);
    }
    number("create_time", one->created.ms() / 1000);
    number("last_update_time", one->updated.ms() / 1000);
    number("last_ack_time", one->acknowledged.ms() / 1000);
    text("state", MigrationStateName(one->state));
    text("message", one->message);
    // No process is forked, so no page is copied.
    number("cow_size", 0);
    number("remaining_repl_size", static_cast<int64_t>(one->unsent_bytes));
  }
}

// ---- What nodes say ----

struct SyncFields {
  std::string name;
  std::string source;
  std::string state;
  std::string message;
  SlotSet slots;
};

// Reads those of ESTABLISH or FINISH, in any order.
bool ReadSyncFields(Call& call, SyncFields* fields) {
  std::map<std::string, std::string*> unread = {{"name", &fields->name},
                                                {"source", &fields->source},
                                                {"state", &fields->state},
                                                {"message", &fields->message}};
  for (size_t at = 3; at < call.words.size();) {
    const std::string word = Lower(call.words[at++]);
    if (word == "slotsrange" && fields->slots.empty()) {
      if (!ReadSlotRanges(call, &at, &fields->slots)) return false;
      continue;
    }
    const auto field = unread.extract(word);
    if (field.empty() || at == call.words.size()) return Reject(call, kSyntaxError);
    *field.mapped() = call.words[at++];
  }
  return fields->name.size() == kNameLength || Reject(call, kSyntaxError);
}

bool MayImport(Call& call, const SyncFields& fields) {
  if (fields.source.size() != kNameLength || fields.slots.empty())
    return Reject(call, kSyntaxError);
  if (call.session.in_exec || call.session.in_script() || call.session.replica) {
    return Reject(call, "ERR An import needs a connection of its own");
  }
  const std::optional<KnownNode> source = call.host.FindNode(fields.source);
  if (!source) return Reject(call, "ERR Target node does not know the source node");
  // If this were left to the handover, Valkey would pause its writes until a timeout.
  if (source->foreign && call.data.commit.enabled())
    return Reject(call, "ERR " + std::string(kMigrationMixedModes));
  if (fields.source == MyNodeId(*call.data.routing)) {
    return Reject(call, "ERR Source node is target node itself");
  }
  if (SharedSlot(SlotsUnderWay(call.data, /*exports=*/false), fields.slots)) {
    return Reject(call,
                  "ERR Slot is already being imported on the target by a different migration");
  }
  if (SharedSlot(call.data.commit.reserved, fields.slots)) {
    return Reject(call, "ERR The last handover of these slots has not ended on the target");
  }
  return AreOwnedBy(call, fields.slots, fields.source,
                    "ERR Target node does not agree about current slot ownership");
}

void EstablishImport(Call& call) {
  SyncFields fields;
  if (!MayMigrate(call) || !ReadSyncFields(call, &fields) || !MayImport(call, fields)) return;
  // Old keys in these slots may be the last copies, which the source need not have.
  if (call.data.pauses.HoldHistory(call.data.now.mono) ||
      !DiscardForeignKeys(fields.slots, DiscardReason::kNone, &call.data, &call.host)) {
    call.session.wait = Session::Wait::kWrites;
    return;
  }
  BeginImport(call, {fields.name, fields.slots}, fields.source);
  call.reply.Simple("OK");
}

// Takes what a primary or a file says of an import. Valkey passes on all that its source says.
void FollowImport(Call& call) {
  // See ReopenWithdrawnImports.
  const bool reopens =
      call.words.size() > 4 && IsWord(call.words[2], "capa") && IsWord(call.words[4], "withdrawn");
  const bool begins = reopens || IsWord(call.words[2], "establish");
  SyncFields fields;
  if ((!begins && !IsWord(call.words[2], "finish")) || !ReadSyncFields(call, &fields)) return;
  SlotMigrations& migrations = call.data.migrations;
  if (begins) {
    call.data.departed_slots -= fields.slots;
    return migrations.Track({fields.name, fields.slots});
  }
  SlotMigration* import = migrations.Find([&fields](const SlotMigration& one) {
    return one.name == fields.name && one.state == MigrationState::kOnPrimary;
  });
  if (import == nullptr) return;
  import->message = fields.message;
  if (!IsWord(fields.state, "success")) return migrations.Enter(import, MigrationState::kFailed);
  // The slots of an import in a file may have moved many times since.
  if (!call.data.loading) NoteUnclaimedImport(import->slots, &call.data, &call.host);
  migrations.Enter(import, MigrationState::kSuccess);
}

void SyncSlots(Call& call) {
  if (!IsMigrationCall(call)) return;
  if (call.session.imports_slots) return OnImportMessage(call);
  if (call.session.from_primary) return FollowImport(call);
  if (IsWord(call.words[2], "establish")) return EstablishImport(call);
  for (const char* word : {"ack", "capa", "failover-granted", "finish", "paused",
                           "request-failover", "request-pause", "snapshot-eof"}) {
    if (!IsWord(call.words[2], word)) continue;
    return call.reply.Error("ERR CLUSTER SYNCSLOTS " + absl::AsciiStrToUpper(word) +
                            " should only be used by slot migration clients");
  }
  call.reply.Error(kSyntaxError);
}

using enum CommandFlag;
using enum Category;

// clang-format off
constexpr Command kMigrationCommands[] = {
    {"cluster|cancelslotmigrations", 2, kAdmin | kStale | kNoAsyncLoading, kNone, "9.0.0",
     CancelSlotMigrations, "Cancels all atomic slot migrations from this node."},
    {"cluster|getslotmigrations", 2, kAdmin | kStale | kNoAsyncLoading, kNone, "9.0.0",
     GetSlotMigrations, "Lists recent atomic slot migrations."},
    {"cluster|migrateslots", -4, kAdmin | kStale | kNoAsyncLoading, kNone, "9.0.0", MigrateSlots,
     "Starts an atomic migration of slots to other nodes."},
    {"cluster|syncslots", -3, kAdmin | kStale | kNoAsyncLoading, kNone, "9.0.0", SyncSlots,
     "Internal command that nodes exchange during an atomic slot migration."},
};
// clang-format on

}  // namespace

std::span<const Command> MigrationCommands() { return kMigrationCommands; }

}  // namespace gossamer
