#include "tools/gossamer_server/os/supervision.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <string>
#include <utility>

namespace gossamer::server {
namespace {

Supervisor FindSupervisor(Supervisor wanted, Log* log) {
  const bool systemd = std::getenv("NOTIFY_SOCKET") != nullptr;
  const bool upstart = std::getenv("UPSTART_JOB") != nullptr;
  if (wanted == Supervisor::kAuto) {
    return upstart ? Supervisor::kUpstart : systemd ? Supervisor::kSystemd : Supervisor::kNo;
  }
  if (wanted == Supervisor::kNo || (wanted == Supervisor::kSystemd ? systemd : upstart)) {
    return wanted;
  }
  log->Warning(wanted == Supervisor::kSystemd
                   ? "systemd supervision requested, but NOTIFY_SOCKET is not set"
                   : "upstart supervision requested, but UPSTART_JOB is not set");
  return Supervisor::kNo;
}

}  // namespace

void OpenStandardDescriptors() {
  int null = 0;
  do {
    null = ::open("/dev/null", O_RDWR);
  } while (null >= 0 && null <= STDERR_FILENO);
  if (null >= 0) ::close(null);
}

Supervision::Supervision(const ServerConfig& config, Log* log)
    : log_(*log), supervisor_(FindSupervisor(config.supervisor, log)) {
  if (supervisor_ == Supervisor::kSystemd) sender_.emplace();
  if (!config.daemonize || supervisor_ != Supervisor::kNo) return;
  detaches_ = config.origin.valkey_defaults;
  if (detaches_) return;
  log_.Warning(
      "The directive 'daemonize yes' has no effect unless the server is started as valkey-server "
      "or with --defaults valkey. It stays in the foreground.");
}

std::optional<int> Supervision::Detach() {
  std::array<int, 2> ends{};
  const pid_t child = ::pipe2(ends.data(), O_CLOEXEC) == 0 ? ::fork() : -1;
  if (child < 0) {
    log_.Warning(std::string("Cannot daemonize: ") + std::strerror(errno));
    return EXIT_FAILURE;
  }
  ::close(ends[child == 0 ? 0 : 1]);
  if (child == 0) {
    ::setsid();
    to_parent_ = ends[1];
    return std::nullopt;
  }
  char listening = 0;
  if (::read(ends[0], &listening, 1) == 1) return EXIT_SUCCESS;
  int status = 0;
  ::waitpid(child, &status, 0);
  return WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_FAILURE;
}

void Supervision::OnListening() {
  Notify("STATUS=Loading the dataset\n");
  if (to_parent_ < 0) return;
  // Until now errors went to the terminal, too.
  if (const int null = ::open("/dev/null", O_RDWR); null >= 0) {
    for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) ::dup2(null, standard);
    if (null > STDERR_FILENO) ::close(null);
  }
  [[maybe_unused]] const ssize_t written = ::write(to_parent_, "", 1);
  ::close(std::exchange(to_parent_, -1));
}

void Supervision::OnReady() {
  if (supervisor_ == Supervisor::kUpstart) std::raise(SIGSTOP);
  Notify("STATUS=Ready to accept connections\nREADY=1\n");
}

void Supervision::Notify(std::string_view state) {
  if (sender_) sender_->Do([this, text = std::string(state)] { Send(text); });
}

void Supervision::Send(std::string_view state) const {
  const char* const variable = std::getenv("NOTIFY_SOCKET");
  if (variable == nullptr) return;
  sockaddr_un address{AF_UNIX, {}};
  const size_t length = std::string_view(variable).copy(address.sun_path, sizeof(address.sun_path));
  // This stands for the abstract namespace.
  if (address.sun_path[0] == '@') address.sun_path[0] = '\0';
  const int descriptor = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  // A manager that never reads must not keep the process from exiting.
  const timeval patience{.tv_sec = 1, .tv_usec = 0};
  ::setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
  while (::sendto(descriptor, state.data(), state.size(), MSG_NOSIGNAL,
                  reinterpret_cast<const sockaddr*>(&address),
                  static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + length)) < 0) {
    if ((errno == EAGAIN || errno == EINTR) && !ending_) continue;
    log_.Warning(std::string("Cannot notify systemd: ") + std::strerror(errno));
    break;
  }
  if (descriptor >= 0) ::close(descriptor);
}

}  // namespace gossamer::server
