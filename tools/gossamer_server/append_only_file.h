// The AppendOnlyFile has every command that changed the data, so that a crash loses no more than
// the directive appendfsync allows.
//
// It reads the replication log: what replicas get is written here, too, before the replies of the
// turn go out. A rewrite puts a dump in the place of the commands before it. When other data take
// the place of these (a full sync, FLUSHALL by the cluster), a new set of files begins, and the old
// one counts until the new one is whole. SOURCE: Valkey 9.1, aof.c. DEVIATION: what is acknowledged
// is written at once even while the disk is busy, where Valkey may wait for 2 s. Thread safety: the
// DataLock is held; written() may be read without it.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_APPEND_ONLY_FILE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_APPEND_ONLY_FILE_H_

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/commands/data_state.h"
#include "tools/gossamer_server/aof_files.h"
#include "tools/gossamer_server/background_dump.h"
#include "tools/gossamer_server/background_thread.h"
#include "tools/gossamer_server/event_loop.h"
#include "tools/gossamer_server/log.h"
#include "tools/gossamer_server/server_config.h"
#include "tools/gossamer_server/start_loader.h"

namespace gossamer::server {

// What INFO tells.
struct AofFacts {
  bool rewriting = false;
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
  AppendOnlyFile(const ServerConfig& config, DataState* data, EventLoop* loop, Log* log);
  ~AppendOnlyFile();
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

  // The end of what needs no Write any more, in the history.
  int64_t written() const { return written_.load(std::memory_order_relaxed); }
  // Writes what the log has got. To be called before replies go out.
  void Write();
  // Takes a little of the turn for a rewrite. Returns whether there is more to do at once.
  bool Step();
  void EverySecond();
  // Begins a rewrite, or has it begin when the save under way has ended. Returns whether it began.
  bool Rewrite(bool at_once);
  // All keys are about to go, so a rewrite has to begin anew.
  void BeforeFlush();
  // Writes and syncs the rest.
  void End();
  // The oldest position of the history that is not written; none: the greatest number.
  int64_t needed() const { return descriptor_ < 0 ? kNothingToWrite : position_; }

  AofFacts Facts() const;

 private:
  static constexpr int64_t kNothingToWrite = INT64_MAX;

  // Opens an increment. Returns its descriptor, or -1 with the reason in errno.
  int Open(const AofFile& increment, bool anew);
  void GoOnIn(int descriptor, uint64_t bytes);
  void Leave();
  void StartAnew();
  bool Append(std::string_view bytes);
  // Writes the time, if that is asked for and another one than before.
  bool Stamp();
  void Sync(bool close);
  void OnSynced(uint64_t data_set, int64_t position, int error);
  void Fail(const std::string& what);
  std::string BeginRewrite();
  void OnRewritten(const std::string& error);
  void RemoveObsolete();
  bool IsRewriteDue() const;

  const ServerConfig& config_;
  DataState& data_;
  EventLoop& loop_;
  Log& log_;
  AofFiles files_;
  bool on_ = false;
  // The files on disk are of other data than these, until a rewrite has ended.
  bool anew_ = false;
  uint64_t data_set_ = 0;  // DataState::data_sets, of the files that are written

  int descriptor_ = -1;      // of the last increment
  uint64_t file_bytes_ = 0;  // in it
  int64_t position_ = 0;     // of the history: what is written
  int64_t sync_asked_ = 0;   // up to this position
  int64_t stamped_s_ = 0;    // the last time that the file says
  bool sync_failed_ = false;
  std::atomic<int64_t> written_{kNothingToWrite};

  std::unique_ptr<BackgroundDump> rewrite_;
  AofFile new_base_;       // that it makes
  AofFile new_increment_;  // that follows it
  Instant rewrite_began_;
  Instant rewrite_not_before_;
  AofFacts facts_;

  BackgroundThread disk_;  // it ends first
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_APPEND_ONLY_FILE_H_
