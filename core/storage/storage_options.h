// StorageOptions are the directives that say in which files the data are kept, and how safely.
// Thread safety: a value.
#ifndef GOSSAMER_CORE_STORAGE_STORAGE_OPTIONS_H_
#define GOSSAMER_CORE_STORAGE_STORAGE_OPTIONS_H_

#include <cstdint>
#include <string>

#include "core/commands/state/data_state.h"
#include "core/persistence/snapshot.h"

namespace gossamer {

// The appendfsync policy: when writes to the append-only file become durable.
enum class AppendFsync : uint8_t { kAlways, kEverysec, kNo };  // kAlways: before the reply

// The values of rdbcompression other than no. The first two compress each string.
enum class DumpCompression : uint8_t { kYes, kLzf, kLz4, kZstd };

struct StorageOptions {
  std::string directory = ".";
  std::string dump_file = "dump.rdb";  // in `directory`
  bool compress_dumps = true;
  bool checksum_dumps = true;
  // The append-only file's subdirectory of `directory`, and the prefix of its file names.
  bool append_only = false;
  std::string aof_directory = "appendonlydir";
  std::string aof_name = "appendonly.aof";
  AppendFsync append_fsync = AppendFsync::kEverysec;
  bool no_sync_on_rewrite = false;
  bool aof_load_truncated = true;  // load the valid prefix of a truncated file
  bool aof_timestamps = false;
  bool aof_keeps_obsolete = false;  // aof-disable-auto-gc, for whoever copies the files
  // A first set of files has a base even without data, as tools for Valkey's files expect.
  bool aof_always_has_base = false;
  bool aof_begins_with_dump = true;  // aof-use-rdb-preamble; otherwise it is commands only
  // An automatic rewrite needs this minimum size, and this growth since the last rewrite.
  uint64_t aof_rewrite_min_bytes = uint64_t{64} << 20;
  int64_t aof_rewrite_percentage = 100;  // 0: no automatic rewrite
  // What Valkey lacks: checksums in the append-only file, the repair of damaged files, and the
  // choice between that file and the RDB file. Only the simulator clears it, for Valkey's rules.
  bool protects_files = true;
  DumpCompression dump_compression = DumpCompression::kYes;  // with compress_dumps
};

// Resolves a name against the data directory. An absolute path is returned unchanged.
std::string StoredPath(const StorageOptions& options, const std::string& name);
std::string DumpPath(const StorageOptions& options);
// A synchronous shard has checksums even with rdbchecksum no.
RdbWriter::Options DumpFormat(const StorageOptions& storage, const DataState& data);
// Returns how an RDB file is compressed as a whole.
Compression FileCompression(const StorageOptions& storage);
// Returns the format and metadata for an RDB snapshot of the data.
Snapshot::Options DumpOptions(const StorageOptions& storage, const DataState& data);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_STORAGE_OPTIONS_H_
