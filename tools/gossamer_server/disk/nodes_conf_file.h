// NodesConfFile is the file that keeps what must survive a restart, and the thread that writes it.
//
// The file is locked while the server runs, so that no two servers share one. A save writes a new
// file beside it, syncs it if asked, and renames it over the old one; then the directory is synced.
// Saves run on a thread of their own, one at a time, so that a slow disk delays nothing but what
// depends on it. SOURCE: core/cluster/PROTOCOL.md 3.2; core/bus/WIRE.md 9. Thread safety: one
// owner; its callback is called on the writer's thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_NODES_CONF_FILE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_NODES_CONF_FILE_H_

#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "absl/status/statusor.h"
#include "core/cluster/text/nodes_conf.h"

namespace gossamer::server {

class NodesConfFile {
 public:
  // Is told when a save ended: nothing, or why it failed.
  using Done = std::function<void(std::string error)>;

  NodesConfFile() = default;
  ~NodesConfFile();
  NodesConfFile(const NodesConfFile&) = delete;
  NodesConfFile& operator=(const NodesConfFile&) = delete;

  // Opens and locks `path`, creating it if need be, and reads it. Returns nothing for a new file.
  absl::StatusOr<std::optional<NodesConf>> Open(const std::string& path);
  // Starts the writer's thread.
  absl::Status Start(Done done);
  // REQUIRES: started, and no save is under way.
  void Save(std::string text, bool fsync);
  // Waits for the save under way and ends the thread.
  void Stop();
  // Saves on this thread. Returns nothing, or why it failed.
  std::string SaveNow(const std::string& text, bool fsync);

 private:
  struct Job {
    std::string text;
    bool fsync = false;
  };
  void Work();

  std::string path_;
  int descriptor_ = -1;  // holds the lock
  int valkey_lock_ = -1;
  Done done_;
  std::thread thread_;
  std::mutex mutex_;
  std::condition_variable wake_;
  std::optional<Job> job_;
  bool stopping_ = false;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_NODES_CONF_FILE_H_
