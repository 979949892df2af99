// A server that misbehaves after one second, in the way that the variable FAULT names.
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <string_view>

extern "C" void Misbehave(std::string_view fault) {
  for (volatile bool loops = fault == "hang"; loops;) {
  }
  if (fault == "stop") std::raise(SIGSTOP);
  // Thread IDs are those of the real machine.
  if (fault == "differ") dprintf(STDOUT_FILENO, "%d\n", gettid());
  volatile char bytes[8] = {};
  if (fault == "overflow") bytes[fault.size()] = bytes[0];
}

// The fault lists what happens in turn, such as "call,print,abort".
void FollowSteps(std::string_view fault) {
  epoll_event event;
  if (fault.starts_with("call")) syscall(SYS_io_uring_setup, 0, nullptr);
  if (fault.find(",print") != fault.npos) std::perror("ring");
  if (fault.find(",sleep") != fault.npos) sleep(3);
  if (fault.find(",work") != fault.npos) epoll_wait(epoll_create1(0), &event, 1, 1);
  if (fault.ends_with(",exit")) _exit(1);
  if (fault.ends_with(",abort")) std::abort();
  if (fault != "report-with-call") return;
  std::fputs("Assertion `sound' failed.\n", stderr);
  FollowSteps("call,print,abort");
}

int main(int argc, char** argv) {
  if (argc > 1 && std::string_view(argv[1]) == "--version") {
    std::puts("Valkey server v=9.1.0");
    return 0;
  }
  sleep(1);
  if (const char* fault = std::getenv("FAULT")) {
    Misbehave(fault);
    FollowSteps(fault);
  }
  pause();
}
