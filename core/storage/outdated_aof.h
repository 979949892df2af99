// OutdatedAof finds out whether an append-only file lacks writes, as after a time with
// `appendonly no`.
//
// At the first write that an existing file misses, the server leaves a marker beside it, with
// fingerprints of that file and of the snapshot. The marker is void once the append-only file
// changes, so servers that ignore it do no harm. So is the note of a shutdown that the snapshot has
// all data. Thread safety: that of the storage. Errors: those
// of the storage, with the path, and a damaged marker or manifest.
#ifndef GOSSAMER_CORE_STORAGE_OUTDATED_AOF_H_
#define GOSSAMER_CORE_STORAGE_OUTDATED_AOF_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "core/persistence/aof_manifest.h"
#include "core/storage/storage.h"
#include "core/storage/storage_options.h"

namespace gossamer {

class OutdatedAof {
 public:
  enum class Verdict : uint8_t { kCurrent, kLacksWrites, kSnapshotIsNewer };

  // Both outlive this.
  OutdatedAof(const StorageOptions& options, Storage* storage)
      : options_(options), storage_(*storage) {}

  std::string MarkerPath() const;
  // Returns the marker for a file that is no longer written from `now` on. It is empty if there is
  // no file, or if it is marked already.
  absl::StatusOr<std::string> PrepareMarker(WallTime now) const;
  absl::StatusOr<Verdict> Judge() const;
  absl::Status WriteSavedNote() const;
  // Says whether the file was in use until the last process ended, and no snapshot has its data.
  absl::StatusOr<bool> MayBeAheadOfSnapshot() const;
  // Keeps the files, which are about to be obsolete, in a new directory, and returns its path.
  absl::StatusOr<std::string> Preserve(WallTime now) const;
  // For files without a marker: says whether the snapshot is beyond that replication offset.
  absl::StatusOr<bool> IsSnapshotAhead(const AofManifest& manifest, int64_t offset) const;
  absl::StatusOr<AofManifest> ReadManifest() const;
  std::string PathOf(const std::string& name) const;

 private:
  struct Fingerprints {
    std::string aof;
    std::string snapshot;
    int64_t snapshot_created_s = 0;
  };

  std::string ManifestName() const { return options_.aof_name + ".manifest"; }
  std::string SavedNotePath() const { return PathOf("." + options_.aof_name + ".saved"); }
  absl::StatusOr<Fingerprints> TakeFingerprints() const;

  const StorageOptions& options_;
  Storage& storage_;
};

// Releases up to 0.5.0 linked the RDB file to the base of the append-only file, so that overwriting
// one destroyed the other. This replaces such a link by a copy. A failure is logged.
void SeparateDumpFromBase(const StorageOptions& options, Storage* storage);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_OUTDATED_AOF_H_
