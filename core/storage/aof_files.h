// AofFiles are the files of the append-only file in their directory, and the manifest that names
// them.
//
// Each change of the manifest is atomic and synced, so that a crash leaves a set of files that
// belong together. Until there is a first manifest, a marker says that the files are unfinished.
// Without it, they have lost their manifest. Thread safety: none.
#ifndef GOSSAMER_CORE_STORAGE_AOF_FILES_H_
#define GOSSAMER_CORE_STORAGE_AOF_FILES_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/persistence/aof_manifest.h"
#include "core/storage/storage.h"
#include "core/storage/storage_options.h"

namespace gossamer {

class AofFiles {
 public:
  // The replacement of the manifest, in three steps of which the slow one suits any thread: Plan,
  // Write and Commit. No other change may come between them.
  struct Change {
    void Write(Storage* storage);

    std::string path;
    std::string directory;  // of the files, with a final slash
    AofManifest next;
    bool with_checksum = true;
    std::string marker = {};  // is removed once the manifest is in force
    absl::Status status = {};
    bool in_force = false;
  };

  // Both outlive this.
  AofFiles(const StorageOptions& options, Storage* storage)
      : options_(options), storage_(*storage) {}

  // Locks the files against other servers. Returns false if one of them has the lock. The manifest
  // cannot carry it, as it does not exist at first and is replaced later.
  bool Lock() { return storage_.Lock(PathOf({"." + options_.aof_name + ".lock"})); }
  // Locks the files, and reads the manifest, if there is one and it is not read
  // yet. The single file that releases before 7.0 kept becomes the base. The error is DataLoss
  // if the manifest is damaged or lost.
  absl::Status Read();
  // Makes all files on disk obsolete, so that the next manifest replaces them.
  void GiveUp();
  // Returns the paths of the manifest and of all bases and increments, whether it names them or
  // not.
  std::vector<std::string> ListAll() const;
  const AofManifest& manifest() const { return manifest_; }
  bool empty() const { return !manifest_.base && manifest_.increments.empty(); }
  std::string PathOf(const AofFile& file) const;

  // Returns a job that has to precede the first file of a new set. It suits any thread.
  Storage::Job Preparation() const;
  // Names for new files: never that of one which waits to be removed.
  AofFile NextBase(bool as_dump) const;
  AofFile NextIncrement() const;

  // Writes another manifest. What the last one named and this one does not is obsolete. After
  // an error either of them is in force, and manifest() is the new one unless that is ruled out.
  absl::Status Replace(AofManifest next);
  Change Plan(AofManifest next) const;
  void Commit(const Change& change);
  // Makes a copy of the file at `path` the base. If that fails, it moves the file.
  absl::Status AdoptBase(const std::string& path, const AofFile& base);

 private:
  std::string ManifestPath() const;
  std::string UnfinishedPath() const { return PathOf({"." + options_.aof_name + ".unfinished"}); }
  // Returns that path if a new set of files would be the first one, or an empty string.
  std::string MarkerForNewSet() const;
  std::vector<AofFile> ListParts() const;
  absl::Status CheckManifestIsNotLost() const;
  absl::Status KeepUnlistedIncrements();
  void NoteNumbers();
  absl::Status TakeOverOldFile();

  const StorageOptions& options_;
  Storage& storage_;
  AofManifest manifest_;
  bool read_ = false;
  // The greatest numbers in any manifest so far.
  int64_t last_base_ = 0;
  int64_t last_increment_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_AOF_FILES_H_
