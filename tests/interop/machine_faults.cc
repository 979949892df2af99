// A library that tests preload into a server to make its machine misbehave. They control it through
// the file that GOSSAMER_FAULTS names; machine_faults.py has the other end.
#include <dlfcn.h>
#include <fcntl.h>
#include <netdb.h>
#include <pthread.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <string_view>

namespace {

struct Faults {
  std::atomic<int64_t> suspended_s;  // which CLOCK_MONOTONIC has not counted
  std::atomic<int64_t> disk_stalls;
  std::atomic<int64_t> stalled_syncs;
  std::atomic<int64_t> writeback_fails;
  std::atomic<int64_t> writebacks;
  std::atomic<int64_t> threads_fail;
  std::atomic<int64_t> directory_syncs_fail;
  // The errno of the next call.
  std::atomic<int64_t> accept_error;
  std::atomic<int64_t> watch_error;
  std::atomic<int64_t> all_syncs_stall;  // disk_stalls spares fsync, which saves nodes.conf
};

Faults& SharedFaults() {
  static Faults* const kFaults = [] {
    const char* const path = std::getenv("GOSSAMER_FAULTS");
    const int file = ::open(path == nullptr ? "" : path, O_RDWR | O_CLOEXEC);
    void* const memory =
        ::mmap(nullptr, sizeof(Faults), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (memory == MAP_FAILED) std::abort();
    return static_cast<Faults*>(memory);
  }();
  return *kFaults;
}

template <class Function>
Function* Original(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

void StallWhile(const std::atomic<int64_t>& fault) {
  if (fault != 0) ++SharedFaults().stalled_syncs;
  while (fault != 0) ::usleep(1000);
}

int FailWith(int64_t error) {
  errno = static_cast<int>(error);
  return -1;
}

}  // namespace

// The names are those of the C library.
// NOLINTBEGIN(readability-identifier-naming,readability-inconsistent-declaration-parameter-name)
extern "C" {

int clock_gettime(clockid_t clock, timespec* time) noexcept {
  static const auto kOriginal = Original<int(clockid_t, timespec*)>("clock_gettime");
  const int result = kOriginal(clock, time);
  if (clock == CLOCK_MONOTONIC) time->tv_sec -= SharedFaults().suspended_s;
  return result;
}

int fdatasync(int descriptor) {
  StallWhile(SharedFaults().disk_stalls);
  StallWhile(SharedFaults().all_syncs_stall);
  return Original<int(int)>("fdatasync")(descriptor);
}

int fsync(int descriptor) {
  StallWhile(SharedFaults().all_syncs_stall);
  struct stat file{};
  if (SharedFaults().directory_syncs_fail != 0 && ::fstat(descriptor, &file) == 0 &&
      S_ISDIR(file.st_mode))
    return FailWith(EINVAL);
  return Original<int(int)>("fsync")(descriptor);
}

int pthread_create(pthread_t* thread, const pthread_attr_t* attributes, void* (*run)(void*),
                   void* argument) noexcept {
  if (SharedFaults().threads_fail != 0) return EAGAIN;
  return Original<int(pthread_t*, const pthread_attr_t*, void* (*)(void*), void*)>(
      "pthread_create")(thread, attributes, run, argument);
}

int accept4(int listener, sockaddr* address, socklen_t* size, int flags) {
  if (const int64_t error = SharedFaults().accept_error.exchange(0)) return FailWith(error);
  return Original<int(int, sockaddr*, socklen_t*, int)>("accept4")(listener, address, size, flags);
}

int epoll_ctl(int epoll, int operation, int descriptor, epoll_event* event) noexcept {
  static const auto kOriginal = Original<int(int, int, int, epoll_event*)>("epoll_ctl");
  const int64_t error = operation == EPOLL_CTL_ADD ? SharedFaults().watch_error.exchange(0) : 0;
  return error != 0 ? FailWith(error) : kOriginal(epoll, operation, descriptor, event);
}

int sync_file_range(int /*descriptor*/, off64_t /*offset*/, off64_t /*bytes*/, unsigned /*flags*/) {
  ++SharedFaults().writebacks;
  if (SharedFaults().writeback_fails == 0) return 0;
  errno = EIO;
  return -1;
}

// Servers of tests listen on the second address of two.test only. Other names are never looked up.
int getaddrinfo(const char* host, const char* service, const addrinfo* hints, addrinfo** found) {
  const auto original = Original<decltype(getaddrinfo)>("getaddrinfo");
  // The lookup of this name never ends.
  while (host != nullptr && std::string_view(host) == "silent.test") ::pause();
  if (host == nullptr || std::string_view(host) != "two.test") {
    addrinfo numeric = hints == nullptr ? addrinfo{} : *hints;
    numeric.ai_flags |= AI_NUMERICHOST;
    return original(host, service, &numeric, found);
  }
  if (const int error = original("127.0.0.2", service, hints, found); error != 0) return error;
  addrinfo* last = *found;
  while (last->ai_next != nullptr) last = last->ai_next;
  return original("127.0.0.1", service, hints, &last->ai_next);
}

}  // extern "C"
// NOLINTEND(readability-identifier-naming,readability-inconsistent-declaration-parameter-name)
