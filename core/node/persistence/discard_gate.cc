#include "core/node/persistence/discard_gate.h"

#include "absl/strings/str_cat.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/node/persistence/lost_writes.h"

namespace gossamer::server {
namespace {

constexpr char kSlotsLost[] =
    "This node has keys in slots that belong to another shard, which may not have them";

}  // namespace

DiscardGate::DiscardGate(const ServerConfig& config, DataState* data, DumpSaver* saver,
                         const Environment& env)
    : config_(config), data_(*data), saver_(*saver), env_(env) {}

bool DiscardGate::MayDiscard(DiscardReason reason, bool saved, const Loss& loss) {
  if (saved || !NeedsBackup(reason)) return true;
  if (loss.fork) {
    if (saved_writes_ == std::pair(version(), *loss.fork)) return true;
    auto writes = WritesAfter(data_.log, *loss.fork, data_.keys.databases());
    // Acknowledged writes are kept in a form that does not depend on the new primary's data.
    if (writes && (writes->empty() || !acknowledged_))
      return SaveWrites(loss, *loss.fork, *std::move(writes));
  }
  BeginBackup(loss);
  return false;
}

// With rdb-del-sync-files, the operator wants no data on the disk of a cache.
bool DiscardGate::IsEnabled() const {
  return config_.cluster_enabled && config_.discard_backups > 0 &&
         !(config_.is_cache() && config_.deletes_sync_files && !acknowledged_);
}

// ---- All data ----

bool DiscardGate::ProtectsData() const {
  const bool has_data = data_.keys.size() != 0 || data_.scripting.libraries.function_count() != 0;
  return IsEnabled() && has_data && saved_.version != version();
}

bool DiscardGate::MayReplaceData(DiscardReason reason, const Loss& loss) {
  awaited_writes_.reset();
  acknowledged_ = loss.kind == Loss::Kind::kAcknowledged;
  if (given_up_ && loss.kind > *given_up_) saved_.version.reset();
  // A successor need not have the keys of the lost slots.
  return !lost_slots_ && MayDiscard(reason, !ProtectsData(), loss);
}

bool DiscardGate::HasExportedAll() const {
  SlotSet others = SlotSet::All();
  others -= MigratedSlots();
  return WithKeys(others).empty();
}

// ---- Slots ----

SlotSet DiscardGate::WithKeys(SlotSet slots) const {
  SlotSet(slots).ForEach([&](Slot slot) {
    if (KeysOfSlot(data_, slot) == 0) slots.reset(slot);
  });
  return slots;
}

// The target has all keys of an export once it is granted, and the source keeps those of an import.
// An inherited import may have ended long ago.
SlotSet DiscardGate::MigratedSlots() const {
  SlotSet slots;
  for (const SlotMigrations::Ref& one : data_.migrations.under_way()) {
    if (one->exports ? one->state == MigrationState::kGranted : !one->inherited())
      slots |= one->slots;
  }
  return slots;
}

void DiscardGate::DropSlots(const SlotSet& slots, DiscardReason reason) {
  SlotSet lost = WithKeys(slots);
  lost -= MigratedSlots();
  SlotSet held = lost_slots_.value_or(SlotSet());
  // A backup that is under way may lack the last writes to slots that were served until now.
  SlotSet served = lost;
  served -= held;
  saving_.lost_slots -= served;
  saved_.lost_slots -= served;
  if (!NeedsBackup(reason)) lost = {};
  SlotSet now = slots;
  now -= lost;
  held -= now;
  held |= lost;
  lost_slots_ = held.empty() ? std::nullopt : std::optional(held);
  DeleteKeys(now);
}

void DiscardGate::DropLostSlots() {
  const Routing& routing = *data_.routing;
  SlotSet lost = WithKeys(lost_slots_.value_or(SlotSet()));
  SlotSet importing;
  SlotSet(lost).ForEach([&](Slot slot) {
    if (IsOfMyShard(routing, slot) || (data_.replica && data_.keys.hidden(slot))) {
      lost.reset(slot);
    } else if (routing.importing.contains(slot)) {
      importing.set(slot);
    }
  });
  // An operator is moving these slots back, and old keys must not mix with the new ones.
  if (!data_.replica) DeleteKeys(importing);
  lost -= importing;
  lost_slots_ = lost;
  SlotSet unsaved = lost;
  unsaved -= saved_.lost_slots;
  if (!MayDiscard(DiscardReason::kNone, unsaved.empty(), {.cause = kSlotsLost})) return;
  if (data_.replica) {
    // A replica deletes only what its primary does, or at its promotion.
    data_.departed_slots |= lost;
  } else if (data_.pauses.HoldHistory(data_.now.mono) || !data_.commit.refusal.empty()) {
    // The log has to stay comparable with those of the other members.
    return;
  } else {
    DeleteKeys(lost);
  }
  lost_slots_.reset();
}

void DiscardGate::DeleteKeys(const SlotSet& slots) {
  const uint64_t keys = DropKeysOfSlots(slots, &data_);
  if (keys == 0) return;
  // They count for the save points, as the RDB file still has them.
  data_.stats.changes += keys;
  env_.log.Notice({DataEventType::kForeignKeysDeleted},
                  absl::StrCat("Deleted ", keys, " keys of slots that belong to other nodes"));
}

// ---- Backups ----

bool DiscardGate::SaveWrites(const Loss& loss, int64_t fork, std::string writes) {
  if (writes.empty()) return true;
  const Writes wanted(version(), fork);
  if (writer_ == nullptr) {
    if (data_.now.mono < next_attempt_) return false;
    const std::string path = files_.NewPath(BackupFiles::Kind::kWrites, data_.now.wall);
    end_writes_ = [this, path, loss, wanted](const std::string& error) {
      writer_ = nullptr;
      writes_failed_ = !Conclude(BackupFiles::Kind::kWrites, path, loss, error);
      if (!writes_failed_) saved_writes_ = wanted;
    };
    if (writes.size() > files_.RoomBytes() && !files_.MakeRoom(data_.now.wall)) {
      end_writes_(DumpSaver::kNoRoom);
      return !writes_failed_;
    }
    // The remains of an interrupted save must not match the names of backups.
    writer_ = env_.disk.BeginFile(
        {.path = path, .temporary = DumpPath(config_) + ".tmp-writes", .on_done = end_writes_});
    writer_->Add(std::move(writes));
    writer_->Finish();
  }
  awaited_writes_ = wanted;
  // With a failing disk, each attempt would cost the primary a snapshot.
  return !writes_failed_;
}

bool DiscardGate::AwaitBackup() {
  if (!awaited_writes_) return true;
  if (writer_ != nullptr) end_writes_(writer_->FinishAndWait());
  return saved_writes_ == awaited_writes_;
}

void DiscardGate::BeginBackup(const Loss& loss) {
  if (saver_.running() || data_.snapshot_under_way || data_.now.mono < next_attempt_) return;
  saving_ = {version(), lost_slots_.value_or(SlotSet())};
  const std::string path = files_.NewPath(BackupFiles::Kind::kDataSet, data_.now.wall);
  // Only the save itself tells how large the file is.
  saver_.SaveSeparately(
      {.path = path,
       .is_precaution = loss.kind == Loss::Kind::kPossible,
       .room_bytes = files_.RoomBytes(),
       .on_done = [this, path, loss](const std::string& error) { EndBackup(path, loss, error); }});
}

void DiscardGate::EndBackup(const std::string& path, const Loss& loss, const std::string& error) {
  const bool lacks_room = error == DumpSaver::kNoRoom;
  if (lacks_room && files_.MakeRoom(data_.now.wall)) return;
  if (Conclude(BackupFiles::Kind::kDataSet, path, loss, error)) {
    saved_ = saving_;
    given_up_ = error.empty() ? std::nullopt : std::optional(loss.kind);
  } else if (lacks_room) {
    // Attempts that are bound to fail must not keep the disk busy.
    next_attempt_ = next_attempt_ + (data_.now.mono - saver_.began()) * 4;
  }
}

bool DiscardGate::Conclude(BackupFiles::Kind kind, const std::string& path, const Loss& loss,
                           const std::string& error) {
  const bool is_cache = config_.is_cache() && !acknowledged_;
  const bool gives_up =
      is_cache || (loss.kind == Loss::Kind::kPossible && error == DumpSaver::kNoRoom);
  // Two backups must not get the same name.
  next_attempt_ = data_.now.mono + (error.empty() ? Millis(10) : Seconds(5));
  const bool whole = kind == BackupFiles::Kind::kDataSet;
  std::string outcome = absl::StrCat(whole ? "The dataset was" : "The lost writes were",
                                     " saved to ", path, " (see runbook.md#writes-may-be-missing)");
  if (!error.empty()) {
    outcome = absl::StrCat(
        whole ? "The dataset" : "The lost writes", " could not be saved: ", error,
        !gives_up  ? ". Nothing is discarded until that succeeds, or cluster-discard-backups is 0"
        : is_cache ? ". It is discarded all the same, since persistence is off"
                   : ". It is discarded all the same, since no loss is known",
        " (see runbook.md#data-cannot-be-saved)");
  }
  env_.log.Warning({DataEventType::kReplicaBackupEnded, EventVariant(error.empty(), holds_slots())},
                   std::string(loss.cause) + ". " + outcome);
  if (!error.empty()) return gives_up;
  ++backups_;
  if (whole && loss.kind == Loss::Kind::kPossible) files_.RemoveSurplus(path, data_.now.wall);
  return true;
}

void DiscardGate::RemoveExpired() {
  next_expiry_ = data_.now.mono + Seconds(3600);
  if (IsEnabled()) files_.RemoveExpired(data_.now.wall);
}

}  // namespace gossamer::server
