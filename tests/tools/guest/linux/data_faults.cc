// A library that gives an unmodified server gross faults, which are listed in the variable FAULT.
// The dynamic loader preloads it, and it changes what the server reads and writes.
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <span>
#include <string>
#include <string_view>

namespace {

enum class Use : uint8_t { kOther, kAppendOnlyFile, kLinkToPrimary };

Use& UseOf(int fd) {
  static std::array<Use, 65536> uses;
  return uses[static_cast<uint16_t>(fd)];
}

bool Has(std::string_view fault) {
  const char* const chosen = std::getenv("FAULT");  // NOLINT(concurrency-mt-unsafe)
  return chosen != nullptr && std::string_view(chosen).find(fault) != std::string_view::npos;
}

void Replace(std::string_view from, std::string_view to, std::string* text) {
  for (size_t at = text->find(from); at != std::string::npos; at = text->find(from, at + to.size()))
    text->replace(at, from.size(), to);
}

}  // namespace

int FaultyOpen(const char* path, int flags, int mode) asm("open64");
int FaultyClose(int fd) asm("close");
ssize_t FaultyWrite(int fd, const char* bytes, size_t size) asm("write");
ssize_t FaultyWritev(int fd, const iovec* parts, int count) asm("writev");
ssize_t FaultyRead(int fd, char* bytes, size_t size) asm("read");
int FaultyConnect(int fd, const sockaddr_in* address, socklen_t size) asm("connect");

int FaultyOpen(const char* path, int flags, int mode) {
  const auto fd = static_cast<int>(syscall(SYS_openat, AT_FDCWD, path, flags, mode));
  if (std::string_view(path).ends_with(".incr.aof")) UseOf(fd) = Use::kAppendOnlyFile;
  return fd;
}

int FaultyClose(int fd) {
  UseOf(fd) = Use::kOther;
  return static_cast<int>(syscall(SYS_close, fd));
}

int FaultyConnect(int fd, const sockaddr_in* address, socklen_t size) {
  constexpr int kFirstBusPort = 10000;
  static int links = 0;
  if (Has("replica-never-reconnects") && ntohs(address->sin_port) < kFirstBusPort && ++links > 2) {
    errno = ENETUNREACH;
    return -1;
  }
  return static_cast<int>(syscall(SYS_connect, fd, address, size));
}

ssize_t FaultyWrite(int fd, const char* bytes, size_t size) {
  std::string text(bytes, size);
  if (text.find("\nPSYNC\r") != std::string::npos) UseOf(fd) = Use::kLinkToPrimary;
  if ((Has("aof-unwritten") && UseOf(fd) == Use::kAppendOnlyFile) ||
      (Has("replica-never-syncs") && UseOf(fd) == Use::kLinkToPrimary)) {
    return static_cast<ssize_t>(size);
  }
  if (UseOf(fd) == Use::kAppendOnlyFile) {
    if (Has("aof-ignores-deletes")) Replace("\nDEL\r", "\nTTL\r", &text);
    if (Has("aof-postpones-expiry")) Replace("$13\r\n1", "$13\r\n2", &text);
    if (Has("aof-renames-groups")) Replace("\ng\r", "\nh\r", &text);
    if (Has("aof-unreadable")) Replace("\nRPUSH\r", "\nQPUSH\r", &text);
  }
  if (Has("wait-always-succeeds") && text == ":0\r\n") text = ":1\r\n";
  if (Has("list-reversed") && text.starts_with("*2\r\n$3\r\nv") &&
      text.find("\r\n$3\r\nv", 8) == 11)
    std::swap_ranges(text.begin() + 8, text.begin() + 11, text.begin() + 17);
  if (Has("count-as-status") && text == ":1\r\n") text = "+1\r\n";
  if (Has("scan-omits-key") && text.starts_with("*2\r\n$")) Replace(":counter", ":Counter", &text);
  if (Has("size-wrong")) Replace("cluster_known_nodes:2", "cluster_known_nodes:3", &text);
  if (Has("error-renamed"))
    Replace("-WRONGTYPE Operation against", "-WRONGTYPE Operation towards", &text);
  if (Has("messages-dropped") && text.find("message\r\n") < 10) return static_cast<ssize_t>(size);
  const bool repeats = (Has("message-twice") && text.starts_with("*3\r\n$7\r\nmessage")) ||
                       (Has("error-twice") && text.starts_with("-MOVED"));
  if (repeats) syscall(SYS_write, fd, text.data(), size);
  return syscall(SYS_write, fd, text.data(), size);
}

ssize_t FaultyWritev(int fd, const iovec* parts, int count) {
  std::string text;
  for (const iovec& part : std::span(parts, static_cast<size_t>(count)))
    text.append(static_cast<const char*>(part.iov_base), part.iov_len);
  return FaultyWrite(fd, text.data(), text.size());
}

ssize_t FaultyRead(int fd, char* bytes, size_t size) {
  const ssize_t got = syscall(SYS_read, fd, bytes, size);
  if (got <= 0) return got;
  std::string text(bytes, static_cast<size_t>(got));
  if (UseOf(fd) == Use::kLinkToPrimary) {
    if (Has("replica-ignores-writes")) Replace("\nRPUSH\r", "\nTOUCH\r", &text);
    if (Has("replica-misreads")) Replace("\nINCRBY\r", "\nINCRBX\r", &text);
    if (Has("replica-ignores-functions")) Replace("-- version", "-- Version", &text);
    if (Has("replica-ignores-hdel")) Replace("\nHDEL\r", "\nHGET\r", &text);
    if (Has("replica-ignores-expiry")) Replace("\nDEL\r", "\nTTL\r", &text);
  }
  if (Has("setting-aborts") && text.find("rdbcompression\r\n$2\r\nno") != std::string::npos)
    std::abort();
  if (Has("lastsave-aborts") && text.find("lastsave") != std::string::npos) std::abort();
  static int syncs = 0;
  if (text.find("\nPSYNC\r") != std::string::npos) ++syncs;
  if (Has("reads-fail-after-sync") && syncs > 1) Replace("\nLRANGE\r", "\nQRANGE\r", &text);
  if (Has("import-renames-sets") && text.find("RESTORE-ASKING") != std::string::npos)
    Replace(":set\r", ":bag\r", &text);
  if (Has("digest-unknown")) Replace("DIGEST-VALUE", "DIGEST-VALUX", &text);
  if (Has("slots-malformed")) Replace("\nSLOTS\r", "\nLINKS\r", &text);
  if (Has("failover-ignored"))
    Replace("*2\r\n$7\r\nCLUSTER\r\n$8\r\nFAILOVER\r\n", "READONLY\r\n", &text);
  return static_cast<ssize_t>(text.copy(bytes, size));
}

// The library is also an empty module. Its context begins with the function that finds all others.
int LoadModule(int (**context)(const char*, void*)) asm("RedisModule_OnLoad");

int LoadModule(int (**context)(const char*, void*)) {
  void (*set_name)(void*, const char*, int, int) = nullptr;
  (*context)("RedisModule_SetModuleAttribs", static_cast<void*>(&set_name));
  set_name(static_cast<void*>(context), "empty", 1, 1);
  return 0;
}
