#include "tools/gossamer_reconcile/probe.h"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/os/atomic_file.h"
#include "tools/os/server_clock.h"

namespace gossamer::reconcile {
namespace {

// Listens on both address families where the machine has both.
absl::StatusOr<int> ListenForProbes(uint16_t port) {
  sockaddr_in6 any6{};
  any6.sin6_family = AF_INET6;
  any6.sin6_port = htons(port);
  sockaddr_in any4{};
  any4.sin_family = AF_INET;
  any4.sin_port = htons(port);
  constexpr int kType = SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK;
  const int dual = ::socket(AF_INET6, kType, 0);
  const int listener = dual >= 0 ? dual : ::socket(AF_INET, kType, 0);
  const int yes = 1;
  const int no = 0;
  ::setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
  if (dual >= 0) ::setsockopt(listener, IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof(no));
  const int bound = dual >= 0 ? ::bind(listener, reinterpret_cast<sockaddr*>(&any6), sizeof(any6))
                              : ::bind(listener, reinterpret_cast<sockaddr*>(&any4), sizeof(any4));
  if (bound != 0 || ::listen(listener, SOMAXCONN) != 0)
    return absl::ErrnoToStatus(errno, "cannot listen on port " + std::to_string(port));
  return listener;
}

// Any request gets the same answer, so none is parsed. Silent clients delay no other one.
[[noreturn]] void AnswerProbes(int listener, const std::atomic<int64_t>* ready_until_us) {
  constexpr size_t kMaxClients = 64;
  std::vector<pollfd> sockets = {{listener, POLLIN, 0}};
  while (true) {
    ::poll(sockets.data(), sockets.size(), -1);
    const bool ready = server::MonotonicNow().us < *ready_until_us;
    for (size_t i = sockets.size() - 1; i > 0; --i) {
      if (sockets[i].revents == 0 && (i > 1 || sockets.size() < kMaxClients)) continue;
      std::array<char, 4096> request;
      if (::read(sockets[i].fd, request.data(), request.size()) > 0) {
        const std::string status = ready ? "200 OK" : "503 Service Unavailable";
        server::WriteWhole(sockets[i].fd, "HTTP/1.0 " + status + "\r\nContent-Length: 0\r\n\r\n");
      }
      ::close(sockets[i].fd);
      sockets.erase(sockets.begin() + static_cast<std::ptrdiff_t>(i));
    }
    const int client = ::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
    if (client >= 0) sockets.push_back({client, POLLIN, 0});
  }
}

}  // namespace

absl::Status StartProbe(uint16_t port, const std::atomic<int64_t>* ready_until_us) {
  const absl::StatusOr<int> listener = ListenForProbes(port);
  if (!listener.ok()) return listener.status();
  try {
    std::thread(AnswerProbes, *listener, ready_until_us).detach();
  } catch (const std::system_error& error) {
    return absl::ResourceExhaustedError(std::string("cannot start a thread: ") + error.what());
  }
  return absl::OkStatus();
}

}  // namespace gossamer::reconcile
