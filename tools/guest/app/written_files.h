// These functions choose which of the files that an application has written are evidence, and name
// them. Paths are absolute and normalized. Thread safety: pure functions.
#ifndef GOSSAMER_TOOLS_GUEST_APP_WRITTEN_FILES_H_
#define GOSSAMER_TOOLS_GUEST_APP_WRITTEN_FILES_H_

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "tools/guest/linux/kernel/file_system.h"

namespace gossamer::guest {

// These limits apply to each copy.
inline constexpr size_t kMostKeptFiles = 200;
inline constexpr size_t kMostKeptBytes = size_t{64} << 20;

// Says whether the file is a runtime's cache or code, which may quote any text of the program.
// `directory` is the one in which the program was started.
bool IsCacheFile(std::string_view path, std::string_view directory);

// Returns the path relative to `directory`, or unchanged if it is outside.
std::string_view ShortPath(std::string_view path, std::string_view directory);

// Returns a relative path under which to store the file. Files outside of `directory` are below
// "_root/". Different files get different paths.
std::string StoredPath(std::string_view path, std::string_view directory);

// Leaves out caches, and applies the limits. Large files share the room that the small ones leave,
// and keep their ends.
std::vector<WrittenFile> FilesToKeep(std::vector<WrittenFile> files, std::string_view directory);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_APP_WRITTEN_FILES_H_
