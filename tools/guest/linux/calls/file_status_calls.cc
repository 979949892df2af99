// The system calls for the status of files.
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <optional>
#include <string>

#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/calls/paths.h"
#include "tools/guest/linux/kernel/disk_file.h"
#include "tools/guest/linux/kernel/system_files.h"

namespace gossamer::guest {
namespace {

struct statx ExtendedStatus(const struct stat& status) {
  struct statx extended = {};
  extended.stx_mask = STATX_BASIC_STATS;
  extended.stx_blksize = static_cast<uint32_t>(status.st_blksize);
  extended.stx_nlink = static_cast<uint32_t>(status.st_nlink);
  extended.stx_uid = status.st_uid;
  extended.stx_gid = status.st_gid;
  extended.stx_mode = static_cast<uint16_t>(status.st_mode);
  extended.stx_ino = status.st_ino;
  extended.stx_size = static_cast<uint64_t>(status.st_size);
  extended.stx_blocks = static_cast<uint64_t>(status.st_blocks);
  const auto stamp = [](const timespec& time) {
    return statx_timestamp{time.tv_sec, static_cast<uint32_t>(time.tv_nsec), 0};
  };
  extended.stx_atime = stamp(status.st_atim);
  extended.stx_mtime = stamp(status.st_mtim);
  extended.stx_ctime = stamp(status.st_ctim);
  return extended;
}

Result StoreStatus(Call& call, mode_t type, const Inode* inode, uint64_t address,
                   dev_t device = 0) {
  constexpr blksize_t kBlockBytes = 4096;
  struct stat status = {};
  status.st_mode = type | (inode != nullptr ? PermissionsOf(*inode) : 0644);
  status.st_nlink = 1;
  // grep prints nothing if its output has the inode number of /dev/null.
  status.st_ino = status.st_rdev = device;
  status.st_blksize = kBlockBytes;
  status.st_uid = status.st_gid = kUser;
  if (inode != nullptr) {
    status.st_ino = inode->number();
    status.st_size = static_cast<off_t>(inode->size() + inode->link_target.size());
    status.st_blocks = (status.st_size + 511) / 512;
    status.st_atim = inode->accessed;
    status.st_mtim = inode->modified;
    status.st_ctim = inode->changed;
  }
  if (call.thread.channel->number == SYS_statx) {
    call.Store(address, ExtendedStatus(status));
  } else {
    call.Store(address, status);
  }
  return 0;
}

Result GetDiskStatus(Call& call) {
  constexpr int kExt4 = 0xef53;
  struct statfs status = {};
  status.f_type = kExt4;
  status.f_bsize = status.f_frsize = 4096;
  status.f_blocks = status.f_bfree = status.f_bavail = status.f_files = status.f_ffree = 1 << 24;
  status.f_namelen = 255;
  call.Store(call.Word(1), status);
  return 0;
}

Result StatusOfFile(Call& call, const FilePtr& file, uint64_t address) {
  if (file == nullptr) return -EBADF;
  const auto* const on_disk = dynamic_cast<DiskFile*>(file.get());
  return StoreStatus(call, file->type(), on_disk == nullptr ? nullptr : &on_disk->inode(), address,
                     file->device());
}

Result StatusOfPath(Call& call, const std::string& path, uint64_t address) {
  if (LookupFails(call, path)) return -EIO;
  if (const FilePtr device = OpenDevice(call, path)) return StatusOfFile(call, device, address);
  const InodePtr inode = Find(call, path);
  return inode == nullptr ? -ENOENT : StoreStatus(call, TypeOf(*inode), inode.get(), address);
}

Result StatusAt(Call& call, int flags, uint64_t address) {
  if ((flags & AT_EMPTY_PATH) != 0 && call.LoadText(call.Word(1)).empty())
    return StatusOfFile(call, call.FileAt(0), address);
  return StatusOfPath(call, PathAt(call, 1, (flags & AT_SYMLINK_NOFOLLOW) == 0), address);
}

// ---- Permissions and times ----

Result CheckAccess(Call& call, const std::string& path, int wanted) {
  if (LookupFails(call, path)) return -EIO;
  const InodePtr inode = Find(call, path);
  if (inode == nullptr) return -ENOENT;
  return Permits(*inode, wanted) ? 0 : -EACCES;
}

// Runs `change` on the file with that path, or with that descriptor if there is no path.
template <class Change>
Result ChangeStatus(Call& call, const std::optional<std::string>& path, const Change& change) {
  if (path && LookupFails(call, *path)) return -EIO;
  const InodePtr named = path ? Find(call, *path) : nullptr;
  if (path && named == nullptr) return -ENOENT;
  if (!path && call.FileAt(0) == nullptr) return -EBADF;
  const auto file = !path ? call.FileAt<DiskFile>(0) : nullptr;
  Inode* const inode = file != nullptr ? &file->inode() : named.get();
  if (inode == nullptr) return 0;
  change(inode);
  inode->changed = call.kernel.FileTime();
  return 0;
}

Result SetMode(Call& call, const std::optional<std::string>& path, int mode) {
  return ChangeStatus(call, path, [mode](Inode* inode) {
    inode->permissions = static_cast<mode_t>(mode) & ALLPERMS;
    inode->is_guarded = true;
  });
}

Result SetTimes(Call& call) {
  std::array<timespec, 2> times = {{{0, UTIME_NOW}, {0, UTIME_NOW}}};
  if (call.Word(2) != 0) times = call.Load<decltype(times)>(call.Word(2));
  std::optional<std::string> path;
  if (call.Word(1) != 0) path = PathAt(call, 1, (call.Int(3) & AT_SYMLINK_NOFOLLOW) == 0);
  const auto set = [&call](const timespec& wanted, timespec* time) {
    if (wanted.tv_nsec == UTIME_OMIT) return;
    *time = wanted.tv_nsec == UTIME_NOW ? call.kernel.FileTime() : wanted;
  };
  return ChangeStatus(call, path, [&](Inode* inode) {
    set(times[0], &inode->accessed);
    set(times[1], &inode->modified);
  });
}

constexpr SystemCall kFileStatusCalls[] = {
    {SYS_stat, "stat", [](Call& c) { return StatusOfPath(c, PathIn(c, 0), c.Word(1)); }},
    {SYS_lstat, "lstat", [](Call& c) { return StatusOfPath(c, NameIn(c, 0), c.Word(1)); }},
    {SYS_fstat, "fstat", [](Call& c) { return StatusOfFile(c, c.FileAt(0), c.Word(1)); }},
    {SYS_newfstatat, "newfstatat", [](Call& c) { return StatusAt(c, c.Int(3), c.Word(2)); }},
    {SYS_statfs, "statfs", GetDiskStatus},
    {SYS_fstatfs, "fstatfs", GetDiskStatus},
    {SYS_statx, "statx", [](Call& c) { return StatusAt(c, c.Int(2), c.Word(4)); }},
    {SYS_access, "access", [](Call& c) { return CheckAccess(c, PathIn(c, 0), c.Int(1)); }},
    {SYS_faccessat, "faccessat", [](Call& c) { return CheckAccess(c, PathAt(c, 1), c.Int(2)); }},
    {SYS_faccessat2, "faccessat2",
     [](Call& c) {
       return CheckAccess(c, PathAt(c, 1, (c.Int(3) & AT_SYMLINK_NOFOLLOW) == 0), c.Int(2));
     }},
    {SYS_chmod, "chmod", [](Call& c) { return SetMode(c, PathIn(c, 0), c.Int(1)); }},
    {SYS_fchmodat, "fchmodat", [](Call& c) { return SetMode(c, PathAt(c, 1), c.Int(2)); }},
    {SYS_fchmod, "fchmod", [](Call& c) { return SetMode(c, std::nullopt, c.Int(1)); }},
    {SYS_utimensat, "utimensat", SetTimes},
};

}  // namespace

std::span<const SystemCall> FileStatusCalls() { return kFileStatusCalls; }

}  // namespace gossamer::guest
