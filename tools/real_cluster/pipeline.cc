#include "tools/real_cluster/pipeline.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>

#include "tools/os/net/sockets.h"

namespace gossamer::real {

std::unique_ptr<Pipeline> Pipeline::Open(uint16_t port) {
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const auto fd = net::BeginConnect(reinterpret_cast<const sockaddr*>(&address), sizeof(address));
  if (!fd) return nullptr;
  std::unique_ptr<Pipeline> pipeline(new Pipeline(*fd));
  // On the loopback interface a refusal has arrived by now.
  return net::ConnectError(*fd) == 0 ? std::move(pipeline) : nullptr;
}

Pipeline::~Pipeline() {
  if (!closed()) close(socket_);
}

void Pipeline::Send(const std::vector<std::string>& arguments, OnReply on_reply) {
  session_.Send(arguments, std::move(on_reply));
  Write();
}

pollfd Pipeline::wanted() const {
  const int events = session_.output().empty() ? POLLIN : POLLIN | POLLOUT;
  return {.fd = socket_, .events = static_cast<int16_t>(events), .revents = 0};
}

// The next Read finds an error of the connection.
void Pipeline::Write() {
  const std::string_view output = session_.output();
  if (output.empty()) return;
  const ssize_t sent = send(socket_, output.data(), output.size(), MSG_NOSIGNAL);
  if (sent > 0) session_.ConsumeOutput(static_cast<size_t>(sent));
}

void Pipeline::Read() {
  if (closed()) return;
  Write();
  std::array<char, 16384> bytes;
  for (;;) {
    const ssize_t got = recv(socket_, bytes.data(), bytes.size(), 0);
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) return;
    if (got <= 0) break;
    session_.Feed({bytes.data(), static_cast<size_t>(got)});
    while (session_.DispatchReply()) {
    }
    if (!session_.error().empty()) break;
  }
  close(std::exchange(socket_, -1));
  session_.FailUnanswered();
}

}  // namespace gossamer::real
