#include "core/node/persistence/dump_saver.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/storage/snapshot_header.h"

namespace gossamer::server {
namespace {

constexpr size_t kStepKeys = 256;
constexpr Duration kAfterFailure = Seconds(5);

}  // namespace

std::string UnfinishedDumpPath(const ServerConfig& config, int64_t process_id) {
  return StoredPath(config, "temp-" + std::to_string(process_id) + ".rdb");
}

DumpSaver::DumpSaver(const ServerConfig& config, DataState* data, AppendOnlyFile* append_only,
                     const Environment& env)
    : config_(config), data_(*data), append_only_(*append_only), env_(env), log_(env.log) {}

void DumpSaver::BeginAt(const std::string& path, std::function<void(const std::string&)> on_done) {
  GOSSAMER_CHECK(!running());
  began_ = data_.now.mono;
  // The remains of an interrupted save must not match dump.rdb.newer-*.
  const std::string suffix = ".tmp-" + std::to_string(env_.process.info().id());
  FileWriter::Options file{.path = path,
                           .temporary = DumpPath(config_) + suffix,
                           .incremental_sync = config_.rdb_incremental_sync,
                           .on_done = std::move(on_done)};
  dump_ = std::make_unique<BackgroundDump>(std::move(file), OptionsFor(path), &data_, &env_.disk,
                                           &env_.clock);
}

// These fields come first, as a start reads only the beginning of the file.
Snapshot::Options DumpSaver::OptionsFor(const std::string& path) const {
  Snapshot::Options options = DumpOptions(config_, data_);
  if (path != DumpPath(config_)) {
    options.facts.emplace(options.facts.begin(), kBackupField,
                          backup_.is_precaution ? kPrecaution : "1");
  } else if (const std::optional<AofMark> mark = append_only_.Mark()) {
    options.facts.emplace(options.facts.begin(), kAofMarkField, mark->Text());
  }
  return options;
}

void DumpSaver::Begin() {
  scheduled_ = false;
  // The file may be replaced before the loop hears of it.
  received_path_.clear();
  changes_at_cut_ = data_.stats.changes;
  BeginAt(DumpPath(config_), [this](const std::string& error) { OnWritten(error); });
  log_.Notice({DataEventType::kSnapshotStarted}, "Background saving started");
}

void DumpSaver::SaveSeparately(Backup backup) {
  backup_ = std::move(backup);
  BeginAt(backup_.path, [this](const std::string& error) { EndBackup(error); });
  dump_->Limit(backup_.room_bytes);
}

void DumpSaver::EndBackup(const std::string& error) {
  // The data are discarded after a success, so the file must have all of them.
  GOSSAMER_CHECK(running() && (!error.empty() || !(dump_->needs_keys() || dump_->too_large())));
  backup_.on_done(error);
  dump_ = nullptr;
}

bool DumpSaver::Step() {
  if (std::exchange(flushed_, false) && data_.savable()) {
    // No client is to wait for keys that came behind the flush.
    scheduled_ = data_.keys.size() != 0 || data_.snapshot_under_way;
    if (!scheduled_) SaveNow();
  }
  if (dump_ == nullptr && scheduled_ && !data_.snapshot_under_way && data_.savable()) Begin();
  if (dump_ == nullptr) return false;
  const bool more = dump_->Step();
  if (dump_->too_large()) EndBackup(kNoRoom);
  return more;
}

void DumpSaver::OnWritten(const std::string& error) {
  GOSSAMER_CHECK(running() && (!error.empty() || !dump_->needs_keys()));
  dump_ = nullptr;
  data_.save.last_ok = error.empty();
  data_.save.last_seconds = (env_.clock.Read().mono - began_).us / 1'000'000;
  if (!error.empty()) {
    failed_at_ = data_.now.mono;
    return log_.Warning(
        {DataEventType::kSnapshotFailed},
        "Background saving error: " + error + " (see runbook.md#data-cannot-be-saved)");
  }
  NoteSaved(changes_at_cut_);
  log_.Notice({DataEventType::kSnapshotFinished}, "Background saving terminated with success");
}

void DumpSaver::NoteSaved(uint64_t changes) {
  ++data_.save.count;
  received_path_.clear();
  data_.save.interrupted = false;
  data_.save.changes_saved = changes;
  data_.last_save_s = env_.clock.Read().wall.ms() / 1000;
}

void DumpSaver::AfterFlush() {
  flushed_ = !config_.save_points.empty();
  if (!flushed_) RemoveReceived();
}

void DumpSaver::RemoveReceived() {
  if (received_path_.empty()) return;
  const std::string path = std::exchange(received_path_, {});
  // An operator may have put another file there.
  if (FileFingerprint(&env_.disk, path) == received_fingerprint_) env_.disk.Remove(path);
}

void DumpSaver::NoteReceived(const std::string& path) {
  received_path_ = path;
  received_fingerprint_ = FileFingerprint(&env_.disk, path);
  data_.save.last_ok = true;
  data_.save.interrupted = false;
  data_.save.changes_saved = data_.stats.changes;
}

void DumpSaver::Cancel() {
  if (dump_ == nullptr || !dump_->needs_keys()) return;
  log_.Warning({DataEventType::kSnapshotAborted},
               "Background saving aborted because the dataset is being flushed or replaced");
  data_.save.interrupted = true;
  dump_ = nullptr;
}

bool DumpSaver::Abort() {
  const bool any = std::exchange(scheduled_, false) || running();
  if (running()) log_.Notice({DataEventType::kSnapshotCancelled}, "Background saving cancelled");
  dump_ = nullptr;
  return any;
}

std::string DumpSaver::WriteNow(Duration delay) {
  append_only_.Flush();
  const std::unique_ptr<FileWriter> writer =
      env_.disk.BeginFile({.path = DumpPath(config_),
                           .temporary = UnfinishedDumpPath(config_, env_.process.info().id()),
                           .incremental_sync = config_.rdb_incremental_sync});
  Snapshot::Options options = OptionsFor(DumpPath(config_));
  options.drain = [&writer](std::string bytes) {
    writer->WaitForRoom();
    writer->Add(std::move(bytes));
  };
  Snapshot snapshot(&data_.keys, options);
  while (!writer->failed() && snapshot.Step(kStepKeys)) {
  }
  writer->Add(snapshot.Take());
  env_.clock.Sleep(delay);
  return writer->FinishAndWait();
}

std::string DumpSaver::SaveNow(Duration delay) {
  // The server may end during a background save. Keys can be in one snapshot at a time only, and
  // both would write the same file.
  dump_ = nullptr;
  std::string failure = WriteNow(delay);
  data_.save.last_ok = failure.empty();
  if (!failure.empty()) {
    log_.Warning({DataEventType::kSaveFailed},
                 "Failed saving the DB: " + failure + " (see runbook.md#data-cannot-be-saved)");
    return failure;
  }
  NoteSaved(data_.stats.changes);
  log_.Notice({DataEventType::kSaveFinished}, "DB saved on disk");
  return "";
}

bool DumpSaver::SaveAtEnd(Duration delay) {
  const bool was_ok = data_.save.last_ok;
  if (SaveNow(delay).empty()) return true;
  data_.save.last_ok = was_ok;
  data_.save.interrupted = true;
  return false;
}

void DumpSaver::CheckSavePoints() {
  if (running() || data_.snapshot_under_way || !data_.savable()) return;
  if (!data_.save.last_ok && data_.now.mono - failed_at_ < kAfterFailure) return;
  const uint64_t changes = data_.stats.changes - data_.save.changes_saved;
  const int64_t age_s = data_.now.wall.ms() / 1000 - data_.last_save_s;
  if (!IsSaveDue(config_.save_points, changes, Seconds(age_s))) return;
  log_.Notice(
      {DataEventType::kSavePointReached},
      std::to_string(changes) + " changes in " + std::to_string(age_s) + " seconds. Saving...");
  Begin();
}

}  // namespace gossamer::server
