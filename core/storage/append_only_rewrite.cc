// The rewrites of an AppendOnlyFile.

#include <algorithm>
#include <utility>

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

bool AppendOnlyFile::IsRewriteDue() const {
  if (!on_ || rewrite_ != nullptr) return false;
  // A synchronous shard could not tell whether such writes were damaged.
  if (checksum_.on && has_unchecked_writes_) return true;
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
  return rewrite_ != nullptr;
}

absl::Status AppendOnlyFile::BeginIncrement() {
  // What could not be written is missing in the files of now, which nothing may follow.
  if (behind()) GiveUpFiles();
  // Only the last increment may lose its end with the power.
  if (!anew_) {
    if (absl::Status synced = SyncNow(); !synced.ok()) return synced;
  }
  new_increment_ = files_.NextIncrement();
  auto file = storage_.Open(files_.PathOf(new_increment_), Storage::Mode::kAppendToEmpty);
  if (!file.ok()) return file.status();
  // Other data's commands must not follow those that the manifest names.
  if (!anew_) {
    AofManifest manifest = files_.manifest();
    manifest.increments.push_back(new_increment_);
    if (absl::Status named = files_.Replace(std::move(manifest)); !named.ok()) {
      if (files_.manifest().increments.back() != new_increment_) return named;
      // It is unknown which of the two increments is the last one after a loss of power.
      Fail(DataEventType::kAofManifestSyncFailed,
           "cannot sync the manifest of the append-only file", named);
      GiveUpFiles();
      return named;
    }
  }
  GoOnIn(*std::move(file), 0);
  return absl::OkStatus();
}

absl::Status AppendOnlyFile::BeginRewrite() {
  GOSSAMER_CHECK(rewrite_ == nullptr && !data_.snapshot_under_way);
  Write();
  absl::Status begun = files_.Read();
  if (begun.ok()) begun = files_.MakeDirectory();
  if (begun.ok() && on_) begun = BeginIncrement();
  if (!begun.ok()) return begun;
  // A base of commands has no position, and files without one count as complete after a restart.
  if (on_ && !options_.aof_begins_with_dump && data_.keys.shape().by_slot &&
      !data_.Has(Bug::kRewriteDropsPosition)) {
    const bool has_preface = AppendTerm() && (preface_.empty() || Append(preface_));
    if (has_preface) preface_.clear();
    if (!has_preface || !AppendPosition()) {
      return absl::UnavailableError("cannot write the new incremental file: " + data_.aof.error);
    }
  }
  facts_.scheduled = false;
  if (!on_) changes_in_files_ = changes();
  const bool base_is_checked =
      !data_.log_term.shard.empty() || (options_.aof_begins_with_dump && options_.checksum_dumps);
  has_unchecked_writes_ = !base_is_checked;
  new_base_ = files_.NextBase(options_.aof_begins_with_dump);
  rewrite_ = storage_.BeginDump(files_.PathOf(new_base_), BaseOptions(), &data_,
                                [this](const absl::Status& saved) { OnRewritten(saved); });
  storage_.Notice({DataEventType::kAofRewriteStarted},
                  "Background append only file rewriting started");
  return absl::OkStatus();
}

bool AppendOnlyFile::Step() {
  if (rewrite_ != nullptr) return rewrite_->Step();
  const bool due = facts_.scheduled && data_.now.mono >= rewrite_not_before_;
  if (!due || data_.snapshot_under_way || !data_.savable()) return false;
  rewrite_began_ = data_.now.mono;
  if (const absl::Status begun = BeginRewrite(); !begun.ok()) OnRewritten(begun);
  return true;
}

void AppendOnlyFile::OnRewritten(absl::Status status) {
  rewrite_ = nullptr;
  facts_.last_seconds = (data_.now.mono - rewrite_began_).us / 1'000'000;
  AofManifest manifest;
  manifest.base = new_base_;
  if (on_) manifest.increments = {new_increment_};
  // From now on the increment counts, and may lack no more than the policy allows. It has the
  // position for a base of commands.
  const bool has_position = on_ && !options_.aof_begins_with_dump && data_.keys.shape().by_slot;
  if (status.ok() && (anew_ || has_position)) status = SyncNow();
  if (status.ok()) status = files_.Replace(std::move(manifest));
  facts_.last_ok = status.ok();
  if (status.ok()) {
    ++facts_.rewrites;
    facts_.failures = 0;
    if (std::exchange(anew_, false)) data_.aof.synced = position_;
    if (std::exchange(damaged_, false) && !behind()) data_.aof.error.clear();
    facts_.bytes = storage_.SizeOf(files_.PathOf(new_base_)).value_or(0) + file_bytes_;
    facts_.bytes_at_rewrite = facts_.bytes;
    RemoveObsolete();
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
  rewrite_ = nullptr;
  facts_.scheduled = true;
}

}  // namespace gossamer
