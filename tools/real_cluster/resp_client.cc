#include "tools/real_cluster/resp_client.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>

#include "tools/real_server/clocks.h"

namespace gossamer::real {

absl::StatusOr<int> BeginConnect(uint16_t port) {
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (fd < 0) return absl::ErrnoToStatus(errno, "socket");
  const int on = 1;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const int begun = connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof(address));
  if (begun == 0 || errno == EINPROGRESS) return fd;
  absl::Status failure = absl::ErrnoToStatus(errno, "connect");
  close(fd);
  return failure;
}

absl::Status ConnectStatus(int socket) {
  int failure = 0;
  socklen_t size = sizeof(failure);
  getsockopt(socket, SOL_SOCKET, SO_ERROR, &failure, &size);
  return failure == 0 ? absl::OkStatus() : absl::ErrnoToStatus(failure, "connect");
}

void RespClient::Close() {
  if (socket_ >= 0) close(socket_);
  socket_ = -1;
  session_ = {};
}

absl::Status RespClient::WaitFor(int16_t events, Instant deadline) const {
  for (;;) {
    const int64_t left_ms = (deadline - MonotonicNow()).ms();
    if (left_ms <= 0) return absl::DeadlineExceededError("no answer in time");
    pollfd poll_of = {.fd = socket_, .events = events, .revents = 0};
    const int ready = poll(&poll_of, 1, static_cast<int>(left_ms));
    if (ready > 0) return absl::OkStatus();
    if (ready < 0 && errno != EINTR) return absl::ErrnoToStatus(errno, "poll");
  }
}

absl::Status RespClient::Connect(Instant deadline) {
  if (socket_ >= 0) return absl::OkStatus();
  const absl::StatusOr<int> begun = BeginConnect(port_);
  if (!begun.ok()) return begun.status();
  socket_ = *begun;
  if (absl::Status writable = WaitFor(POLLOUT, deadline); !writable.ok()) return writable;
  return ConnectStatus(socket_);
}

absl::Status RespClient::Flush(Instant deadline) {
  while (!session_.output().empty()) {
    const std::string_view output = session_.output();
    const ssize_t sent = send(socket_, output.data(), output.size(), MSG_NOSIGNAL);
    if (sent > 0) {
      session_.ConsumeOutput(static_cast<size_t>(sent));
      continue;
    }
    if (errno == EINTR) continue;
    if (errno != EAGAIN) return absl::ErrnoToStatus(errno, "send");
    if (absl::Status writable = WaitFor(POLLOUT, deadline); !writable.ok()) return writable;
  }
  return absl::OkStatus();
}

absl::Status RespClient::Receive(Instant deadline) {
  while (!session_.DispatchReply()) {
    if (!session_.error().empty()) {
      return absl::InvalidArgumentError("bad reply: " + session_.error());
    }
    std::array<char, 16384> bytes;
    const ssize_t got = recv(socket_, bytes.data(), bytes.size(), 0);
    if (got > 0) {
      session_.Feed({bytes.data(), static_cast<size_t>(got)});
    } else if (got == 0) {
      return absl::UnavailableError("the connection was closed");
    } else if (errno == EAGAIN) {
      if (absl::Status readable = WaitFor(POLLIN, deadline); !readable.ok()) return readable;
    } else if (errno != EINTR) {
      return absl::ErrnoToStatus(errno, "recv");
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<Reply> RespClient::Ask(const std::vector<std::string>& words, Duration timeout) {
  const Instant deadline = MonotonicNow() + timeout;
  Reply reply;
  session_.Send(words, [&reply](const Reply* received) { reply = *received; });
  absl::Status status = Connect(deadline);
  if (status.ok()) status = Flush(deadline);
  if (status.ok()) status = Receive(deadline);
  if (status.ok()) return reply;
  Close();
  return status;
}

}  // namespace gossamer::real
