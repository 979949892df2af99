#include "tools/gossamer_server/net/sockets.h"

#include <fcntl.h>
#include <grp.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <memory>
#include <utility>

#include "asio/ip/v6_only.hpp"
#include "asio/steady_timer.hpp"
#include "tools/gossamer_server/net/host_names.h"
#include "tools/gossamer_server/os/call_filter.h"

namespace gossamer::server {
namespace {

using asio::ip::tcp;

constexpr int kProbes = 3;
constexpr auto kPause = std::chrono::milliseconds(100);

void KeepAlive(int descriptor, int seconds) {
  const int on = 1;
  const int between = std::max(seconds / kProbes, 1);
  const int probes = kProbes;
  ::setsockopt(descriptor, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
  ::setsockopt(descriptor, IPPROTO_TCP, TCP_KEEPIDLE, &seconds, sizeof(seconds));
  ::setsockopt(descriptor, IPPROTO_TCP, TCP_KEEPINTVL, &between, sizeof(between));
  ::setsockopt(descriptor, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof(probes));
}

tcp::endpoint EndpointOf(int descriptor, bool remote) {
  tcp::endpoint endpoint;
  auto size = static_cast<socklen_t>(endpoint.capacity());
  const int result = remote ? ::getpeername(descriptor, endpoint.data(), &size)
                            : ::getsockname(descriptor, endpoint.data(), &size);
  if (result == 0) endpoint.resize(size);
  return endpoint;
}

std::error_code Open(const asio::ip::address& ip, uint16_t port, const ServerConfig& config,
                     tcp::acceptor* acceptor) {
  std::error_code code;
  acceptor->close(code);
  const tcp::endpoint endpoint(ip, port);
  const int descriptor = OpenSocket(endpoint.protocol().family(), config.multipath);
  if (descriptor < 0) return {errno, std::generic_category()};
  // The client port reports a missing permission.
  MarkSocket(descriptor, config.socket_mark).IgnoreError();
  acceptor->assign(endpoint.protocol(), descriptor, code);
  if (!code && ip.is_v6()) acceptor->set_option(asio::ip::v6_only(true), code);
  if (!code) acceptor->set_option(tcp::acceptor::reuse_address(true), code);
  if (!code) acceptor->bind(endpoint, code);
  if (!code) acceptor->listen(static_cast<int>(config.tcp_backlog), code);
  return code;
}

bool IsMissing(const std::error_code& code) {
  return code == std::errc::address_not_available ||
         code == std::errc::address_family_not_supported;
}

// Listens on the first address of a host that this machine has. As in Valkey, a name stands for an
// IPv4 address if it has one.
std::error_code OpenFirst(IpAddresses addresses, uint16_t port, const ServerConfig& config,
                          tcp::acceptor* acceptor) {
  std::stable_partition(addresses.begin(), addresses.end(),
                        [](const asio::ip::address& address) { return address.is_v4(); });
  std::error_code code = std::make_error_code(std::errc::address_not_available);
  for (size_t i = 0; i < addresses.size() && IsMissing(code); ++i) {
    code = Open(addresses[i], port, config, acceptor);
  }
  return code;
}

bool BindName(int descriptor, const std::string& name) {
  sockaddr_un address{AF_UNIX, {}};
  if (name.size() >= sizeof(address.sun_path)) {
    errno = ENAMETOOLONG;
    return false;
  }
  name.copy(address.sun_path, name.size());
  return ::bind(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0;
}

// A name that fits into an address only without `dir` is bound from there, as there is no bindat().
// REQUIRES: no other thread uses the working directory.
bool BindUnixSocket(int descriptor, const ServerConfig& config) {
  if (BindName(descriptor, StoredPath(config, config.unix_socket))) return true;
  if (errno != ENAMETOOLONG) return false;
  // A working directory that the user may not search is of no use, so there is no need to return.
  const int before = ::open(".", O_PATH | O_CLOEXEC);
  if (before < 0 && errno != EACCES) return false;
  const bool bound =
      ::chdir(config.directory.c_str()) == 0 && BindName(descriptor, config.unix_socket);
  if (before < 0) return bound;
  const bool returned = ::fchdir(before) == 0;
  ::close(before);
  return bound && returned;
}

absl::Status SetGroup(const std::string& path, gid_t group, const std::string& what) {
  struct stat file{};
  if (::stat(path.c_str(), &file) == 0 && file.st_gid == group) return absl::OkStatus();
  if (!SurvivesCall([group] { return ::chown("", ::geteuid(), group); })) {
    return absl::PermissionDeniedError(
        what + ": unixsocketgroup needs chown, which a system call filter forbids");
  }
  if (::chown(path.c_str(), ::geteuid(), group) == 0) return absl::OkStatus();
  return absl::ErrnoToStatus(errno, what);
}

}  // namespace

std::string AddressText(const tcp::endpoint& endpoint) {
  return AddressText(endpoint.address().to_string(), endpoint.port());
}

bool HasHungUp(int descriptor) {
  pollfd one{descriptor, POLLRDHUP, 0};
  return ::poll(&one, 1, 0) > 0;
}

int OpenSocket(int family, bool multipath) {
  const int descriptor = ::socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC,
                                  multipath ? int{IPPROTO_MPTCP} : 0);
  if (descriptor >= 0) {
    // The first kernels with Multipath TCP lack this option.
    const int on = 1;
    if (::setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on)) == 0) return descriptor;
    ::close(descriptor);
  }
  return multipath ? OpenSocket(family, false) : -1;
}

void BindSource(int descriptor, const tcp::endpoint& to, const HostConfig& config) {
  const std::string& source = to.address().is_v6() ? config.source.ipv6 : config.source.ipv4;
  if (source.empty()) return;
  std::error_code ignored;
  const tcp::endpoint from(asio::ip::make_address(source, ignored), 0);
  // The port is chosen when the other end is known, so that it can serve for several.
  const int on = 1;
  ::setsockopt(descriptor, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &on, sizeof(on));
  [[maybe_unused]] const int bound =
      ::bind(descriptor, from.data(), static_cast<socklen_t>(from.size()));
}

bool PrepareSocket(tcp::socket* socket, int64_t keepalive_s) {
  std::error_code error;
  socket->non_blocking(true, error);
  if (error) return false;
  socket->set_option(tcp::no_delay(true), error);
  if (error) return false;
  if (keepalive_s > 0) {
    KeepAlive(socket->native_handle(), static_cast<int>(std::min<int64_t>(keepalive_s, 32767)));
  }
  return true;
}

absl::Status ListenOn(const ServerConfig& config, uint16_t port, const std::string& what,
                      asio::io_context* io, std::deque<tcp::acceptor>* acceptors) {
  absl::Status failure = absl::InvalidArgumentError("cannot listen for " + what + ": no address");
  for (const BindAddress& address : config.bind) {
    const IpAddresses found = ResolveNow(address.ip);
    const std::error_code code = OpenFirst(found, port, config, &acceptors->emplace_back(*io));
    if (!code) continue;
    acceptors->pop_back();
    failure = absl::UnavailableError(
        "cannot listen for " + what + " on " + address.ip + ":" + std::to_string(port) + ": " +
        (found.empty() ? "the name cannot be resolved" : code.message()));
    // An address whose port is in use is not missing, so that is an error even for an optional one.
    if (!address.optional || !IsMissing(code)) return failure;
  }
  return acceptors->empty() ? failure : absl::OkStatus();
}

absl::Status OpenListeners(const ServerConfig& config, uint16_t port, const std::string& what,
                           std::vector<int>* descriptors) {
  asio::io_context io;
  std::deque<tcp::acceptor> acceptors;
  absl::Status listening = ListenOn(config, port, what, &io, &acceptors);
  for (tcp::acceptor& acceptor : acceptors) {
    std::error_code ignored;
    acceptor.non_blocking(true, ignored);
    descriptors->push_back(acceptor.release());
  }
  return listening;
}

absl::StatusOr<int> OpenUnixListener(const ServerConfig& config) {
  const std::string path = StoredPath(config, config.unix_socket);
  const std::string what = "cannot listen for clients on " + path;
  const std::string& name = config.unix_socket_group;
  const group* const owners = name.empty() ? nullptr : ::getgrnam(name.c_str());
  if (!name.empty() && owners == nullptr) return absl::NotFoundError(what + ": no group " + name);
  std::error_code ignored;
  if (std::filesystem::is_socket(path, ignored)) ::unlink(path.c_str());
  const int descriptor = ::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return absl::ErrnoToStatus(errno, what);
  const auto check = [&what](bool done) {
    return done ? absl::OkStatus() : absl::ErrnoToStatus(errno, what);
  };
  absl::Status status = check(BindUnixSocket(descriptor, config));
  // Nobody can connect before the file has its rights.
  if (status.ok() && owners != nullptr) status = SetGroup(path, owners->gr_gid, what);
  if (status.ok() && config.unix_socket_mode != 0) {
    status = check(::chmod(path.c_str(), config.unix_socket_mode) == 0);
  }
  if (status.ok()) status = check(::listen(descriptor, static_cast<int>(config.tcp_backlog)) == 0);
  if (status.ok()) return descriptor;
  ::close(descriptor);
  return status;
}

absl::Status MarkSocket(int descriptor, uint32_t mark) {
  if (mark == 0 || ::setsockopt(descriptor, SOL_SOCKET, SO_MARK, &mark, sizeof(mark)) == 0) {
    return absl::OkStatus();
  }
  return absl::ErrnoToStatus(errno, "Cannot apply socket-mark-id");
}

bool IsReachableFromOutside(int listener) {
  const tcp::endpoint own = EndpointOf(listener, false);
  return !own.address().is_loopback();
}

bool PrepareClient(int descriptor, int64_t keepalive_s, ClientAddress* address) {
  sockaddr_un own{};
  socklen_t size = sizeof(own);
  if (::getsockname(descriptor, reinterpret_cast<sockaddr*>(&own), &size) != 0) return false;
  if (own.sun_family == AF_UNIX) {
    address->remote = address->local = std::string(own.sun_path) + ":0";
    address->loopback = true;
    return true;
  }
  const int on = 1;
  if (::setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on)) != 0) return false;
  if (keepalive_s > 0) {
    KeepAlive(descriptor, static_cast<int>(std::min<int64_t>(keepalive_s, 32767)));
  }
  const tcp::endpoint remote = EndpointOf(descriptor, true);
  address->remote = AddressText(remote);
  address->local = AddressText(EndpointOf(descriptor, false));
  address->ipv6 = remote.address().is_v6();
  address->loopback = remote.address().is_loopback();
  return true;
}

void AcceptAll(tcp::acceptor* acceptor, std::function<bool()> running,
               std::function<void(tcp::socket)> taken) {
  acceptor->async_accept([acceptor, running = std::move(running), taken = std::move(taken)](
                             const std::error_code& error, tcp::socket socket) mutable {
    if (!running()) return;
    if (!error) {
      taken(std::move(socket));
      return AcceptAll(acceptor, std::move(running), std::move(taken));
    }
    // Most likely the process has no descriptors left, and other work may free some during a pause.
    auto pause = std::make_shared<asio::steady_timer>(acceptor->get_executor(), kPause);
    pause->async_wait([acceptor, pause, running = std::move(running),
                       taken = std::move(taken)](const std::error_code&) mutable {
      if (running()) AcceptAll(acceptor, std::move(running), std::move(taken));
    });
  });
}

}  // namespace gossamer::server
