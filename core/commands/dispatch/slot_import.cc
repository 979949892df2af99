#include "core/commands/dispatch/slot_import.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/commands/dispatch/eviction.h"
#include "core/commands/dispatch/unclaimed_imports.h"

namespace gossamer {
namespace {

constexpr std::string_view kCannotSaveClaim = "The target cannot save nodes.conf";
constexpr std::string_view kWithdrawn =
    "The claim was withdrawn because nodes.conf was not saved in time";
constexpr std::string_view kCannotAppend = "The target cannot write its append-only file";

SlotMigration* ImportOf(const DataState& data, const Session& session) {
  return data.migrations.Find([&](const SlotMigration& one) { return one.session == &session; });
}

SlotSet ForeignSlotsWithKeys(const SlotSet& slots, const DataState& data) {
  SlotSet foreign;
  slots.ForEach([&](Slot slot) {
    if (!IsOfMyShard(*data.routing, slot) && KeysOfSlot(data, slot) != 0) foreign.set(slot);
  });
  return foreign;
}

// Valkey ignores CAPA with any arguments. It aborts on an ESTABLISH of slots that have keys.
std::string WithdrawalCommand(const PendingImport& import) {
  std::vector<std::string> words = {"CLUSTER",   "SYNCSLOTS", "CAPA",      "STATE",
                                    "withdrawn", "NAME",      import.name, "SLOTSRANGE"};
  AppendSlotRanges(import.slots, &words);
  return WireCommand(words);
}

// An ImportStep does what is due for one import.
class ImportStep {
 public:
  ImportStep(SlotMigration* import, DataState* data, CommandHost* host)
      : import_(*import), data_(*data), host_(*host), migrations_(data->migrations) {}

  void Run() {
    if (data_.replica) return LeaveToPrimary();
    if (data_.commit.holds() && IsUpToRecord()) return;
    if (const std::string_view why = Obstacle(); !why.empty()) migrations_.Fail(&import_, why);
    if (import_.state == MigrationState::kCleaningUp) {
      Disconnect();
    } else if (import_.state > MigrationState::kWaitingForAck &&
               data_.now.mono >= import_.next_ack) {
      import_.next_ack = data_.now.mono + Seconds(1);
      Say("ACK");
    }
    if (data_.pauses.HoldHistory(data_.now.mono)) return;
    if (import_.state == MigrationState::kCleaningUp) return CleanUp();
    // A new epoch of this node would beat the claim that it has granted to another one.
    const auto granted = [](const SlotMigration& one) {
      return one.state == MigrationState::kGranted;
    };
    if (!data_.commit.enabled() && migrations_.Find(granted) != nullptr) return;
    if (import_.answer_at) Answer();
    if (import_.state == MigrationState::kTakingOver) TakeSlots();
  }

 private:
  void Say(const std::string& word) {
    host_.Push(import_.session, WireCommand({"CLUSTER", "SYNCSLOTS", word}));
  }

  void Disconnect() {
    if (import_.session != nullptr) host_.End(std::exchange(import_.session, nullptr));
  }

  void CleanUp() {
    if (import_.withdrawn && data_.routing->save_overdue) return;
    // A backup can take long, and each attempt looks at all slots.
    if (data_.now.mono < import_.next_cleanup) return;
    import_.next_cleanup = data_.now.mono + Millis(100);
    // Only the process that ran the import knows that no claim has reached the source.
    // A record does not, since ACCEPT-LOSS may have dropped the slots from it.
    const DiscardReason reason =
        import_.inherited() ? DiscardReason::kNone : DiscardReason::kMigration;
    if (DiscardForeignKeys(import_.slots, reason, &data_, &host_)) Finish(MigrationState::kFailed);
  }

  // A replica removes no keys. Its new primary ends the import, or sends a snapshot without it.
  void LeaveToPrimary() {
    if (import_.state == MigrationState::kOnPrimary) return;
    data_.Mark(RarePath::kImportEndedByDemotion);
    Disconnect();
    import_.source = import_.target = import_.message = "";
    migrations_.Enter(&import_, MigrationState::kOnPrimary);
  }

  // With synchronous replication the shard's record may have taken the slots, and then nothing must
  // delete their keys. Returns whether there is nothing else to do.
  bool IsUpToRecord() {
    using enum SlotMigration::Acceptance;
    if (!data_.commit.serving() || import_.acceptance == kProposed) return true;
    if (import_.acceptance == kNone) return false;
    import_.message.clear();
    if (!data_.pauses.HoldHistory(data_.now.mono)) Finish(MigrationState::kSuccess);
    return true;
  }

  // Says why the import cannot go on, or nothing.
  std::string_view Obstacle() {
    if (import_.session == nullptr) return "A failover occurred during slot import, or a restart";
    if (std::exchange(import_.checked, data_.routing) != data_.routing &&
        OwnerOfAll(*data_.routing, import_.slots) != import_.source) {
      return "Slots are no longer owned by source node";
    }
    if (data_.routing->save_overdue) return kCannotSaveClaim;
    // The source deletes its copies of the keys.
    if (!data_.commit.write_refusal.empty()) return data_.commit.write_refusal;
    if (data_.aof.on && !data_.aof.error.empty()) return kCannotAppend;
    if (data_.now.mono >= import_.deadline) return "The slots were not granted in time";
    // A silent replica is disconnected after one timeout, and then the import continues.
    if (import_.answer_at &&
        (data_.now.mono - import_.awaits_since) / 2 > migrations_.options().silence) {
      return "The target's replicas did not catch up in time";
    }
    const Duration silence = data_.now.mono - import_.session->last_command;
    return silence > migrations_.options().silence ? kMigrationSilent : "";
  }

  void Answer() {
    if (migrations_.options().awaits_replicas &&
        CountAcknowledged(data_, *import_.answer_at) < CountAcknowledged(data_, INT64_MIN))
      return;
    if (data_.commit.holds() && data_.commit.committed < *import_.answer_at) return;
    import_.answer_at.reset();
    if (import_.state == MigrationState::kWaitingForPaused) return Say("REQUEST-PAUSE");
    import_.deadline = data_.now.mono + migrations_.options().handover;
    import_.target_term = data_.commit.term;
    if (import_.target_term == 0) return Say("REQUEST-FAILOVER");
    host_.Push(import_.session, WireCommand({"CLUSTER", "SYNCSLOTS", "REQUEST-FAILOVER",
                                             std::to_string(import_.target_term)}));
  }

  void TakeSlots() {
    if (migrations_.options().prevents_takeover) return;
    // The source's latest epoch may still be on its way.
    const std::optional<KnownNode> source = host_.FindNode(import_.source);
    if (source && source->config_epoch < import_.source_epoch) return;
    ClusterCommand command;
    command.words = {"SYNCSLOTS", "TAKE", import_.source};
    AppendSlotRanges(import_.slots, &command.words);
    const CommandReply reply = host_.RunCluster(command, {});
    if (!reply.ok() && reply.text.ends_with(kEpochRequested)) return;
    reply.ok() ? Finish(MigrationState::kSuccess) : migrations_.Fail(&import_, reply.text);
  }

  void Finish(MigrationState end) {
    Disconnect();
    migrations_.Enter(&import_, end);
    std::vector<std::string> words = {"CLUSTER", "SYNCSLOTS", "FINISH", "NAME", import_.name};
    words.insert(words.end(), {"STATE", std::string(MigrationStateName(end))});
    if (!import_.message.empty()) words.insert(words.end(), {"MESSAGE", import_.message});
    data_.log.Append(WireCommand(words));
  }

  SlotMigration& import_;
  DataState& data_;
  CommandHost& host_;
  SlotMigrations& migrations_;
};

}  // namespace

void ReopenWithdrawnImports(const Routing& next, DataState* data) {
  const Routing& old = *data->routing;
  if (!old.unsaved || !next.save_overdue || !next.primary) return;
  SlotSet withdrawn;
  old.unsaved->ForEach([&](Slot slot) {
    if (old.owner[slot] == old.myself && next.owner[slot] != next.myself) withdrawn.set(slot);
  });
  for (const SlotMigrations::Ref& one : std::deque(data->migrations.all())) {
    if (one->exports || one->state != MigrationState::kSuccess) continue;
    PendingImport import{one->name, one->slots};
    import.slots &= withdrawn;
    if (import.slots.empty()) continue;
    withdrawn -= import.slots;
    data->Mark(RarePath::kWithdrawnImportReopened);
    data->log.Append(WithdrawalCommand(import));
    data->migrations.Track(import);
    SlotMigration& reopened = *data->migrations.all().front();
    reopened.source = one->source;
    reopened.target = one->target;
    reopened.withdrawn = true;
    data->migrations.Fail(&reopened, kWithdrawn);
  }
}

bool DiscardForeignKeys(const SlotSet& slots, DiscardReason reason, DataState* data,
                        CommandHost* host) {
  DiscardSlots(ForeignSlotsWithKeys(slots, *data), reason, data, host);
  return ForeignSlotsWithKeys(slots, *data).empty();
}

void BeginImport(Call& call, const PendingImport& import, const std::string& source) {
  DataState& data = call.data;
  // Elements would be added to whatever an old snapshot has left in these slots.
  DiscardForeignKeys(import.slots, DiscardReason::kOperator, &data, &call.host);
  data.log.Append(WireCommand(EstablishWords(import, source)));
  SlotMigration migration;
  migration.name = import.name;
  migration.slots = import.slots;
  migration.source = source;
  migration.target = MyNodeId(*data.routing);
  migration.state = MigrationState::kWaitingForAck;
  migration.session = &call.session;
  data.migrations.Add(std::move(migration));
  call.session.imports_slots = call.session.from_primary = call.session.no_evict = true;
}

std::string ImportRefusal(DataState* data, const Session& session, const Command& command) {
  const SlotMigration* const import = ImportOf(*data, session);
  if (import == nullptr || import->state == MigrationState::kCleaningUp || data->replica) {
    return "ERR the import has ended";
  }
  if (command.name == "select" || command.name == "cluster|syncslots") return "";
  const auto imported = [import](const Key& key) { return import->slots.test(key.slot); };
  // Valkey propagates PFCOUNT, which stores its result in the value.
  const bool writes = command.Has(CommandFlag::kWrite) || command.name == "pfcount";
  if (!writes || data->keys_of_call.empty() || !std::ranges::all_of(data->keys_of_call, imported)) {
    return "ERR expected a write to the slots that are imported";
  }
  // The keys of a withdrawn claim have yet to be deleted, and these would go with them.
  if (data->routing->save_overdue) return "MISCONF " + std::string(kCannotSaveClaim);
  // The source would delete keys that no file has here.
  if (!data->aof.error.empty()) return "MISCONF " + data->aof.error;
  const bool full = data->options.max_memory != 0 && !MakeRoom(data);
  return full && command.Has(CommandFlag::kDenyOom) ? std::string(kOutOfMemory) : "";
}

void OnImportMessage(Call& call) {
  DataState& data = call.data;
  SlotMigration* const import = ImportOf(data, call.session);
  const auto is = [&](std::string_view word, MigrationState state) {
    return IsWord(call.words[2], word) && import->state == state && !import->answer_at;
  };
  const auto ask_replicas = [&](MigrationState next) {
    import->answer_at = data.log.end();
    import->awaits_since = data.now.mono;
    data.acknowledgement_wanted = true;
    data.migrations.Enter(import, next);
  };
  if (is("ack", MigrationState::kWaitingForAck)) {
    data.migrations.Enter(import, MigrationState::kReceiving);
  } else if (IsWord(call.words[2], "ack")) {
    import->acknowledged = data.now.wall;
  } else if (is("snapshot-eof", MigrationState::kReceiving)) {
    // Valkey's changes begin in database 0, whichever its snapshot has ended in.
    call.session.database = {};
    ask_replicas(MigrationState::kWaitingForPaused);
  } else if (is("paused", MigrationState::kWaitingForPaused)) {
    ask_replicas(MigrationState::kRequesting);
  } else if (is("failover-granted", MigrationState::kRequesting)) {
    if (data.commit.enabled()) return data.migrations.Fail(import, kMigrationMixedModes);
    if (!ParseU64(call.words.back(), &import->source_epoch)) import->source_epoch = 0;
    data.migrations.Enter(import, MigrationState::kTakingOver);
  } else if (!IsWord(call.words[2], "capa")) {
    data.migrations.Fail(import, kMigrationOutOfTurn);
  }
}

void OnImportError(DataState* data, const Session& session, std::string_view error) {
  if (SlotMigration* const import = ImportOf(*data, session)) {
    data->migrations.Fail(import, "A command of the source failed: " + std::string(error));
  }
}

void OnImportSessionEnd(DataState* data, const Session& session) {
  if (SlotMigration* const import = ImportOf(*data, session)) {
    import->session = nullptr;
    data->migrations.Fail(
        import, "Connection lost to source; CLUSTER GETSLOTMIGRATIONS there may show the reason");
  }
}

void StepImports(DataState* data, CommandHost* host) {
  for (const SlotMigrations::Ref& one : std::vector(data->migrations.under_way())) {
    if (!one->exports) ImportStep(one.get(), data, host).Run();
  }
  DropRefutedImports(data, host);
}

}  // namespace gossamer
