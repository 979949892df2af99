// A guest whose output depends on neither time nor addresses, so that portable_test.cc can expect
// the same of the simulated kernel and of Linux. Its first argument selects what it does. It uses
// only its working directory and the loopback interface.
#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <spawn.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/select.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <map>
#include <string>

namespace {

void Print(const std::string& what, int64_t result) {
  std::cout << what << " " << (result < 0 ? strerrorname_np(errno) : std::to_string(result)) << '\n'
            << std::flush;
}

int64_t Write(int fd, const std::string& text) { return write(fd, text.data(), text.size()); }

int64_t Read(int fd, size_t bytes = 100) {
  std::string buffer(bytes, '\0');
  return read(fd, buffer.data(), bytes);
}

int64_t SizeOf(const char* path) {
  struct stat status = {};
  return stat(path, &status) == 0 ? status.st_size : -1;
}

void Await(int fd, int16_t events) {
  pollfd entry = {fd, events, 0};
  poll(&entry, 1, -1);
}

// Returns the events of the first descriptor that is ready, or 0.
int64_t Events(int epoll) {
  epoll_event event = {};
  return epoll_wait(epoll, &event, 1, 0) < 0 ? -1 : int64_t{event.events};
}

int Watch(int epoll, int operation, int fd, uint32_t events) {
  epoll_event event = {events, {}};
  return epoll_ctl(epoll, operation, fd, &event);
}

struct Listener {
  Listener() {
    socklen_t length = sizeof address;
    if (bind(fd, name(), length) != 0 || listen(fd, 8) != 0) std::abort();
    getsockname(fd, name(), &length);
    address.sin_addr = {htonl(INADDR_LOOPBACK)};
  }

  sockaddr* name() { return reinterpret_cast<sockaddr*>(&address); }
  int Connect() {
    const int client = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(client, name(), sizeof address) != 0) return -1;
    Await(fd, POLLIN);
    return client;
  }
  int Accept() const { return accept4(fd, nullptr, nullptr, SOCK_NONBLOCK); }

  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
};

void Contents() {
  const int fd = open("a", O_CREAT | O_RDWR, 0644);
  Print("write", Write(fd, "12345"));
  Print("read at the end", Read(fd));
  Print("beyond the end", pwrite(fd, "x", 1, 9));
  Print("offset of a duplicate", lseek(dup(fd), 0, SEEK_CUR));
  Print("negative offset", lseek(fd, -1, SEEK_SET));
  const int appends = open("a", O_WRONLY | O_APPEND);
  Print("truncate", ftruncate(appends, 2));
  Print("pwrite with O_APPEND", pwrite(appends, "abc", 3, 0));
  Print("size", SizeOf("a"));
  Print("read if write-only", Read(appends));
  const int reads = open("a", O_RDONLY);
  Print("write if read-only", Write(reads, "x"));
  Print("truncate if read-only", ftruncate(reads, 0));
  Print("lock", flock(fd, LOCK_EX | LOCK_NB));
  Print("second lock", flock(reads, LOCK_EX | LOCK_NB));
  unlink("a");
  Print("read if removed", Read(reads));
}

void Names() {
  Write(open("a", O_CREAT | O_WRONLY, 0644), "123");
  Print("exclusive", open("a", O_CREAT | O_EXCL | O_WRONLY, 0644));
  Print("mkdir", mkdir("d", 0755));
  Print("again", mkdir("d", 0755));
  Print("link", link("a", "d/b"));
  Print("again", link("a", "d/b"));
  Print("rename to its other name", rename("a", "d/b"));
  Print("size", SizeOf("a"));
  Print("rename to a directory", rename("a", "d"));
  Print("rmdir", rmdir("d"));
  Print("unlink a directory", unlink("d"));
  Print("write a directory", open("d", O_WRONLY));
  Print("read a directory", Read(open("d", O_RDONLY)));
  Print("no parent", open("e/a", O_CREAT | O_WRONLY, 0644));
  Print("below a file", open("a/b", O_CREAT | O_WRONLY, 0644));
}

void Epoll() {
  int ends[2];
  if (pipe2(ends, O_NONBLOCK) != 0) return;
  const int epoll = epoll_create1(0);
  Print("modify unknown", Watch(epoll, EPOLL_CTL_MOD, ends[0], EPOLLIN));
  Watch(epoll, EPOLL_CTL_ADD, ends[0], EPOLLIN | EPOLLET);
  Print("add twice", Watch(epoll, EPOLL_CTL_ADD, ends[0], EPOLLIN));
  Print("empty", Read(ends[0]));
  Write(ends[1], "ab");
  Print("edge", Events(epoll));
  Print("no new edge", Events(epoll));
  Watch(epoll, EPOLL_CTL_MOD, ends[0], EPOLLIN);
  Events(epoll);
  Print("level", Events(epoll));
  Read(ends[0]);
  close(ends[1]);
  Print("hangup", Events(epoll));
  close(ends[0]);
  Print("closed", Events(epoll));
  const int counter = eventfd(0, EFD_NONBLOCK);
  Print("zero", Read(counter, 8));
  eventfd_write(counter, 2);
  Print("short", Read(counter, 4));
  Print("counter", Read(counter));
}

void Sockets() {
  Listener listener;
  Print("no connection", listener.Accept());
  const int other = socket(AF_INET, SOCK_STREAM, 0);
  Print("same port", bind(other, listener.name(), sizeof listener.address));
  Print("unconnected", Read(other));
  const int client = listener.Connect();
  const int server = listener.Accept();
  Print("no data", Read(server));
  Write(client, "abc");
  shutdown(client, SHUT_WR);
  Await(server, POLLRDHUP);
  char byte = 0;
  Print("peek", recv(server, &byte, 1, MSG_PEEK));
  Print("read", Read(server));
  Print("end", Read(server));
  Print("after shutdown", send(client, "x", 1, MSG_NOSIGNAL));
  Write(server, "z");
  Print("reply", Read(client));
}

void Descriptors() {
  Listener listener;
  const int client = listener.Connect();
  const rlimit limit = {32, 32};
  setrlimit(RLIMIT_NOFILE, &limit);
  while (dup(client) >= 0) {
  }
  Print("accept", listener.Accept());
  Print("create", open("a", O_CREAT | O_WRONLY, 0644));
  Print("size", SizeOf("a"));
  close(31);
  Print("still queued", listener.Accept());
}

void Fork() {
  constexpr size_t kBytes = 1 << 20;
  int ends[2];
  if (pipe(ends) != 0) return;
  if (fork() == 0) _exit(Write(ends[1], std::string(kBytes, 'x')) == kBytes ? 7 : 1);
  close(ends[1]);
  int64_t total = 0;
  for (int64_t bytes = 0; (bytes = Read(ends[0], 10'000)) > 0;) total += bytes;
  int status = 0;
  wait(&status);
  Print("read", total);
  Print("exit", WEXITSTATUS(status));
  const pid_t child = fork();
  if (child == 0) _exit(pause());
  Print("running", waitpid(child, &status, WNOHANG));
  kill(child, SIGKILL);
  wait(&status);
  Print("signal", WTERMSIG(status));
  Print("wait", wait(&status));
}

int64_t Select(int reads, int writes) {
  fd_set sets[2] = {};
  if (reads >= 0) FD_SET(reads, &sets[0]);
  if (writes >= 0) FD_SET(writes, &sets[1]);
  timeval timeout = {0, 1000};
  const int count = select(std::max(reads, writes) + 1, &sets[0], &sets[1], nullptr, &timeout);
  return count == 1 && reads >= 0 && FD_ISSET(reads, &sets[0]) ? 100 : count;
}

void UnixSockets() {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) != 0) return;
  Print("nothing to read", Select(ends[0], -1));
  Print("only writable", Select(ends[0], ends[0]));
  Write(ends[1], "abc");
  Print("readable", Select(ends[0], -1));
  int unread = 0;
  ioctl(ends[0], FIONREAD, &unread);
  Print("unread", unread);
  close(ends[1]);
  Print("select a closed one", Select(ends[1], -1));
  Print("read", Read(ends[0]));
  Print("end", Read(ends[0]));
  Print("write", send(ends[0], "x", 1, MSG_NOSIGNAL));

  const sockaddr_un address = {AF_UNIX, "socket"};
  const auto* const name = reinterpret_cast<const sockaddr*>(&address);
  const int listener = socket(AF_UNIX, SOCK_STREAM, 0);
  const int client = socket(AF_UNIX, SOCK_STREAM, 0);
  Print("no file", connect(client, name, sizeof address));
  Print("bind", bind(listener, name, sizeof address));
  Print("same name", bind(client, name, sizeof address));
  Print("no listener", connect(client, name, sizeof address));
  listen(listener, 1);
  Print("connect", connect(client, name, sizeof address));
  Write(client, "ab");
  Print("accepted", Read(accept(listener, nullptr, nullptr)));
}

void Links() {
  mkdir("d", 0755);
  mkdir("d/e", 0755);
  Write(open("d/a", O_CREAT | O_WRONLY, 0644), "123");
  Print("symlink", symlink("d/e", "link"));
  Print("parent of its target", SizeOf("link/../a"));
  char target[16];
  Print("readlink", readlink("link", target, sizeof target));
  Print("no link", readlink("d", target, sizeof target));
  Print("no follow", open("link", O_RDONLY | O_NOFOLLOW));
  Print("symlink to itself", symlink("loop", "loop"));
  Print("loop", open("loop", O_RDONLY));
  Print("unlink", unlink("link"));
  Print("target stays", rmdir("d/e"));
}

int64_t SetAndGet(int fd, int level, int name, int value) {
  socklen_t length = sizeof value;
  if (setsockopt(fd, level, name, &value, length) != 0) return -1;
  value = 0;
  return getsockopt(fd, level, name, &value, &length) != 0 ? -1 : value;
}

void Options() {
  Listener listener;
  for (const int linger_s : {0, 5}) {
    const int client = listener.Connect();
    const int server = listener.Accept();
    const linger option = {1, linger_s};
    setsockopt(client, SOL_SOCKET, SO_LINGER, &option, sizeof option);
    Print("close", close(client));
    Await(server, POLLIN);
    Print("peer", Read(server));
  }
  const int fd = listener.Connect();
  Print("user timeout", SetAndGet(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, 1500));
  Print("negative", SetAndGet(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, -1));
  Print("probes", SetAndGet(fd, IPPROTO_TCP, TCP_KEEPCNT, 127));
  Print("too many", SetAndGet(fd, IPPROTO_TCP, TCP_KEEPCNT, 128));
  Print("keepalive", SetAndGet(fd, SOL_SOCKET, SO_KEEPALIVE, 7));
}

int64_t StateOf(int fd) {
  tcp_info info = {};
  socklen_t length = sizeof info;
  return getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &length) != 0 ? -1 : info.tcpi_state;
}

void States() {
  Listener listener;
  Print("new", StateOf(socket(AF_INET, SOCK_STREAM, 0)));
  Print("listener", StateOf(listener.fd));
  const int client = listener.Connect();
  const int server = listener.Accept();
  Print("open", StateOf(server));
  Write(client, "unread");
  shutdown(client, SHUT_WR);
  Await(server, POLLRDHUP);
  Print("peer has ended", StateOf(server));
  shutdown(server, SHUT_WR);
  Await(client, POLLRDHUP);
  Print("both have ended", StateOf(client));
}

void Timers() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGRTMIN + 4);
  sigprocmask(SIG_BLOCK, &signals, nullptr);
  sigevent event = {};
  event.sigev_signo = SIGRTMIN + 4;
  timer_t timer = nullptr;
  Print("create", timer_create(CLOCK_MONOTONIC, &event, &timer));
  const itimerspec soon = {{}, {0, 1'000'000}};
  Print("set", timer_settime(timer, 0, &soon, nullptr));
  Print("signal", sigwaitinfo(&signals, nullptr));
}

// A connection is reset if its data, or the connection itself, were never taken.
void Resets() {
  Listener listener;
  const int client = listener.Connect();
  const int server = listener.Accept();
  Write(client, "unread");
  Await(server, POLLIN);
  close(server);
  Print("unread data", Read(client));
  const int waiting = listener.Connect();
  close(listener.fd);
  Print("never accepted", Read(waiting));
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0) return;
  Write(ends[0], "unread");
  Write(ends[1], "ab");
  close(ends[1]);
  for (int i = 0; i < 3; ++i) Print("unix", Read(ends[0]));
}

void Copies() {
  const int from = open("a", O_CREAT | O_RDWR, 0644);
  const int to = open("b", O_CREAT | O_RDWR, 0644);
  Write(from, std::string(200'000, 'x') + "end");
  off_t offset = 1;
  Print("range", copy_file_range(from, &offset, to, nullptr, 1 << 30, 0));
  Print("offset", offset);
  Print("at the end", copy_file_range(from, nullptr, to, nullptr, 9, 0));
  off_t other = offset = 0;
  Print("overlap", copy_file_range(to, &offset, to, &other, 9, 0));
  lseek(from, -3, SEEK_END);
  Print("sendfile", sendfile(to, from, nullptr, 9));
  Print("size", SizeOf("b"));
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0) return;
  // It is more than the socket holds, so the call blocks.
  Print("fallocate", fallocate(from, 0, 0, 1 << 20));
  if (fork() == 0) _exit(sendfile(ends[1], from, &offset, 1 << 20) == 1 << 20 ? 0 : 1);
  close(ends[1]);
  int64_t total = 0;
  for (int64_t bytes = 0; (bytes = Read(ends[0], 50'000)) > 0;) total += bytes;
  Print("received", total);
  int status = -1;
  wait(&status);
  Print("status", status);
}

void Services() {
  const int timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
  const itimerspec soon = {{}, {0, 1'000'000}};
  timerfd_settime(timer, 0, &soon, nullptr);
  Print("timer", Read(timer));
  Print("closes on exec", fcntl(timer, F_GETFD));
  Print("named pipe", mkfifo("pipe", 0600));
  Print("no permission", access("pipe", X_OK));
  const hostent* const host = gethostbyname("localhost");
  Print("localhost", host == nullptr ? -1 : host->h_addr_list[0][0]);
  Print("unknown call", syscall(999));
  char program[] = "/bin/false";
  char* const arguments[] = {program, nullptr};
  pid_t child = 0;
  Print("spawn", posix_spawn(&child, program, nullptr, nullptr, arguments, arguments + 1));
  int status = 0;
  wait(&status);
  Print("exit", WEXITSTATUS(status));
}

}  // namespace

int main(int argc, char** argv) {
  const std::map<std::string, void (*)()> modes = {
      {"--version", [] {}}, {"contents", Contents}, {"names", Names},
      {"epoll", Epoll},     {"sockets", Sockets},   {"descriptors", Descriptors},
      {"fork", Fork},       {"unix", UnixSockets},  {"links", Links},
      {"options", Options}, {"states", States},     {"timers", Timers},
      {"resets", Resets},   {"copies", Copies},     {"services", Services}};
  if (argc != 2) return EXIT_FAILURE;
  modes.at(argv[1])();
}
