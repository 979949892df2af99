// The DumpSaver writes the RDB file: on request, at save points and at shutdown.
//
// A save in the background takes a little of each turn, and goes on while clients change keys.
// Thread safety: the DataLock is held.
#ifndef GOSSAMER_CORE_NODE_PERSISTENCE_DUMP_SAVER_H_
#define GOSSAMER_CORE_NODE_PERSISTENCE_DUMP_SAVER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "core/commands/state/data_state.h"
#include "core/config/server_config.h"
#include "core/node/environment/environment.h"
#include "core/node/persistence/background_dump.h"
#include "core/persistence/snapshot.h"
#include "core/storage/append_only_file.h"

namespace gossamer::server {

// Returns the path of SaveNow's temporary file.
std::string UnfinishedDumpPath(const ServerConfig& config, int64_t process_id);

class DumpSaver {
 public:
  struct Backup {
    std::string path;
    bool is_precaution = false;
    uint64_t room_bytes = UINT64_MAX;  // a larger one fails with kNoRoom
    // Gets the error, or an empty string. It is not called if the save is cancelled.
    std::function<void(const std::string&)> on_done;
  };
  static constexpr char kNoRoom[] = "it would leave too little disk space for a sync or a save";

  // All of them outlive the saver.
  DumpSaver(const ServerConfig& config, DataState* data, AppendOnlyFile* append_only,
            const Environment& env);

  // Begins a save in the background. REQUIRES: data->snapshot_under_way is false.
  void Begin();
  // The same for another file than the RDB file.
  void SaveSeparately(Backup backup);
  // When the save in progress began; kNever without one.
  Instant began() const { return running() ? began_ : kNever; }
  bool running() const { return dump_ != nullptr; }
  // Starts a save as soon as no other snapshot is in progress.
  void Schedule() { scheduled_ = true; }
  // Runs one time slice of the save. Returns whether there is more to do at once.
  bool Step();
  // Ends the save under way, unless it has all keys, and reports it as failed.
  void Cancel();
  // Gives up any save that is under way or scheduled. Returns whether there was one.
  bool Abort();
  // Saves synchronously, with an added `delay`. Returns the error, or an empty string.
  std::string SaveNow(Duration delay = {});
  // The same for a shutdown. If it fails, the server goes on and accepts writes as before.
  bool SaveAtEnd(Duration delay);
  // Notes that a full sync has put the current data into the file at `path`.
  void NoteReceived(const std::string& path);
  // Removes the RDB file if it came from a full sync.
  void RemoveReceived();
  // Keeps a restart from bringing back flushed keys. With save points the emptied data are saved
  // when the turn ends. Without, the file is removed if it came from a full sync.
  void AfterFlush();
  // Begins a save if one is due by the save points.
  void CheckSavePoints();

 private:
  void BeginAt(const std::string& path, std::function<void(const std::string&)> on_done);
  Snapshot::Options OptionsFor(const std::string& path) const;
  void EndBackup(const std::string& error);
  void OnWritten(const std::string& error);
  void NoteSaved(uint64_t changes);
  // Writes the file, and returns an empty text or why it failed.
  std::string WriteNow(Duration delay);

  const ServerConfig& config_;
  DataState& data_;
  AppendOnlyFile& append_only_;
  const Environment& env_;
  Log& log_;
  std::unique_ptr<BackgroundDump> dump_;
  Backup backup_;  // the last one that was begun
  bool scheduled_ = false;
  bool flushed_ = false;
  std::string received_path_;  // empty unless a full sync wrote the file last
  std::string received_fingerprint_;
  uint64_t changes_at_cut_ = 0;
  Instant began_;
  Instant failed_at_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_PERSISTENCE_DUMP_SAVER_H_
