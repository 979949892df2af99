// What becomes of data files that cannot be loaded because they are damaged. They stay as they are
// until the node has another member's data, or until an operator accepts the loss. Then they get
// second names, which are never removed. They lose the first ones only when new files replace them,
// so a crash before that finds the same damage. SOURCE: tools/manual/server/data_safety.md,
// "Damaged files". Thread safety: that of the storage.
#ifndef GOSSAMER_CORE_STORAGE_DAMAGED_FILES_H_
#define GOSSAMER_CORE_STORAGE_DAMAGED_FILES_H_

#include <cstdint>
#include <span>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/storage/storage.h"
#include "core/storage/storage_options.h"

namespace gossamer {

// Returns what is added to the name of a file or directory that is set aside.
std::string DamagedSuffix(WallTime now);

class DamagedDataFiles {
 public:
  // Both outlive this.
  DamagedDataFiles(const StorageOptions& options, Storage* storage, WallTime now)
      : options_(options), storage_(*storage), suffix_(DamagedSuffix(now)) {}

  // These return DataLoss with `cause` and the shell command that accepts the loss. It leaves out
  // the RDB file, the append-only file, or all that follows so many bytes of the first of
  // `increments`.
  absl::Status LossOfDump(const std::string& cause) const;
  absl::Status LossOfAof(const std::string& cause) const;
  absl::Status LossOfTail(const std::string& cause, std::span<const std::string> increments,
                          uint64_t intact_bytes) const;

  // Links the RDB file and, `with_aof`, the append-only file. Returns their new places.
  absl::StatusOr<std::string> SetAside(bool with_aof);

 private:
  std::string AofPlace() const { return StoredPath(options_, options_.aof_directory) + suffix_; }
  // Returns a command that has `program`, cp or mv, put the append-only file there.
  std::string KeepAofCommand(const std::string& program) const;

  const StorageOptions& options_;
  Storage& storage_;
  const std::string suffix_;
};

// Says whether the RDB file that the reader has refused with `error` is damaged. If it matches its
// checksum, it is only unsuitable for this server.
bool IsDamagedDump(Storage* storage, const std::string& path, const absl::Status& error);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_DAMAGED_FILES_H_
