#include "core/node/persistence/backup_files.h"

#include <algorithm>
#include <optional>

#include "core/base/integer_text.h"
#include "core/storage/snapshot_header.h"

namespace gossamer::server {
namespace {

constexpr Duration kIncident = Seconds(86'400);
constexpr Duration kLifetime = kIncident * 7;

}  // namespace

std::string BackupFiles::Prefix(Kind kind) const {
  return DumpPath(config_) + (kind == Kind::kDataSet ? ".newer-" : ".lost-writes-");
}

std::string BackupFiles::NewPath(Kind kind, WallTime now) const {
  return Prefix(kind) + std::to_string(now.ms());
}

// A full sync or a save writes a file of the same size beside the old one, and so does a rewrite.
uint64_t BackupFiles::RoomBytes() const {
  const std::optional<uint64_t> free_bytes = env_.disk.FreeBytes(DumpPath(config_));
  return free_bytes ? *free_bytes / (config_.append_only ? 3 : 2) : UINT64_MAX;
}

std::vector<BackupFiles::File> BackupFiles::ListPrecautions(WallTime now) const {
  const std::string prefix = Prefix(Kind::kDataSet);
  std::vector<File> files;
  for (const std::string& path : env_.disk.List(prefix)) {
    const int64_t saved_ms = ParseInteger(path.substr(path.rfind('-') + 1)).value_or(-1);
    // A smaller number is no time of a save, but a name that an operator has chosen.
    constexpr int64_t kYear2001Ms = 1'000'000'000'000;
    if (saved_ms < kYear2001Ms || path != prefix + std::to_string(saved_ms)) continue;
    if (ReadSnapshotHeader(ReadSnapshotHead(&env_.disk, path).value_or("")).is_precaution)
      files.push_back({path, Millis(now.ms() - std::min(saved_ms, now.ms()))});
  }
  return files;
}

void BackupFiles::Remove(const File& file, std::string_view why) {
  env_.log.Warning({DataEventType::kOldBackupRemoved},
                   "Removing " + file.path + ", as " + std::string(why));
  env_.disk.Remove(file.path);
}

void BackupFiles::RemoveSurplus(const std::string& newest, WallTime now) {
  std::vector<File> older = ListPrecautions(now);
  std::erase_if(older, [&](const File& file) { return file.path == newest; });
  while (config_.discard_backups > 0 && std::ssize(older) >= config_.discard_backups) {
    // The first file of an incident has the most data.
    const auto removed = older.front().age > kIncident ? older.begin() : older.end() - 1;
    Remove(*removed, "cluster-discard-backups allows no more files");
    older.erase(removed);
  }
}

void BackupFiles::RemoveExpired(WallTime now) {
  for (const File& file : ListPrecautions(now)) {
    if (file.age > kLifetime) Remove(file, "it is more than seven days old");
  }
}

bool BackupFiles::MakeRoom(WallTime now) {
  const std::vector<File> files = ListPrecautions(now);
  if (files.empty()) return false;
  Remove(files.front(), "the disk has too little space");
  return !env_.disk.SizeOf(files.front().path);
}

}  // namespace gossamer::server
