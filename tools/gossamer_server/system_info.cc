#include "tools/gossamer_server/system_info.h"

#include <sys/resource.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>

#include "tools/gossamer_server/os/heap.h"

namespace gossamer::server {
namespace {

CpuTime CpuTimeOf(int who) {
  const auto duration = [](const timeval& time) {
    return Seconds(time.tv_sec) + Micros(time.tv_usec);
  };
  rusage usage{};
  ::getrusage(who, &usage);
  return {duration(usage.ru_stime), duration(usage.ru_utime)};
}

}  // namespace

int64_t SystemInfo::id() const { return ::getpid(); }

std::string SystemInfo::OperatingSystem() const {
  utsname system{};
  ::uname(&system);
  return std::string(system.sysname) + " " + system.release + " " + system.machine;
}

uint64_t SystemInfo::ResidentBytes() const {
  std::ifstream file("/proc/self/statm");
  uint64_t total = 0;
  uint64_t resident = 0;
  file >> total >> resident;
  return resident * static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
}

uint64_t SystemInfo::SystemMemoryBytes() const {
  return static_cast<uint64_t>(::sysconf(_SC_PHYS_PAGES) * ::sysconf(_SC_PAGESIZE));
}

ProcessInfo::Heap SystemInfo::HeapBytes() const { return HeapStatistics(); }

absl::Status SystemInfo::Load() {
  const std::string path = "/proc/sys/kernel/random/boot_id";
  std::ifstream file(path);
  if (!file && (errno == EMFILE || errno == ENFILE || errno == ENOMEM))
    return absl::ErrnoToStatus(errno, "cannot open " + path);
  file >> boot_id_;
  return absl::OkStatus();
}

std::string SystemInfo::Executable() const {
  std::error_code unknown;
  return std::filesystem::read_symlink("/proc/self/exe", unknown);
}

ProcessInfo::Cpu SystemInfo::CpuTimes() const {
  return {CpuTimeOf(RUSAGE_SELF), CpuTimeOf(RUSAGE_CHILDREN), CpuTimeOf(RUSAGE_THREAD)};
}

TlsFacts SystemInfo::Certificates() const {
  return config_.tls_context == nullptr ? TlsFacts() : config_.tls_context->facts();
}

}  // namespace gossamer::server
