#include "tools/guest/kernel/system_files.h"

#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "tools/guest/kernel/name_server.h"
#include "tools/guest/kernel/socket_file.h"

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

// One core, 16 GiB, and a process that uses 64 MiB and no time.
// SOURCE: https://man7.org/linux/man-pages/man5/proc.5.html
constexpr std::pair<const char*, std::string_view> kFixedFiles[] = {
    {"/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n"},
    {"/etc/host.conf", "multi on\n"},
    {"/proc/cpuinfo", "processor\t: 0\nmodel name\t: virtual\ncpu MHz\t\t: 1000.000\n\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/meminfo", "MemTotal: 16777216 kB\nMemFree: 16777216 kB\nMemAvailable: 16777216 kB\n"},
    {"/proc/stat", "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\nbtime 0\n"},
    {"/proc/self/statm", "16384 16384 0 0 0 0 0\n"},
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

std::string HomeOf(const Executable& application) {
  std::string home = "/tmp";
  for (const std::string& variable : application.environment) {
    if (NameOfVariable(variable) == "HOME") home = variable.substr(variable.find('=') + 1);
  }
  return home;
}

}  // namespace

void InstallSystemFiles(const Executable& application, uint32_t ip, FileSystem* disk) {
  for (const char* path : kDirectories) disk->InstallDirectory(path);
  for (const auto& [path, bytes] : kFixedFiles) disk->Install(path, bytes);
  disk->Install("/etc/hostname", absl::StrCat(kMachineName, "\n"));
  disk->Install("/proc/sys/kernel/hostname", absl::StrCat(kMachineName, "\n"));
  disk->Install("/etc/hosts",
                absl::StrCat("127.0.0.1 localhost\n", IpText(ip), " ", kMachineName, "\n"));
  disk->Install("/etc/resolv.conf",
                absl::StrCat("nameserver ", IpText(kNameServerIp), "\noptions single-request\n"));
  disk->Install("/etc/passwd", absl::StrCat("root:x:0:0::/root:/bin/sh\nuser:x:", kUser, ":", kUser,
                                            "::", HomeOf(application), ":/bin/sh\n"));
  disk->Install("/etc/group", absl::StrCat("root:x:0:\nuser:x:", kUser, ":\n"));
  disk->InstallLink("/dev/fd", "/proc/self/fd");
}

void InstallProcessFiles(int pid, int parent, const std::string& program, FileSystem* disk) {
  for (const std::string& name : disk->List("/proc")) {
    if (absl::ascii_isdigit(static_cast<unsigned char>(name.front())))
      disk->Remove("/proc/" + name, /*is_directory=*/false);
  }
  disk->Install("/proc/self/stat",
                absl::StrCat(pid, " (application) R ", parent,
                             " 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 0 67108864 ",
                             "16384 0 0 0 0 0 0 0 0 0 0 0 0 0 17 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"));
  disk->InstallLink("/proc/self/exe", program);
  disk->InstallLink(absl::StrCat("/proc/", pid), "self");
}

}  // namespace gossamer::guest
