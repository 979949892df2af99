#include "core/node/persistence/discard_gate.h"

#include <algorithm>
#include <array>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/integer_text.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/storage/snapshot_header.h"

namespace gossamer::server {
namespace {

constexpr char kBackupInfix[] = ".newer-";
constexpr char kSlotsLost[] =
    "This node has keys in slots that belong to another shard, which may not have them";

std::string GlobLiteral(std::string_view text) {
  std::string pattern;
  for (const char c : text) {
    if (c == '*' || c == '?' || c == '[' || c == '\\') pattern += '\\';
    pattern += c;
  }
  return pattern;
}

bool IsMarkedAsBackup(Storage* storage, const std::string& path) {
  std::array<char, 4096> head;
  const auto file = storage->Open(path, Storage::Mode::kRead);
  const size_t bytes = file.ok() ? (*file)->Read(head).value_or(0) : 0;
  return ReadSnapshotHeader({head.data(), bytes}).is_backup;
}

}  // namespace

DiscardGate::DiscardGate(const ServerConfig& config, DataState* data, DumpSaver* saver,
                         const Environment& env)
    : config_(config), data_(*data), saver_(*saver), env_(env) {}

bool DiscardGate::MayDiscard(DiscardReason reason, bool saved, std::string_view cause) {
  if (saved || !NeedsBackup(reason)) return true;
  BeginBackup(cause);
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

bool DiscardGate::MayReplaceData(DiscardReason reason, std::string_view cause, bool acknowledged) {
  acknowledged_ = acknowledged;
  // A successor need not have the keys of the lost slots.
  return !lost_slots_ && MayDiscard(reason, !ProtectsData(), cause);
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
  if (!MayDiscard(DiscardReason::kNone, unsaved.empty(), kSlotsLost)) return;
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

void DiscardGate::BeginBackup(std::string_view cause) {
  if (saver_.running() || data_.snapshot_under_way || data_.now.mono < next_attempt_) return;
  saving_ = {version(), lost_slots_.value_or(SlotSet())};
  const std::string path = absl::StrCat(DumpPath(config_), kBackupInfix, data_.now.wall.ms());
  saver_.SaveSeparately(
      path, [this, path, cause](const std::string& error) { EndBackup(path, cause, error); });
}

void DiscardGate::EndBackup(const std::string& path, std::string_view cause,
                            const std::string& error) {
  const bool gives_up = config_.is_cache() && !acknowledged_;
  if (error.empty() || gives_up) saved_ = saving_;
  // Two backups must not get the same name.
  next_attempt_ = data_.now.mono + (error.empty() ? Millis(10) : Seconds(5));
  std::string outcome =
      "The dataset was saved to " + path + " (see runbook.md#writes-may-be-missing)";
  if (!error.empty()) {
    outcome =
        "The dataset could not be saved: " + error +
        (gives_up ? ". It is discarded all the same, since persistence is off"
                  : ". Nothing is discarded until that succeeds, or cluster-discard-backups is 0") +
        " (see runbook.md#data-cannot-be-saved)";
  }
  env_.log.Warning({DataEventType::kReplicaBackupEnded, EventVariant(error.empty(), holds_slots())},
                   std::string(cause) + ". " + outcome);
  if (!error.empty()) return;
  ++backups_;
  RemoveOldBackups(path);
}

void DiscardGate::RemoveOldBackups(const std::string& newest) {
  const std::string prefix = DumpPath(config_) + kBackupInfix;
  std::vector<std::string> older = env_.disk.reader().Glob(GlobLiteral(prefix) + "*");
  const auto saved_at_ms = [](const std::string& path) {
    return ParseInteger(path.substr(path.rfind(kBackupInfix) + sizeof(kBackupInfix) - 1));
  };
  // A file that an operator has renamed stays. So does one of a release that has promised that.
  std::erase_if(older, [&](const std::string& path) {
    return path == newest || !saved_at_ms(path) || !IsMarkedAsBackup(&env_.disk, path);
  });
  while (config_.discard_backups > 0 && std::ssize(older) >= config_.discard_backups) {
    // The first file of an incident has the most data.
    constexpr Duration kIncident = Seconds(86'400);
    const bool outdated = saved_at_ms(older.front()) < data_.now.wall.ms() - kIncident.ms();
    const auto removed = outdated ? older.begin() : older.end() - 1;
    env_.log.Warning({DataEventType::kOldBackupRemoved},
                     "Removing " + *removed + ", as cluster-discard-backups allows no more files");
    env_.disk.Remove(*removed);
    older.erase(removed);
  }
}

}  // namespace gossamer::server
