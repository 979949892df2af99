#include "tools/guest/linux/shim/batch.h"

#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <iterator>
#include <span>

#include "tools/guest/linux/shim/shim.h"

namespace gossamer::guest {
namespace {

using Answer = std::optional<int64_t>;

int64_t Queue(const Request& request, int64_t result, Batch* batch) {
  batch->calls[batch->call_count++] = {request, result};
  return result;
}

bool HasRoom(const Batch& batch, size_t bytes) {
  return bytes <= sizeof batch.bytes - batch.used_bytes;
}

// Returns the address of the copy.
int64_t Append(int64_t from, size_t bytes, Batch* batch) {
  const int64_t to = AddressOf(batch->bytes + batch->used_bytes);
  CopyBytes(to, from, bytes);
  batch->used_bytes += static_cast<uint32_t>(bytes);
  return to;
}

Answer Read(Request request, Batch::Socket* socket, Batch* batch) {
  int64_t* const a = request.arguments;
  if (a[1] == 0 || a[2] <= 0) return std::nullopt;
  const auto bytes = static_cast<uint32_t>(std::min<int64_t>(a[2], socket->input_bytes));
  const int64_t input = AddressOf(batch->bytes + socket->input_at);
  CopyBytes(a[1], input, bytes);
  a[1] = input;
  socket->input_at += bytes;
  socket->input_bytes -= bytes;
  return Queue(request, bytes == 0 ? -EAGAIN : int64_t{bytes}, batch);
}

Answer Write(std::span<const iovec> parts, Batch::Socket* socket, Batch* batch) {
  size_t bytes = 0;
  for (const iovec& part : parts) {
    if (part.iov_base == nullptr || part.iov_len > socket->writable_bytes - bytes)
      return std::nullopt;
    bytes += part.iov_len;
  }
  if (bytes == 0 || !HasRoom(*batch, bytes)) return std::nullopt;
  const int64_t copy = AddressOf(batch->bytes + batch->used_bytes);
  for (const iovec& part : parts) Append(AddressOf(part.iov_base), part.iov_len, batch);
  socket->writable_bytes -= static_cast<uint32_t>(bytes);
  const auto length = static_cast<int64_t>(bytes);
  return Queue({SYS_write, {socket->fd, copy, length}}, length, batch);
}

Answer ChangeEvents(Request request, Batch* batch) {
  int64_t* const a = request.arguments;
  if (static_cast<int>(a[0]) != batch->epoll_fd || static_cast<int>(a[1]) != EPOLL_CTL_MOD ||
      a[3] == 0 || !HasRoom(*batch, sizeof(epoll_event))) {
    return std::nullopt;
  }
  a[3] = Append(a[3], sizeof(epoll_event), batch);
  return Queue(request, 0, batch);
}

Answer GetPeer(const Request& request, const Batch::Socket& socket, Batch* batch) {
  auto* const length = PointerTo<socklen_t>(request.arguments[2]);
  if (request.arguments[1] == 0 || length == nullptr || *length < sizeof socket.peer)
    return std::nullopt;
  *length = sizeof socket.peer;
  CopyBytes(request.arguments[1], AddressOf(&socket.peer), sizeof socket.peer);
  return Queue({SYS_getpeername, {socket.fd}}, 0, batch);
}

}  // namespace

std::optional<int64_t> AddToBatch(const Request& request, Batch* batch) {
  const int64_t* const a = request.arguments;
  const auto fd = static_cast<int>(request.number == SYS_epoll_ctl ? a[2] : a[0]);
  Batch::Socket* const end = batch->sockets + batch->socket_count;
  Batch::Socket* const socket = std::ranges::find(batch->sockets, end, fd, &Batch::Socket::fd);
  if (socket == end || batch->call_count == std::size(batch->calls)) return std::nullopt;
  const iovec whole = {PointerTo<void>(a[1]), static_cast<size_t>(a[2])};
  switch (request.number) {
    case SYS_recvfrom:
      return static_cast<int>(a[3]) == 0 ? Read(request, socket, batch) : std::nullopt;
    case SYS_read:
      return Read(request, socket, batch);
    case SYS_sendto:
      if ((static_cast<int>(a[3]) & ~MSG_NOSIGNAL) != 0) return std::nullopt;
      [[fallthrough]];
    case SYS_write:
      return Write({&whole, 1}, socket, batch);
    case SYS_writev:
      if (a[1] == 0 || static_cast<uint32_t>(a[2]) > UIO_MAXIOV) return std::nullopt;
      return Write({PointerTo<const iovec>(a[1]), static_cast<uint32_t>(a[2])}, socket, batch);
    case SYS_epoll_ctl:
      return ChangeEvents(request, batch);
    case SYS_getpeername:
      return GetPeer(request, *socket, batch);
    default:
      return std::nullopt;
  }
}

}  // namespace gossamer::guest
