#include "core/storage/append_only_file.h"

#include <algorithm>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "core/base/check.h"
#include "core/base/crc64.h"
#include "core/commands/transfer/aof_replay.h"

namespace gossamer {

AppendOnlyFile::AppendOnlyFile(const StorageOptions& options, DataState* data, Storage* storage)
    : options_(options), data_(*data), storage_(*storage), files_(options, storage) {}

void AppendOnlyFile::Configure() {
  if (data_.loading) return;
  if (std::exchange(keeps_obsolete_, options_.aof_keeps_obsolete)) RemoveObsolete();
  if (options_.append_only == on_) return;
  Write();
  job_.Finish();
  on_ = data_.aof.on = options_.append_only;
  if (on_) {
    storage_.Notice({DataEventType::kAofEnabled},
                    "The append-only file is enabled; its first rewrite is scheduled");
    return StartAnew();
  }
  if (!anew_) changes_in_files_ = changes();
  WatchForMissedWrites();
  if (file_ != nullptr) SyncInBackground();
  file_ = previous_ = nullptr;
  if (rewriting())
    storage_.Notice({DataEventType::kAofRewriteAborted}, "Background AOF rewrite aborted");
  AbortRewrite();
  facts_.scheduled = anew_ = damaged_ = false;
  data_.aof = {};
}

void AppendOnlyFile::End() {
  job_.Finish();
  AbortRewrite();
  Write();
  job_.Finish();
  if (file_ != nullptr) SyncNow().IgnoreError();
}

// ---- The increment that is written ----

void AppendOnlyFile::GoOnIn(const AofFile& name, std::shared_ptr<Storage::File> file) {
  GOSSAMER_CHECK(on_ && file != nullptr && !data_.has_damaged_files);
  increment_ = name;
  file_ = std::move(file);
  file_bytes_ = synced_bytes_ = 0;
  crc_ = options_.protects_files ? std::optional<uint64_t>(0) : std::nullopt;
  batch_.Clear();
  after_.reset();
  stated_term_ = LogTerm();
  due_term_ = data_.log_term;
  data_set_ = data_.data_sets;
  data_.log.Activate();
  data_.log.ForgetDatabase();
  position_ = batch_end_ = data_.log.end();
  data_.aof.left_out.clear();
  data_.aof.added.clear();
  sync_asked_ = position_ - 1;
  preface_.clear();
  if (data_.keys.shape().by_slot) {
    const std::string label(kHistoryAnnotation);
    if (continues_history_) preface_ = label + HistoryText(data_.log.HistoryAt(position_)) + "\r\n";
    preface_ += label + "\r\n";
  }
  stated_history_.reset();
  stated_id_.clear();
  position_due_ = true;
  // The commands of a replica's primary go on for the database of the last one. One's own begin
  // with a SELECT.
  if (!data_.replica && data_.stream_database == DatabaseId{}) return;
  Stamp();
  const std::string database = std::to_string(data_.stream_database.value);
  preface_ +=
      "*2\r\n$6\r\nSELECT\r\n$" + std::to_string(database.size()) + "\r\n" + database + "\r\n";
}

// The files keep the old data until a rewrite has all of the new ones.
void AppendOnlyFile::StartAnew() {
  GOSSAMER_CHECK(on_);
  if (file_ != nullptr) SyncInBackground();
  file_ = previous_ = nullptr;
  AbortRewrite();
  anew_ = facts_.scheduled = true;
  rewrite_not_before_ = {};
  data_set_ = data_.data_sets;
  if (!data_.Has(Bug::kOldFsyncCounts) || !data_.replica) data_.aof.synced = INT64_MIN;
}

std::string AppendOnlyFile::PathForSnapshot() {
  return on_ && options_.aof_begins_with_dump && files_.Read().ok() ? SnapshotPath() : "";
}

void AppendOnlyFile::ContinueFrom(const std::string& path) {
  const absl::Cleanup remove = [&] {
    if (path == SnapshotPath()) storage_.Remove(path);
  };
  if (!on_) return;
  if (data_.Has(Bug::kAofKeepsOldData) && file_ != nullptr) {
    data_set_ = data_.data_sets;
    position_ = batch_end_ = data_.log.end();
    batch_.Clear();
    return data_.aof.left_out.clear();
  }
  StartAnew();
  if (!options_.aof_begins_with_dump) return;
  if (const absl::Status begun = BeginFilesWith(path); !begun.ok()) {
    return storage_.Warning(
        {DataEventType::kAofBaseRejected},
        "The RDB file of the full sync cannot be the base of the append-only file: " +
            std::string(begun.message()));
  }
  GOSSAMER_CHECK(!rewriting() && position_ == data_.log.end());
  anew_ = damaged_ = has_unchecked_writes_ = facts_.scheduled = false;
  data_.aof.error.clear();
  data_.aof.synced = position_;
  // To scripts that wait for the new files, this is a rewrite like any other.
  ++facts_.rewrites;
  facts_.last_ok = true;
  facts_.failures = 0;
  facts_.bytes = facts_.bytes_at_rewrite = storage_.SizeOf(files_.PathOf(new_base_)).value_or(0);
  RemoveObsolete();
  storage_.Notice({DataEventType::kAofBaseAdopted},
                  "The RDB file of the full sync is the base of the append-only file");
}

absl::Status AppendOnlyFile::BeginFilesWith(const std::string& base_path) {
  job_.Finish();
  absl::Status begun = files_.Read();
  if (begun.ok()) begun = files_.Preparation()();
  if (!begun.ok()) return begun;
  new_base_ = files_.NextBase(true);
  const std::string to = files_.PathOf(new_base_);
  begun =
      base_path == SnapshotPath() ? storage_.Rename(base_path, to) : storage_.Copy(base_path, to);
  if (!begun.ok()) return begun;
  const AofFile increment = files_.NextIncrement();
  auto file = storage_.Open(files_.PathOf(increment), Storage::Mode::kAppendToEmpty);
  begun = file.ok() ? files_.Replace({new_base_, {increment}, {}}) : file.status();
  if (begun.ok()) GoOnIn(increment, *std::move(file));
  return begun;
}

bool AppendOnlyFile::AppendLog() {
  // A reader looks for this in the first bytes of the file, so it is a batch of its own.
  if (after_) batch_.AddComment(kAfterAnnotation, std::exchange(after_, std::nullopt)->Text());
  // A batch that an error has held up is written under its own replication ID. The next one states
  // the present ID, however often the stream has forked in between.
  if (!AppendBatch()) return false;
  AddTerm();
  AddLog();
  // A term follows the writes that it stands for, so that no cut leaves it without them.
  due_term_ = data_.log_term;
  AddTerm();
  return AppendBatch();
}

bool AppendOnlyFile::AppendBatch() {
  GOSSAMER_CHECK(file_ != nullptr && position_ <= batch_end_);
  const absl::StatusOr<uint64_t> bytes = batch_.empty() ? 0 : batch_.AppendTo(file_.get(), &crc_);
  if (bytes.ok()) {
    file_bytes_ += *bytes;
    facts_.bytes += *bytes;
    position_ = batch_end_;
    batch_.Clear();
    return true;
  }
  data_.Mark(RarePath::kAofWriteFailed);
  // Neither the next try nor the next start may find a part of this write, and Fail may exit.
  const absl::Status truncated = file_->Truncate(file_bytes_);
  Fail(DataEventType::kAofWriteFailed, "cannot write the append-only file", bytes.status());
  if (!truncated.ok()) GiveUpFiles();
  return false;
}

void AppendOnlyFile::AddLog() {
  const ReplicationLog& log = data_.log;
  auto& left_out = data_.aof.left_out;
  auto& added = data_.aof.added;
  Stamp();
  batch_.Add(std::exchange(preface_, {}));
  continues_history_ = true;
  // The first position of a file shows whether the one before it was cut.
  if (!due_term_.shard.empty() && stated_id_.empty()) AddPosition();
  // Clients are answered during a slow script, but a batch has only whole transactions.
  const int64_t log_end = log.whole_end();
  if (batch_end_ < log_end && stated_id_ != log.id_to_follow()) position_due_ = true;
  bool has_commands = false;
  while (batch_end_ < log_end) {
    if (!added.empty() && added.front().first == batch_end_) {
      InterruptHistory();
      batch_.Add(added.front().second);
      added.pop_front();
      position_due_ = true;
    } else if (!left_out.empty() && left_out.front().first == batch_end_) {
      const int64_t end = left_out.front().second;
      GOSSAMER_CHECK(end >= batch_end_ && end <= log.end());
      // A replay restores this command of the stream, since it is safe to send again.
      if (data_.keys.shape().by_slot && end - batch_end_ == std::ssize(kGetAck) &&
          log.Copy(batch_end_, kGetAck.size()) == kGetAck) {
        AddPosition();
        batch_.AddComment(kGetAckAnnotation, "");
      } else {
        InterruptHistory();
      }
      batch_end_ = end;
      left_out.pop_front();
      position_due_ = true;
    } else {
      int64_t end = log_end;
      if (!left_out.empty()) end = std::min(end, left_out.front().first);
      if (!added.empty()) end = std::min(end, added.front().first);
      AddPosition();
      if (!std::exchange(has_commands, true)) AddUncommitted();
      batch_.AddRange(std::exchange(batch_end_, end), end);
    }
  }
  // Without it the file would seem to lack what it has left out at its end.
  AddPosition();
}

void AppendOnlyFile::Stamp() {
  const int64_t now_s = data_.now.wall.ms() / 1000;
  if (!options_.aof_timestamps || std::exchange(stamped_s_, now_s) == now_s) return;
  preface_ += "#TS:" + std::to_string(now_s) + "\r\n";
}

void AppendOnlyFile::AddPosition() {
  if (!data_.keys.shape().by_slot) return;
  if (stated_history_ != data_.log.history_begin()) AddHistory();
  if (!std::exchange(position_due_, false)) return;
  StoredPosition position = PositionOf(data_.log);
  position.offset = batch_end_;
  batch_.AddComment(kPositionAnnotation, position.id == stated_id_ ? std::to_string(batch_end_)
                                                                   : PositionText(position));
  stated_id_ = position.id;
}

void AppendOnlyFile::AddHistory() {
  const HistoryChecksum history = data_.log.HistoryAt(batch_end_);
  batch_.AddComment(kHistoryAnnotation, HistoryText(history));
  stated_history_ = history.begin;
}

// The first comment lets a replay verify the commands so far.
void AppendOnlyFile::InterruptHistory() {
  if (!stated_history_) return;
  AddHistory();
  batch_.AddComment(kHistoryAnnotation, "");
  stated_history_.reset();
}

void AppendOnlyFile::AddUncommitted() {
  const int64_t bytes = data_.log.end() - std::min(data_.commit.kept_from, data_.log.end());
  if (std::cmp_greater(bytes, kAofTailBytes))
    batch_.AddComment(kUncommittedAnnotation, std::to_string(bytes));
}

void AppendOnlyFile::AddTerm() {
  if (stated_term_ == due_term_) return;
  batch_.AddComment(kShardAnnotation, LogTermText(due_term_));
  stated_term_ = due_term_;
}

void AppendOnlyFile::Fail(DataEventType type, const std::string& what, const absl::Status& why) {
  const std::string cause(why.message());
  if (std::exchange(data_.aof.error, cause) != cause)
    storage_.Warning({type}, what + ": " + cause + " (see runbook.md#data-cannot-be-saved)");
  // Until the first rewrite has ended, only memory has the data, and an exit would lose them.
  if (options_.append_fsync != AppendFsync::kAlways || anew_) return;
  // No reply may say that the write is safe.
  storage_.Warning({DataEventType::kAofFailureIsFatal},
                   "exiting, because appendfsync always can no longer be honored");
  storage_.Halt();
}

void AppendOnlyFile::GiveUpFiles() {
  data_.Mark(RarePath::kAofAbandoned);
  damaged_ = true;
  StartAnew();
  rewrite_not_before_ = data_.now.mono + Seconds(1);
}

void AppendOnlyFile::Write() {
  if (!marker_.empty() && changes() != changes_in_files_) MarkIfOutdated();
  if (!on_) return;
  if (data_.data_sets != data_set_) StartAnew();
  // Damaged files are never continued.
  GOSSAMER_CHECK(!damaged_ || anew_);
  // An error refuses all writes, so it has to be able to end without one.
  const bool retries = !data_.aof.error.empty() && file_ != nullptr && !damaged_;
  if ((!behind() && !retries) || !AppendLog()) return;
  GOSSAMER_CHECK(position_ >= data_.log.whole_end());
  if (!damaged_) data_.aof.error.clear();
  if (options_.append_fsync == AppendFsync::kAlways) SyncNow().IgnoreError();
}

// ---- The disk ----

bool AppendOnlyFile::SyncIfAlways() {
  if (options_.append_fsync != AppendFsync::kAlways || file_ == nullptr) return false;
  if (data_.aof.synced < position_) SyncNow().IgnoreError();
  return current() && data_.aof.synced >= position_;
}

void AppendOnlyFile::Flush() {
  if (!options_.protects_files) return;
  Write();
  if (file_ != nullptr && synced_bytes_ != file_bytes_) SyncNow().IgnoreError();
}

absl::Status AppendOnlyFile::SyncNow() {
  GOSSAMER_CHECK(file_ != nullptr);
  sync_asked_ = position_;
  absl::Status synced;
  if (previous_ != nullptr) synced = std::exchange(previous_, nullptr)->Sync();
  if (synced.ok()) synced = file_->Sync();
  if (synced.ok()) synced_bytes_ = file_bytes_;
  OnSynced(position_, synced);
  return synced;
}

void AppendOnlyFile::SyncInBackground() {
  GOSSAMER_CHECK(file_ != nullptr);
  sync_asked_ = position_;
  syncing_ = true;
  if (data_.Has(Bug::kFsyncClaimedEarly)) OnSynced(position_, absl::OkStatus());
  storage_.InBackground(
      [file = file_] { return file->Sync(); },
      [this, file = file_, position = position_, bytes = file_bytes_](const absl::Status& synced) {
        syncing_ = false;
        if (synced.ok() && file == file_) synced_bytes_ = std::max(synced_bytes_, bytes);
        const bool counts = file == file_ || file == previous_;
        if (file == previous_) previous_ = nullptr;
        if (on_ && (counts || !synced.ok())) OnSynced(position, synced);
      });
}

void AppendOnlyFile::OnSynced(int64_t position, const absl::Status& synced) {
  if (synced.ok()) {
    if (anew_ || data_set_ != data_.data_sets) return;
    data_.aof.synced = std::max(data_.aof.synced, position);
    GOSSAMER_CHECK(data_.aof.synced <= position_ || data_.Has(Bug::kOldFsyncCounts) ||
                   data_.Has(Bug::kAofKeepsOldData));
    return;
  }
  Fail(DataEventType::kAofSyncFailed, "cannot sync the append-only file", synced);
  // The kernel has dropped what it could not write, and a later sync would not tell of it.
  GiveUpFiles();
}

void AppendOnlyFile::EverySecond() {
  Write();
  const bool rests = options_.no_sync_on_rewrite && (rewriting() || data_.snapshot_under_way);
  if (file_ != nullptr && sync_asked_ < position_ && !rests &&
      options_.append_fsync == AppendFsync::kEverysec) {
    if (syncing_) {
      ++facts_.delayed_syncs;
    } else {
      SyncInBackground();
    }
  }
  if (IsRewriteDue()) facts_.scheduled = true;
}

// ---- Facts ----

absl::StatusOr<uint64_t> AppendOnlyFile::Checksum() const {
  const AofManifest& manifest = files_.manifest();
  std::vector<AofFile> files = manifest.increments;
  if (manifest.base && !files_.PathOf(*manifest.base).ends_with(".rdb"))
    files.push_back(*manifest.base);
  std::string buffer(size_t{256} << 10, '\0');
  uint64_t crc = manifest.base ? storage_.SizeOf(files_.PathOf(*manifest.base)).value_or(0) : 0;
  for (const AofFile& one : files) {
    const auto file = storage_.Open(files_.PathOf(one), Storage::Mode::kRead);
    absl::StatusOr<size_t> got = file.ok() ? (*file)->Read(buffer) : file.status();
    for (; got.ok() && *got != 0; got = (*file)->Read(buffer))
      crc = Crc64(crc, {buffer.data(), *got});
    if (!got.ok()) return got.status();
  }
  return crc;
}

AofFacts AppendOnlyFile::Facts() const {
  AofFacts facts = facts_;
  facts.rewriting = rewriting();
  facts.syncing = syncing_;
  if (facts.rewriting) facts.current_seconds = (data_.now.mono - rewrite_began_).us / 1'000'000;
  return facts;
}

std::string AppendOnlyFile::CheckInvariants() const {
  const AofState& aof = data_.aof;
  if (aof.on != on_) return "commands are wrong about whether the append-only file is on";
  if (!on_) return file_ == nullptr ? "" : "the append-only file is open although it is off";
  if (!anew_ && file_ == nullptr) return "the append-only file is on but not open";
  if (anew_ && !facts_.scheduled && !rewriting()) {
    return "the append-only file is outdated, and no rewrite is scheduled";
  }
  if (damaged_ && (!anew_ || aof.error.empty()))
    return "a damaged append-only file is still trusted";
  // The next Write notices that the data were replaced.
  if (file_ == nullptr || data_set_ != data_.data_sets) return "";
  if (!data_.log.active() || position_ < data_.log.begin() || position_ > data_.log.end()) {
    return "the position of the append-only file is outside the replication log";
  }
  if (aof.synced > position_) return "more of the append-only file is synced than written";
  if ((!aof.left_out.empty() && aof.left_out.front().first < position_) ||
      (!aof.added.empty() && aof.added.front().first < position_)) {
    return "the append-only file has passed a command that it had to add or to leave out";
  }
  return "";
}

}  // namespace gossamer
