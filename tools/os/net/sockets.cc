#include "tools/os/net/sockets.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "core/base/strings.h"

namespace gossamer::net {

std::expected<int, int> BeginConnect(const sockaddr* address, socklen_t size) {
  const int descriptor = socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return std::unexpected(errno);
  const int on = 1;
  setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
  if (connect(descriptor, address, size) == 0 || errno == EINPROGRESS) return descriptor;
  const int number = errno;
  close(descriptor);
  return std::unexpected(number);
}

int ConnectError(int socket) {
  int number = 0;
  socklen_t size = sizeof(number);
  return getsockopt(socket, SOL_SOCKET, SO_ERROR, &number, &size) == 0 ? number : errno;
}

std::string SystemErrorText(int number) { return Lower(std::generic_category().message(number)); }

}  // namespace gossamer::net
