// A StartLoader puts the data of the last process into the empty keyspace: those of the append-only
// file, or of the RDB file.
//
// It reads a piece at a time, so that clients can be told how far it is. Files are untrusted:
// an error names the file and the place. It is DataLoss if the file is damaged, and then has the
// command that accepts the loss. SOURCE: Valkey 9.1, aof.c loadAppendOnlyFiles(). Thread
// safety: that of DataState.
#ifndef GOSSAMER_CORE_STORAGE_START_LOADER_H_
#define GOSSAMER_CORE_STORAGE_START_LOADER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/uninitialized_vector.h"
#include "core/commands/dispatch/dump_loader.h"
#include "core/commands/state/data_state.h"
#include "core/commands/transfer/aof_replay.h"
#include "core/persistence/rdb_file.h"
#include "core/storage/storage.h"
#include "core/storage/storage_options.h"

namespace gossamer {

class SnapshotComparer;

// The first line of an increment that follows another one. An IncrementEnd follows.
inline constexpr std::string_view kAfterAnnotation = "#AFTER:";

// The size of an increment when the next one began.
struct IncrementEnd {
  std::string Text() const { return std::to_string(bytes) + ":" + std::to_string(synced_bytes); }

  uint64_t bytes = 0;
  uint64_t synced_bytes = 0;  // a power loss cannot have cut these; releases up to 0.6.0 omit it
};

struct StartFile {
  // The RDB file (kDump) may be missing. The base of an append-only file holds RDB data, commands,
  // or RDB data followed by commands; increments hold commands.
  enum class Kind : uint8_t { kDump, kBase, kIncrement };

  std::string path;
  Kind kind = Kind::kDump;
  bool last = false;    // the last part of an append-only file; a crash may have truncated it
  bool summed = false;  // as in AofFile
};

class StartLoader {
 public:
  // All of them outlive the loader.
  StartLoader(const StorageOptions& options, std::vector<StartFile> files, DataState* data,
              CommandHost* host, Storage* storage);
  StartLoader(const StartLoader&) = delete;
  StartLoader& operator=(const StartLoader&) = delete;

  // Keeps the libraries of functions that are there. One of the same name in a file takes its place
  // with `replace`, and is an error without.
  void KeepLibraries(bool replace) {
    keeps_libraries_ = true;
    replaces_libraries_ = replace;
  }
  // Has the data of an append-only file that names no stream compared with the RDB file.
  void CompareWithDump() { compares_ = true; }
  // Says whether the first file has an RDB header that this build reads. It changes no data.
  absl::Status CheckDumpVersion();

  // Returns whether there is more to read, or what is wrong with a file.
  absl::StatusOr<bool> Step();
  // Reads all that is left.
  absl::Status Finish();
  // After a DataLoss error: ends the loading with the data that precede the damage, or with none if
  // those cannot be told apart.
  void KeepIntactPart();
  // Deletes all data that it has loaded.
  void Unload();
  // Says whether all is loaded, and the last file is an increment that ends with a whole command.
  bool appendable() const {
    return at_ == files_.size() && at_ != 0 && !truncated_ &&
           files_.back().kind == StartFile::Kind::kIncrement;
  }
  // Loads bytes as if the last file had had them at its end. REQUIRES: appendable().
  absl::Status LoadAppended(std::string_view bytes);

  Now began() const { return began_; }
  uint64_t total_bytes() const { return total_bytes_; }
  uint64_t read_bytes() const { return read_bytes_; }
  // After loading: the RDB file's loader if only that file was loaded, otherwise null.
  const DumpLoader* dump() const {
    return loader_ && files_.back().kind == StartFile::Kind::kDump ? &*loader_ : nullptr;
  }
  // After that comparison: the RDB file's loader if the file has the same data, otherwise null.
  const DumpLoader* equal_dump() const;
  // The streams that the files have followed, including that of position().
  const Lineage& lineage() const { return lineage_; }
  // Once all is loaded: where the data are in the replication stream. Nothing for an append-only
  // file whose commands have no position.
  const std::optional<StoredPosition>& position() const { return position_; }
  // As in AofReplay.
  const std::optional<HistoryChecksum>& history() const { return history_; }
  const std::optional<HistoryChecksum>& whole_history() const { return whole_history_; }
  // The bytes of the stream that lead there, as in AofReplay, and the database that it has
  // selected.
  const std::string& stream_tail() const;
  DatabaseId stream_database() const { return stream_database_; }
  bool append_only() const { return !files_.empty() && files_[0].kind != StartFile::Kind::kDump; }
  // The last file ended within a command or a transaction, which was cut off.
  bool truncated() const { return truncated_; }
  // Some writes of an append-only file have failed.
  bool skipped_writes() const { return skipped_writes_; }
  // The CRC of the batches in the last increment; nothing if it has other commands too.
  std::optional<uint64_t> last_crc() const { return last_crc_; }
  // Says whether any file has a write that no checksum covers.
  bool has_unchecked_writes() const { return has_unchecked_writes_; }
  // Says whether another program has appended such a write behind a batch, or changed one.
  bool has_foreign_writes() const { return has_foreign_writes_; }
  // The last one that any file has stated.
  const LogTerm& log_term() const { return log_term_; }

 private:
  absl::Status Open(const StartFile& file);
  absl::Status ReadSome(const StartFile& file);
  absl::Status Take(std::string_view bytes);
  // Runs a command from among the keys of RDB data.
  absl::Status RunWrite(DatabaseId database, std::span<const std::string_view> words);
  absl::Status RestoreFunctions();
  // Returns the error for the caller of Step.
  absl::Status Failure(const StartFile& file, const absl::Status& cause);

  // ---- The end of a file, in start_loader_ends.cc ----
  absl::Status End(const StartFile& file);
  // Returns whether no later file continues that one, after emptying those that follow a gap.
  absl::StatusOr<bool> EndsLog(const StartFile& file);
  absl::Status DropLaterFiles(const std::string& cause);
  absl::Status CutTornWrite(const StartFile& file, uint64_t whole_bytes, bool ends_log);
  absl::Status KeepTail(const std::string& path, uint64_t from, const std::string& to);
  absl::Status Truncate(const std::string& path, uint64_t bytes);
  absl::Status CheckCommands(const StartFile& file);
  void TellOfFailures(const StartFile& file, const std::optional<AofReplay>& replay);
  // Takes over what the commands of the file have shown.
  void NoteCommands(const StartFile& file);

  void TellOfEmptyKeys();
  void ExtendLineage(const Lineage& earlier);
  // Returns whether there is more to compare.
  bool CompareSome();

  const StorageOptions& options_;
  const std::vector<StartFile> files_;
  DataState& data_;
  CommandHost& host_;
  Storage& storage_;
  Now began_;
  uint64_t total_bytes_ = 0;
  uint64_t read_bytes_ = 0;
  bool truncated_ = false;
  bool skipped_writes_ = false;
  bool has_batches_ = false;
  bool has_unchecked_writes_ = false;
  bool has_foreign_writes_ = false;
  std::optional<uint64_t> last_crc_;
  std::optional<uint64_t> doubtful_from_;  // commands have run that follow damage at that byte
  LogTerm log_term_;
  bool keeps_libraries_ = false;
  bool replaces_libraries_ = false;

  size_t at_ = 0;  // in files_
  std::unique_ptr<Storage::File> file_;
  uint64_t file_bytes_ = 0;  // read of this file
  std::optional<DumpLoader> loader_;
  std::optional<RdbFileReader> reader_;
  bool rereads_ = false;             // see DumpLoader::lacks_expired
  std::optional<AofReplay> writes_;  // runs the commands among the keys of RDB data
  std::optional<AofReplay> replay_;
  uint64_t replay_from_ = 0;  // bytes of the file before its commands
  std::optional<StoredPosition> position_ = StoredPosition{};
  std::optional<int64_t> preceding_offset_;  // where the files before this one end
  mutable std::string stream_tail_;
  mutable bool tail_in_replay_ = false;  // stream_tail_ is yet to be copied from replay_
  DatabaseId stream_database_;
  UninitializedVector<char> buffer_;
  Lineage lineage_;
  std::optional<HistoryChecksum> history_;
  std::optional<HistoryChecksum> whole_history_;
  bool may_be_edited_ = false;  // a file has commands outside of batches
  bool compares_ = false;
  std::shared_ptr<SnapshotComparer> comparer_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_START_LOADER_H_
