// A guest for machine_test.cc. Its first argument selects what it does, and it prints what it sees.
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>
#include <x86intrin.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <iostream>
#include <map>
#include <mutex>
#include <random>
#include <set>
#include <string>
#include <thread>
#include <vector>

// These two have to appear in backtraces.
extern "C" {
[[gnu::noinline]] void LoopForever(const std::atomic<bool>* done) {
  while (!*done) {
  }
}
[[gnu::noinline]] void WriteTo(volatile int* address) { *address = 1; }
}

namespace {

constexpr uint16_t kPort = 7000;

int64_t NowMs() {
  static const auto kStart = std::chrono::steady_clock::now();
  return (std::chrono::steady_clock::now() - kStart) / std::chrono::milliseconds(1);
}

void Print(const std::string& what, int64_t result) {
  std::cout << what << " " << (result < 0 ? strerrorname_np(errno) : std::to_string(result)) << '\n'
            << std::flush;
}

int64_t Write(int fd, const std::string& text) { return write(fd, text.data(), text.size()); }

void SetOption(int fd, int level, int name, int value) {
  setsockopt(fd, level, name, &value, sizeof value);
}

int Accept() {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  const sockaddr_in any = {AF_INET, htons(kPort), {}, {}};
  if (bind(listener, reinterpret_cast<const sockaddr*>(&any), sizeof any) != 0) return -1;
  listen(listener, 1);
  sockaddr_in peer = {};
  socklen_t length = sizeof peer;
  const int fd = accept(listener, reinterpret_cast<sockaddr*>(&peer), &length);
  std::cout << "from " << inet_ntoa(peer.sin_addr) << '\n' << std::flush;
  return fd;
}

int Connect(const char* ip = "10.0.0.1") {
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  const sockaddr_in to = {AF_INET, htons(kPort), {inet_addr(ip)}, {}};
  usleep(1000);
  return connect(fd, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0 ? fd : -1;
}

// ---- Processes ----

void Clocks() {
  Print("wall", time(nullptr));
  const uint64_t ticks = __rdtsc();
  sleep(3600);
  Print("slept", NowMs());
  Print("counted", static_cast<int64_t>((__rdtsc() - ticks) / 1'000'000));
  while (NowMs() < 3'600'010) {
  }
  Print("waited", NowMs());
}

void Entropy() {
  uint64_t values[2] = {};
  const bool complete =
      getrandom(values, 8, 0) + read(open("/dev/urandom", O_RDONLY), values + 1, 8) == 16;
  std::cout << complete << " " << values[0] << " " << values[1] << " " << std::random_device()()
            << " " << &values << " " << new int << " " << getpid() << '\n'
            << std::flush;
}

void Threads() {
  std::mutex mutex;
  std::condition_variable changed;
  std::string order;
  std::vector<std::thread> threads;
  for (const char name : {'c', 'b', 'a'}) {
    threads.emplace_back([&, name] {
      std::unique_lock lock(mutex);
      changed.wait(lock, [&] { return std::ssize(order) == name - 'a'; });
      order += name;
      changed.notify_all();
    });
  }
  for (std::thread& thread : threads) thread.join();
  std::unique_lock lock(mutex);
  changed.wait_for(lock, std::chrono::seconds(2), [] { return false; });
  Print(order, NowMs());
}

void Signals() {
  std::signal(SIGTERM, [](int) { Write(STDOUT_FILENO, "handled\n"); });
  // Neither an ignored signal nor a blocked one interrupts a call.
  sigset_t blocked;
  sigemptyset(&blocked);
  sigaddset(&blocked, SIGTERM);
  sigprocmask(SIG_BLOCK, &blocked, nullptr);
  if (fork() == 0) _exit(usleep(500'000) + kill(getppid(), SIGTERM));
  poll(nullptr, 0, 1000);
  Print("polled", NowMs());
  sigprocmask(SIG_UNBLOCK, &blocked, nullptr);
  Print("left", sleep(10));
  int ends[2];
  if (pipe(ends) == 0 && close(ends[0]) == 0) Write(ends[1], "x");
}

void AwaitTimer() {
  const int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  const itimerspec later = {{}, {7, 0}};
  timerfd_settime(timer, 0, &later, nullptr);
  const int poll = epoll_create1(0);
  epoll_event event = {EPOLLIN, {}};
  epoll_ctl(poll, EPOLL_CTL_ADD, timer, &event);
  epoll_wait(poll, &event, 1, -1);
}

void SleepWithChild() {
  fork();
  for (;;) Print("awake", sleep(1));
}

// ---- Faults of the guest ----

void Spin() {
  const std::atomic<bool> done = false;
  LoopForever(&done);
}

void SpinForThread() {
  std::atomic<bool> done = false;
  const std::jthread thread([&done] { done = true; });
  LoopForever(&done);
}

void CountUntilThreadRuns() {
  std::atomic<bool> done = false;
  const std::jthread thread([&done] { done = true; });
  for (std::atomic<uint64_t> rounds = 0; !done;) ++rounds;
}

void CallUntilThreadRuns() {
  std::atomic<bool> done = false;
  const std::jthread thread([&done] { done = true; });
  while (!done) getuid();
}

// The I/O threads of Redis do this while its main thread waits for a child.
void CallWhileHeldUp() {
  epoll_event event;
  epoll_wait(epoll_create1(0), &event, 1, 1);
  if (fork() == 0) _exit(static_cast<int>(sleep(3)));
  std::atomic<bool> done = false;
  const std::jthread spinner([&done] {
    while (!done) getuid();
  });
  const std::jthread loop([&event] { epoll_wait(epoll_create1(0), &event, 1, 4000); });
  wait(nullptr);
  done = true;
}

// Neither thread blocks, and both watch the clock, like the I/O threads of Valkey.
void PollEachOther() {
  constexpr int kJobs = 100;
  std::atomic<int> turn = 0;
  const auto work = [&turn](int first) {
    for (int own = first; own < kJobs; own += 2) {
      while (turn != own) time(nullptr);
      ++turn;
    }
  };
  const auto began = std::chrono::steady_clock::now();
  const std::jthread worker(work, 1);
  work(0);
  const bool soon = std::chrono::steady_clock::now() - began < std::chrono::milliseconds(20);
  std::puts(soon ? "soon" : "late");
}

void CallForever() {
  for (;;) getuid();
}

// ---- What is not simulated ----

void OptionalCalls() {
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  const int on = 1;
  for (int i = 0; i < 2; ++i) Print("call", syscall(SYS_io_uring_setup, 0, nullptr));
  Print("newer call", syscall(999));
  Print("inert option", setsockopt(fd, IPPROTO_TCP, TCP_CORK, &on, sizeof on));
  Print("newer option", setsockopt(fd, IPPROTO_TCP, 999, &on, sizeof on));
  Print("flag", send(fd, "x", 1, MSG_FASTOPEN));
}

void NeededCall() {
  Print("call", syscall(999));
  _exit(1);
}

// ---- Files ----

void SyncWrites() {
  Write(open("log", O_CREAT | O_WRONLY | O_DSYNC, 0644), "durable");
  pause();
}

void Files() {
  const int fd = open("synced", O_CREAT | O_WRONLY | O_APPEND, 0644);
  Print("write", Write(fd, "kept"));
  fsync(fd);
  Print("synced", NowMs());
  Write(fd, std::string(1000, '?'));
  Print("host", open("/etc/os-release", O_RDONLY));
  Print("bad address", syscall(SYS_write, fd, 8, 8));
  std::filesystem::create_directory("folder");
  for (const auto& entry : std::filesystem::directory_iterator(".")) {
    std::cout << entry.path().filename().string() << '\n' << std::flush;
  }
  pause();
}

// Prints each distinct result.
void RepeatCalls() {
  const int fd = open("file", O_CREAT | O_RDWR, 0644);
  Write(fd, "ab");
  sleep(1);
  std::set<std::string> results;
  const auto note = [&results](const std::string& what, int64_t result) {
    results.insert(what + " " + (result < 0 ? strerrorname_np(errno) : std::to_string(result)));
  };
  for (int i = 0; i < 100; ++i) {
    char byte = 0;
    note("read", pread(fd, &byte, 1, 0));
    note("write", Write(fd, "ab"));
    note("fsync", fsync(fd));
    note("socket", std::min(socket(AF_INET, SOCK_STREAM, 0), 0));
  }
  for (const std::string& result : results) std::cout << result << '\n' << std::flush;
}

// ---- The network ----

void Receive() {
  const int fd = Accept();
  const int poll = epoll_create1(0);
  epoll_event event = {EPOLLIN, {}};
  epoll_ctl(poll, EPOLL_CTL_ADD, fd, &event);
  int64_t total = 0;
  int64_t last_ms = 0;
  char buffer[4096];
  for (int64_t bytes = 1; bytes > 0 && epoll_wait(poll, &event, 1, -1) == 1; total += bytes) {
    bytes = read(fd, buffer, sizeof buffer);
    if (bytes > 0) last_ms = NowMs();
  }
  Print("last", last_ms);
  Write(fd, std::to_string(total));
}

void SendAndHalfClose() {
  const int fd = Connect();
  Print("write", Write(fd, std::string(5'000'000, 'x')));
  shutdown(fd, SHUT_WR);
  char buffer[32] = {};
  for (int64_t total = 0, bytes = 0; (bytes = read(fd, buffer + total, 16)) > 0;) total += bytes;
  std::cout << "received " << buffer << '\n' << std::flush;
}

template <int kNoDelay>
void SendTwice() {
  const int fd = Connect();
  SetOption(fd, IPPROTO_TCP, TCP_NODELAY, kNoDelay);
  Write(fd, "a");
  Write(fd, "b");
  sleep(1);
}

void AwaitInput() {
  const int fd = Connect();
  SetOption(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
  SetOption(fd, IPPROTO_TCP, TCP_KEEPIDLE, 10);
  SetOption(fd, IPPROTO_TCP, TCP_KEEPINTVL, 2);
  SetOption(fd, IPPROTO_TCP, TCP_KEEPCNT, 3);
  char byte = 0;
  Print("read", read(fd, &byte, 1));
  Print("seconds", NowMs() / 1000);
}

void ConnectInVain() {
  Print("closed port", Connect());
  Print("no machine", Connect("192.0.2.1"));
  Print("seconds", NowMs() / 1000);
}

}  // namespace

// Prints in which order epoll_wait returns four ready files, and how long twenty calls have taken.
static void OrderOfEvents() {
  std::array<epoll_event, 4> events = {};
  const int poll = epoll_create1(0);
  const int64_t began_ms = NowMs();
  for (uint32_t i = 0; i < events.size(); ++i) {
    epoll_event event = {EPOLLIN, {.u32 = i}};
    epoll_ctl(poll, EPOLL_CTL_ADD, eventfd(1, 0), &event);
  }
  for (int i = 0; i < 20; ++i) epoll_wait(poll, events.data(), events.size(), 0);
  dprintf(STDOUT_FILENO, "%u%u%u%u %s\n", events[0].data.u32, events[1].data.u32,
          events[2].data.u32, events[3].data.u32, NowMs() > began_ms ? "late" : "at once");
}

int main(int argc, char** argv) {
  const std::map<std::string, void (*)()> modes = {{"--version", [] {}},
                                                   {"clocks", Clocks},
                                                   {"entropy", Entropy},
                                                   {"threads", Threads},
                                                   {"signals", Signals},
                                                   {"sleep", SleepWithChild},
                                                   {"crash", [] { WriteTo(nullptr); }},
                                                   {"abort", std::abort},
                                                   {"spin", Spin},
                                                   {"spin-for-thread", SpinForThread},
                                                   {"count-for-thread", CountUntilThreadRuns},
                                                   {"call-for-thread", CallUntilThreadRuns},
                                                   {"call-while-held-up", CallWhileHeldUp},
                                                   {"poll-each-other", PollEachOther},
                                                   {"call-forever", CallForever},
                                                   {"optional-calls", OptionalCalls},
                                                   {"needed-call", NeededCall},
                                                   {"sync-writes", SyncWrites},
                                                   {"await-timer", AwaitTimer},
                                                   {"files", Files},
                                                   {"order-of-events", OrderOfEvents},
                                                   {"repeat-calls", RepeatCalls},
                                                   {"receive", Receive},
                                                   {"send", SendAndHalfClose},
                                                   {"send-twice", SendTwice<0>},
                                                   {"send-twice-no-delay", SendTwice<1>},
                                                   {"await-input", AwaitInput},
                                                   {"connect-in-vain", ConnectInVain}};
  if (argc != 2) return EXIT_FAILURE;
  NowMs();
  modes.at(argv[1])();
}
