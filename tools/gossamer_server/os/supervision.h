// How the process relates to whatever started it: a service manager that waits for notifications,
// or a shell that it detaches from.
//
// SOURCE: https://www.freedesktop.org/software/systemd/man/sd_notify.html; Valkey 9.1,
// server.c serverIsSupervised().
//
// Thread safety: none. Detach has to be called before there are other threads.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_SUPERVISION_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_SUPERVISION_H_

#include <optional>
#include <string_view>

#include "core/config/server_config.h"
#include "core/node/environment/log.h"

namespace gossamer::server {

class Supervision {
 public:
  Supervision(const ServerConfig& config, Log* log);
  Supervision(const Supervision&) = delete;
  Supervision& operator=(const Supervision&) = delete;

  // Says whether `daemonize yes` applies.
  bool detaches() const { return detaches_; }
  // Forks. The child gets nothing. The parent gets its exit code once the child listens or exits.
  std::optional<int> Detach();

  void OnListening();
  void OnReady();
  void OnStopping() { Notify("STOPPING=1\nSTATUS=Shutting down\n"); }

 private:
  void Notify(std::string_view state) const;

  Log& log_;
  Supervisor supervisor_;  // never kAuto
  bool detaches_ = false;
  int to_parent_ = -1;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_SUPERVISION_H_
