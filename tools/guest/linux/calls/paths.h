// How system calls find the files that their arguments name. Of the host's files a server sees only
// programs, shared libraries and their index. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_CALLS_PATHS_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_CALLS_PATHS_H_

#include <sys/types.h>

#include <cstddef>
#include <string>

#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/kernel/file_system.h"

namespace gossamer::guest {

// Returns an absolute path, or an empty one that names no file. In that case, the reason replaces
// the call's ENOENT.
std::string ResolvePath(Call& call, int directory_fd, const std::string& name, bool follows = true);

// The path in argument `i`, relative to the working directory, or to the directory before it.
inline std::string PathIn(Call& call, size_t i, bool follows = true) {
  return ResolvePath(call, AT_FDCWD, call.LoadText(call.Word(i)), follows);
}
inline std::string PathAt(Call& call, size_t i, bool follows = true) {
  return ResolvePath(call, call.Int(i - 1), call.LoadText(call.Word(i)), follows);
}
// The same for a call that concerns a symbolic link itself.
inline std::string NameIn(Call& call, size_t i) { return PathIn(call, i, /*follows=*/false); }
inline std::string NameAt(Call& call, size_t i) { return PathAt(call, i, /*follows=*/false); }

// These return null if there is no such file, and if the path is of no device or descriptor.
InodePtr Find(Call& call, const std::string& path);
FilePtr OpenDevice(Call& call, const std::string& path);

// These draw whether the disk fails.
bool LookupFails(Call& call, const std::string& path);
bool ChangeFails(Call& call, const std::string& path);

// Notes that the guest depends on the file's contents, if they are the host's. Returns 0 or a
// negative errno.
int UseContents(Call& call, Inode* inode, bool changes);

// These return the two parts of st_mode.
mode_t TypeOf(const Inode& inode);
mode_t PermissionsOf(const Inode& inode);
// `wanted` is as for access. A guest owns all files, and may read and write them unless it has set
// their permissions itself.
bool Permits(const Inode& inode, int wanted);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_CALLS_PATHS_H_
