// The start of an AppendOnlyFile: which files are loaded, and where it goes on.

#include <utility>

#include "core/base/check.h"
#include "core/storage/append_only_file.h"
#include "core/storage/damaged_files.h"
#include "core/storage/outdated_aof.h"

namespace gossamer {

absl::StatusOr<std::vector<StartFile>> AppendOnlyFile::FilesToLoad(bool wanted) {
  std::vector<StartFile> files;
  if (wanted) {
    job_.Finish();
    absl::Status read = files_.Read();
    if (absl::IsDataLoss(read)) {
      return DamagedDataFiles(options_, &storage_, data_.now.wall)
          .LossOfAof(std::string(read.message()));
    }
    if (!read.ok()) return read;
    const AofManifest& manifest = files_.manifest();
    if (const std::optional<AofFile>& base = manifest.base)
      files.push_back({files_.PathOf(*base), StartFile::Kind::kBase, /*last=*/false, base->summed});
    for (const AofFile& file : manifest.increments) {
      files.push_back({files_.PathOf(file), StartFile::Kind::kIncrement});
    }
    if (!files.empty()) files.back().last = true;
  }
  if (wanted && !begun_ && !options_.protects_files) return files;
  if (!files.empty() && !begun_) {
    if (absl::Status chosen = ChooseBetweenFiles(); !chosen.ok()) return chosen;
    if (superseded_) files.clear();
  }
  if (files.empty()) files.push_back({DumpPath(options_), StartFile::Kind::kDump});
  return files;
}

Snapshot::Options AppendOnlyFile::BaseOptions(bool as_dump) const {
  Snapshot::Options options = DumpOptions(options_, data_);
  options.facts.emplace_back("aof-base", "1");
  options.as_commands = !as_dump;
  options.format.checksum = options_.protects_files || (as_dump && options.format.checksum);
  if (!data_.log_term.shard.empty()) {
    options.first_line = std::string(kShardAnnotation) + LogTermText(data_.log_term) + "\r\n";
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
  on_ = was_on_ = options_.append_only;
  data_.aof.on = on_;
  begun_ = true;
  SeparateDumpFromBase(options_, &storage_);
  if (data_.has_damaged_files && on_) {
    files_.GiveUp();
    StartAnew();
    return absl::OkStatus();
  }
  if (!on_) {
    changes_in_files_ = changes();
    if (options_.protects_files) WatchForMissedWrites();
    return absl::OkStatus();
  }
  if (absl::Status replaced = ReplaceIfOutdated(); !replaced.ok()) return replaced;
  // DEVIATION: Valkey begins with no data where there is only an RDB file. A user who turns the
  // directive on wants to keep what there is.
  const std::string dump = DumpPath(options_);
  const absl::StatusOr<uint64_t> snapshot_bytes =
      files_.empty() && options_.protects_files ? storage_.Stat(dump) : 0;
  if (absl::Status found = OkIfMissing(snapshot_bytes.status(), dump); !found.ok()) return found;
  if (snapshot_bytes.value_or(0) != 0) {
    const absl::Status adopted = files_.AdoptBase(dump, files_.NextBase(true));
    if (!adopted.ok()) return Explained(adopted, "cannot adopt " + dump);
    storage_.Notice({DataEventType::kAofCreatedFromSnapshot},
                    "Creating the append-only file from " + dump);
  }
  const std::optional<uint64_t> crc = loaded == nullptr ? std::nullopt : loaded->last_crc();
  continues_history_ =
      loaded != nullptr && loaded->history() == data_.log.HistoryAt(data_.log.end());
  if (absl::Status opened = OpenLastIncrement(crc); !opened.ok()) return opened;
  // The last process may have ended during a full sync.
  for (const std::string& path : {SnapshotPath(), SnapshotPath() + ".tmp"}) {
    if (storage_.SizeOf(path)) storage_.Remove(path);
  }
  // The term that the files have stated may no longer hold.
  if (loaded != nullptr && !loaded->log_term().shard.empty()) stated_term_.reset();
  has_unchecked_writes_ = loaded != nullptr && loaded->has_unchecked_writes();
  // From now on, no power loss explains that the loaded commands are missing.
  if (options_.protects_files && file_bytes_ != 0) SyncNow().IgnoreError();
  RemoveObsolete();
  return absl::OkStatus();
}

absl::Status AppendOnlyFile::OpenLastIncrement(std::optional<uint64_t> crc) {
  AofManifest manifest = files_.manifest();
  if (absl::Status made = files_.Preparation()(); !made.ok()) return made;
  if (files_.empty() && options_.aof_always_has_base) {
    if (absl::Status written = WriteEmptyBase(&manifest); !written.ok()) return written;
  }
  if (manifest.increments.empty() || (!crc && options_.protects_files)) {
    AofManifest longer = manifest;
    longer.increments.push_back(files_.NextIncrement());
    absl::Status begun = OpenIncrement(std::move(longer), /*is_new=*/true, 0);
    // On a full disk, the last increment goes on without checksums.
    if (begun.ok() || manifest.increments.empty()) return begun;
  }
  return OpenIncrement(files_.manifest(), /*is_new=*/false, crc);
}

absl::Status AppendOnlyFile::OpenIncrement(AofManifest manifest, bool is_new,
                                           std::optional<uint64_t> crc) {
  const std::string path = files_.PathOf(manifest.increments.back());
  std::optional<IncrementEnd> after;
  uint64_t all_bytes =
      manifest.base ? storage_.SizeOf(files_.PathOf(*manifest.base)).value_or(0) : 0;
  // The last process may have ended before it synced them, and new commands must not follow a gap.
  for (size_t i = 0; i + 1 < manifest.increments.size(); ++i) {
    const std::string earlier = files_.PathOf(manifest.increments[i]);
    const auto file = storage_.Open(earlier, Storage::Mode::kAppend);
    const absl::Status synced = file.ok() ? (*file)->Sync() : file.status();
    if (!synced.ok()) return Explained(synced, "cannot sync " + earlier);
    const uint64_t bytes = storage_.SizeOf(earlier).value_or(0);
    after = {bytes, bytes};
    all_bytes += bytes;
  }
  // A file that no manifest names is left of a rewrite that never ended.
  auto file = storage_.Open(path, is_new ? Storage::Mode::kAppendToEmpty : Storage::Mode::kAppend);
  const absl::Status begun = file.ok() && is_new ? files_.Replace(manifest) : file.status();
  if (!begun.ok()) return Explained(begun, "cannot create the append-only file");
  // A failed append truncates the file to this size.
  const absl::StatusOr<uint64_t> bytes = storage_.Stat(path);
  if (!bytes.ok()) return Explained(bytes.status(), "cannot read " + path);
  GoOnIn(manifest.increments.back(), *std::move(file));
  if (*bytes == 0) after_ = after;
  if (*bytes != 0 && crc_) crc_ = crc;
  file_bytes_ = *bytes;
  facts_.bytes = facts_.bytes_at_rewrite = all_bytes + *bytes;
  return absl::OkStatus();
}

absl::Status AppendOnlyFile::SetAsideDamagedFiles() {
  if (!data_.has_damaged_files) return absl::OkStatus();
  const absl::StatusOr<std::string> places =
      DamagedDataFiles(options_, &storage_, data_.now.wall).SetAside(/*with_aof=*/was_on_);
  data_.has_damaged_files = !places.ok();
  // A node that has been promoted could store no write.
  if (!places.ok() && data_.complete) {
    data_.save.last_ok = false;
    damaged_ = on_;
    if (on_) data_.aof.error = std::string(places.status().message());
  }
  storage_.Warning({DataEventType::kDamagedFilesSetAside, EventVariant(0, places.ok())},
                   (places.ok() ? "The damaged data files are kept as " + *places
                                : "The damaged data files cannot be set aside: " +
                                      std::string(places.status().message())) +
                       " (see runbook.md#a-file-is-damaged)");
  return places.status();
}

}  // namespace gossamer
