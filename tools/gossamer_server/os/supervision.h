// How the process relates to whatever started it: a service manager that waits for notifications,
// or a shell that it detaches from.
//
// SOURCE: https://www.freedesktop.org/software/systemd/man/sd_notify.html; Valkey 9.1,
// server.c serverIsSupervised().
//
// Thread safety: one owner, but any thread may report on the shutdown. Detach has to be called
// before there are other threads.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_SUPERVISION_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_SUPERVISION_H_

#include <atomic>
#include <optional>
#include <string_view>

#include "core/config/server_config.h"
#include "core/node/environment/log.h"
#include "tools/gossamer_server/os/background_thread.h"

namespace gossamer::server {

// Opens /dev/null for those of standard input, output and error that are closed. Otherwise a socket
// or a data file would get their number, and then log lines.
void OpenStandardDescriptors();

class Supervision {
 public:
  Supervision(const ServerConfig& config, Log* log);
  ~Supervision() { ending_ = true; }
  Supervision(const Supervision&) = delete;
  Supervision& operator=(const Supervision&) = delete;

  // Says whether `daemonize yes` applies.
  bool detaches() const { return detaches_; }
  // Forks. Returns nothing in the child. In the parent, returns the exit code once the child
  // listens or exits.
  std::optional<int> Detach();

  void OnListening();
  void OnReady();
  void OnStopping() { Notify("STOPPING=1\nSTATUS=Shutting down\n"); }
  void OnFinalSaveFailed() { Notify("STATUS=The final save has failed; see the log\n"); }

 private:
  // Sends in the background and in order, as the manager's queue may be full.
  void Notify(std::string_view state);
  void Send(std::string_view state) const;

  Log& log_;
  Supervisor supervisor_;  // never kAuto
  bool detaches_ = false;
  int to_parent_ = -1;
  std::atomic<bool> ending_{false};
  std::optional<BackgroundThread> sender_;  // only with systemd
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_SUPERVISION_H_
