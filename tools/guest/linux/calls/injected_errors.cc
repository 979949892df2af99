#include "tools/guest/linux/calls/injected_errors.h"

#include <sys/syscall.h>

#include <initializer_list>
#include <memory>

#include "tools/guest/linux/kernel/disk_file.h"
#include "tools/guest/linux/kernel/tcp_socket.h"

namespace gossamer::guest {
namespace {

// Stands in a list of errors for a write that succeeds in part.
constexpr int kShortWrite = -1;

class Injector {
 public:
  Injector(Call* call, uint32_t rate_ppm) : call_(*call), rate_ppm_(rate_ppm) {}

  // SOURCE: https://man7.org/linux/man-pages/dir_section_2.html (ERRORS, on each call's page)
  Result Run() {
    switch (call_.thread.channel->number) {
      case SYS_socket:
        return OneOf({EMFILE, ENFILE, ENOBUFS, ENOMEM});
      case SYS_connect:
        return OneOf({EADDRNOTAVAIL, ENETUNREACH, EPERM});
      case SYS_accept:
      case SYS_accept4:
        return Accept();
      case SYS_getsockname:
      case SYS_getpeername:
        return OneOf({ENOBUFS});
      case SYS_read:
      case SYS_recvfrom:
        return call_.FileAt<TcpSocket>(0) == nullptr ? std::nullopt : OneOf({ENOMEM});
      case SYS_write:
      case SYS_writev:
      case SYS_sendto:
      case SYS_sendmsg:
        return Write();
      case SYS_epoll_ctl:
        return call_.Int(1) == EPOLL_CTL_ADD ? OneOf({ENOMEM, ENOSPC}) : std::nullopt;
      case SYS_epoll_wait:
      case SYS_epoll_pwait:
        return OneOf({EINTR});
      case SYS_poll:
        return OneOf({EINTR, ENOMEM});
      case SYS_epoll_create:
      case SYS_epoll_create1:
      case SYS_eventfd2:
      case SYS_pipe:
      case SYS_pipe2:
        return OneOf({EMFILE, ENFILE});
      case SYS_clone:
        return OneOf({EAGAIN, ENOMEM});
      default:
        return FileCall();
    }
  }

 private:
  Result OneOf(std::initializer_list<int> errors, bool of_file = false) {
    ErrorSource& source = call_.kernel.errors;
    if (!source.Draw(rate_ppm_, call_.kernel.now(), of_file)) return std::nullopt;
    const int error = errors.begin()[source.rng().Below(errors.size())];
    call_.writes_short = error == kShortWrite;
    return call_.writes_short ? std::nullopt : Result(-error);
  }
  Result OfFile(std::initializer_list<int> errors) { return OneOf(errors, /*of_file=*/true); }

  Result FileCall() {
    switch (call_.thread.channel->number) {
      case SYS_open:
      case SYS_openat:
        return OfFile({EMFILE, ENFILE, ENOMEM});
      case SYS_rename:
      case SYS_mkdir:
        return OfFile({ENOSPC, EDQUOT, ENOMEM});
      case SYS_link:
        return OfFile({EPERM, EMLINK, ENOSPC});
      case SYS_access:
      case SYS_stat:
      case SYS_lstat:
      case SYS_fstat:
      case SYS_newfstatat:
      case SYS_unlink:
      case SYS_unlinkat:
        return OfFile({ENOMEM});
      case SYS_flock:
        return OfFile({ENOLCK});
      default:
        return std::nullopt;
    }
  }

  // A lack of resources leaves the connection in the queue, and a network error consumes it.
  Result Accept() {
    const auto listener = call_.FileAt<TcpSocket>(0);
    if (listener == nullptr || listener->Ready() != EPOLLIN) return std::nullopt;
    if (call_.kernel.errors.rng().Chance(1, 2)) return OneOf({EMFILE, ENFILE, ENOBUFS, ENOMEM});
    const Result error = OneOf({ECONNABORTED, EPROTO, ENETDOWN, EHOSTUNREACH});
    if (std::shared_ptr<SocketFile> dropped; error) listener->Accept(&dropped);
    return error;
  }

  Result Write() {
    if (const auto file = call_.FileAt<DiskFile>(0);
        file != nullptr && call_.kernel.MayFail(file->path()))
      return OfFile({kShortWrite, kShortWrite, ENOSPC, EDQUOT});
    const auto socket = call_.FileAt<TcpSocket>(0);
    if (socket == nullptr) return std::nullopt;
    if (socket->blocks()) return OneOf({ENOBUFS, ENOMEM});
    const Result error = OneOf({kShortWrite, kShortWrite, kShortWrite, EAGAIN, ENOBUFS, ENOMEM});
    // An edge-triggered epoll reports that the buffer has room again.
    if (error == -EAGAIN || call_.writes_short) socket->Changed();
    return error;
  }

  Call& call_;
  const uint32_t rate_ppm_;
};

}  // namespace

Result InjectError(Call& call) {
  const uint32_t rate_ppm = call.thread.wait ? 0 : call.kernel.error_rates().syscall_ppm;
  return rate_ppm == 0 ? std::nullopt : Injector(&call, rate_ppm).Run();
}

}  // namespace gossamer::guest
