// The rewrites of an AppendOnlyFile.
//
// Commands go to the old increment until the manifest on disk names the new one. The snapshot
// begins at that change, and the old increment is synced after it. A power loss in between can
// leave a gap, which kAfterAnnotation reveals.

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/storage/append_only_file.h"

namespace gossamer {
namespace {

// Returns how long the next rewrite waits after so many that failed in a row.
Duration DelayAfter(uint64_t failures) {
  constexpr uint64_t kSoon = 3;
  constexpr uint64_t kMaxDoublings = 6;
  if (failures <= kSoon) return Seconds(5);
  return Seconds(60) * (int64_t{1} << std::min(failures - kSoon - 1, kMaxDoublings));
}

}  // namespace

// What a step of a rewrite does in the background, in this order and up to the first error.
struct AppendOnlyFile::FileChange {
  absl::Status Run(Storage* storage) {
    for (const auto& file : to_sync) {
      if (file != nullptr && synced.ok()) synced = file->Sync();
    }
    if (!synced.ok()) return synced;
    if (absl::Status made = prepare ? prepare() : absl::OkStatus(); !made.ok()) return made;
    if (!to_create.empty()) {
      auto file = storage->Open(to_create, Storage::Mode::kAppendToEmpty);
      if (!file.ok()) return file.status();
      created = *std::move(file);
    }
    if (!manifest) return absl::OkStatus();
    manifest->Write(storage);
    if (manifest->status.ok() && removes_obsolete) RemoveObsolete(storage);
    return manifest->status;
  }
  // What cannot be removed stays in the manifest, for a later attempt.
  void RemoveObsolete(Storage* storage) {
    if (!manifest || manifest->next.obsolete.empty()) return;
    AofFiles::Change shorter = *manifest;
    for (const AofFile& file : shorter.next.obsolete)
      storage->Remove(shorter.directory + file.name);
    shorter.Write(storage);
    if (!shorter.in_force) return;
    manifest->next = shorter.next;
    manifest->in_force = true;
  }

  std::vector<std::shared_ptr<Storage::File>> to_sync;
  Storage::Job prepare;
  std::string to_create;
  std::optional<AofFiles::Change> manifest;
  bool removes_obsolete = false;

  absl::Status synced;
  std::shared_ptr<Storage::File> created;
};

void AppendOnlyFile::ChangeFiles(Phase phase, const std::shared_ptr<FileChange>& change,
                                 std::function<void(FileChange*)> done) {
  GOSSAMER_CHECK(phase_ < phase);
  phase_ = phase;
  const auto run = [change, storage = &storage_] { return change->Run(storage); };
  job_.Start(run, [this, phase, change, done = std::move(done)](const absl::Status& status) {
    if (change->manifest) files_.Commit(*change->manifest);
    const bool goes_on = phase_ == phase;
    if (on_ && !change->synced.ok()) OnSynced(0, change->synced);
    if (goes_on) status.ok() ? done(change.get()) : OnRewritten(status);
  });
}

bool AppendOnlyFile::IsRewriteDue() const {
  if (!on_ || rewriting()) return false;
  // A synchronous shard could not tell whether such writes were damaged.
  if (!data_.log_term.shard.empty() && has_unchecked_writes_) return true;
  if (options_.aof_rewrite_percentage == 0) return false;
  const uint64_t before = std::max<uint64_t>(facts_.bytes_at_rewrite, 1);
  const uint64_t grown = facts_.bytes - std::min(facts_.bytes, before);
  return facts_.bytes > options_.aof_rewrite_min_bytes &&
         grown * 100 / before >= static_cast<uint64_t>(options_.aof_rewrite_percentage);
}

bool AppendOnlyFile::Rewrite(bool at_once) {
  facts_.scheduled = true;
  rewrite_not_before_ = {};
  if (at_once) Step();
  return rewriting();
}

absl::Status AppendOnlyFile::PrepareRewrite() {
  GOSSAMER_CHECK(phase_ == Phase::kQueued);
  if (absl::Status read = files_.Read(); !read.ok()) return read;
  // What could not be written is missing in the files of now, which nothing may follow.
  if (on_ && behind()) GiveUpFiles();
  auto change = std::make_shared<FileChange>();
  change->prepare = files_.Preparation();
  if (on_) {
    new_increment_ = files_.NextIncrement();
    change->to_create = files_.PathOf(new_increment_);
  }
  // Other data's commands must not follow those that the manifest names. The increment of an
  // attempt that has failed is created again.
  if (anew_) file_ = nullptr;
  if (on_ && !anew_) {
    AofManifest manifest = files_.manifest();
    GOSSAMER_CHECK(file_ != nullptr && std::ranges::contains(manifest.increments, increment_));
    while (manifest.increments.back() != increment_) manifest.increments.pop_back();
    manifest.increments.push_back(new_increment_);
    change->manifest = files_.Plan(std::move(manifest));
    change->to_sync = {previous_, file_};
    if (data_.Has(Bug::kRewriteWaitsForDisk)) change->synced = file_->Sync();
  }
  facts_.scheduled = false;
  ChangeFiles(Phase::kPreparing, change,
              [this, position = position_, bytes = file_bytes_](FileChange* done) {
                if (done->manifest) OnSynced(position, absl::OkStatus());
                synced_bytes_ = std::max(synced_bytes_, bytes);
                new_file_ = std::move(done->created);
                phase_ = Phase::kPrepared;
              });
  return absl::OkStatus();
}

void AppendOnlyFile::BeginIncrement() {
  GOSSAMER_CHECK(new_file_ != nullptr && !behind());
  GOSSAMER_CHECK(synced_bytes_ <= file_bytes_);
  const IncrementEnd end{file_bytes_, synced_bytes_};
  if (!anew_ && file_bytes_ != synced_bytes_) {
    previous_ = file_;
    SyncInBackground();
  }
  GoOnIn(new_increment_, std::move(new_file_));
  if (!anew_) after_ = end;
}

absl::Status AppendOnlyFile::BeginSnapshot() {
  GOSSAMER_CHECK(phase_ == Phase::kPrepared && !data_.snapshot_under_way);
  if (on_ && behind()) {
    GiveUpFiles();
    return absl::UnavailableError("cannot write the incremental file: " + data_.aof.error);
  }
  if (on_) BeginIncrement();
  // A base of commands has no position, and files without one count as complete after a restart.
  if (on_ && !rewrites_as_dump_ && data_.keys.shape().by_slot &&
      !data_.Has(Bug::kRewriteDropsPosition) && !AppendLog()) {
    return absl::UnavailableError("cannot write the new incremental file: " + data_.aof.error);
  }
  if (!on_) changes_in_files_ = changes();
  has_unchecked_writes_ = false;
  new_base_ = files_.NextBase(rewrites_as_dump_);
  // The new increment has exactly the commands that follow the snapshot.
  GOSSAMER_CHECK(!on_ || position_ == data_.log.end());
  phase_ = Phase::kSnapshot;
  rewrite_ = storage_.BeginDump(files_.PathOf(new_base_), BaseOptions(rewrites_as_dump_), &data_,
                                [this](const absl::Status& saved) {
                                  GOSSAMER_CHECK(phase_ == Phase::kSnapshot);
                                  if (!saved.ok()) return OnRewritten(saved);
                                  rewrite_ = nullptr;
                                  phase_ = Phase::kSaved;
                                });
  return absl::OkStatus();
}

void AppendOnlyFile::CommitRewrite() {
  GOSSAMER_CHECK(phase_ == Phase::kSaved && rewrite_ == nullptr);
  // The manifest drops all other files, so these must have the present data.
  GOSSAMER_CHECK(!on_ || (increment_ == new_increment_ && data_set_ == data_.data_sets));
  AofManifest manifest;
  manifest.base = new_base_;
  if (on_) manifest.increments = {new_increment_};
  auto change = std::make_shared<FileChange>();
  change->manifest = files_.Plan(std::move(manifest));
  change->removes_obsolete = !keeps_obsolete_;
  // From now on the increment counts, and may lack no more than the policy allows. It has the
  // position for a base of commands.
  const bool has_position = on_ && !rewrites_as_dump_ && data_.keys.shape().by_slot;
  if (anew_ || has_position) change->to_sync = {file_};
  ChangeFiles(Phase::kCommitting, change, [this, position = position_](FileChange*) {
    if (std::exchange(anew_, false)) data_.aof.synced = sync_asked_ = position;
    GOSSAMER_CHECK(!on_ || position <= position_ || data_.Has(Bug::kAofKeepsOldData));
    OnRewritten(absl::OkStatus());
    SyncIfAlways();
  });
}

bool AppendOnlyFile::Step() {
  if (phase_ == Phase::kSnapshot) return rewrite_->Step();
  const bool may_snapshot = !data_.snapshot_under_way && data_.savable();
  const bool due = !rewriting() && facts_.scheduled && data_.now.mono >= rewrite_not_before_;
  if (!rewriting() && !(due && may_snapshot)) return false;
  // This notices if the data were replaced, and may start a job.
  Write();
  if (due) QueueRewrite();
  if (job_.busy()) return false;
  absl::Status status;
  if (phase_ == Phase::kQueued) {
    status = PrepareRewrite();
  } else if (phase_ == Phase::kPrepared && may_snapshot) {
    status = BeginSnapshot();
  } else if (phase_ == Phase::kSaved) {
    CommitRewrite();
  }
  if (!status.ok()) OnRewritten(status);
  return phase_ == Phase::kSnapshot;
}

void AppendOnlyFile::QueueRewrite() {
  GOSSAMER_CHECK(!rewriting() && rewrite_ == nullptr && new_file_ == nullptr);
  phase_ = Phase::kQueued;
  facts_.scheduled = false;
  rewrite_began_ = data_.now.mono;
  rewrites_as_dump_ = options_.aof_begins_with_dump;
  storage_.Notice({DataEventType::kAofRewriteStarted},
                  "Background append only file rewriting started");
}

void AppendOnlyFile::AbortRewrite() {
  phase_ = Phase::kNone;
  rewrite_ = nullptr;
  new_file_ = nullptr;
}

void AppendOnlyFile::OnRewritten(const absl::Status& status) {
  GOSSAMER_CHECK(!status.ok() || (phase_ == Phase::kCommitting && !anew_));
  AbortRewrite();
  facts_.last_seconds = (data_.now.mono - rewrite_began_).us / 1'000'000;
  facts_.last_ok = status.ok();
  if (status.ok()) {
    ++facts_.rewrites;
    facts_.failures = 0;
    if (std::exchange(damaged_, false) && !behind()) data_.aof.error.clear();
    facts_.bytes = storage_.SizeOf(files_.PathOf(new_base_)).value_or(0) + file_bytes_;
    facts_.bytes_at_rewrite = facts_.bytes;
    marker_.clear();
    if (!on_) WatchForMissedWrites();
    return storage_.Notice({DataEventType::kAofRewriteFinished},
                           "Background AOF rewrite finished successfully");
  }
  data_.Mark(RarePath::kAofRewriteFailed);
  storage_.Warning({DataEventType::kAofRewriteFailed, EventVariant(status.code())},
                   "Background AOF rewrite failed: " + std::string(status.message()) +
                       " (see runbook.md#data-cannot-be-saved)");
  // While the file is off, a later attempt could replace the files of another server.
  facts_.scheduled = on_;
  ++facts_.failures;
  // The files lack the data until a rewrite succeeds, so there is no backoff.
  rewrite_not_before_ = data_.now.mono + DelayAfter(anew_ ? 1 : facts_.failures);
  if (!anew_ || damaged_ || options_.append_fsync != AppendFsync::kAlways) return;
  // No reply may say that a write is safe.
  damaged_ = true;
  data_.aof.error = std::string(status.message());
}

void AppendOnlyFile::BeforeFlush() {
  if (rewrite_ == nullptr || !rewrite_->needs_keys()) return;
  data_.Mark(RarePath::kAofRewriteRestartedByFlush);
  AbortRewrite();
  facts_.scheduled = true;
}

void AppendOnlyFile::RemoveObsolete() {
  if (keeps_obsolete_ || files_.empty() || files_.manifest().obsolete.empty()) return;
  job_.Finish();
  auto change = std::make_shared<FileChange>();
  change->manifest = files_.Plan(files_.manifest());
  facts_.removing = true;
  job_.Start(
      [change, storage = &storage_] {
        change->RemoveObsolete(storage);
        return absl::OkStatus();
      },
      [this, change](const absl::Status& /*tried_again_later*/) {
        if (change->manifest) files_.Commit(*change->manifest);
        facts_.removing = false;
      });
}

}  // namespace gossamer
