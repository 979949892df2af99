// WriteFileAtomically() replaces files whole: a reader, or a server after a crash, finds the old
// content or the new one.
#ifndef GOSSAMER_TOOLS_OS_ATOMIC_FILE_H_
#define GOSSAMER_TOOLS_OS_ATOMIC_FILE_H_

#include <sys/types.h>

#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace gossamer::server {

// Writes a new file beside `path`, syncs it if asked, renames it over `path` and syncs the
// directory. With `lock`, the file is locked before it gets its name, and *lock is its descriptor
// from then on; the one before is closed. Returns nothing, or one line that says what failed:
// `path` is then what it was, unless only the directory's sync failed.
// Sets *renamed once the new file has the name, which can precede an error.
std::string WriteFileAtomically(const std::string& path, std::string_view text, bool fsync,
                                int* lock = nullptr, bool* renamed = nullptr);

// Opens and locks a file, creating it if need be. Returns the descriptor, or -1 with errno set,
// which is EWOULDBLOCK if another process has the lock.
int OpenLocked(const std::string& path);

// Returns the usual name for the next version of a file, until that is complete.
std::string TemporaryPath(const std::string& path);
// Creates an empty file that only the caller writes while it keeps the descriptor. *path gets a
// suffix if another writer uses it, such as a server with the same process ID in another container.
// Returns the descriptor, or -1 with errno set.
int OpenTemporary(std::string* path, mode_t mode = 0644);
// Returns a descriptor that only keeps a file's blocks allocated, or -1.
int OpenToRemove(const std::string& path);

// The parts of WriteFileAtomically, for files that are written piece by piece. They return false
// with errno set.
bool WriteWhole(int descriptor, std::string_view text);
bool SyncDirectoryOf(const std::string& path);

// Returns "what: " and the description of errno.
std::string ErrorText(const std::string& what);
// Returns NotFound if that errno means that there is no such file, and otherwise Unavailable.
absl::Status FileError(int error);
// Appends the rest of the file. Returns false with errno set.
bool ReadWhole(int descriptor, std::string* text);

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_OS_ATOMIC_FILE_H_
