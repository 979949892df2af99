#include "tools/guest/linux/kernel/system_files.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tools/guest/linux/kernel/name_server.h"
#include "tools/guest/linux/kernel/socket_file.h"

namespace gossamer::guest {
namespace {

constexpr const char* kDirectories[] = {"/etc",
                                        "/dev",
                                        "/dev/shm",
                                        "/proc",
                                        "/proc/self",
                                        "/proc/self/fd",
                                        "/proc/sys",
                                        "/proc/sys/kernel",
                                        "/sys",
                                        "/sys/devices",
                                        "/sys/devices/system",
                                        "/sys/devices/system/cpu"};

// One core and 16 GiB.
// SOURCE: https://man7.org/linux/man-pages/man5/proc.5.html
constexpr std::pair<const char*, std::string_view> kFixedFiles[] = {
    {"/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n"},
    {"/etc/host.conf", "multi on\n"},
    {"/proc/cpuinfo", "processor\t: 0\nmodel name\t: virtual\ncpu MHz\t\t: 1000.000\n\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/meminfo", "MemTotal: 16777216 kB\nMemFree: 16777216 kB\nMemAvailable: 16777216 kB\n"},
    {"/proc/stat", "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\nbtime 0\n"},
    {"/sys/devices/system/cpu/online", "0\n"},
    {"/sys/devices/system/cpu/possible", "0\n"},
    // Without its directory, a JVM keeps its counters in memory instead of in a shared mapping.
    {"/tmp/hsperfdata_user", ""},
    // These exist only to be found. Opening one gives the device.
    {"/dev/null", ""},
    {"/dev/zero", ""},
    {"/dev/stdin", ""},
    {"/dev/random", ""},
    {"/dev/urandom", ""},
    {"/dev/stdout", ""},
    {"/dev/stderr", ""}};

// Each process uses 64 MiB and no time. One runs, and the others sleep or have ended.
void ShowProcess(const Process& process, const Process& self, Kernel* kernel) {
  const std::string directory = DirectoryInProc(process, self);
  const bool has_ended = process.host == nullptr;
  std::string state = has_ended ? "Z (zombie)" : "S (sleeping)";
  if (&process == &self) state = "R (running)";
  const int64_t threads =
      std::max<int64_t>(1, std::ranges::count_if(kernel->threads, [&process](const Thread& thread) {
                          return thread.process == &process && !thread.ended();
                        }));
  const int parent = std::max(process.parent, 1);
  FileSystem& disk = kernel->disk;
  disk.ShowDirectory(directory);
  disk.ShowFile(directory + "/stat",
                absl::StrFormat("%d (%s) %c %d %d %d 0 -1 0 0 0 0 0 0 0 0 0 20 0 %d 0 0 67108864 "
                                "16384 0 0 0 0 0 0 0 0 0 0 0 0 0 17 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n",
                                process.pid, process.name, state.front(), parent, process.group,
                                process.session, threads));
  disk.ShowFile(directory + "/statm", "16384 16384 0 0 0 0 0\n");
  disk.ShowFile(directory + "/comm", process.name + "\n");
  const std::string ids = absl::StrFormat("%1$d\t%1$d\t%1$d\t%1$d", kUser);
  disk.ShowFile(
      directory + "/status",
      absl::StrFormat("Name:\t%s\nUmask:\t%04o\nState:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\n"
                      "TracerPid:\t0\nUid:\t%s\nGid:\t%s\nVmPeak:\t   65536 kB\n"
                      "VmSize:\t   65536 kB\nVmHWM:\t   65536 kB\nVmRSS:\t   65536 kB\n"
                      "VmSwap:\t       0 kB\nThreads:\t%d\nSigIgn:\t%016x\nSigCgt:\t%016x\n"
                      "Cpus_allowed:\t1\nCpus_allowed_list:\t0\nvoluntary_ctxt_switches:\t0\n"
                      "nonvoluntary_ctxt_switches:\t0\n",
                      process.name, process.umask, state, process.pid, process.pid, parent, ids,
                      ids, threads, process.dispositions.ignored, process.dispositions.handled));
  for (const auto& [name, target] : {std::pair("/exe", process.program),
                                     std::pair("/cwd", disk.PathOf(process.directory.get()))}) {
    has_ended || target.empty() ? disk.Hide(directory + name)
                                : disk.ShowLink(directory + name, target);
  }
}

}  // namespace

void ShowSystemFiles(const std::string& home, Kernel* kernel) {
  FileSystem& disk = kernel->disk;
  const std::string ip = IpText(kernel->environment.IpOf(kernel->node));
  for (const char* path : kDirectories) disk.ShowDirectory(path);
  for (const auto& [path, bytes] : kFixedFiles) disk.ShowFile(path, bytes);
  disk.ShowFile("/etc/hostname", absl::StrCat(kMachineName, "\n"));
  disk.ShowFile("/proc/sys/kernel/hostname", absl::StrCat(kMachineName, "\n"));
  disk.ShowFile("/etc/hosts", absl::StrCat("127.0.0.1 localhost\n", ip, " ", kMachineName, "\n"));
  disk.ShowFile("/etc/resolv.conf",
                absl::StrCat("nameserver ", IpText(kNameServerIp), "\noptions single-request\n"));
  disk.ShowFile("/etc/passwd", absl::StrCat("root:x:0:0::/root:/bin/sh\nuser:x:", kUser, ":", kUser,
                                            "::", home, ":/bin/sh\n"));
  disk.ShowFile("/etc/group", absl::StrCat("root:x:0:\nuser:x:", kUser, ":\n"));
  disk.ShowLink("/dev/fd", "/proc/self/fd");
}

void ShowProcesses(const Process& self, Kernel* kernel) {
  std::set<std::string> shown;
  for (const Process& process : kernel->processes) {
    if (process.is_reaped()) continue;
    ShowProcess(process, self, kernel);
    shown.insert(DirectoryInProc(process, self));
  }
  for (const std::string& name : kernel->disk.List("/proc")) {
    const bool is_id = absl::ascii_isdigit(static_cast<unsigned char>(name.front()));
    if (is_id && !shown.contains("/proc/" + name)) kernel->disk.Hide("/proc/" + name);
  }
  kernel->disk.ShowLink(absl::StrCat("/proc/", self.pid), "self");
}

std::string DirectoryInProc(const Process& process, const Process& self) {
  return &process == &self ? "/proc/self" : absl::StrCat("/proc/", process.pid);
}

}  // namespace gossamer::guest
