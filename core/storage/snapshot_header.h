// The fields that precede the keys of an RDB file.
//
// Thread safety: a pure function. Errors: none; a field that is missing or damaged is zero.
#ifndef GOSSAMER_CORE_STORAGE_SNAPSHOT_HEADER_H_
#define GOSSAMER_CORE_STORAGE_SNAPSHOT_HEADER_H_

#include <cstdint>
#include <string_view>

namespace gossamer {

// An auxiliary field of the snapshots that a standalone server saves while its AOF is on.
inline constexpr char kBesideAofField[] = "gossamer-beside-aof";
// That of the backups that count against cluster-discard-backups.
inline constexpr char kBackupField[] = "gossamer-backup";

struct SnapshotHeader {
  int64_t created_s = 0;
  int64_t offset = 0;  // of the replication stream
  bool is_beside_aof = false;
  bool is_backup = false;
};

// `head` is the beginning of the file; 4 KiB are enough.
SnapshotHeader ReadSnapshotHeader(std::string_view head);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_SNAPSHOT_HEADER_H_
