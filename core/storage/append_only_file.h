// The AppendOnlyFile has every command that changed the data, so that a crash loses no more than
// the directive appendfsync allows.
//
// It reads the replication log: what replicas get is written here, too, before the replies of the
// turn go out. A rewrite replaces the earlier commands with a snapshot. When the data set is
// replaced (a full sync, FLUSHALL by the cluster), a new set of files begins, and the old one stays
// valid until the new one is complete. SOURCE: Valkey 9.1, aof.c. DEVIATION: what is acknowledged
// is written at once even while the disk is busy, where Valkey may wait for 2 s.
// Apart from appendfsync always, only startup, shutdown, ContinueFrom and Configure wait for an
// fsync. Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_STORAGE_APPEND_ONLY_FILE_H_
#define GOSSAMER_CORE_STORAGE_APPEND_ONLY_FILE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/commands/state/data_state.h"
#include "core/storage/aof_files.h"
#include "core/storage/background_job.h"
#include "core/storage/pending_batch.h"
#include "core/storage/snapshot_header.h"
#include "core/storage/start_loader.h"
#include "core/storage/storage.h"
#include "core/storage/storage_options.h"

namespace gossamer {

// The append-only file's statistics for INFO.
struct AofFacts {
  bool rewriting = false;
  bool removing = false;  // files made obsolete by a rewrite are being deleted
  bool scheduled = false;
  bool last_ok = true;
  int64_t last_seconds = -1;     // duration of the last rewrite
  int64_t current_seconds = -1;  // elapsed time of the current rewrite
  uint64_t rewrites = 0;
  uint64_t failures = 0;  // consecutive failed rewrites
  uint64_t bytes = 0;
  uint64_t bytes_at_rewrite = 0;
  uint64_t delayed_syncs = 0;
  bool syncing = false;  // in the background
};

class AppendOnlyFile {
 public:
  // All of them outlive the file.
  AppendOnlyFile(const StorageOptions& options, DataState* data, Storage* storage);
  AppendOnlyFile(const AppendOnlyFile&) = delete;
  AppendOnlyFile& operator=(const AppendOnlyFile&) = delete;

  // Returns the files to load at startup: those of the append-only file, or the RDB file if there
  // is no append-only file yet, if it has been superseded (outdated_aof.h) or `wanted` is false.
  // The error is DataLoss if the manifest is damaged or lost.
  absl::StatusOr<std::vector<StartFile>> FilesToLoad(bool wanted);
  // For a start with appendonly no. Returns an error if there is an append-only file that may have
  // writes which the RDB file lacks. `saves`: the server has save points.
  absl::Status CheckUnusedFile(bool saves);
  // After FilesToLoad: returns an error if those files are known to lack writes.
  absl::Status CheckMissedWrites() const;
  // After loading: says whether the RDB file descends from the loaded append-only file, and has to
  // be loaded instead. The error is DataLoss if no power loss explains that.
  absl::StatusOr<bool> EndsBeforeSnapshot(const StartLoader& loaded);
  // If the RDB file is beyond `offset`, where the loaded append-only file ends, this warns and
  // copies it to a file that the next save does not replace.
  void KeepSnapshotIfAhead(int64_t offset);
  // Begins to write, if it is on. To be called once the files are loaded, with their loader if
  // there is one. With DataState::has_damaged_files it writes nothing yet.
  absl::Status Begin(const StartLoader* loaded);
  absl::Status Begin() { return Begin(nullptr); }
  // Keeps the damaged data files, if there are any, so that new ones can replace them.
  absl::Status SetAsideDamagedFiles();
  // Follows a change of the configuration.
  void Configure();

  // Says whether the log, or a change of its term, has something for Write.
  bool behind() const {
    return needed() < data_.log.end() ||
           (file_ != nullptr && (!batch_.empty() || stated_term_ != data_.log_term));
  }
  // Returns whether a restart now would recover the current data.
  bool current() const { return on_ && !anew_ && data_set_ == data_.data_sets && !behind(); }
  // Writes what the log has got. To be called before replies go out.
  void Write();
  // Under appendfsync always, also syncs what an earlier process or policy has left unsynced.
  // Returns whether a power failure now would lose nothing.
  bool SyncIfAlways();
  // Runs one time slice of a rewrite. Returns whether there is more to do at once.
  bool Step();
  void EverySecond();
  // Begins a rewrite, or has it begin when the save under way has ended. Returns whether it began.
  bool Rewrite(bool at_once);
  // Says whether a rewrite has begun, but not its snapshot.
  bool preparing() const { return rewriting() && phase_ < Phase::kSnapshot; }
  // All keys are about to go, so a rewrite has to begin anew.
  void BeforeFlush();
  // Returns where to store the snapshot of a full sync for ContinueFrom, or an empty string if it
  // cannot become the base. No other server uses that name, or that name with `.tmp`.
  std::string PathForSnapshot();
  // Begins a new set of files whose base is the RDB file at `path`, which has exactly the current
  // data, as after a full sync. If that fails or the options rule it out, a rewrite is scheduled.
  // A file at PathForSnapshot is moved or removed, and any other is copied.
  void ContinueFrom(const std::string& path);
  // Writes and syncs the rest.
  void End();
  // Writes and syncs all commands, for a save that clients wait for anyway. No power loss can then
  // leave the file behind that snapshot.
  void Flush();
  // Returns the mark for an RDB file that begins now; nothing if there are no files to compare.
  std::optional<AofMark> Mark() const;
  // The oldest replication offset not yet written; INT64_MAX if no file is open.
  int64_t needed() const { return file_ == nullptr ? INT64_MAX : position_; }

  // Says whether this process uses files in the directory.
  bool has_files() const { return on_ || !files_.empty() || rewriting(); }
  AofFacts Facts() const;
  // Reads the files of commands, and returns their CRC-64.
  absl::StatusOr<uint64_t> Checksum() const;

  // Returns a description of a broken invariant, or an empty string.
  std::string CheckInvariants() const;

 private:
  // The steps of a rewrite. kPreparing and kCommitting write the manifest in the background.
  enum class Phase : uint8_t {
    kNone,
    kQueued,
    kPreparing,
    kPrepared,
    kSnapshot,
    kSaved,
    kCommitting
  };
  struct FileChange;

  bool rewriting() const { return phase_ != Phase::kNone; }
  std::string SnapshotPath() const { return files_.PathOf({options_.aof_name + ".sync", 0}); }
  // `crc`: that of its batches, if they are all that it has. Otherwise a new increment is begun.
  absl::Status OpenLastIncrement(std::optional<uint64_t> crc);
  absl::Status OpenIncrement(AofManifest manifest, bool is_new, std::optional<uint64_t> crc);
  // Returns a number that changes with the data.
  uint64_t changes() const { return data_.stats.changes + data_.data_sets; }
  // Returns an error unless one of the append-only file and the RDB file has all writes.
  absl::Status ChooseBetweenFiles();
  absl::Status ReplaceIfOutdated();
  // The files on disk are not continued, so the next change of the data outdates them.
  void WatchForMissedWrites();
  void MarkIfOutdated();
  Snapshot::Options BaseOptions(bool as_dump) const;
  // Writes a base file for an empty data set and adds it to *manifest.
  absl::Status WriteEmptyBase(AofManifest* manifest);
  // Goes on in a file that is empty, until the caller says otherwise.
  void GoOnIn(const AofFile& name, std::shared_ptr<Storage::File> file);
  void StartAnew();
  absl::Status BeginFilesWith(const std::string& base_path);
  // Writes the log up to its end. Returns false after an error.
  bool AppendLog();
  bool AppendBatch();
  // These add to batch_.
  void AddLog();
  void AddTerm();
  // In a cluster, batch_end_ where it does not follow from the bytes since the last position.
  void AddPosition();
  void AddHistory();
  // Before bytes that are left out of the stream or added to it.
  void InterruptHistory();
  // Before commands, how much is uncommitted if that is more than a replay would keep.
  void AddUncommitted();
  // Queues a timestamp annotation if they are enabled and the time has changed.
  void Stamp();
  absl::Status SyncNow();
  void SyncInBackground();
  void OnSynced(int64_t position, const absl::Status& synced);
  void Fail(DataEventType type, const std::string& what, const absl::Status& why);
  // The files cannot be trusted or continued: a rewrite has to make new ones.
  void GiveUpFiles();
  void QueueRewrite();
  absl::Status PrepareRewrite();
  void BeginIncrement();
  absl::Status BeginSnapshot();
  void CommitRewrite();
  // Runs the change in the background, and then calls `done` if the rewrite is still in `phase`.
  void ChangeFiles(Phase phase, const std::shared_ptr<FileChange>& change,
                   std::function<void(FileChange*)> done);
  void OnRewritten(const absl::Status& status);
  void AbortRewrite();
  void RemoveObsolete();
  bool IsRewriteDue() const;

  const StorageOptions& options_;
  DataState& data_;
  Storage& storage_;
  AofFiles files_;
  BackgroundJob job_{&storage_};  // changes the manifest or the marker
  bool on_ = false;
  bool keeps_obsolete_ = false;  // the option's last seen value
  // The files on disk hold a different data set until a rewrite finishes.
  bool anew_ = false;
  uint64_t data_set_ = 0;  // DataState::data_sets, of the files that are written

  std::shared_ptr<Storage::File> file_;      // the increment; a sync under way holds it, too
  std::shared_ptr<Storage::File> previous_;  // the one before, until it is synced
  AofFile increment_;                        // the name of file_
  uint64_t file_bytes_ = 0;                  // size of file_
  uint64_t synced_bytes_ = 0;                // at least so many of them are on disk
  int64_t position_ = 0;                     // replication offset written so far
  int64_t batch_end_ = 0;                    // where the commands of batch_ end
  int64_t sync_asked_ = 0;                   // offset up to which an fsync was requested
  int64_t stamped_s_ = 0;                    // the last timestamp annotation
  std::string preface_;                      // bytes to write before the next command
  std::string stated_id_;                    // the replication ID that the increment gave last
  std::optional<LogTerm> stated_term_;  // the term that it gave last; nothing: it has to give one
  LogTerm due_term_;                    // the term that holds at batch_end_
  std::optional<int64_t> stated_history_;  // HistoryChecksum::begin, while a replay would know it
  bool continues_history_ = true;          // a replay would end with the log's checksum
  std::optional<IncrementEnd> after_;      // of the increment before, until it is stated
  PendingBatch batch_{data_.log};          // an error has held it up, unless it is empty
  std::optional<uint64_t> crc_;            // of the batches in file_; nothing: they get no header
  bool has_unchecked_writes_ = false;      // in any of the files
  bool position_due_ = false;
  bool syncing_ = false;  // in the background
  // The disk may lack what was written. Writes are refused until a rewrite has ended.
  bool damaged_ = false;

  Phase phase_ = Phase::kNone;
  bool rewrites_as_dump_ = true;  // aof-use-rdb-preamble when the rewrite was asked for
  std::unique_ptr<Storage::Dump> rewrite_;
  std::shared_ptr<Storage::File> new_file_;  // of new_increment_, until the snapshot begins
  AofFile new_base_;                         // the base that the rewrite produces
  AofFile new_increment_;                    // the increment that follows new_base_
  Instant rewrite_began_;
  Instant rewrite_not_before_;
  AofFacts facts_;

  bool begun_ = false;
  bool was_on_ = false;      // at startup
  std::string_view lacks_;   // what the files lacked at startup; a literal
  bool superseded_ = false;  // the RDB file is loaded instead
  std::string marker_;       // to be written at the first missed write
  uint64_t changes_in_files_ = 0;
  Instant marker_not_before_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_APPEND_ONLY_FILE_H_
