// The system calls for sockets. The machine has only TCP over IPv4.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/guest/calls/call.h"
#include "tools/guest/kernel/tcp_socket.h"

namespace gossamer::guest {
namespace {

// Runs `kRun` if the first argument is a socket.
template <Result (*kRun)(Call&, TcpSocket&)>
Result OnSocket(Call& call) {
  const auto socket = call.FileAt<TcpSocket>(0);
  if (socket != nullptr) return kRun(call, *socket);
  return call.FileAt(0) == nullptr ? -EBADF : -ENOTSOCK;
}

// Stores as much of the value as the length at the second address allows, and then its full length.
template <class T>
Result StoreSized(Call& call, uint64_t address, uint64_t length_address, const T& value) {
  if (address == 0) return 0;
  const size_t room = call.Load<socklen_t>(length_address);
  call.StoreBytes(address, {reinterpret_cast<const char*>(&value), std::min(room, sizeof value)});
  call.Store(length_address, socklen_t{sizeof value});
  return 0;
}

Result MakeSocket(Call& call) {
  const int flags = call.Int(1) & (SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (call.Int(0) != AF_INET) return -EAFNOSUPPORT;
  if (call.Int(1) - flags != SOCK_STREAM) return -ESOCKTNOSUPPORT;
  if (call.Int(2) != 0 && call.Int(2) != IPPROTO_TCP) return -EPROTONOSUPPORT;
  auto socket = std::make_shared<TcpSocket>(&call.kernel.tcp);
  socket->flags |= flags & SOCK_NONBLOCK;
  return call.process.Open(std::move(socket));
}

Result Bind(Call& call, TcpSocket& socket) {
  const auto address = call.Load<sockaddr_in>(call.Word(1));
  return address.sin_family == AF_INET ? socket.Bind(address) : -EAFNOSUPPORT;
}

Result Listen(Call& /*call*/, TcpSocket& socket) { return socket.Listen(); }

Result Connect(Call& call, TcpSocket& socket) {
  const auto address = call.Load<sockaddr_in>(call.Word(1));
  if (address.sin_family != AF_INET) return -EAFNOSUPPORT;
  if (call.thread.wait && socket.connected()) return 0;
  const int64_t result = socket.Connect(address);
  if (!socket.connecting() || !socket.blocks()) return result;
  return call.Block(socket.write_timeout, -EINPROGRESS);
}

Result Accept(Call& call, TcpSocket& listener) {
  // Without a free descriptor, the connection stays in the queue.
  if (!call.process.HasFreeDescriptor()) return -EMFILE;
  std::shared_ptr<TcpSocket> socket;
  const int64_t result = listener.Accept(&socket);
  if (result == -EAGAIN && listener.blocks()) return call.Block(listener.read_timeout, -EAGAIN);
  if (result != 0) return result;
  if (call.thread.channel->number == SYS_accept4) socket->flags |= call.Int(3) & SOCK_NONBLOCK;
  StoreSized(call, call.Word(1), call.Word(2), socket->peer_address());
  return call.process.Open(std::move(socket));
}

Result Shutdown(Call& call, TcpSocket& socket) { return socket.Shutdown(call.Int(1)); }

Result GetOwnAddress(Call& call, TcpSocket& socket) {
  return StoreSized(call, call.Word(1), call.Word(2), socket.own_address());
}

Result GetPeerAddress(Call& call, TcpSocket& socket) {
  if (!socket.connected()) return -ENOTCONN;
  return StoreSized(call, call.Word(1), call.Word(2), socket.peer_address());
}

// ---- Data ----

Result Send(Call& call, TcpSocket& socket, std::span<const iovec> parts, int flags) {
  if ((flags & ~(MSG_DONTWAIT | MSG_NOSIGNAL)) != 0)
    return call.Unsupported(absl::StrCat("with flags 0x", absl::Hex(flags)));
  return WriteFrom(call, &socket, parts,
                   {(flags & MSG_DONTWAIT) != 0, (flags & MSG_NOSIGNAL) == 0});
}

Result SendTo(Call& call, TcpSocket& socket) {
  const iovec part = {reinterpret_cast<void*>(call.Word(1)), call.Word(2)};
  return Send(call, socket, {&part, 1}, call.Int(3));
}

Result SendMessage(Call& call, TcpSocket& socket) {
  const auto message = call.Load<msghdr>(call.Word(1));
  if (message.msg_controllen != 0) return call.Unsupported("with control data");
  const auto parts =
      LoadParts(call, reinterpret_cast<uint64_t>(message.msg_iov), message.msg_iovlen);
  return parts ? Send(call, socket, *parts, call.Int(2)) : -EMSGSIZE;
}

Result Receive(Call& call, TcpSocket& socket) {
  const int flags = call.Int(3);
  const bool dont_wait = (flags & MSG_DONTWAIT) != 0;
  if ((flags & ~(MSG_DONTWAIT | MSG_PEEK)) != 0)
    return call.Unsupported(absl::StrCat("with flags 0x", absl::Hex(flags)));
  if ((flags & MSG_PEEK) == 0)
    return ReadInto(call, &socket, call.Word(1), call.Word(2), {dont_wait});
  std::string bytes;
  const int64_t result = socket.Peek(call.Word(2), &bytes);
  if (result == -EAGAIN && socket.blocks() && !dont_wait)
    return call.Block(socket.read_timeout, -EAGAIN);
  call.StoreBytes(call.Word(1), bytes);
  return result;
}

// ---- Options ----

constexpr int OptionKey(int level, int name) { return level << 16 | name; }

Result UnsupportedOption(Call& call) {
  return call.Unsupported(absl::StrCat("with option ", call.Int(2), " of level ", call.Int(1)));
}

std::optional<Duration> LoadTimeout(Call& call) {
  const auto time = call.Load<timeval>(call.Word(3));
  const Duration timeout = DurationOf({time.tv_sec, time.tv_usec * 1000});
  return timeout.us == 0 ? std::nullopt : std::optional(timeout);
}

Result SetOption(Call& call, TcpSocket& socket) {
  TcpSocket::Options options = socket.options();
  const int value = call.Load<int>(call.Word(3));
  switch (OptionKey(call.Int(1), call.Int(2))) {
    case OptionKey(SOL_SOCKET, SO_REUSEADDR):
      // A port is free as soon as its listener is closed.
      return 0;
    case OptionKey(SOL_SOCKET, SO_RCVTIMEO):
      socket.read_timeout = LoadTimeout(call);
      return 0;
    case OptionKey(SOL_SOCKET, SO_SNDTIMEO):
      socket.write_timeout = LoadTimeout(call);
      return 0;
    case OptionKey(SOL_SOCKET, SO_KEEPALIVE):
      options.keepalive = value != 0;
      break;
    case OptionKey(IPPROTO_TCP, TCP_NODELAY):
      options.no_delay = value != 0;
      break;
    case OptionKey(IPPROTO_TCP, TCP_KEEPIDLE):
      options.keepalive_idle_s = value;
      break;
    case OptionKey(IPPROTO_TCP, TCP_KEEPINTVL):
      options.keepalive_interval_s = value;
      break;
    case OptionKey(IPPROTO_TCP, TCP_KEEPCNT):
      options.keepalive_probes = value;
      break;
    case OptionKey(IPPROTO_TCP, TCP_NOTSENT_LOWAT):
      if (value > 0) options.most_unsent_bytes = static_cast<size_t>(value);
      break;
    default:
      return UnsupportedOption(call);
  }
  if (std::min({options.keepalive_idle_s, options.keepalive_interval_s, options.keepalive_probes}) <
      1)
    return -EINVAL;
  socket.SetOptions(options);
  return 0;
}

Result GetOption(Call& call, TcpSocket& socket) {
  if (call.Int(1) != SOL_SOCKET || call.Int(2) != SO_ERROR) return UnsupportedOption(call);
  return StoreSized(call, call.Word(3), call.Word(4), socket.TakeError());
}

constexpr SystemCall kSocketCalls[] = {
    {SYS_socket, "socket", MakeSocket},
    {SYS_bind, "bind", OnSocket<Bind>},
    {SYS_listen, "listen", OnSocket<Listen>},
    {SYS_connect, "connect", OnSocket<Connect>},
    {SYS_accept, "accept", OnSocket<Accept>},
    {SYS_accept4, "accept4", OnSocket<Accept>},
    {SYS_shutdown, "shutdown", OnSocket<Shutdown>},
    {SYS_getsockname, "getsockname", OnSocket<GetOwnAddress>},
    {SYS_getpeername, "getpeername", OnSocket<GetPeerAddress>},
    {SYS_sendto, "sendto", OnSocket<SendTo>},
    {SYS_sendmsg, "sendmsg", OnSocket<SendMessage>},
    {SYS_recvfrom, "recvfrom", OnSocket<Receive>},
    {SYS_setsockopt, "setsockopt", OnSocket<SetOption>},
    {SYS_getsockopt, "getsockopt", OnSocket<GetOption>},
};

}  // namespace

std::span<const SystemCall> SocketCalls() { return kSocketCalls; }

}  // namespace gossamer::guest
