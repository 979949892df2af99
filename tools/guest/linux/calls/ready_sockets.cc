#include "tools/guest/linux/calls/ready_sockets.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>

#include "tools/guest/linux/kernel/event_poll.h"

namespace gossamer::guest {

void DescribeReadySockets(const Kernel& kernel, const Thread& thread, Batch* batch) {
  // The input is copied with every reply until it has been read.
  constexpr size_t kMostInputBytes = sizeof batch->bytes / 2;
  batch->epoll_fd = thread.epoll_fd;
  batch->socket_count = batch->call_count = batch->used_bytes = 0;
  if (thread.ready_fds.empty() || thread.has_signal() || kernel.error_rates().syscall_ppm != 0)
    return;
  const auto* const poll = dynamic_cast<EventPoll*>(thread.process->FileOf(thread.epoll_fd).get());
  for (const int fd : thread.ready_fds) {
    if (poll == nullptr || batch->socket_count == std::size(batch->sockets)) return;
    auto* const socket = dynamic_cast<TcpSocket*>(thread.process->FileOf(fd).get());
    if (socket == nullptr || socket->blocks() || !socket->duplex() || !poll->Watches(socket))
      continue;
    const std::string_view input = socket->input();
    if (batch->used_bytes + input.size() > kMostInputBytes) continue;
    batch->sockets[batch->socket_count++] = {
        fd, batch->used_bytes, static_cast<uint32_t>(input.size()),
        static_cast<uint32_t>(socket->writable_bytes()), socket->peer().ToStruct()};
    batch->used_bytes +=
        static_cast<uint32_t>(input.copy(batch->bytes + batch->used_bytes, input.size()));
  }
}

}  // namespace gossamer::guest
