// What the simulator reads of the host's files for an application. It never changes one. Paths are
// absolute and have no symbolic link before their last part. Thread safety: all are thread-safe.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_HOST_HOST_FILES_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_HOST_HOST_FILES_H_

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <ctime>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace gossamer::guest {

// A regular file, a directory or a symbolic link.
struct HostFile {
  std::string path;
  mode_t mode = 0;
  // These two are zero except for a regular file. Bytecode caches are valid only with the true
  // time.
  size_t bytes = 0;
  timespec modified = {};
  std::string link_target = {};
};

// Returns nothing for any other kind of file, and for those that describe the host's state, such as
// /proc and /sys.
std::optional<HostFile> FindHostFile(const std::string& path);

// Returns the sorted names in a directory. Every call in this process returns what the first one
// did, so that the files which the simulator writes do not change later runs.
const std::vector<std::string>& ListHostDirectory(const std::string& path);

// Sets *to to at most so many bytes. Returns their number, or a negative errno.
int64_t ReadHostFile(const HostFile& file, size_t offset, size_t bytes, std::string* to);

// A file in the host's memory, which guests can map through path(). Thread safety: none.
class MemoryFile {
 public:
  // Returns null if the host has no room for it.
  static std::unique_ptr<MemoryFile> Create(std::string_view bytes);
  ~MemoryFile();
  MemoryFile(const MemoryFile&) = delete;
  MemoryFile& operator=(const MemoryFile&) = delete;

  std::string path() const;
  // These return false if the host has no room. REQUIRES for the first: the file has those bytes.
  bool Read(size_t offset, std::span<char> to) const;
  bool Write(size_t offset, std::string_view bytes) const;
  bool Resize(size_t size) const;

 private:
  explicit MemoryFile(int fd) : fd_(fd) {}

  const int fd_;
};

// Returns one hash of the paths and contents. A file is read again only if it has changed.
uint64_t HashHostFiles(std::span<const std::string> paths);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_HOST_HOST_FILES_H_
