#include "sim/model/timeline/pod_files.h"

#include <utility>

#include "core/base/sha.h"
#include "core/storage/snapshot_header.h"

namespace gossamer::sim {
namespace {

std::string TopLevelOf(const std::string& path) { return path.substr(0, path.find('/')); }

}  // namespace

Instant PodFiles::WallClock() const {
  return Instant{cluster_.HostOf(node_).ClocksAt(cluster_.now()).wall.us};
}

reconcile::Volume PodFiles::Read(const reconcile::ServerSetup& setup) {
  reconcile::Volume volume{own_files_, WallClock()};
  Files files;
  for (const auto& [path, bytes] : cluster_.FilesOf(node_)) {
    const std::string name = TopLevelOf(path);
    reconcile::Volume::File& file = files[name];
    file.modified = volume.now;
    file.version += TextOf(Sha1(bytes));
    if (reconcile::Volume::NeedsText(setup, name)) file.text = bytes;
    if (!bytes.empty() && reconcile::Volume::IsCommandLog(path)) file.has_commands = true;
    if (name != setup.snapshot) continue;
    const SnapshotHeader header = ReadSnapshotHeader(bytes);
    file.offset = header.offset;
    file.modified = Instant{} + Seconds(header.created_s);
  }
  if (cluster_.HostOf(node_).disk.corrupt() && files.contains(kNodesConfName))
    files.at(kNodesConfName).text = "damaged";
  for (auto& [name, file] : files) {
    const auto before = seen_.find(name);
    if (before != seen_.end() && before->second.version == file.version)
      file.modified = before->second.modified;
  }
  seen_ = files;
  volume.files.merge(files);
  return volume;
}

void PodFiles::Rename(const std::string& name, const std::string& new_name) {
  if (auto returning = set_aside_.extract(name)) {
    own_files_.erase(name);
    for (auto& [path, bytes] : returning.mapped())
      cluster_.ChangeFile(node_, path, std::move(bytes));
    return;
  }
  own_files_[new_name] = {};
  FileSet& kept = set_aside_[new_name] = cluster_.FilesOf(node_);
  std::erase_if(kept, [&name](const auto& file) { return TopLevelOf(file.first) != name; });
  for (const auto& [path, bytes] : kept) cluster_.ChangeFile(node_, path, std::nullopt);
}

void PodFiles::Apply(const reconcile::FileChange& change) {
  using enum reconcile::FileChange::Kind;
  switch (change.kind) {
    case kWrite:
      own_files_[change.name] = {.modified = WallClock(), .text = change.value};
      return;
    case kRemove:
      own_files_.erase(change.name);
      return;
    case kRename:
      return Rename(change.name, change.value);
    case kLink:
      return cluster_.ChangeFile(node_, change.value, cluster_.FilesOf(node_).at(change.name));
  }
}

}  // namespace gossamer::sim
