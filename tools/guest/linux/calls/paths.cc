#include "tools/guest/linux/calls/paths.h"

#include <elf.h>
#include <unistd.h>

#include <algorithm>
#include <expected>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string_view>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "tools/guest/linux/kernel/devices.h"
#include "tools/guest/linux/kernel/disk_file.h"
#include "tools/guest/linux/kernel/system_files.h"

namespace gossamer::guest {
namespace {

constexpr char kLibraryIndex[] = "/etc/ld.so.cache";

InodePtr FindLibrary(Kernel* kernel, const std::string& path) {
  // The loader takes files with the same inode number for the same library.
  constexpr uint64_t kFirstInode = uint64_t{1} << 48;
  if (kernel->libraries.contains(path)) return kernel->libraries.at(path);
  std::error_code error;
  if (path.starts_with("/proc/") || path.starts_with("/sys/") ||
      !std::filesystem::is_regular_file(path, error)) {
    return nullptr;
  }
  std::ifstream file(path, std::ios::binary);
  std::string bytes(SELFMAG, '\0');
  if (!file.read(bytes.data(), SELFMAG) || (bytes != ELFMAG && path != kLibraryIndex))
    return nullptr;
  bytes.append(std::istreambuf_iterator<char>(file), {});
  auto inode = std::make_shared<Inode>(kFirstInode + kernel->libraries.size(), false);
  inode->Write(0, bytes);
  return kernel->libraries[path] = std::move(inode);
}

// Sanitizers read their options and the layout of their memory there. Abseil names the frames of a
// backtrace with the copy below task/.
InodePtr FindProcFile(const Call& call, const std::string& path) {
  const std::string name = std::filesystem::path(path).filename();
  if (name != "maps" && name != "environ" && name != "cmdline") return nullptr;
  const auto process = std::ranges::find_if(call.kernel.processes, [&](const Process& one) {
    return one.host != nullptr && path.starts_with(DirectoryInProc(one, call.process) + "/");
  });
  if (process == call.kernel.processes.end()) return nullptr;
  std::ifstream file(absl::StrCat("/proc/", process->host->pid(), "/", name), std::ios::binary);
  auto inode = std::make_shared<Inode>(/*number=*/0, /*is_directory=*/false);
  for (std::string line; std::getline(file, line);) {
    if (name == "maps") {
      // The numbers of devices and inodes differ between runs.
      std::vector<std::string_view> fields = SplitWords(line);
      fields.at(3) = "00:00";
      fields.at(4) = "0";
      line = Joined(fields, " ") + (fields.size() > 5 ? "\n" : " \n");
    }
    inode->Write(inode->bytes().size(), line);
  }
  return inode;
}

InodePtr BootIdFile(const Kernel& kernel) {
  auto inode = std::make_shared<Inode>(/*number=*/0, /*is_directory=*/false);
  inode->Write(0, absl::StrCat(absl::Hex(kernel.node, absl::kZeroPad8), "-0000-4000-8000-",
                               absl::Hex(kernel.reboots, absl::kZeroPad12), "\n"));
  return inode;
}

}  // namespace

std::string ResolvePath(Call& call, int directory_fd, const std::string& name, bool follows) {
  const auto fail = [&call](int error) {
    call.missing_file_error = error;
    return std::string();
  };
  if (name.empty()) return "";
  const Inode* base = call.process.directory.get();
  if (directory_fd != AT_FDCWD && !name.starts_with('/')) {
    const FilePtr file = call.process.FileOf(directory_fd);
    if (file == nullptr || file->type() != S_IFDIR) return fail(file ? -ENOTDIR : -EBADF);
    base = &static_cast<const DiskFile&>(*file).inode();
  }
  const std::expected<std::string, int> path = call.kernel.Resolve(base, name, follows);
  if (!path) return fail(path.error());
  call.Record(*path);
  return *path;
}

InodePtr Find(Call& call, const std::string& path) {
  if (path == "/proc/sys/kernel/random/boot_id") return BootIdFile(call.kernel);
  if (InodePtr inode = call.kernel.disk.Find(path)) return inode;
  if (path.starts_with("/proc/")) return FindProcFile(call, path);
  return call.kernel.disk.shows_host() ? nullptr : FindLibrary(&call.kernel, path);
}

bool LookupFails(Call& call, const std::string& path) {
  return call.kernel.DiskFails(&sim::ErrorRates::read_ppm, path);
}

bool ChangeFails(Call& call, const std::string& path) {
  return call.kernel.DiskFails(&sim::ErrorRates::write_ppm, path);
}

FilePtr OpenDevice(Call& call, const std::string& path) {
  constexpr std::string_view kDescriptors = "/proc/self/fd/";
  if (path == "/dev/null") return NewNullDevice();
  if (path == "/dev/urandom" || path == "/dev/random") return NewRandomDevice(&call.kernel.entropy);
  if (path == "/dev/zero") return NewZeroDevice();
  if (path == "/dev/stdin") return call.process.FileOf(STDIN_FILENO);
  if (path == "/dev/stdout") return call.process.FileOf(STDOUT_FILENO);
  if (path == "/dev/stderr") return call.process.FileOf(STDERR_FILENO);
  int fd = -1;
  if (!path.starts_with(kDescriptors) || !absl::SimpleAtoi(path.substr(kDescriptors.size()), &fd))
    return nullptr;
  return call.process.FileOf(fd);
}

int UseContents(Call& call, Inode* inode, bool changes) {
  if (!inode->origin || inode->is_directory()) return 0;
  if (access(inode->origin->path.c_str(), R_OK) != 0) return -errno;
  call.kernel.host_files_read.insert(inode->origin->path);
  return changes ? inode->CopyFromHost() : 0;
}

mode_t TypeOf(const Inode& inode) {
  if (inode.is_directory()) return S_IFDIR;
  if (inode.is_link()) return S_IFLNK;
  if (inode.is_socket) return S_IFSOCK;
  return inode.pipe != nullptr ? S_IFIFO : S_IFREG;
}

mode_t PermissionsOf(const Inode& inode) {
  return inode.permissions.value_or(
      inode.is_directory() || inode.bytes().starts_with(ELFMAG) ? 0755 : 0644);
}

bool Permits(const Inode& inode, int wanted) {
  if (!inode.is_guarded) wanted &= X_OK;
  return (static_cast<mode_t>(wanted << 6) & ~PermissionsOf(inode)) == 0;
}

}  // namespace gossamer::guest
