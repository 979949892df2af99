#include "core/commands/state/slot_migrations.h"

#include <iterator>

#include "core/base/enum_names.h"
#include "core/base/quoted_words.h"
#include "core/base/words.h"
#include "core/persistence/command_writer.h"

namespace gossamer {

std::string_view MigrationStateName(MigrationState state) {
  constexpr std::string_view kNames[] = {"connecting",
                                         "reading-auth-response",
                                         "reading-establish-response",
                                         "snapshotting",
                                         "replicating",
                                         "waiting-to-pause",
                                         "failover-paused",
                                         "failover-granted",
                                         "waiting-for-ack",
                                         "receiving-snapshot",
                                         "waiting-for-paused",
                                         "failover-requested",
                                         "failover-granted",
                                         "cleaning-up",
                                         "occurring-on-primary",
                                         "success",
                                         "failed",
                                         "cancelled"};
  static_assert(std::size(kNames) == kCount<MigrationState>);
  return kNames[static_cast<size_t>(state)];
}

std::string SlotMigration::RangesText() const {
  const auto text = [](SlotRange range) {
    return std::to_string(range.first) + "-" + std::to_string(range.last);
  };
  return JoinedOf(slots.Ranges(), text, " ");
}

std::string WireCommand(const std::vector<std::string>& words) {
  CommandWriter writer;
  writer.Plain(words);
  return writer.Take();
}

void SlotMigrations::Add(SlotMigration migration) {
  migration.created = migration.acknowledged = now_.wall;
  const Ref added = std::make_shared<SlotMigration>(std::move(migration));
  all_.push_front(added);
  under_way_.push_back(added);
  Enter(added.get(), added->state);
}

void SlotMigrations::Enter(SlotMigration* migration, MigrationState state) {
  migration->state = state;
  migration->updated = now_.wall;
  if (migration->over()) {
    migration->unsent_bytes = 0;
    migration->checked = nullptr;
    migration->credentials = {};
  }
  // Another node has chosen the name, and perhaps the message.
  std::string& line = news_.emplace_back(migration->exports ? "Export " : "Import ");
  line += QuoteWord(migration->name) + " of slots " + migration->RangesText() + ": ";
  line += MigrationStateName(state);
  if (state == MigrationState::kPaused) {
    line += ", remaining_repl_size is " + std::to_string(migration->unsent_bytes);
  }
  if (!migration->message.empty()) line += ", " + QuoteWord(migration->message);

  std::erase_if(under_way_, [](const Ref& one) { return one->over(); });
  SlotSet hidden;
  pauses_.End(PauseReason::kMigration);
  for (const Ref& one : under_way_) {
    if (!one->exports) {
      hidden |= one->slots;
    } else if (one->state >= MigrationState::kPaused && one->deadline != kNever) {
      pauses_.Set(PauseReason::kMigration, kNever);
    }
  }
  keys_.Hide(hidden);
}

void SlotMigrations::Fail(SlotMigration* migration, std::string_view why) {
  if (migration->over() || migration->state == MigrationState::kCleaningUp) return;
  migration->message = why;
  Enter(migration, migration->exports ? MigrationState::kFailed : MigrationState::kCleaningUp);
}

void SlotMigrations::Track(const PendingImport& import) {
  const auto same = [&](const SlotMigration& one) { return one.name == import.name; };
  // Outside of a cluster keys have no slots.
  if (!keys_.shape().by_slot || Find(same) != nullptr) return;
  std::erase_if(all_, [&](const Ref& one) { return same(*one); });
  SlotMigration migration;
  migration.name = import.name;
  migration.slots = import.slots;
  Add(std::move(migration));
}

void SlotMigrations::OnLoaded(const std::vector<PendingImport>& imports) {
  for (const Ref& one : std::vector(under_way_)) {
    if (one->state != MigrationState::kOnPrimary) continue;
    one->message = "Full resynchronization occurred";
    Enter(one.get(), MigrationState::kFailed);
  }
  for (const PendingImport& import : imports) Track(import);
}

void SlotMigrations::OnFlush(const SlotSet& slots) {
  for (const Ref& one : std::vector(under_way_)) {
    // How these end is for another node to say.
    if (one->state == MigrationState::kOnPrimary || one->state == MigrationState::kGranted)
      continue;
    SlotSet flushed = slots;
    flushed &= one->slots;
    if (!flushed.empty()) Fail(one.get(), "Data was flushed");
  }
}

void SlotMigrations::Trim(size_t most) {
  for (auto at = all_.end(); all_.size() > most && at != all_.begin();) {
    if ((*--at)->over()) at = all_.erase(at);
  }
}

std::vector<PendingImport> SlotMigrations::PendingImports() const {
  std::vector<PendingImport> imports;
  for (const Ref& one : under_way_) {
    if (!one->exports) imports.push_back({one->name, one->slots});
  }
  return imports;
}

}  // namespace gossamer
