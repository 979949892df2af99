// OutdatedAof finds out whether the RDB file descends from the append-only file, or the other way
// round, as after a power loss or a time with `appendonly no`.
//
// The snapshot's AofMark decides that. No snapshot shows that the file has missed later writes, so
// the first one leaves a marker beside it, which is void once the file changes. The marker also has
// a fingerprint of the snapshot and a time, which rank snapshots without an AofMark, as those of
// full syncs and of releases up to 0.6.0. Thread safety: that of the storage. Errors: those of the
// storage, with the path, and a damaged marker or manifest.
#ifndef GOSSAMER_CORE_STORAGE_OUTDATED_AOF_H_
#define GOSSAMER_CORE_STORAGE_OUTDATED_AOF_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "core/persistence/aof_manifest.h"
#include "core/storage/snapshot_header.h"
#include "core/storage/storage.h"
#include "core/storage/storage_options.h"

namespace gossamer {

class OutdatedAof {
 public:
  enum class Verdict : uint8_t {
    kCurrent,
    kLacksWrites,  // and no snapshot has them
    kSnapshotIsNewer,
    kDiverged,  // each has writes that the other lacks
  };

  // Both outlive this.
  OutdatedAof(const StorageOptions& options, Storage* storage)
      : options_(options), storage_(*storage) {}

  std::string MarkerPath() const;
  // Returns the marker for a file that is no longer written from `now` on. It is empty if there is
  // no file, or if it is marked already.
  absl::StatusOr<std::string> PrepareMarker(WallTime now) const;
  absl::StatusOr<Verdict> Judge() const;
  // Returns the mark of all that the file has, none of it synced.
  absl::StatusOr<AofMark> Extent() const;
  // Returns the RDB file's mark, if it has one that is about the files of that extent.
  absl::StatusOr<std::optional<AofMark>> MarkOfSnapshot(const AofMark& extent) const;
  // Returns a message's end: the commands that start a server from either file.
  std::string Choices(WallTime now) const;
  // Says whether no snapshot is known to have the file's data. A server that `saves` no snapshots
  // has given those up with its first missed write.
  absl::StatusOr<bool> MayBeAheadOfSnapshot(bool saves) const;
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
  absl::StatusOr<Fingerprints> TakeFingerprints() const;

  const StorageOptions& options_;
  Storage& storage_;
};

// Releases up to 0.5.0 linked the RDB file to the base of the append-only file, so that overwriting
// one destroyed the other. This replaces such a link by a copy. A failure is logged.
void SeparateDumpFromBase(const StorageOptions& options, Storage* storage);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_OUTDATED_AOF_H_
