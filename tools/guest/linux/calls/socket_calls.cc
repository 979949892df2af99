// The system calls for sockets: TCP over IPv4, Unix stream sockets, UDP for the name server, and
// netlink for the list of interfaces.
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/kernel/route_socket.h"
#include "tools/guest/linux/kernel/tcp_socket.h"
#include "tools/guest/linux/kernel/udp_socket.h"
#include "tools/guest/linux/kernel/unix_socket.h"

namespace gossamer::guest {
namespace {

constexpr int kSocketFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;

SocketAddress LoadAddress(Call& call, uint64_t address, uint64_t length) {
  return call.LoadBytes(address,
                        std::min<size_t>(static_cast<socklen_t>(length), sizeof(sockaddr_storage)));
}

Result MakeSocket(Call& call) {
  const int family = call.Int(0);
  const int type = call.Int(1) & ~kSocketFlags;
  FilePtr socket;
  if (family == AF_INET && type == SOCK_STREAM) {
    if (call.Int(2) != 0 && call.Int(2) != IPPROTO_TCP)
      return call.Ignored(absl::StrCat("with protocol ", call.Int(2)), -EPROTONOSUPPORT);
    socket = std::make_shared<TcpSocket>(&call.kernel.tcp);
  } else if (family == AF_INET && type == SOCK_DGRAM) {
    socket = std::make_shared<UdpSocket>(&call.kernel);
  } else if (family == AF_UNIX && type == SOCK_STREAM) {
    socket = std::make_shared<UnixSocket>(&call.kernel);
  } else if (family == AF_NETLINK && call.Int(2) == NETLINK_ROUTE) {
    socket = std::make_shared<RouteSocket>(&call.kernel);
  } else if (family == AF_INET6) {
    // A machine without IPv6 is nothing unusual, so it is not listed.
    call.kernel.refusals.Add("IPv6", Refusals::TextsOf(EAFNOSUPPORT), call.kernel.now(),
                             /*is_routine=*/true);
    return -EAFNOSUPPORT;
  } else {
    return call.Ignored(absl::StrCat("of family ", family, " and type ", type),
                        family == AF_INET ? -ESOCKTNOSUPPORT : -EAFNOSUPPORT);
  }
  return call.Open(std::move(socket), call.Int(1));
}

Result MakeSocketPair(Call& call) {
  const int type = call.Int(1) & ~kSocketFlags;
  if (call.Int(0) != AF_UNIX) return -EOPNOTSUPP;
  if (type != SOCK_STREAM && type != SOCK_DGRAM && type != SOCK_SEQPACKET) return -ESOCKTNOSUPPORT;
  const auto first = std::make_shared<UnixSocket>(&call.kernel, type);
  const auto second = std::make_shared<UnixSocket>(&call.kernel, type);
  first->Join(second.get());
  return OpenPair(call, first, second, call.Int(1), call.Word(3));
}

Result Bind(Call& call, SocketFile& socket) {
  return socket.Bind(LoadAddress(call, call.Word(1), call.Word(2)));
}

Result Listen(Call& /*call*/, SocketFile& socket) { return socket.Listen(); }

Result Connect(Call& call, SocketFile& socket) {
  if (call.thread.wait && socket.connected()) return 0;
  const int64_t result = socket.Connect(LoadAddress(call, call.Word(1), call.Word(2)));
  if (!socket.blocks()) return result;
  if (socket.connecting()) return call.BlockOnFile(socket.write_timeout, -EINPROGRESS);
  return result == -EINPROGRESS ? -socket.TakeError() : result;
}

Result Accept(Call& call, SocketFile& listener) {
  // Without a free descriptor, the connection stays in the queue.
  if (!call.process.HasFreeDescriptor()) return -EMFILE;
  std::shared_ptr<SocketFile> socket;
  const int64_t result = listener.Accept(&socket);
  if (result == -EAGAIN && listener.blocks())
    return call.BlockOnFile(listener.read_timeout, -EAGAIN);
  if (result != 0) return result;
  StoreSized(call, call.Word(1), call.Word(2), socket->peer_address());
  return call.Open(std::move(socket), call.thread.channel->number == SYS_accept4 ? call.Int(3) : 0);
}

Result Shutdown(Call& call, SocketFile& socket) { return socket.Shutdown(call.Int(1)); }

Result GetOwnAddress(Call& call, SocketFile& socket) {
  return StoreSized(call, call.Word(1), call.Word(2), socket.own_address());
}

Result GetPeerAddress(Call& call, SocketFile& socket) {
  if (!socket.connected()) return -ENOTCONN;
  return StoreSized(call, call.Word(1), call.Word(2), socket.peer_address());
}

// ---- Data ----

Result RefuseFlags(Call& call, int flags) {
  return call.Ignored(absl::StrCat("with flags 0x", absl::Hex(flags)), -EOPNOTSUPP);
}

Result Send(Call& call, SocketFile& socket, std::span<const iovec> parts, int flags,
            const SocketAddress& to) {
  if ((flags & ~(MSG_DONTWAIT | MSG_NOSIGNAL | MSG_MORE | MSG_EOR)) != 0)
    return RefuseFlags(call, flags);
  if ((flags & MSG_MORE) != 0) call.kernel.ReportIgnored("MSG_MORE");
  if (auto* const udp = dynamic_cast<UdpSocket*>(&socket))
    udp->set_destination(InetAddress::From(to));
  return WriteFrom(call, &socket, parts,
                   {(flags & MSG_DONTWAIT) != 0, (flags & MSG_NOSIGNAL) == 0});
}

Result SendTo(Call& call, SocketFile& socket) {
  const iovec part = {reinterpret_cast<void*>(call.Word(1)), call.Word(2)};
  return Send(call, socket, {&part, 1}, call.Int(3),
              call.Word(4) == 0 ? "" : LoadAddress(call, call.Word(4), call.Word(5)));
}

// Returns nothing unless the control data are one SCM_RIGHTS. A descriptor that is not open is
// null.
std::optional<std::vector<FilePtr>> LoadRights(Call& call, const msghdr& message) {
  constexpr size_t kMostFiles = 253;  // SCM_MAX_FD
  const auto address = reinterpret_cast<uint64_t>(message.msg_control);
  const auto header = call.Load<cmsghdr>(address);
  if (header.cmsg_level != SOL_SOCKET || header.cmsg_type != SCM_RIGHTS ||
      header.cmsg_len > CMSG_LEN(kMostFiles * sizeof(int)) ||
      message.msg_controllen > CMSG_ALIGN(header.cmsg_len)) {
    return std::nullopt;
  }
  std::vector<FilePtr> files;
  for (size_t at = CMSG_LEN(0); at + sizeof(int) <= header.cmsg_len; at += sizeof(int))
    files.push_back(call.process.FileOf(call.Load<int>(address + at)));
  return files;
}

// Opens the files that fit into the control data of the message at that address.
void StoreRights(Call& call, uint64_t address, const msghdr& message, std::vector<FilePtr> files) {
  std::vector<int> fds;
  for (FilePtr& file : files) {
    if (CMSG_LEN((fds.size() + 1) * sizeof(int)) > message.msg_controllen) break;
    const int fd =
        call.Open(std::move(file), (call.Int(2) & MSG_CMSG_CLOEXEC) != 0 ? O_CLOEXEC : 0);
    if (fd >= 0) fds.push_back(fd);
  }
  call.Store<int>(address + offsetof(msghdr, msg_flags),
                  fds.size() < files.size() ? MSG_CTRUNC : 0);
  const size_t bytes = fds.size() * sizeof(int);
  call.Store(address + offsetof(msghdr, msg_controllen),
             fds.empty() ? 0 : std::min(CMSG_SPACE(bytes), message.msg_controllen));
  if (fds.empty()) return;
  const auto control = reinterpret_cast<uint64_t>(message.msg_control);
  call.Store(control + offsetof(cmsghdr, cmsg_len), CMSG_LEN(bytes));
  call.Store<int>(control + offsetof(cmsghdr, cmsg_level), SOL_SOCKET);
  call.Store<int>(control + offsetof(cmsghdr, cmsg_type), SCM_RIGHTS);
  call.Store<int>(control + CMSG_LEN(0), fds);
}

Result SendOne(Call& call, SocketFile& socket, int flags) {
  const auto message = call.Load<msghdr>(call.Word(1));
  auto* const local = dynamic_cast<UnixSocket*>(&socket);
  const absl::Cleanup drop_files = [local] {
    if (local != nullptr) local->files_to_send.clear();
  };
  if (message.msg_controllen != 0 && (!call.thread.wait || call.thread.wait->bytes == 0)) {
    auto files = LoadRights(call, message);
    if (!files || local == nullptr) return call.Ignored("with control data", -EINVAL);
    if (std::ranges::count(*files, nullptr) > 0) return -EBADF;
    local->files_to_send = *std::move(files);
  }
  const auto parts =
      LoadParts(call, reinterpret_cast<uint64_t>(message.msg_iov), message.msg_iovlen);
  if (!parts) return -EMSGSIZE;
  const auto name = reinterpret_cast<uint64_t>(message.msg_name);
  return Send(call, socket, *parts, flags,
              name == 0 ? "" : LoadAddress(call, name, message.msg_namelen));
}

Result SendMessage(Call& call, SocketFile& socket) { return SendOne(call, socket, call.Int(2)); }

// It sends the first message only, which a caller has to expect.
Result SendMessages(Call& call, SocketFile& socket) {
  if (call.Int(2) == 0) return 0;
  const Result result = SendOne(call, socket, call.Int(3));
  if (!result || *result < 0) return result;
  call.Store(call.Word(1) + offsetof(mmsghdr, msg_len), static_cast<uint32_t>(*result));
  return 1;
}

// The last two arguments are those of StoreSized, for the sender.
Result Receive(Call& call, SocketFile& socket, std::span<const iovec> parts, int flags,
               uint64_t address, uint64_t length_address) {
  if ((flags & ~(MSG_DONTWAIT | MSG_PEEK | MSG_NOSIGNAL | MSG_CMSG_CLOEXEC | MSG_WAITALL)) != 0)
    return RefuseFlags(call, flags);
  const Result result = ReadInto(
      call, &socket, parts,
      {.dont_wait = (flags & MSG_DONTWAIT) != 0,
       .peeks = (flags & MSG_PEEK) != 0,
       .waits_for_all = (flags & MSG_WAITALL) != 0 && socket.socket_type() == SOCK_STREAM});
  if (result >= 0) StoreSized(call, address, length_address, socket.source_address());
  return result;
}

Result ReceiveFrom(Call& call, SocketFile& socket) {
  const iovec part = {reinterpret_cast<void*>(call.Word(1)), call.Word(2)};
  return Receive(call, socket, {&part, 1}, call.Int(3), call.Word(4), call.Word(5));
}

Result ReceiveMessage(Call& call, SocketFile& socket) {
  const uint64_t address = call.Word(1);
  const auto message = call.Load<msghdr>(address);
  const auto parts =
      LoadParts(call, reinterpret_cast<uint64_t>(message.msg_iov), message.msg_iovlen);
  if (!parts) return -EMSGSIZE;
  const Result result =
      Receive(call, socket, *parts, call.Int(2), reinterpret_cast<uint64_t>(message.msg_name),
              address + offsetof(msghdr, msg_namelen));
  if (!result || *result < 0) return result;
  auto* const local = dynamic_cast<UnixSocket*>(&socket);
  StoreRights(call, address, message,
              local == nullptr ? std::vector<FilePtr>() : std::exchange(local->received_files, {}));
  return result;
}

constexpr SystemCall kSocketCalls[] = {
    {SYS_socket, "socket", MakeSocket},
    {SYS_socketpair, "socketpair", MakeSocketPair},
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
    {SYS_sendmmsg, "sendmmsg", OnSocket<SendMessages>},
    {SYS_recvfrom, "recvfrom", OnSocket<ReceiveFrom>},
    {SYS_recvmsg, "recvmsg", OnSocket<ReceiveMessage>},
};

}  // namespace

std::span<const SystemCall> SocketCalls() { return kSocketCalls; }

Result StoreSized(Call& call, uint64_t address, uint64_t length_address, std::string_view value) {
  if (address == 0) return 0;
  call.StoreBytes(address, value.substr(0, call.Load<socklen_t>(length_address)));
  call.Store(length_address, static_cast<socklen_t>(value.size()));
  return 0;
}

}  // namespace gossamer::guest
