// These replace the functions of the C library that an event loop calls most, to save the trap.
#include <dlfcn.h>
#include <gnu/libc-version.h>
#include <sys/syscall.h>

#include <cerrno>
#include <cstdint>
#include <optional>

#include "tools/guest/linux/shim/shim.h"

namespace gossamer::guest {
namespace {

const void* LibraryOf(const void* function) {
  Dl_info info = {};
  dladdr(function, &info);
  return info.dli_fbase;
}

// All arguments are integers or pointers, so one prototype serves for every function.
template <int64_t kNumber>
int64_t CallDirectly(const char* name, int64_t a, int64_t b, int64_t c, int64_t d = 0) {
  static void* next = nullptr;
  // A sanitizer or another library that also replaces the function has to see every call.
  static bool is_intercepted = false;
  if (next == nullptr) {
    next = dlsym(RTLD_NEXT, name);
    is_intercepted = LibraryOf(next) != LibraryOf(gnu_get_libc_version());
  }
  const Request request = {kNumber, {a, b, c, d}};
  std::optional<int64_t> result;
  if (!is_intercepted) {
    // A read or write that may block has to remain a cancellation point.
    const bool of_epoll = kNumber == SYS_epoll_ctl || kNumber == SYS_epoll_wait;
    result = of_epoll ? SimulatedCall(request) : QueueCall(request);
  }
  using Function = int64_t (*)(int64_t, int64_t, int64_t, int64_t);
  if (!result) return reinterpret_cast<Function>(next)(a, b, c, d);
  if (*result >= 0) return *result;
  errno = static_cast<int>(-*result);
  return -1;
}

}  // namespace

#pragma GCC visibility push(default)
int64_t DirectRead(int fd, int64_t to, int64_t bytes) asm("read");
int64_t DirectWrite(int fd, int64_t from, int64_t bytes) asm("write");
int64_t DirectWriteParts(int fd, int64_t parts, int count) asm("writev");
int64_t DirectGetPeer(int fd, int64_t address, int64_t length) asm("getpeername");
int64_t DirectEpollControl(int poll, int operation, int fd, int64_t event) asm("epoll_ctl");
int64_t DirectEpollWait(int poll, int64_t events, int most, int timeout_ms) asm("epoll_wait");
#pragma GCC visibility pop

int64_t DirectRead(int fd, int64_t to, int64_t bytes) {
  return CallDirectly<SYS_read>("read", fd, to, bytes);
}

int64_t DirectWrite(int fd, int64_t from, int64_t bytes) {
  return CallDirectly<SYS_write>("write", fd, from, bytes);
}

int64_t DirectWriteParts(int fd, int64_t parts, int count) {
  return CallDirectly<SYS_writev>("writev", fd, parts, count);
}

int64_t DirectGetPeer(int fd, int64_t address, int64_t length) {
  return CallDirectly<SYS_getpeername>("getpeername", fd, address, length);
}

int64_t DirectEpollControl(int poll, int operation, int fd, int64_t event) {
  return CallDirectly<SYS_epoll_ctl>("epoll_ctl", poll, operation, fd, event);
}

int64_t DirectEpollWait(int poll, int64_t events, int most, int timeout_ms) {
  return CallDirectly<SYS_epoll_wait>("epoll_wait", poll, events, most, timeout_ms);
}

}  // namespace gossamer::guest
