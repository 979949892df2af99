#include "tools/os/atomic_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace gossamer::server {
namespace {

constexpr mode_t kNewFileMode = 0644;
constexpr mode_t kPermissions = 07777;

int OpenLockedWithMode(const std::string& path, mode_t mode) {
  const int descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, mode);
  if (descriptor < 0) return -1;
  struct stat opened{};
  struct stat named{};
  const bool locked = ::flock(descriptor, LOCK_EX | LOCK_NB) == 0;
  const bool found =
      locked && ::fstat(descriptor, &opened) == 0 && ::stat(path.c_str(), &named) == 0;
  if (found && opened.st_ino == named.st_ino) return descriptor;
  // The owner may have replaced or renamed the file, and released it, since it was opened.
  const int failure = found || (locked && errno == ENOENT) ? EWOULDBLOCK : errno;
  ::close(descriptor);
  errno = failure;
  return -1;
}

bool IsEmpty(int descriptor) {
  struct stat file{};
  return ::fstat(descriptor, &file) == 0 && file.st_size == 0;
}

}  // namespace

std::string ErrorText(const std::string& what) { return what + ": " + std::strerror(errno); }

absl::Status FileError(int error) {
  const bool missing = error == ENOENT || error == ENOTDIR;
  return {missing ? absl::StatusCode::kNotFound : absl::StatusCode::kUnavailable,
          std::strerror(error)};
}

bool ReadWhole(int descriptor, std::string* text) {
  char buffer[16384];
  while (true) {
    const ssize_t got = ::read(descriptor, buffer, sizeof buffer);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return got == 0;
    text->append(buffer, static_cast<size_t>(got));
  }
}

bool WriteWhole(int descriptor, std::string_view text) {
  while (!text.empty()) {
    const ssize_t put = ::write(descriptor, text.data(), text.size());
    if (put < 0 && errno == EINTR) continue;
    if (put < 0) return false;
    text.remove_prefix(static_cast<size_t>(put));
  }
  return true;
}

bool SyncDirectoryOf(const std::string& path) {
  const size_t slash = path.rfind('/');
  const std::string directory = slash == std::string::npos ? "." : path.substr(0, slash + 1);
  const int descriptor = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (descriptor < 0) return false;
  // EINVAL: this file system cannot sync a directory.
  const bool ok = ::fsync(descriptor) == 0 || errno == EINVAL;
  ::close(descriptor);
  return ok;
}

int OpenLocked(const std::string& path) { return OpenLockedWithMode(path, kNewFileMode); }

std::string TemporaryPath(const std::string& path) {
  return path + ".tmp-" + std::to_string(::getpid());
}

int OpenTemporary(std::string* path, mode_t mode) {
  constexpr int kMostAttempts = 1000;
  const std::string usual = *path;
  for (int attempt = 1; attempt < kMostAttempts; *path = usual + "-" + std::to_string(attempt++)) {
    int descriptor = OpenLockedWithMode(*path, mode);
    // Without locks, the remains of a crash cannot be told from a file that is in use.
    if (descriptor < 0 && (errno == ENOLCK || errno == ENOSYS || errno == EOPNOTSUPP)) {
      *path += ".unlocked";
      descriptor = ::open(path->c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, mode);
    }
    if (descriptor < 0 && (errno == EWOULDBLOCK || errno == EEXIST)) continue;
    if (descriptor < 0 || IsEmpty(descriptor) || ::ftruncate(descriptor, 0) == 0) return descriptor;
    const int failure = errno;
    ::close(descriptor);
    errno = failure;
    break;
  }
  return -1;
}

int OpenToRemove(const std::string& path) {
  return ::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC);
}

std::string WriteFileAtomically(const std::string& path, std::string_view text, bool fsync,
                                int* lock, bool* renamed) {
  std::string next = TemporaryPath(path);
  // A file that is replaced keeps its mode. The umask applies to a new one.
  struct stat old{};
  const bool replaces = ::stat(path.c_str(), &old) == 0;
  if (!replaces && errno != ENOENT) return ErrorText("cannot read the mode of " + path);
  const mode_t mode = replaces ? old.st_mode & kPermissions : kNewFileMode;
  const int descriptor = OpenTemporary(&next, mode);
  if (descriptor < 0) return ErrorText("cannot create " + next);
  std::string error;
  if (!WriteWhole(descriptor, text)) {
    error = ErrorText("cannot write " + next);
  } else if (replaces && ::fchmod(descriptor, mode) != 0) {
    error = ErrorText("cannot set the mode of " + next);
  } else if (fsync && ::fsync(descriptor) != 0) {
    error = ErrorText("cannot sync " + next);
  } else if (lock != nullptr && ::flock(descriptor, LOCK_EX | LOCK_NB) != 0) {
    error = ErrorText("cannot lock " + next);
  } else if (::rename(next.c_str(), path.c_str()) != 0) {
    error = ErrorText("cannot rename " + next);
  }
  if (!error.empty()) {
    ::unlink(next.c_str());
    ::close(descriptor);
    return error;
  }
  if (renamed != nullptr) *renamed = true;
  if (lock == nullptr) {
    ::close(descriptor);
  } else {
    // The new file has the name and the lock now, so the old file's descriptor is not needed.
    if (*lock >= 0) ::close(*lock);
    *lock = descriptor;
  }
  if (fsync && !SyncDirectoryOf(path)) return ErrorText("cannot sync the directory of " + path);
  return "";
}

}  // namespace gossamer::server
