#include "tools/gossamer_server/os/call_filter.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>

namespace gossamer::server {

bool SurvivesCall(absl::FunctionRef<void()> call) {
  if (::prctl(PR_GET_SECCOMP) <= 0) return true;
  // The answer comes through a pipe, because there is no exit status if SIGCHLD is ignored.
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0) return false;
  const pid_t child = ::fork();
  if (child == 0) {
    // Its death must not leave a core dump.
    ::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
    call();
    ::_exit(::write(ends[1], "", 1) == 1 ? 0 : 1);
  }
  while (child > 0 && ::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
  }
  char byte = 0;
  const bool survived = ::read(ends[0], &byte, 1) == 1;
  for (const int end : ends) ::close(end);
  return survived;
}

}  // namespace gossamer::server
