#include "tools/guest/app/written_files.h"

#include <algorithm>
#include <climits>
#include <cstddef>

#include "core/base/strings.h"

namespace gossamer::guest {
namespace {

constexpr std::string_view kRootFolder = "_root";

bool IsCacheFolder(std::string_view name) {
  constexpr std::string_view kNames[] = {"__pycache__",   ".cache",  "node_modules", ".npm",
                                         ".pytest_cache", ".dotnet", "bootsnap"};
  constexpr std::string_view kPrefixes[] = {"hsperfdata_", "v8-compile-cache", "node-compile-cache",
                                            "tsx-", "jest_"};
  return std::ranges::count(kNames, name) > 0 ||
         std::ranges::any_of(kPrefixes, [name](auto prefix) { return name.starts_with(prefix); });
}

// The real file system has to take it below the user's directory.
bool CanBeStored(std::string_view path) {
  const auto is_bad = [](std::string_view name) { return name == ".." || name.size() > NAME_MAX; };
  return path.size() < PATH_MAX / 2 && std::ranges::none_of(SplitWords(path, "/"), is_bad);
}

}  // namespace

bool IsCacheFile(std::string_view path, std::string_view directory) {
  constexpr std::string_view kEndings[] = {".pyc",  ".py", ".class", ".jar", ".jsa", ".so",
                                           ".node", ".js", ".mjs",   ".cjs", ".map", ".dll"};
  if (std::ranges::any_of(kEndings, [path](auto ending) { return path.ends_with(ending); }))
    return true;
  // The program itself may be installed below such a folder.
  const std::string_view own = ShortPath(path, directory);
  const size_t slash = own.rfind('/');
  return slash != std::string_view::npos &&
         std::ranges::any_of(SplitWords(own.substr(0, slash), "/"), IsCacheFolder);
}

std::string_view ShortPath(std::string_view path, std::string_view directory) {
  if (directory == "/") return path.substr(1);
  const bool is_inside = path.starts_with(directory) && path.size() > directory.size() &&
                         path[directory.size()] == '/';
  return is_inside ? path.substr(directory.size() + 1) : path;
}

std::string StoredPath(std::string_view path, std::string_view directory) {
  const std::string_view own = ShortPath(path, directory);
  if (!own.starts_with('/') && !own.starts_with(kRootFolder)) return std::string(own);
  return std::string(kRootFolder) + std::string(path);
}

std::vector<WrittenFile> FilesToKeep(std::vector<WrittenFile> files, std::string_view directory) {
  std::erase_if(files, [directory](const WrittenFile& file) {
    return IsCacheFile(file.path, directory) || !CanBeStored(file.path);
  });
  // A log is usually the largest file.
  std::ranges::stable_sort(files, std::ranges::greater(),
                           [](const WrittenFile& file) { return file.contents.size(); });
  files.resize(std::min(files.size(), kMostKeptFiles));
  size_t room_bytes = kMostKeptBytes;
  for (size_t left = files.size(); left > 0; --left) {
    std::string_view& contents = files[left - 1].contents;
    contents.remove_prefix(contents.size() - std::min(contents.size(), room_bytes / left));
    room_bytes -= contents.size();
  }
  std::ranges::sort(files, {}, &WrittenFile::path);
  return files;
}

}  // namespace gossamer::guest
