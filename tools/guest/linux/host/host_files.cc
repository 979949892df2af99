#include "tools/guest/linux/host/host_files.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <mutex>
#include <string_view>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"

namespace gossamer::guest {
namespace {

bool IsHidden(const std::string& path) {
  // Each JVM on the host has a file in /tmp/hsperfdata_USER, and looks at those of the others.
  constexpr std::string_view kPrefixes[] = {
      "/proc/",         "/sys/",           "/dev/",          "/tmp/hsperfdata_",
      "/etc/gai.conf/", "/etc/localtime/", "/etc/timezone/", "/etc/machine-id/"};
  return std::ranges::any_of(
      kPrefixes, [name = path + "/"](std::string_view prefix) { return name.starts_with(prefix); });
}

uint64_t HashOfContents(const HostFile& file) {
  constexpr size_t kChunkBytes = size_t{1} << 20;
  using Version = std::tuple<std::string, size_t, time_t, int64_t>;
  static std::mutex mutex;
  static auto* const known = new std::map<Version, uint64_t>;
  const std::scoped_lock lock(mutex);
  const auto [entry, is_new] =
      known->try_emplace({file.path, file.bytes, file.modified.tv_sec, file.modified.tv_nsec});
  std::string chunk;
  for (size_t at = 0; is_new && ReadHostFile(file, at, kChunkBytes, &chunk) > 0; at += chunk.size())
    entry->second = HashText(chunk, entry->second);
  return entry->second;
}

}  // namespace

std::optional<HostFile> FindHostFile(const std::string& path) {
  struct stat status = {};
  if (IsHidden(path) || lstat(path.c_str(), &status) != 0) return std::nullopt;
  const mode_t mode = status.st_mode;
  if (S_ISREG(mode))
    return HostFile{path, mode, static_cast<size_t>(status.st_size), status.st_mtim};
  if (S_ISDIR(mode)) return HostFile{path, mode};
  std::error_code error;
  const std::string target = std::filesystem::read_symlink(path, error);
  if (error) return std::nullopt;
  return HostFile{.path = path, .mode = mode, .link_target = target};
}

const std::vector<std::string>& ListHostDirectory(const std::string& path) {
  static std::mutex mutex;
  static auto* const known = new std::map<std::string, std::vector<std::string>>;
  const std::scoped_lock lock(mutex);
  const auto [entry, is_new] = known->try_emplace(path);
  std::vector<std::string>& names = entry->second;
  if (!is_new || IsHidden(path)) return names;
  std::error_code error;
  for (std::filesystem::directory_iterator at(path, error), end; at != end; at.increment(error)) {
    if (FindHostFile(at->path())) names.push_back(at->path().filename());
  }
  std::ranges::sort(names);
  return names;
}

int64_t ReadHostFile(const HostFile& file, size_t offset, size_t bytes, std::string* to) {
  to->resize(std::min(bytes, file.bytes - std::min(offset, file.bytes)));
  const int fd = open(file.path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  ssize_t result = fd < 0 ? -1 : pread(fd, to->data(), to->size(), static_cast<off_t>(offset));
  if (result < 0) result = -errno;
  if (fd >= 0) close(fd);
  to->resize(static_cast<size_t>(std::max<ssize_t>(result, 0)));
  return result;
}

std::unique_ptr<MemoryFile> MemoryFile::Create(std::string_view bytes) {
  const int fd = memfd_create("gossamer-file", MFD_CLOEXEC);
  if (fd < 0) return nullptr;
  std::unique_ptr<MemoryFile> file(new MemoryFile(fd));
  return file->Write(0, bytes) ? std::move(file) : nullptr;
}

MemoryFile::~MemoryFile() { close(fd_); }

std::string MemoryFile::path() const { return absl::StrCat("/proc/", getpid(), "/fd/", fd_); }

bool MemoryFile::Read(size_t offset, std::span<char> to) const {
  return pread(fd_, to.data(), to.size(), static_cast<off_t>(offset)) == std::ssize(to);
}

bool MemoryFile::Write(size_t offset, std::string_view bytes) const {
  return pwrite(fd_, bytes.data(), bytes.size(), static_cast<off_t>(offset)) == std::ssize(bytes);
}

bool MemoryFile::Resize(size_t size) const { return ftruncate(fd_, static_cast<off_t>(size)) == 0; }

uint64_t HashHostFiles(std::span<const std::string> paths) {
  uint64_t hash = 0;
  for (const std::string& path : paths) {
    const std::optional<HostFile> file = FindHostFile(path);
    hash = CombineHash(HashText(path, hash), file ? HashOfContents(*file) : 0);
  }
  return hash;
}

}  // namespace gossamer::guest
