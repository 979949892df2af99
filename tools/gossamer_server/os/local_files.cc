#include "tools/gossamer_server/os/local_files.h"

#include <fcntl.h>
#include <glob.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "tools/os/atomic_file.h"
#include "tools/os/text_decoding.h"

namespace gossamer::server {

absl::StatusOr<std::string> LocalFiles::Read(const std::string& path) const {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return FileError(errno);
  std::string text;
  const int error = ReadWhole(descriptor, &text) ? 0 : errno;
  ::close(descriptor);
  if (error != 0) return FileError(error);
  // A file that is no text goes to its parser as it is, which knows what damage to it means.
  return DecodeText(text).value_or(text);
}

std::vector<std::string> LocalFiles::Glob(const std::string& pattern) const {
  const auto is_fatal = [](const char* /*directory*/, int error) {
    return error == ENOENT || error == ENOTDIR || error == EACCES ? 0 : 1;
  };
  glob_t found{};
  const int result = ::glob(pattern.c_str(), 0, is_fatal, &found);
  std::vector<std::string> paths;
  for (size_t i = 0; result == 0 && i < found.gl_pathc; ++i) paths.emplace_back(found.gl_pathv[i]);
  // The caller then fails to read it, instead of going on without the files.
  if (result != 0 && result != GLOB_NOMATCH) paths.push_back(pattern);
  ::globfree(&found);
  return paths;
}

bool LocalFiles::IsDirectory(const std::string& path) const {
  std::error_code ignored;
  return std::filesystem::is_directory(path, ignored);
}

}  // namespace gossamer::server
