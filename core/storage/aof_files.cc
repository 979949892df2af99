#include "core/storage/aof_files.h"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/check.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"

namespace gossamer {
namespace {

absl::StatusOr<std::string> ReadWhole(Storage* storage, const std::string& path) {
  const auto file = storage->Open(path, Storage::Mode::kRead);
  if (!file.ok()) return file.status();
  std::string text;
  std::array<char, 4096> piece;
  while (true) {
    const absl::StatusOr<size_t> got = (*file)->Read(piece);
    if (!got.ok()) return got.status();
    if (*got == 0) return text;
    text.append(piece.data(), *got);
  }
}

bool Names(const AofManifest& manifest, const AofFile& file) {
  return manifest.base == file || std::find(manifest.increments.begin(), manifest.increments.end(),
                                            file) != manifest.increments.end();
}

}  // namespace

std::string AofFiles::PathOf(const AofFile& file) const {
  return StoredPath(options_, options_.aof_directory + "/" + file.name);
}

std::string AofFiles::ManifestPath() const { return PathOf({options_.aof_name + ".manifest", 0}); }

absl::Status AofFiles::Read() {
  const std::string path = ManifestPath();
  if (!Lock()) {
    return absl::FailedPreconditionError(path +
                                         " is in use by another server: each server needs its own "
                                         "dir, appenddirname or appendfilename");
  }
  if (read_) return absl::OkStatus();
  const absl::StatusOr<std::string> text = ReadWhole(&storage_, path);
  if (text.ok()) {
    // A part of a damaged manifest must not be written back.
    AofManifest manifest;
    if (const absl::Status parsed = ParseAofManifest(*text, &manifest); !parsed.ok()) {
      return absl::DataLossError(path + ", " + std::string(parsed.message()));
    }
    if (text->starts_with('\n') || text->find("\n\n") != std::string::npos) {
      storage_.Warning({DataEventType::kAofManifestHasEmptyLine},
                       path + " contains an empty line, which Valkey and its tools would reject");
    }
    manifest_ = std::move(manifest);
    NoteNumbers();
    if (storage_.SizeOf(UnfinishedPath())) storage_.Remove(UnfinishedPath());
    if (absl::Status kept = KeepUnlistedIncrements(); !kept.ok()) return kept;
  } else if (!absl::IsNotFound(text.status())) {
    return Explained(text.status(), "cannot read " + path);
  } else if (absl::Status unused = CheckManifestIsNotLost(); !unused.ok()) {
    return unused;
  }
  absl::Status taken = TakeOverOldFile();
  read_ = taken.ok();
  return taken;
}

absl::Status AofFiles::CheckManifestIsNotLost() const {
  if (!options_.protects_files) return absl::OkStatus();
  for (const std::string& path : ListAll()) {
    if (storage_.SizeOf(path) == 0) continue;
    const absl::Status marked = storage_.Stat(UnfinishedPath()).status();
    if (!absl::IsNotFound(marked)) return Explained(marked, "cannot read " + UnfinishedPath());
    return absl::DataLossError(ManifestPath() + " is missing, although there is " + path);
  }
  return absl::OkStatus();
}

// They are left of an interrupted rewrite, or the manifest is an old one and they have later
// writes.
absl::Status AofFiles::KeepUnlistedIncrements() {
  if (!options_.protects_files) return absl::OkStatus();
  for (const AofFile& part : ListParts()) {
    if (!part.name.ends_with(".incr.aof") || part.number <= last_increment_) continue;
    const std::string path = PathOf(part);
    const uint64_t bytes = storage_.SizeOf(path).value_or(0);
    if (bytes == 0) continue;
    const std::string kept = path + ".unlisted-" + std::to_string(bytes);
    if (absl::Status moved = storage_.Rename(path, kept); !moved.ok())
      return Explained(moved, "cannot rename " + path);
    storage_.Warning(
        {DataEventType::kDamagedFilesSetAside, 2},
        "The manifest does not name " + path + ", so it is not loaded, and is kept as " + kept);
  }
  return absl::OkStatus();
}

void AofFiles::GiveUp() {
  manifest_ = {std::nullopt, {}, ListParts()};
  NoteNumbers();
  read_ = true;
}

std::vector<AofFile> AofFiles::ListParts() const {
  const std::string prefix = PathOf({options_.aof_name});
  std::vector<AofFile> parts;
  for (const std::string& path : storage_.List(prefix)) {
    const std::string rest = path.substr(prefix.size());
    const std::vector<std::string_view> words = SplitWords(rest, ".");
    const bool is_part =
        rest.starts_with('.') && words.size() == 3 &&
        (rest.ends_with(".base.rdb") || rest.ends_with(".base.aof") || rest.ends_with(".incr.aof"));
    // The single file of old releases has no number in its name.
    const int64_t number = rest.empty() ? 1 : is_part ? ParseInteger(words[0]).value_or(0) : 0;
    if (number > 0 && number < INT64_MAX / 2) parts.push_back({options_.aof_name + rest, number});
  }
  return parts;
}

std::vector<std::string> AofFiles::ListAll() const {
  std::vector<std::string> paths;
  for (const AofFile& part : ListParts()) paths.push_back(PathOf(part));
  if (storage_.SizeOf(ManifestPath())) paths.push_back(ManifestPath());
  return paths;
}

std::string AofFiles::MarkerForNewSet() const {
  return manifest_ == AofManifest() && options_.protects_files ? UnfinishedPath() : "";
}

absl::Status AofFiles::TakeOverOldFile() {
  const std::string old = StoredPath(options_, options_.aof_name);
  const AofFile base = {options_.aof_name, 1};
  // A crash may have left the old file where it was, with a manifest that names it already.
  const bool begun = manifest_.base && manifest_.base->name == base.name &&
                     absl::IsNotFound(storage_.Stat(PathOf(base)).status());
  if (!empty() && !begun) return absl::OkStatus();
  if (const absl::Status found = storage_.Stat(old).status(); !found.ok())
    return OkIfMissing(found, old);
  absl::Status taken = Preparation()();
  if (taken.ok() && !begun) taken = Replace({base, {}, {}});
  if (taken.ok()) taken = storage_.Rename(old, PathOf(base));
  return Explained(taken, "cannot adopt " + old);
}

void AofFiles::NoteNumbers() {
  if (manifest_.base) last_base_ = std::max(last_base_, manifest_.base->number);
  for (const AofFile& file : manifest_.increments) {
    last_increment_ = std::max(last_increment_, file.number);
  }
  for (const AofFile& file : manifest_.obsolete) {
    int64_t& last = file.name.ends_with(".incr.aof") ? last_increment_ : last_base_;
    last = std::max(last, file.number);
  }
}

AofFile AofFiles::NextBase(bool as_dump) const {
  const int64_t number = last_base_ + 1;
  const std::string_view kind = as_dump ? ".base.rdb" : ".base.aof";
  return {options_.aof_name + "." + std::to_string(number) + std::string(kind), number,
          /*summed=*/!as_dump && options_.protects_files};
}

AofFile AofFiles::NextIncrement() const {
  const int64_t number = last_increment_ + 1;
  return {options_.aof_name + "." + std::to_string(number) + ".incr.aof", number};
}

Storage::Job AofFiles::Preparation() const {
  return [storage = &storage_, path = StoredPath(options_, options_.aof_directory),
          marker = MarkerForNewSet()] {
    absl::Status made = storage->MakeDirectory(path);
    if (made.ok() && !marker.empty()) made = storage->Open(marker, Storage::Mode::kAppend).status();
    return Explained(made, "cannot make " + path);
  };
}

AofFiles::Change AofFiles::Plan(AofManifest next) const {
  // ParseAofManifest would refuse it.
  GOSSAMER_CHECK(next.base || !next.increments.empty());
  next.obsolete.clear();
  std::vector<AofFile> known = manifest_.increments;
  if (manifest_.base) known.push_back(*manifest_.base);
  known.insert(known.end(), manifest_.obsolete.begin(), manifest_.obsolete.end());
  for (AofFile& file : known) {
    if (!Names(next, file)) next.obsolete.push_back(std::move(file));
  }
  return {ManifestPath(), PathOf({"", 0}), std::move(next), options_.protects_files,
          MarkerForNewSet()};
}

void AofFiles::Change::Write(Storage* storage) {
  std::erase_if(next.obsolete, [&](const AofFile& file) {
    return absl::IsNotFound(storage->Stat(directory + file.name).status());
  });
  status = storage->WriteAtomically(path, next.Text(with_checksum));
  in_force = true;
  if (status.ok() && !marker.empty()) storage->Remove(std::exchange(marker, ""));
  if (status.ok()) return;
  // An error may have come when the file had its name already. Then the next process reads it.
  const absl::StatusOr<std::string> text = ReadWhole(storage, path);
  // With Aborted, a storage says that it has not replaced the file.
  in_force = text.ok() ? *text == next.Text(with_checksum)
                       : !absl::IsNotFound(text.status()) && !absl::IsAborted(status);
}

void AofFiles::Commit(const Change& change) {
  if (!change.in_force) return;
  manifest_ = change.next;
  NoteNumbers();
}

absl::Status AofFiles::Replace(AofManifest next) {
  Change change = Plan(std::move(next));
  change.Write(&storage_);
  Commit(change);
  return change.status;
}

absl::Status AofFiles::AdoptBase(const std::string& path, const AofFile& base) {
  if (absl::Status made = Preparation()(); !made.ok()) return made;
  const absl::Status copied = storage_.Copy(path, PathOf(base));
  if (copied.ok()) return Replace({base, {}, {}});
  // The file keeps its name until the manifest has the new one.
  absl::Status moved = storage_.Link(path, PathOf(base));
  if (moved.ok()) moved = Replace({base, {}, {}});
  if (!moved.ok() && manifest_.base != base) storage_.Remove(PathOf(base));
  if (!moved.ok()) return moved;
  storage_.Remove(path);
  storage_.Warning({DataEventType::kAofCreatedFromSnapshot, 1},
                   path + " was moved to " + PathOf(base) +
                       ", because it cannot be copied: " + std::string(copied.message()));
  return moved;
}

}  // namespace gossamer
