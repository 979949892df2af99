// The fields that precede the keys of an RDB file.
//
// Thread safety: that of the storage. Errors: a field that is missing or damaged is zero.
#ifndef GOSSAMER_CORE_STORAGE_SNAPSHOT_HEADER_H_
#define GOSSAMER_CORE_STORAGE_SNAPSHOT_HEADER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "core/storage/storage.h"

namespace gossamer {

// An auxiliary field of the snapshots that a standalone server saves while its AOF is on.
inline constexpr char kBesideAofField[] = "gossamer-beside-aof";
// That of the files that a node saves before it discards data.
inline constexpr char kBackupField[] = "gossamer-backup";
// Its value if the node could not tell whether anything would be lost.
inline constexpr char kPrecaution[] = "precaution";

// That of an AofMark.
inline constexpr char kAofMarkField[] = "gossamer-aof";

// An AofMark says how much of the append-only file beside it a snapshot includes.
struct AofMark {
  // The fields and their CRC-64, separated by colons. A mark is used before its file is verified.
  std::string Text() const;
  static std::optional<AofMark> Parse(std::string_view text);

  // These identify the file: the number and a CRC-64 of its base, and one of the first line of its
  // first increment. Each is 0 if there is none.
  uint64_t base_number = 0;
  uint64_t base = 0;
  uint64_t first_line = 0;
  uint64_t bytes = 0;         // of all increments
  uint64_t synced_bytes = 0;  // a power loss cannot have cut these
  bool ahead = false;         // the snapshot also has writes that the file has missed
};

struct SnapshotHeader {
  int64_t created_s = 0;
  int64_t offset = 0;  // of the replication stream
  bool is_beside_aof = false;
  bool is_precaution = false;
  std::optional<AofMark> aof_mark;
};

// Returns at most `limit_bytes` from the start of a file, and nothing of a missing one.
absl::StatusOr<std::string> ReadFileHead(Storage* storage, const std::string& path,
                                         size_t limit_bytes = 4096);

// So much of an RDB file has its header. A compressed block can only be read as a whole.
inline constexpr size_t kCompressedHeadBytes = size_t{132} << 10;
// Like ReadFileHead, but it reads as much as ReadSnapshotHeader needs.
absl::StatusOr<std::string> ReadSnapshotHead(Storage* storage, const std::string& path);

// Returns a word that changes when an RDB file is replaced, or an empty string after an error.
std::string FileFingerprint(Storage* storage, const std::string& path);

// `head` is the beginning of the file: 4 KiB, or kCompressedHeadBytes if it is compressed.
SnapshotHeader ReadSnapshotHeader(std::string_view head);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_SNAPSHOT_HEADER_H_
