// The AppendOnlyFile has every command that changed the data, so that a crash loses no more than
// the directive appendfsync allows.
//
// It reads the replication log: what replicas get is written here, too, before the replies of the
// turn go out. A rewrite puts a dump in the place of the commands before it. When other data take
// the place of these (a full sync, FLUSHALL by the cluster), a new set of files begins, and the old
// one counts until the new one is whole. SOURCE: Valkey 9.1, aof.c. DEVIATION: what is acknowledged
// is written at once even while the disk is busy, where Valkey may wait for 2 s. Thread safety:
// that of DataState.
#ifndef GOSSAMER_CORE_STORAGE_APPEND_ONLY_FILE_H_
#define GOSSAMER_CORE_STORAGE_APPEND_ONLY_FILE_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/commands/state/data_state.h"
#include "core/storage/aof_files.h"
#include "core/storage/start_loader.h"
#include "core/storage/storage.h"
#include "core/storage/storage_options.h"

namespace gossamer {

// What INFO tells.
struct AofFacts {
  bool rewriting = false;
  bool removing = false;  // the files that a rewrite has made obsolete
  bool scheduled = false;
  bool last_ok = true;
  int64_t last_seconds = -1;     // that the last rewrite took
  int64_t current_seconds = -1;  // that the one under way has taken
  uint64_t rewrites = 0;
  uint64_t failures = 0;  // of rewrites, in a row
  uint64_t bytes = 0;
  uint64_t bytes_at_rewrite = 0;
  uint64_t delayed_syncs = 0;
};

class AppendOnlyFile {
 public:
  // All of them outlive the file.
  AppendOnlyFile(const StorageOptions& options, DataState* data, Storage* storage);
  AppendOnlyFile(const AppendOnlyFile&) = delete;
  AppendOnlyFile& operator=(const AppendOnlyFile&) = delete;

  // Returns what a process that starts has to load: the dump file where there is no append-only
  // file yet.
  // Without `wanted` that is the dump file.
  absl::StatusOr<std::vector<StartFile>> FilesToLoad(bool wanted);
  // Begins to write, if it is on. To be called once the files are loaded.
  absl::Status Begin();
  // Follows a change of the configuration.
  void Configure();

  // Says whether the log has something for Write.
  bool behind() const { return needed() < data_.log.end(); }
  // Says whether a process that started now would find the data of now.
  bool current() const { return on_ && !anew_ && data_set_ == data_.data_sets && !behind(); }
  // Writes what the log has got. To be called before replies go out.
  void Write();
  // Under appendfsync always, also syncs what an earlier process or policy has left unsynced.
  // Returns whether a loss of power would take nothing now.
  bool SyncIfAlways();
  // Takes a little of the turn for a rewrite. Returns whether there is more to do at once.
  bool Step();
  void EverySecond();
  // Begins a rewrite, or has it begin when the save under way has ended. Returns whether it began.
  bool Rewrite(bool at_once);
  // All keys are about to go, so a rewrite has to begin anew.
  void BeforeFlush();
  // Begins a new set of files whose base is the RDB file at `path`, which has exactly the data of
  // now, as after a full sync. If that fails or the options rule it out, a rewrite is scheduled.
  void ContinueFrom(const std::string& path);
  // Writes and syncs the rest.
  void End();
  // The oldest position of the history that is not written; none: the greatest number.
  int64_t needed() const { return file_ == nullptr ? INT64_MAX : position_; }

  // Says whether this process has to do with files in the directory.
  bool has_files() const { return on_ || !files_.empty() || rewrite_ != nullptr; }
  AofFacts Facts() const;
  // Reads the files of commands, which have no checksum of their own, and returns their CRC-64.
  absl::StatusOr<uint64_t> Checksum() const;

  // Returns a description of a broken invariant, or an empty string.
  std::string CheckInvariants() const;

 private:
  Snapshot::Options BaseOptions() const;
  // Writes a base of the data, which are none, and names it in *manifest.
  absl::Status WriteEmptyBase(AofManifest* manifest);
  void GoOnIn(std::unique_ptr<Storage::File> file, uint64_t bytes);
  void StartAnew();
  absl::Status BeginFilesWith(const std::string& base_path);
  bool Append(std::string_view bytes);
  // Has the time written next, if that is asked for and another one than before.
  void Stamp();
  // In a cluster, writes position_ where it does not follow from the bytes since the last one.
  bool AppendPosition();
  // Before a batch, notes how much is uncommitted if that is more than a replay would keep.
  bool AppendUncommitted();
  // Lets a replay restore the stream from position_ to `end`, where that is safe to send again.
  bool NoteLeftOut(int64_t end);
  absl::Status SyncNow();
  void SyncInBackground();
  void OnSynced(int64_t position, const absl::Status& synced);
  void Fail(const std::string& what, const absl::Status& why);
  // The files cannot be trusted or continued: a rewrite has to make new ones.
  void GiveUpFiles();
  absl::Status BeginIncrement();
  absl::Status BeginRewrite();
  void OnRewritten(absl::Status status);
  void RemoveObsolete();
  bool IsRewriteDue() const;

  const StorageOptions& options_;
  DataState& data_;
  Storage& storage_;
  AofFiles files_;
  bool on_ = false;
  bool keeps_obsolete_ = false;  // as the options said last
  // The files on disk are of other data than these, until a rewrite has ended.
  bool anew_ = false;
  uint64_t data_set_ = 0;  // DataState::data_sets, of the files that are written

  std::shared_ptr<Storage::File> file_;  // the last increment; a sync under way holds it, too
  uint64_t file_bytes_ = 0;              // in it
  int64_t position_ = 0;                 // of the history: what is written
  int64_t batch_end_ = 0;                // where the commands end that are being written
  int64_t sync_asked_ = 0;               // up to this position
  int64_t stamped_s_ = 0;                // the last time that the file says
  std::string preface_;                  // has to stand before the next command
  std::string stated_id_;                // the replication ID that the increment gave last
  bool position_due_ = false;
  bool uncommitted_due_ = false;
  bool syncing_ = false;  // in the background
  // The disk may lack what was written. Writes are refused until a rewrite has ended.
  bool damaged_ = false;

  std::unique_ptr<Storage::Dump> rewrite_;
  AofFile new_base_;       // that it makes
  AofFile new_increment_;  // that follows it
  Instant rewrite_began_;
  Instant rewrite_not_before_;
  AofFacts facts_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_APPEND_ONLY_FILE_H_
