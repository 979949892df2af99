#include "core/storage/append_only_file.h"

#include <algorithm>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "core/base/check.h"
#include "core/base/crc64.h"
#include "core/commands/transfer/aof_replay.h"
#include "core/storage/outdated_aof.h"

namespace gossamer {
namespace {

std::string ShardLine(const LogTerm& term) {
  return std::string(kShardAnnotation) + LogTermText(term) + "\r\n";
}

}  // namespace

AppendOnlyFile::AppendOnlyFile(const StorageOptions& options, DataState* data, Storage* storage)
    : options_(options), data_(*data), storage_(*storage), files_(options, storage) {}

// ---- Start and end ----

absl::StatusOr<std::vector<StartFile>> AppendOnlyFile::FilesToLoad(bool wanted) {
  std::vector<StartFile> files;
  if (wanted) {
    job_.Finish();
    if (absl::Status read = files_.Read(); !read.ok()) return read;
    const AofManifest& manifest = files_.manifest();
    if (manifest.base) files.push_back({files_.PathOf(*manifest.base), StartFile::Kind::kBase});
    for (const AofFile& file : manifest.increments) {
      files.push_back({files_.PathOf(file), StartFile::Kind::kIncrement});
    }
    if (!files.empty()) files.back().last = true;
  }
  if (wanted && !begun_ && !options_.aof_falls_back_to_dump) return files;
  if (!files.empty() && !begun_) {
    const absl::StatusOr<OutdatedAof::Verdict> verdict = OutdatedAof(options_, &storage_).Judge();
    if (!verdict.ok()) return verdict.status();
    outdated_ = *verdict != OutdatedAof::Verdict::kCurrent;
    superseded_ = *verdict == OutdatedAof::Verdict::kSnapshotIsNewer;
    if (superseded_) files.clear();
  }
  if (files.empty()) files.push_back({DumpPath(options_), StartFile::Kind::kDump});
  return files;
}

Snapshot::Options AppendOnlyFile::BaseOptions(bool as_dump) const {
  Snapshot::Options options = DumpOptions(options_, data_);
  options.facts.emplace_back("aof-base", "1");
  options.as_commands = !as_dump;
  if (!data_.log_term.shard.empty()) {
    options.first_line = ShardLine(data_.log_term);
    options.last_line =
        std::string(kPositionAnnotation) + PositionText(PositionOf(data_.log)) + "\r\n";
  }
  if (options_.aof_timestamps) options.stamp_s = data_.now.wall.ms() / 1000;
  return options;
}

absl::Status AppendOnlyFile::WriteEmptyBase(AofManifest* manifest) {
  Snapshot snapshot(&data_.keys, BaseOptions(options_.aof_begins_with_dump));
  while (snapshot.Step(1)) {
  }
  manifest->base = files_.NextBase(options_.aof_begins_with_dump);
  const std::string path = files_.PathOf(*manifest->base);
  return Explained(storage_.WriteAtomically(path, snapshot.Take()), "cannot write " + path);
}

absl::Status AppendOnlyFile::Begin(const StartLoader* loaded) {
  GOSSAMER_CHECK(file_ == nullptr && !rewriting());
  keeps_obsolete_ = options_.aof_keeps_obsolete;
  on_ = options_.append_only;
  data_.aof.on = on_;
  begun_ = true;
  SeparateDumpFromBase(options_, &storage_);
  if (!on_) {
    changes_in_files_ = changes();
    if (options_.aof_falls_back_to_dump) WatchForMissedWrites();
    if (!marker_.empty()) {
      storage_.Warning({DataEventType::kAofOutdated},
                       "The append-only file in " + options_.aof_directory +
                           " was not loaded because of appendonly no; it may have newer data"
                           " (see runbook.md#writes-may-be-missing)");
    }
    return absl::OkStatus();
  }
  if (absl::Status replaced = ReplaceIfOutdated(); !replaced.ok()) return replaced;
  // DEVIATION: Valkey begins with no data where there is only an RDB file. A user who turns the
  // directive on wants to keep what there is.
  const std::string dump = DumpPath(options_);
  const absl::StatusOr<uint64_t> snapshot_bytes =
      files_.empty() && options_.aof_falls_back_to_dump ? storage_.Stat(dump) : 0;
  if (absl::Status found = OkIfMissing(snapshot_bytes.status(), dump); !found.ok()) return found;
  if (snapshot_bytes.value_or(0) != 0) {
    const absl::Status adopted = files_.AdoptBase(dump, files_.NextBase(true));
    if (!adopted.ok()) return Explained(adopted, "cannot adopt " + dump);
    storage_.Notice({DataEventType::kAofCreatedFromSnapshot},
                    "Creating the append-only file from " + dump);
  }
  if (absl::Status opened = OpenLastIncrement(); !opened.ok()) return opened;
  // The last process may have ended during a full sync.
  for (const std::string& path : {SnapshotPath(), SnapshotPath() + ".tmp"}) {
    if (storage_.SizeOf(path)) storage_.Remove(path);
  }
  if (loaded != nullptr && file_bytes_ != 0) checksum_ = loaded->checksum();
  has_unchecked_writes_ = loaded != nullptr && loaded->has_unchecked_writes();
  RemoveObsolete();
  return absl::OkStatus();
}

absl::Status AppendOnlyFile::OpenLastIncrement() {
  AofManifest manifest = files_.manifest();
  // The last process may have ended before it synced them, and new commands must not follow a gap.
  for (size_t i = 0; i + 1 < manifest.increments.size(); ++i) {
    const std::string path = files_.PathOf(manifest.increments[i]);
    const auto file = storage_.Open(path, Storage::Mode::kAppend);
    const absl::Status synced = file.ok() ? (*file)->Sync() : file.status();
    if (!synced.ok()) return Explained(synced, "cannot sync " + path);
  }
  const bool first = manifest.increments.empty();
  if (first) manifest.increments.push_back(files_.NextIncrement());
  if (absl::Status made = files_.MakeDirectory(); !made.ok()) return made;
  if (files_.empty() && options_.aof_always_has_base) {
    if (absl::Status written = WriteEmptyBase(&manifest); !written.ok()) return written;
  }
  const std::string path = files_.PathOf(manifest.increments.back());
  // A file that no manifest names is left of a rewrite that never ended.
  auto file = storage_.Open(path, first ? Storage::Mode::kAppendToEmpty : Storage::Mode::kAppend);
  const absl::Status begun = file.ok() && first ? files_.Replace(manifest) : file.status();
  if (!begun.ok()) return Explained(begun, "cannot create the append-only file");
  // A failed append truncates the file to this size.
  const absl::StatusOr<uint64_t> bytes = storage_.Stat(path);
  if (!bytes.ok()) return Explained(bytes.status(), "cannot read " + path);
  facts_.bytes = *bytes;
  GoOnIn(manifest.increments.back(), *std::move(file), facts_.bytes);
  if (manifest.base) facts_.bytes += storage_.SizeOf(files_.PathOf(*manifest.base)).value_or(0);
  facts_.bytes_at_rewrite = facts_.bytes;
  return absl::OkStatus();
}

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

void AppendOnlyFile::GoOnIn(const AofFile& name, std::shared_ptr<Storage::File> file,
                            uint64_t bytes) {
  GOSSAMER_CHECK(on_ && file != nullptr);
  increment_ = name;
  file_ = std::move(file);
  file_bytes_ = bytes;
  synced_bytes_ = 0;
  checksum_ = {};
  stated_term_ = {};
  due_term_ = data_.log_term;
  data_set_ = data_.data_sets;
  data_.log.Activate();
  data_.log.ForgetDatabase();
  position_ = batch_end_ = data_.log.end();
  data_.aof.left_out.clear();
  data_.aof.added.clear();
  sync_asked_ = position_ - 1;
  preface_.clear();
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
  if (begun.ok()) begun = files_.MakeDirectory();
  if (!begun.ok()) return begun;
  new_base_ = files_.NextBase(true);
  const std::string to = files_.PathOf(new_base_);
  begun =
      base_path == SnapshotPath() ? storage_.Rename(base_path, to) : storage_.Copy(base_path, to);
  if (!begun.ok()) return begun;
  const AofFile increment = files_.NextIncrement();
  auto file = storage_.Open(files_.PathOf(increment), Storage::Mode::kAppendToEmpty);
  begun = file.ok() ? files_.Replace({new_base_, {increment}, {}}) : file.status();
  if (begun.ok()) GoOnIn(increment, *std::move(file), 0);
  return begun;
}

bool AppendOnlyFile::Append(std::string_view bytes) {
  GOSSAMER_CHECK(file_ != nullptr);
  if (!EndAppend(file_->Append(bytes), bytes.size())) return false;
  checksum_.Add(bytes);
  return true;
}

// The log's blocks end within commands, so they are kept or removed together.
bool AppendOnlyFile::AppendStream(int64_t end) {
  GOSSAMER_CHECK(position_ < end && end <= batch_end_ && batch_end_ <= data_.log.end());
  absl::Status written;
  const uint64_t crc = checksum_.crc;
  for (int64_t at = position_; at < end && written.ok();) {
    const std::string_view piece = data_.log.From(at).substr(0, static_cast<size_t>(end - at));
    written = file_->Append(piece);
    checksum_.Add(piece);
    at += std::ssize(piece);
  }
  if (!written.ok()) checksum_.crc = crc;
  if (!EndAppend(written, static_cast<uint64_t>(end - position_))) return false;
  position_ = end;
  // Without a change of the data, the stream has only PINGs.
  if (!checksum_.on && data_.stats.changes != 0) has_unchecked_writes_ = true;
  return true;
}

bool AppendOnlyFile::EndAppend(const absl::Status& written, uint64_t bytes) {
  if (written.ok()) {
    file_bytes_ += bytes;
    facts_.bytes += bytes;
    return true;
  }
  data_.Mark(RarePath::kAofWriteFailed);
  // Neither the next try nor the next start may find a part of this write, and Fail may exit.
  const absl::Status truncated = file_->Truncate(file_bytes_);
  Fail(DataEventType::kAofWriteFailed, "cannot write the append-only file", written);
  if (!truncated.ok()) GiveUpFiles();
  return false;
}

void AppendOnlyFile::Stamp() {
  const int64_t now_s = data_.now.wall.ms() / 1000;
  if (!options_.aof_timestamps || std::exchange(stamped_s_, now_s) == now_s) return;
  preface_ += "#TS:" + std::to_string(now_s) + "\r\n";
}

bool AppendOnlyFile::AppendPosition() {
  if (!position_due_ || !data_.keys.shape().by_slot) return true;
  StoredPosition position = PositionOf(data_.log);
  position.offset = position_;
  const std::string text =
      position.id == stated_id_ ? std::to_string(position_) : PositionText(position);
  if (!Append(std::string(kPositionAnnotation) + text + "\r\n")) return false;
  stated_id_ = position.id;
  position_due_ = false;
  return true;
}

bool AppendOnlyFile::AppendUncommitted() {
  if (!uncommitted_due_) return true;
  const int64_t bytes = batch_end_ - std::min(data_.commit.kept_from, batch_end_);
  uncommitted_due_ = std::cmp_greater(bytes, kAofTailBytes) &&
                     !Append(std::string(kUncommittedAnnotation) + std::to_string(bytes) + "\r\n");
  return !uncommitted_due_;
}

bool AppendOnlyFile::NoteLeftOut(int64_t end) {
  const bool get_ack = data_.keys.shape().by_slot && end - position_ == std::ssize(kGetAck) &&
                       data_.log.Copy(position_, kGetAck.size()) == kGetAck;
  return !get_ack || (AppendPosition() && Append(std::string(kGetAckAnnotation) + "\r\n"));
}

bool AppendOnlyFile::AppendTerm() {
  if (States(due_term_)) return true;
  const std::string line = ShardLine(due_term_);
  if (!AppendChecksum() || !Append(line)) return false;
  stated_term_ = due_term_;
  checksum_ = {.on = !due_term_.shard.empty()};
  checksum_.Add(line);
  return true;
}

bool AppendOnlyFile::AppendChecksum() {
  if (!checksum_.unstated) return true;
  if (!Append(checksum_.SumText() + "\r\n")) return false;
  checksum_.unstated = false;
  return true;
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
  if (!behind() && !retries && (file_ == nullptr || !checksum_.unstated)) return;
  if (!AppendTerm() || !AppendLog()) return;
  // A term follows the writes that it stands for, so that no cut leaves it without them.
  GOSSAMER_CHECK(position_ == data_.log.end());
  due_term_ = data_.log_term;
  if (!AppendTerm() || !AppendChecksum()) return;
  if (!damaged_) data_.aof.error.clear();
  if (options_.append_fsync == AppendFsync::kAlways) SyncNow().IgnoreError();
}

bool AppendOnlyFile::AppendLog() {
  // After an error the file may end within a transaction.
  if (data_.aof.error.empty()) Stamp();
  if (!preface_.empty() && !Append(preface_)) return false;
  preface_.clear();
  // The first position of a file shows whether the one before it was cut.
  if (checksum_.on && stated_id_.empty() && !AppendPosition()) return false;
  while (position_ != data_.log.end()) {
    // A batch that an error has interrupted is finished under its own replication ID. The next one
    // states the present ID, however often the stream has forked in between.
    if (position_ >= batch_end_) {
      batch_end_ = data_.log.end();
      uncommitted_due_ = true;
      position_due_ = position_due_ || stated_id_ != data_.log.id_to_follow();
    }
    auto& left_out = data_.aof.left_out;
    auto& added = data_.aof.added;
    if (!added.empty() && added.front().first == position_) {
      if (!Append(added.front().second)) return false;
      added.pop_front();
      position_due_ = true;
      continue;
    }
    int64_t end = batch_end_;
    if (!left_out.empty()) end = std::min(end, left_out.front().first);
    if (!added.empty()) end = std::min(end, added.front().first);
    if (end == position_) {
      GOSSAMER_CHECK(left_out.front().second >= position_ &&
                     left_out.front().second <= data_.log.end());
      if (!NoteLeftOut(left_out.front().second)) return false;
      position_ = left_out.front().second;
      left_out.pop_front();
      position_due_ = true;
      continue;
    }
    if (!AppendPosition() || !AppendUncommitted() || !AppendStream(end)) return false;
  }
  // Without it the file would seem to lack what it has left out at its end.
  return AppendPosition();
}

// ---- The disk ----

bool AppendOnlyFile::SyncIfAlways() {
  if (options_.append_fsync != AppendFsync::kAlways || file_ == nullptr) return false;
  if (data_.aof.synced < position_) SyncNow().IgnoreError();
  return current() && data_.aof.synced >= position_;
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
  storage_.InBackground([file = file_] { return file->Sync(); },
                        [this, file = file_, position = position_](const absl::Status& synced) {
                          syncing_ = false;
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
