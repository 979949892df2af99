// The system calls for files on a guest's disk. No guest can change a file of the host.
#include <dirent.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <cstring>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/calls/paths.h"
#include "tools/guest/linux/kernel/disk_file.h"
#include "tools/guest/linux/kernel/pipe.h"

namespace gossamer::guest {
namespace {

// ---- Names ----

// Returns 0 if the guest may add or remove that name.
int CheckDirectoryOf(Call& call, const std::string& path) {
  const InodePtr parent = call.kernel.disk.FindParent(path);
  return parent == nullptr || Permits(*parent, W_OK) ? 0 : -EACCES;
}

// Returns the result of a change of that name, and gives its directory the time.
int AfterChange(Call& call, const std::string& path, int result) {
  const InodePtr parent = result == 0 ? call.kernel.disk.FindParent(path) : nullptr;
  if (parent != nullptr) parent->Touch(call.kernel.FileTime());
  return result;
}

int Create(Call& call, const std::string& path, bool is_directory, int mode) {
  if (const int error = CheckDirectoryOf(call, path)) return error;
  const int result = AfterChange(call, path, call.kernel.disk.Create(path, is_directory));
  if (result != 0) return result;
  Inode& inode = *call.kernel.disk.Find(path);
  inode.permissions = static_cast<mode_t>(mode) & ALLPERMS & ~call.process.umask;
  inode.is_guarded = true;
  inode.Touch(inode.accessed = call.kernel.FileTime());
  return 0;
}

// A file that is replaced does not depend on what the host has in it.
int PrepareContents(Call& call, Inode* inode, int flags) {
  const bool writes = (flags & O_ACCMODE) != O_RDONLY;
  if (writes && (flags & O_TRUNC) != 0) {
    inode->origin.reset();
    inode->Resize(0);
    inode->Touch(call.kernel.FileTime());
  }
  return UseContents(call, inode, writes);
}

// While it waits for the other end, this one already counts as open.
// SOURCE: https://man7.org/linux/man-pages/man7/fifo.7.html
Result AwaitOtherEnd(Call& call, const std::shared_ptr<PipeEnd>& end, int flags) {
  if (end->has_met_peer()) return call.Open(end, flags);
  if ((flags & O_NONBLOCK) != 0)
    return (flags & O_ACCMODE) == O_WRONLY ? -ENXIO : call.Open(end, flags);
  const FilePtr held[] = {end};
  return call.Polling(call.BlockOnFiles(held, std::nullopt));
}

Result OpenInode(Call& call, const std::string& path, const InodePtr& inode, int flags) {
  const int access = flags & O_ACCMODE;
  if (inode->is_directory() && access != O_RDONLY) return -EISDIR;
  if (!inode->is_directory() && (flags & O_DIRECTORY) != 0) return -ENOTDIR;
  if (inode->is_link()) return -ELOOP;
  if (inode->is_socket) return -ENXIO;
  if (inode->pipe != nullptr) {
    call.kernel.wake();
    return AwaitOtherEnd(call, std::make_shared<PipeEnd>(inode->pipe, access, call.kernel.wake),
                         flags);
  }
  if (const int error = PrepareContents(call, inode.get(), flags)) return error;
  auto file = std::make_shared<DiskFile>(path, inode, &call.kernel);
  file->flags = flags & (O_ACCMODE | O_APPEND | O_SYNC);
  return call.Open(std::move(file), flags);
}

Result Open(Call& call, const std::string& path, int flags, int mode) {
  Kernel& kernel = call.kernel;
  if (call.thread.wait)
    return AwaitOtherEnd(call, std::static_pointer_cast<PipeEnd>(call.thread.wait->files[0].first),
                         flags);
  if (!call.process.HasFreeDescriptor()) return -EMFILE;
  if (FilePtr device = OpenDevice(call, path))
    return call.Open(std::move(device), flags & O_CLOEXEC);
  if ((flags & O_TMPFILE) == O_TMPFILE) return call.Ignored("with O_TMPFILE", -EOPNOTSUPP);
  if ((flags & (O_DIRECT | O_PATH)) != 0) call.Ignored("with O_DIRECT or O_PATH", 0);
  if ((flags & O_DSYNC) != 0) call.Ignored("with O_SYNC, whose writes take no time", 0);
  if (LookupFails(call, path)) return -EIO;
  const bool reads = (flags & O_ACCMODE) != O_WRONLY;
  const bool writes = (flags & O_ACCMODE) != O_RDONLY;
  if (const InodePtr inode = writes ? kernel.disk.Find(path) : Find(call, path)) {
    if ((flags & O_CREAT) != 0 && (flags & O_EXCL) != 0) return -EEXIST;
    if (!Permits(*inode, (reads ? R_OK : 0) | (writes ? W_OK : 0))) return -EACCES;
    return OpenInode(call, path, inode, flags);
  }
  if ((flags & O_CREAT) == 0) return -ENOENT;
  if (ChangeFails(call, path)) return -EIO;
  if (const int error = Create(call, path, /*is_directory=*/false, mode)) return error;
  return OpenInode(call, path, kernel.disk.Find(path), flags);
}

// The name is relative to the directory with that descriptor.
Result OpenName(Call& call, int directory_fd, uint64_t address, int flags, int mode) {
  const std::string name = call.LoadText(address);
  const bool creates = (flags & O_CREAT) != 0;
  if (creates && name.ends_with('/')) return -EISDIR;
  const bool follows = (flags & O_NOFOLLOW) == 0 && !(creates && (flags & O_EXCL) != 0);
  return Open(call, ResolvePath(call, directory_fd, name, follows), flags, mode);
}

Result Rename(Call& call, const std::string& from, const std::string& to) {
  if (CheckDirectoryOf(call, from) != 0 || CheckDirectoryOf(call, to) != 0) return -EACCES;
  if (ChangeFails(call, to)) return -EIO;
  return AfterChange(call, from, AfterChange(call, to, call.kernel.disk.Rename(from, to)));
}

Result Remove(Call& call, const std::string& path, bool is_directory) {
  if (const int error = CheckDirectoryOf(call, path)) return error;
  if (call.kernel.disk.Find(path) != nullptr && ChangeFails(call, path)) return -EIO;
  return AfterChange(call, path, call.kernel.disk.Remove(path, is_directory));
}

Result MakeDirectory(Call& call, const std::string& path, int mode) {
  if (call.kernel.disk.Find(path) != nullptr) return -EEXIST;
  if (call.kernel.LacksRoomFor(path)) return -ENOSPC;
  if (ChangeFails(call, path)) return -EIO;
  return Create(call, path, /*is_directory=*/true, mode);
}

// An ordinary user cannot make a device.
Result MakeNode(Call& call, const std::string& path, int mode) {
  const int type = mode & S_IFMT;
  if (type != 0 && type != S_IFREG && type != S_IFIFO) return -EPERM;
  if (const int error = Create(call, path, /*is_directory=*/false, mode)) return error;
  if (type == S_IFIFO) call.kernel.disk.Find(path)->pipe = std::make_shared<Pipe>();
  return 0;
}

// The buffer and its size are in argument `i` and the next.
Result ReadLink(Call& call, const std::string& path, size_t i) {
  const InodePtr inode = Find(call, path);
  if (inode == nullptr || !inode->is_link()) return inode == nullptr ? -ENOENT : -EINVAL;
  const std::string target = inode->link_target.substr(0, call.Word(i + 1));
  call.StoreBytes(call.Word(i), target);
  return std::ssize(target);
}

Result MakeLink(Call& call, const std::string& path) {
  const std::string target = call.LoadText(call.Word(0));
  if (target.empty()) return -ENOENT;
  if (const int error = Create(call, path, /*is_directory=*/false, 0)) return error;
  Inode& link = *call.kernel.disk.Find(path);
  link.link_target = target;
  link.permissions = ACCESSPERMS;
  return 0;
}

Result ChangeDirectory(Call& call, const InodePtr& inode) {
  if (inode == nullptr || !inode->is_directory()) return inode == nullptr ? -ENOENT : -ENOTDIR;
  call.process.directory = inode;
  return 0;
}

Result GetDirectory(Call& call) {
  const std::string path = call.kernel.disk.PathOf(call.process.directory.get());
  if (path.empty()) return -ENOENT;
  const std::string text = path + '\0';
  if (text.size() > call.Word(1)) return -ERANGE;
  call.StoreBytes(call.Word(0), text);
  return std::ssize(text);
}

std::vector<std::string> NamesIn(Call& call, const std::string& directory) {
  std::vector<std::string> names = call.kernel.disk.List(directory);
  names.insert(names.begin(), {".", ".."});
  if (directory != "/proc/self/fd") return names;
  for (int fd = 0; fd < std::ssize(call.process.files); ++fd) {
    if (call.process.FileOf(fd) != nullptr) names.push_back(absl::StrCat(fd));
  }
  return names;
}

Result ListDirectory(Call& call) {
  const auto directory = call.FileAt<DiskFile>(0);
  if (directory == nullptr || directory->type() != S_IFDIR) return -ENOTDIR;
  const std::string path = call.kernel.disk.PathOf(&directory->inode());
  if (path.empty()) return -ENOENT;
  if (LookupFails(call, path)) return -EIO;
  // An unrelated file in a directory of the host must not change the digest.
  call.records_result = !call.kernel.disk.shows_host();
  // A program that removes the files as it reads their names must not miss any.
  if (directory->offset == 0 || directory->names.empty()) directory->names = NamesIn(call, path);
  const std::vector<std::string>& names = directory->names;
  std::string entries;
  for (; directory->offset < names.size(); ++directory->offset) {
    const std::string& name = names[directory->offset];
    dirent64 entry = {.d_ino = 1, .d_off = 0, .d_reclen = 0, .d_type = DT_UNKNOWN, .d_name = {}};
    const size_t length = name.copy(entry.d_name, sizeof entry.d_name - 1);
    entry.d_off = static_cast<off64_t>(directory->offset + 1);
    entry.d_reclen = static_cast<uint16_t>((offsetof(dirent64, d_name) + length + 8) / 8 * 8);
    if (entries.size() + entry.d_reclen > static_cast<uint32_t>(call.Int(2))) break;
    entries.append(reinterpret_cast<const char*>(&entry), entry.d_reclen);
  }
  call.StoreBytes(call.Word(1), entries);
  return entries.empty() && directory->offset < names.size() ? -EINVAL : std::ssize(entries);
}

// ---- Contents ----

// Runs `kRun` if the first argument is a file on the disk.
template <Result (*kRun)(Call&, const std::shared_ptr<DiskFile>&), int kOtherwise>
Result OnDiskFile(Call& call) {
  const auto file = call.FileAt<DiskFile>(0);
  if (file != nullptr) return kRun(call, file);
  return call.FileAt(0) == nullptr ? -EBADF : -kOtherwise;
}

Result Seek(Call& call, const std::shared_ptr<DiskFile>& file) {
  const int whence = call.Int(2);
  if (whence < SEEK_SET || whence > SEEK_END) return call.Ignored("to data or to a hole", -EINVAL);
  const size_t bases[] = {0, file->offset, file->inode().size()};
  const auto offset = static_cast<int64_t>(bases[whence] + call.Word(1));
  if (offset < 0) return -EINVAL;
  file->offset = static_cast<size_t>(offset);
  return offset;
}

Result ReadPartsAt(Call& call, const DiskFile& file, std::span<const iovec> parts) {
  if (call.Long(3) < 0) return -EINVAL;
  size_t wanted = 0;
  for (const iovec& part : parts) wanted += std::min<size_t>(part.iov_len, INT_MAX);
  std::string bytes;
  const int64_t result = file.ReadAt(call.Word(3), wanted, &bytes);
  StoreParts(call, parts, 0, bytes);
  return result;
}

Result WritePartsAt(Call& call, DiskFile* file, std::span<const iovec> parts) {
  if (call.Long(3) < 0) return -EINVAL;
  std::string bytes;
  for (const iovec& part : parts) {
    if (part.iov_len > DiskFile::kLargestBytes - bytes.size()) return -EINVAL;
    bytes += call.LoadBytes(reinterpret_cast<uint64_t>(part.iov_base), part.iov_len);
  }
  call.Record(bytes);
  const bool appends = (file->flags & O_APPEND) != 0;
  return file->WriteAt(appends ? file->inode().bytes().size() : call.Word(3), bytes);
}

// Runs pread64, pwrite64, preadv or pwritev.
Result TransferAt(Call& call, const std::shared_ptr<DiskFile>& file) {
  const int64_t number = call.thread.channel->number;
  std::optional<std::vector<iovec>> parts =
      std::vector<iovec>{{reinterpret_cast<void*>(call.Word(1)), call.Word(2)}};
  if (number == SYS_preadv || number == SYS_pwritev)
    parts = LoadParts(call, call.Word(1), call.Word(2));
  if (!parts) return -EINVAL;
  const bool reads = number == SYS_pread64 || number == SYS_preadv;
  return reads ? ReadPartsAt(call, *file, *parts) : WritePartsAt(call, file.get(), *parts);
}

Result Resize(Call& call, const std::string& path, Inode* inode, int64_t size) {
  if (inode == nullptr) return -ENOENT;
  if (inode->is_directory()) return -EISDIR;
  if (static_cast<size_t>(size) > DiskFile::kLargestBytes) return size < 0 ? -EINVAL : -EFBIG;
  if (ChangeFails(call, path)) return -EIO;
  if (const int error = UseContents(call, inode, /*changes=*/true)) return error;
  inode->Resize(static_cast<size_t>(size));
  inode->Touch(call.kernel.FileTime());
  return 0;
}

Result Allocate(Call& call, const std::shared_ptr<DiskFile>& file) {
  if (!file->writable()) return -EBADF;
  if (call.Long(2) < 0 || call.Long(3) <= 0) return -EINVAL;
  if (call.Int(1) == FALLOC_FL_KEEP_SIZE) return 0;
  if (call.Int(1) != 0) return call.Ignored(absl::StrCat("with mode ", call.Int(1)), -EOPNOTSUPP);
  const size_t size = std::max(file->inode().size(), call.Word(2) + call.Word(3));
  return Resize(call, file->path(), &file->inode(), static_cast<int64_t>(size));
}

Result ResizeFile(Call& call, const std::shared_ptr<DiskFile>& file) {
  return file->writable() ? Resize(call, file->path(), &file->inode(), call.Long(1)) : -EINVAL;
}

// What another thread appends meanwhile is not synced.
Result Sync(Call& call, const std::shared_ptr<DiskFile>& file) {
  const bool begins = !call.thread.wait;
  const Result result = call.BlockUntil(call.kernel.SyncedAt(file->path()));
  if (begins) call.thread.wait->bytes = file->inode().bytes().size();
  if (!result) return result;
  if (call.kernel.DiskFails(&sim::ErrorRates::fsync_ppm, file->path())) {
    file->inode().FailSync();
    return -EIO;
  }
  file->inode().Sync(call.thread.wait->bytes);
  call.kernel.disk.SyncNames();
  return 0;
}

Result SyncDisk(Call& call) {
  const Result result = call.BlockUntil(call.kernel.SyncedAt(FileSystem::kHome));
  if (result) call.kernel.disk.SyncAll();
  return result;
}

// The shim has mapped anonymous memory at the first argument.
Result Map(Call& call) {
  const auto file = call.FileAt<DiskFile>(4);
  if (file == nullptr) return call.FileAt(4) == nullptr ? -EBADF : -ENODEV;
  if ((call.Int(3) & MAP_SHARED) != 0) return call.Ignored("of a file with MAP_SHARED", -ENODEV);
  std::string bytes;
  if (file->ReadAt(call.Word(5), call.Word(1), &bytes) < 0) return -EACCES;
  call.StoreBytes(call.Word(0), bytes);
  return 0;
}

// The other arguments are the protection and the flags of a mapping.
Result ShareHostPath(Call& call, const std::shared_ptr<DiskFile>& file) {
  Inode& inode = file->inode();
  if ((call.Int(2) & MAP_SHARED) != 0) {
    if ((call.Int(1) & PROT_WRITE) != 0 && (file->flags & O_ACCMODE) != O_RDWR) return -EACCES;
    if (!inode.origin && !inode.is_directory()) {
      const std::optional<std::string> path = inode.Share();
      if (!path) return call.Fail({Failure::Kind::kHost, "no memory for a shared mapping"});
      call.process.host->SharePath(*path);
      return 1;
    }
  }
  if (!inode.origin) return -ENODEV;
  call.process.host->SharePath(inode.origin->path);
  return 0;
}

Result EnterDirectory(Call& call, const std::shared_ptr<DiskFile>& file) {
  return ChangeDirectory(call, file->shared_inode());
}

constexpr SystemCall kFileCalls[] = {
    {SYS_open, "open",
     [](Call& c) { return OpenName(c, AT_FDCWD, c.Word(0), c.Int(1), c.Int(2)); }},
    {SYS_openat, "openat",
     [](Call& c) { return OpenName(c, c.Int(0), c.Word(1), c.Int(2), c.Int(3)); }},
    {SYS_creat, "creat",
     [](Call& c) {
       return OpenName(c, AT_FDCWD, c.Word(0), O_CREAT | O_WRONLY | O_TRUNC, c.Int(1));
     }},
    {SYS_rename, "rename",
     [](Call& c) {
       const std::string from = NameIn(c, 0);
       return Rename(c, from, NameIn(c, 1));
     }},
    {SYS_renameat, "renameat",
     [](Call& c) {
       const std::string from = NameAt(c, 1);
       return Rename(c, from, NameAt(c, 3));
     }},
    {SYS_linkat, "linkat",
     [](Call& c) -> Result {
       const std::string from = PathAt(c, 1, (c.Int(4) & AT_SYMLINK_FOLLOW) != 0);
       return ChangeFails(c, from) ? -EIO : c.kernel.disk.Link(from, NameAt(c, 3));
     }},
    {SYS_symlink, "symlink", [](Call& c) { return MakeLink(c, NameIn(c, 1)); }},
    {SYS_symlinkat, "symlinkat", [](Call& c) { return MakeLink(c, NameAt(c, 2)); }},
    {SYS_link, "link",
     [](Call& c) -> Result {
       const std::string from = NameIn(c, 0);
       return ChangeFails(c, from) ? -EIO : c.kernel.disk.Link(from, NameIn(c, 1));
     }},
    {SYS_unlink, "unlink", [](Call& c) { return Remove(c, NameIn(c, 0), false); }},
    {SYS_rmdir, "rmdir", [](Call& c) { return Remove(c, NameIn(c, 0), true); }},
    {SYS_unlinkat, "unlinkat",
     [](Call& c) { return Remove(c, NameAt(c, 1), (c.Int(2) & AT_REMOVEDIR) != 0); }},
    {SYS_mkdir, "mkdir", [](Call& c) { return MakeDirectory(c, NameIn(c, 0), c.Int(1)); }},
    {SYS_mkdirat, "mkdirat", [](Call& c) { return MakeDirectory(c, NameAt(c, 1), c.Int(2)); }},
    {SYS_mknod, "mknod", [](Call& c) { return MakeNode(c, NameIn(c, 0), c.Int(1)); }},
    {SYS_mknodat, "mknodat", [](Call& c) { return MakeNode(c, NameAt(c, 1), c.Int(2)); }},
    {SYS_readlink, "readlink", [](Call& c) { return ReadLink(c, NameIn(c, 0), 1); }},
    {SYS_readlinkat, "readlinkat", [](Call& c) { return ReadLink(c, NameAt(c, 1), 2); }},
    {SYS_chdir, "chdir",
     [](Call& c) { return ChangeDirectory(c, c.kernel.disk.Find(PathIn(c, 0))); }},
    {SYS_fchdir, "fchdir", OnDiskFile<EnterDirectory, ENOTDIR>},
    {SYS_getcwd, "getcwd", GetDirectory},
    {SYS_getdents64, "getdents64", ListDirectory},
    {SYS_lseek, "lseek", OnDiskFile<Seek, ESPIPE>},
    {SYS_pread64, "pread64", OnDiskFile<TransferAt, ESPIPE>},
    {SYS_preadv, "preadv", OnDiskFile<TransferAt, ESPIPE>},
    {SYS_pwrite64, "pwrite64", OnDiskFile<TransferAt, ESPIPE>},
    {SYS_pwritev, "pwritev", OnDiskFile<TransferAt, ESPIPE>},
    {SYS_fallocate, "fallocate", OnDiskFile<Allocate, ESPIPE>},
    {SYS_truncate, "truncate",
     [](Call& c) {
       const std::string path = PathIn(c, 0);
       return Resize(c, path, c.kernel.disk.Find(path).get(), c.Long(1));
     }},
    {SYS_ftruncate, "ftruncate", OnDiskFile<ResizeFile, EINVAL>},
    {SYS_fsync, "fsync", OnDiskFile<Sync, EINVAL>},
    {SYS_fdatasync, "fdatasync", OnDiskFile<Sync, EINVAL>},
    {SYS_sync, "sync", SyncDisk},
    {SYS_syncfs, "syncfs", [](Call& c) { return c.FileAt(0) == nullptr ? -EBADF : SyncDisk(c); }},
    {SYS_flock, "flock", LockWholeFile},
    {SYS_mmap, "mmap", Map},
    {kHostPathOf, "mmap", OnDiskFile<ShareHostPath, ENODEV>},
    // These two promise nothing about durability.
    {SYS_sync_file_range, "sync_file_range", Always<0>},
    {SYS_fadvise64, "fadvise64", Always<0>},
};

}  // namespace

std::span<const SystemCall> FileCalls() { return kFileCalls; }

}  // namespace gossamer::guest
