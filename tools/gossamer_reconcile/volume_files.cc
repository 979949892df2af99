#include "tools/gossamer_reconcile/volume_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "core/storage/snapshot_header.h"
#include "tools/gossamer_reconcile/system.h"
#include "tools/os/atomic_file.h"

namespace gossamer::reconcile {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> EntriesOf(const fs::path& directory) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator at(directory, error), end; at != end; at.increment(error))
    entries.push_back(at->path());
  return entries;
}

Volume::File StatusOf(const fs::path& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return {};
  Volume::File file;
  if (S_ISDIR(status.st_mode)) {
    for (const fs::path& entry : EntriesOf(path)) {
      if (::stat(entry.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) continue;
      file.modified = std::max(file.modified, StatusOf(entry).modified);
      if (status.st_size > 0 && Volume::IsCommandLog(entry.native())) file.has_commands = true;
    }
    return file;
  }
  file.modified =
      Instant{} + Seconds(status.st_mtim.tv_sec) + Micros(status.st_mtim.tv_nsec / 1000);
  // Inode numbers can change when a volume moves to another machine.
  file.version = std::to_string(file.modified.us) + "-" + std::to_string(status.st_size);
  return file;
}

int64_t OffsetOf(const fs::path& snapshot) {
  std::string head(kCompressedHeadBytes, '\0');
  std::ifstream file(snapshot, std::ios::binary);
  head.resize(static_cast<size_t>(file.read(head.data(), std::ssize(head)).gcount()));
  return ReadSnapshotHeader(head).offset;
}

// A full volume must not keep the server from starting.
void WriteMarker(const std::string& path, const std::string& text) {
  const std::string error = server::WriteFileAtomically(path, text, /*fsync=*/true);
  if (error.empty()) return;
  Log(error);
  ::close(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, S_IRUSR | S_IWUSR));
}

}  // namespace

Volume ReadVolume(const std::string& directory, const ServerSetup& setup) {
  Volume volume{.files = {}, .now = Instant{} + SinceEpoch()};
  for (const fs::path& path : EntriesOf(directory)) {
    const std::string name = path.filename();
    Volume::File& file = volume.files[name] = StatusOf(path);
    if (Volume::NeedsText(setup, name)) file.text = FileText(path);
    if (name == setup.snapshot) file.offset = OffsetOf(path);
  }
  // The directive may name a file in another directory.
  const fs::path nodes_conf = fs::path(directory) / setup.nodes_conf;
  if (!volume.Has(setup.nodes_conf) && ::access(nodes_conf.c_str(), F_OK) == 0)
    volume.files[setup.nodes_conf].text = FileText(nodes_conf);
  return volume;
}

absl::Status ChangeVolume(const std::string& directory, const std::vector<FileChange>& changes) {
  for (const FileChange& change : changes) {
    const std::string path = fs::path(directory) / change.name;
    const std::string target = fs::path(directory) / change.value;
    int result = 0;
    switch (change.kind) {
      case FileChange::Kind::kWrite:
        WriteMarker(path, change.value);
        break;
      case FileChange::Kind::kRemove:
        if (::unlink(path.c_str()) != 0) continue;
        break;
      case FileChange::Kind::kRename:
        result = std::rename(path.c_str(), target.c_str());
        break;
      case FileChange::Kind::kLink:
        ::unlink(target.c_str());
        result = ::link(path.c_str(), target.c_str());
        break;
    }
    if (result != 0) return absl::ErrnoToStatus(errno, "cannot create " + target);
    server::SyncDirectoryOf(path);
  }
  return absl::OkStatus();
}

}  // namespace gossamer::reconcile
