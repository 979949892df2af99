#include "core/storage/outdated_aof.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/crc64.h"
#include "core/base/integer_text.h"
#include "core/base/quoted_words.h"
#include "core/base/sha.h"
#include "core/base/strings.h"
#include "core/storage/append_only_file.h"
#include "core/storage/snapshot_header.h"

namespace gossamer {
namespace {

std::vector<AofFile> PartsOf(const AofManifest& manifest) {
  std::vector<AofFile> parts = manifest.increments;
  if (manifest.base) parts.push_back(*manifest.base);
  return parts;
}

}  // namespace

std::string OutdatedAof::PathOf(const std::string& name) const {
  return StoredPath(options_, options_.aof_directory + "/" + name);
}

std::string OutdatedAof::MarkerPath() const {
  return PathOf("." + options_.aof_name + ".outdated");
}

// The files may belong to another running server, so this neither locks nor changes them.
absl::StatusOr<AofManifest> OutdatedAof::ReadManifest() const {
  constexpr size_t kManifestLimitBytes = size_t{16} << 20;
  const auto text = ReadFileHead(&storage_, PathOf(ManifestName()), kManifestLimitBytes);
  AofManifest manifest;
  absl::Status parsed = text.ok() ? ParseAofManifest(*text, &manifest) : text.status();
  if (!parsed.ok()) return parsed;
  return manifest;
}

absl::StatusOr<OutdatedAof::Fingerprints> OutdatedAof::TakeFingerprints() const {
  const absl::StatusOr<AofManifest> manifest = ReadManifest();
  if (!manifest.ok()) return manifest.status();
  std::string sizes;
  for (const AofFile& part : PartsOf(*manifest)) {
    const absl::StatusOr<uint64_t> bytes = storage_.Stat(PathOf(part.name));
    if (!bytes.ok()) return Explained(bytes.status(), "cannot read " + PathOf(part.name));
    absl::StrAppend(&sizes, part.name, " ", *bytes, " ");
  }
  const std::string path = DumpPath(options_);
  const absl::StatusOr<std::string> head = ReadSnapshotHead(&storage_, path);
  if (!head.ok()) return head.status();
  const absl::StatusOr<uint64_t> bytes = head->empty() ? 0 : storage_.Stat(path);
  if (!bytes.ok()) return Explained(bytes.status(), "cannot read " + path);
  // Not a CRC-64, which is the same for all small files that end in their own.
  return Fingerprints{TextOf(Sha1(sizes)), TextOf(Sha1(absl::StrCat(*bytes, *head))),
                      ReadSnapshotHeader(*head).created_s};
}

absl::StatusOr<AofMark> OutdatedAof::Extent() const {
  const absl::StatusOr<AofManifest> manifest = ReadManifest();
  if (!manifest.ok()) return manifest.status();
  AofMark extent;
  if (manifest->base) {
    const absl::StatusOr<std::string> head = ReadFileHead(&storage_, PathOf(manifest->base->name));
    if (!head.ok()) return head.status();
    extent.base_number = static_cast<uint64_t>(manifest->base->number);
    // A small file ends in its own CRC, so all of those have the same.
    extent.base = Crc64(0, TextOf(Sha1(*head)));
  }
  if (!manifest->increments.empty()) {
    const absl::StatusOr<std::string> head =
        ReadFileHead(&storage_, PathOf(manifest->increments[0].name));
    if (!head.ok()) return head.status();
    extent.first_line = Crc64(0, head->substr(0, head->find('\n') + 1));
  }
  for (const AofFile& file : manifest->increments) {
    const absl::StatusOr<uint64_t> bytes = storage_.Stat(PathOf(file.name));
    // Loading reports a missing file as damage.
    if (absl::Status found = OkIfMissing(bytes.status(), PathOf(file.name)); !found.ok())
      return found;
    extent.bytes += bytes.value_or(0);
  }
  return extent;
}

absl::StatusOr<std::optional<AofMark>> OutdatedAof::MarkOfSnapshot(const AofMark& extent) const {
  const absl::StatusOr<std::string> head = ReadSnapshotHead(&storage_, DumpPath(options_));
  if (!head.ok()) return head.status();
  const std::optional<AofMark> mark = ReadSnapshotHeader(*head).aof_mark;
  if (!mark || mark->base_number != extent.base_number || mark->base != extent.base)
    return std::nullopt;
  const bool has_lines = mark->first_line != 0 && extent.first_line != 0;
  return has_lines && mark->first_line != extent.first_line ? std::nullopt : mark;
}

std::string OutdatedAof::Choices(WallTime now) const {
  const auto set_aside = [now](const std::string& path) {
    return absl::StrCat("`mv ", ShellWord(path), " ",
                        ShellWord(absl::StrCat(path, ".outdated-", now.ms())), "`");
  };
  return "To start from the append-only file, run " + set_aside(DumpPath(options_)) +
         ". To start from the snapshot, run " +
         set_aside(StoredPath(options_, options_.aof_directory));
}

absl::StatusOr<std::string> OutdatedAof::PrepareMarker(WallTime now) const {
  if (!storage_.SizeOf(PathOf(ManifestName()))) return std::string();
  const absl::StatusOr<Verdict> verdict = Judge();
  if (!verdict.ok()) return verdict.status();
  if (*verdict != Verdict::kCurrent) return std::string();
  const absl::StatusOr<Fingerprints> files = TakeFingerprints();
  if (!files.ok()) return files.status();
  return absl::StrCat(files->aof, " ", files->snapshot, " ", now.ms() / 1000, "\n");
}

absl::StatusOr<OutdatedAof::Verdict> OutdatedAof::Judge() const {
  const absl::StatusOr<AofMark> extent = Extent();
  const absl::StatusOr<std::optional<AofMark>> mark =
      extent.ok() ? MarkOfSnapshot(*extent) : extent.status();
  if (!mark.ok()) return mark.status();
  if (*mark && (*mark)->ahead)
    return extent->bytes == (*mark)->bytes ? Verdict::kSnapshotIsNewer : Verdict::kDiverged;
  const absl::StatusOr<std::string> marker = ReadFileHead(&storage_, MarkerPath());
  if (!marker.ok()) return marker.status();
  if (marker->empty()) return Verdict::kCurrent;
  const std::vector<std::string_view> words = SplitWords(*marker, " \n");
  const int64_t stopped_s = words.size() == 3 ? ParseInteger(words[2]).value_or(-1) : -1;
  if (stopped_s < 0) {
    return absl::FailedPreconditionError(
        MarkerPath() +
        " is damaged. Remove it to load the append-only file, or move its "
        "directory away to load the snapshot");
  }
  const absl::StatusOr<Fingerprints> files = TakeFingerprints();
  if (!files.ok()) return files.status();
  if (files->aof != words[0]) return Verdict::kCurrent;
  // A snapshot that was under way at the time, or that has been restored, is different but older.
  // That of a full sync states no time.
  const int64_t created_s = files->snapshot_created_s;
  const bool is_newer = !*mark && files->snapshot != words[1] &&
                        storage_.SizeOf(DumpPath(options_)) &&
                        (created_s == 0 || created_s >= stopped_s);
  return is_newer ? Verdict::kSnapshotIsNewer : Verdict::kLacksWrites;
}

absl::StatusOr<bool> OutdatedAof::MayBeAheadOfSnapshot(bool saves) const {
  if (!storage_.SizeOf(PathOf(ManifestName()))) return false;
  const absl::StatusOr<Verdict> verdict = Judge();
  const absl::StatusOr<AofMark> extent = verdict.ok() ? Extent() : verdict.status();
  const absl::StatusOr<AofManifest> manifest = extent.ok() ? ReadManifest() : extent.status();
  if (!manifest.ok()) return manifest.status();
  if (*verdict == Verdict::kDiverged) return true;
  if (*verdict == Verdict::kSnapshotIsNewer || (*verdict == Verdict::kLacksWrites && !saves))
    return false;
  // Only a rewrite with appendonly no leaves no increment.
  if (manifest->increments.empty()) return false;
  const absl::StatusOr<std::optional<AofMark>> mark = MarkOfSnapshot(*extent);
  if (!mark.ok()) return mark.status();
  return !*mark || (*mark)->bytes < extent->bytes;
}

absl::StatusOr<std::string> OutdatedAof::Preserve(WallTime now) const {
  const absl::StatusOr<AofManifest> manifest = ReadManifest();
  if (!manifest.ok()) return manifest.status();
  std::string directory =
      StoredPath(options_, absl::StrCat(options_.aof_directory, ".outdated-", now.ms()));
  std::vector<AofFile> parts = PartsOf(*manifest);
  parts.push_back({ManifestName(), 0});
  absl::Status kept = storage_.MakeDirectory(directory);
  for (const AofFile& part : parts) {
    if (!kept.ok()) break;
    const std::string to = directory + "/" + part.name;
    kept = options_.aof_keeps_obsolete ? storage_.Copy(PathOf(part.name), to)
                                       : storage_.Link(PathOf(part.name), to);
  }
  if (!kept.ok()) return Explained(kept, "cannot keep the old append-only file in " + directory);
  return directory;
}

absl::StatusOr<bool> OutdatedAof::IsSnapshotAhead(const AofManifest& manifest,
                                                  int64_t offset) const {
  const absl::StatusOr<std::string> head = ReadSnapshotHead(&storage_, DumpPath(options_));
  if (!head.ok()) return head.status();
  const SnapshotHeader snapshot = ReadSnapshotHeader(*head);
  // Such a file was restored from before a rewrite, or the snapshot is another server's.
  const bool is_of_later_base =
      snapshot.aof_mark &&
      std::cmp_greater(snapshot.aof_mark->base_number, manifest.base.value_or(AofFile()).number);
  if (head->empty() || (snapshot.is_beside_aof && !is_of_later_base) || snapshot.offset <= offset)
    return false;
  if (!manifest.base) return true;
  // The offset of a snapshot from before the base may belong to another history.
  const absl::StatusOr<std::string> base = ReadSnapshotHead(&storage_, PathOf(manifest.base->name));
  if (!base.ok()) return base.status();
  // The base may be this very snapshot.
  return *base != *head && snapshot.created_s >= ReadSnapshotHeader(*base).created_s;
}

void SeparateDumpFromBase(const StorageOptions& options, Storage* storage) {
  const std::string dump = DumpPath(options);
  const OutdatedAof files(options, storage);
  const std::optional<AofFile> base = files.ReadManifest().value_or(AofManifest()).base;
  if (!base || !storage->IsSameFile(dump, files.PathOf(base->name))) return;
  const absl::Status copied = storage->Copy(dump, dump);
  if (copied.ok()) return;
  storage->Warning(
      {DataEventType::kAofOutdated, 5},
      dump + " is a hard link to the base of the append-only file, and cannot be copied: " +
          std::string(copied.message()) + ". Remove it before you restore a backup");
}

// ---- What the append-only file does about it ----

absl::Status AppendOnlyFile::CheckUnusedFile(bool saves) {
  if (!options_.protects_files) return absl::OkStatus();
  const absl::StatusOr<bool> ahead = OutdatedAof(options_, &storage_).MayBeAheadOfSnapshot(saves);
  if (absl::IsUnavailable(ahead.status())) return ahead.status();
  // The file may be that of another server in the same directory.
  if (!ahead.value_or(true) || !files_.Lock()) return absl::OkStatus();
  const std::string directory = StoredPath(options_, options_.aof_directory);
  return absl::FailedPreconditionError(absl::StrCat(
      "appendonly is no, but the append-only file in ", directory, " may have writes that ",
      DumpPath(options_), " lacks. To load it, set appendonly yes. To start without it, run `mv ",
      ShellWord(directory), " ",
      ShellWord(absl::StrCat(directory, ".outdated-", data_.now.wall.ms())), "`"));
}

std::optional<AofMark> AppendOnlyFile::Mark() const {
  // In these phases the manifest on disk may be that of either set of files.
  if (!options_.protects_files || (on_ ? anew_ || data_set_ != data_.data_sets : rewriting()))
    return std::nullopt;
  const OutdatedAof files(options_, &storage_);
  absl::StatusOr<AofMark> mark = files.Extent();
  if (!mark.ok()) return std::nullopt;
  if (!on_) {
    const absl::StatusOr<OutdatedAof::Verdict> verdict = files.Judge();
    if (!verdict.ok()) return std::nullopt;
    mark->ahead = changes() != changes_in_files_ || *verdict != OutdatedAof::Verdict::kCurrent;
  } else if (previous_ == nullptr) {
    mark->synced_bytes = mark->bytes - std::min(mark->bytes, file_bytes_ - synced_bytes_);
  }
  return *std::move(mark);
}

absl::Status AppendOnlyFile::ChooseBetweenFiles() {
  using enum OutdatedAof::Verdict;
  const OutdatedAof files(options_, &storage_);
  const absl::StatusOr<OutdatedAof::Verdict> verdict = files.Judge();
  if (!verdict.ok()) return verdict.status();
  if (*verdict == kDiverged) {
    return absl::FailedPreconditionError("the append-only file and " + DumpPath(options_) +
                                         " may each have writes that the other lacks. " +
                                         files.Choices(data_.now.wall));
  }
  lacks_ = *verdict == kCurrent ? "" : "the writes made while it was off";
  superseded_ = *verdict == kSnapshotIsNewer;
  return absl::OkStatus();
}

absl::Status AppendOnlyFile::CheckMissedWrites() const {
  if (lacks_.empty() || superseded_) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "the append-only file lacks the writes made while it was off, and no snapshot has them. To "
      "load it all the same, run `rm " +
      ShellWord(OutdatedAof(options_, &storage_).MarkerPath()) + "`");
}

absl::StatusOr<bool> AppendOnlyFile::EndsBeforeSnapshot(const StartLoader& loaded) {
  // The size of a file that was edited says nothing.
  if (!options_.protects_files || !loaded.append_only() || loaded.has_unchecked_writes())
    return false;
  const OutdatedAof files(options_, &storage_);
  const absl::StatusOr<AofMark> extent = files.Extent();
  const absl::StatusOr<std::optional<AofMark>> mark =
      extent.ok() ? files.MarkOfSnapshot(*extent) : extent.status();
  if (!mark.ok()) return mark.status();
  if (!*mark || (*mark)->bytes <= extent->bytes) return false;
  // An operator may have cut it on purpose.
  if (extent->bytes < (*mark)->synced_bytes) {
    return absl::DataLossError(absl::StrCat(
        "the append-only file has ", extent->bytes, " bytes of commands, but had ", (*mark)->bytes,
        " when ", DumpPath(options_), " was saved. ", files.Choices(data_.now.wall)));
  }
  lacks_ = "its last writes, as after a power loss";
  superseded_ = true;
  return true;
}

void AppendOnlyFile::WatchForMissedWrites() {
  const auto marker = OutdatedAof(options_, &storage_).PrepareMarker(data_.now.wall);
  marker_ = marker.value_or("");
  if (marker.ok()) return;
  storage_.Warning({DataEventType::kAofOutdated, 1},
                   "The unused append-only file cannot be marked as outdated; remove it: " +
                       std::string(marker.status().message()) +
                       " (see runbook.md#data-cannot-be-saved)");
}

void AppendOnlyFile::MarkIfOutdated() {
  if (job_.busy() || data_.now.mono < marker_not_before_) return;
  const std::string path = OutdatedAof(options_, &storage_).MarkerPath();
  job_.Start(
      [storage = &storage_, path, text = marker_] { return storage->WriteAtomically(path, text); },
      [this, path](const absl::Status& written) {
        if (written.ok()) return marker_.clear();
        if (marker_not_before_ == Instant{}) {
          storage_.Warning({DataEventType::kAofOutdated, 2},
                           "cannot write " + path + ": " + std::string(written.message()));
        }
        marker_not_before_ = data_.now.mono + Seconds(5);
      });
}

absl::Status AppendOnlyFile::ReplaceIfOutdated() {
  if (lacks_.empty()) return absl::OkStatus();
  const OutdatedAof old(options_, &storage_);
  const std::string dump = DumpPath(options_);
  std::string outcome = "No later snapshot has them, so they are lost";
  if (superseded_) {
    const absl::StatusOr<std::string> kept = old.Preserve(data_.now.wall);
    if (!kept.ok()) return kept.status();
    const absl::Status adopted = files_.AdoptBase(dump, files_.NextBase(true));
    if (!adopted.ok()) return Explained(adopted, "cannot adopt " + dump);
    outcome = "Loaded " + dump + " instead; the old files are in " + *kept;
  }
  storage_.Remove(old.MarkerPath());
  storage_.Warning({DataEventType::kAofOutdated, EventVariant(3, superseded_)},
                   "The append-only file lacks " + std::string(lacks_) + ". " + outcome +
                       " (see runbook.md#writes-may-be-missing)");
  return absl::OkStatus();
}

void AppendOnlyFile::KeepSnapshotIfAhead(int64_t offset) {
  const auto ahead = OutdatedAof(options_, &storage_).IsSnapshotAhead(files_.manifest(), offset);
  if (ahead.ok() && !*ahead) return;
  const std::string dump = DumpPath(options_);
  const std::string copy = dump + ".ahead-of-aof";
  const absl::Status kept = ahead.ok() ? storage_.Copy(dump, copy) : ahead.status();
  storage_.Warning(
      {DataEventType::kAofOutdated, EventVariant(4, kept.ok())},
      dump + " may have writes that the loaded append-only file lacks. " +
          (kept.ok() ? "It is kept as " + copy : "Copy it: " + std::string(kept.message())) +
          " (see runbook.md#writes-may-be-missing)");
}

}  // namespace gossamer
