// The system calls for files on a guest's disk. Of the host's files a server sees only shared
// libraries, their index and a part of /proc/self. No guest can change one.
#include <dirent.h>
#include <elf.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "tools/guest/calls/call.h"
#include "tools/guest/kernel/devices.h"
#include "tools/guest/kernel/disk_file.h"
#include "tools/guest/kernel/system_files.h"

namespace gossamer::guest {
namespace {

constexpr char kLibraryIndex[] = "/etc/ld.so.cache";

// Returns an absolute path, or an empty one that names no file.
std::string Resolve(Call& call, int directory_fd, uint64_t address, bool follows) {
  const std::string name = call.LoadText(address);
  const auto directory = std::dynamic_pointer_cast<DiskFile>(call.process.FileOf(directory_fd));
  std::filesystem::path base = call.process.directory;
  if (directory_fd != AT_FDCWD) base = directory == nullptr ? "" : directory->path();
  if (name.empty() || (base / name).is_relative()) return "";
  std::string path = call.kernel.disk.Canonical(base / name, follows);
  call.Record(path);
  return path;
}

// The path in argument `i`, relative to the working directory, or to the directory before it.
std::string PathIn(Call& call, size_t i, bool follows = true) {
  return Resolve(call, AT_FDCWD, call.Word(i), follows);
}
std::string PathAt(Call& call, size_t i, bool follows = true) {
  return Resolve(call, call.Int(i - 1), call.Word(i), follows);
}
// The same for a call that concerns a symbolic link itself.
std::string NameIn(Call& call, size_t i) { return PathIn(call, i, /*follows=*/false); }
std::string NameAt(Call& call, size_t i) { return PathAt(call, i, /*follows=*/false); }

InodePtr FindLibrary(Kernel* kernel, const std::string& path) {
  // The loader takes files with the same inode number for the same library.
  constexpr uint64_t kFirstInode = uint64_t{1} << 48;
  if (kernel->libraries.contains(path)) return kernel->libraries.at(path);
  std::error_code error;
  if (path.starts_with("/proc/") || path.starts_with("/sys/") ||
      !std::filesystem::is_regular_file(path, error)) {
    return nullptr;
  }
  std::ifstream file(path, std::ios::binary);
  std::string bytes(SELFMAG, '\0');
  if (!file.read(bytes.data(), SELFMAG) || (bytes != ELFMAG && path != kLibraryIndex))
    return nullptr;
  bytes.append(std::istreambuf_iterator<char>(file), {});
  auto inode = std::make_shared<Inode>(kFirstInode + kernel->libraries.size(), false);
  inode->Write(0, bytes);
  return kernel->libraries[path] = std::move(inode);
}

// Sanitizers read their options and the layout of their memory there.
InodePtr FindProcFile(const Process& process, const std::string& name) {
  if (name != "maps" && name != "environ" && name != "cmdline") return nullptr;
  std::ifstream file(absl::StrCat("/proc/", process.host->pid(), "/", name), std::ios::binary);
  auto inode = std::make_shared<Inode>(/*number=*/0, /*is_directory=*/false);
  for (std::string line; std::getline(file, line);) {
    if (name == "maps") {
      // The numbers of devices and inodes differ between runs.
      std::vector<std::string_view> fields = SplitWords(line);
      fields.at(3) = "00:00";
      fields.at(4) = "0";
      line = Joined(fields, " ") + (fields.size() > 5 ? "\n" : " \n");
    }
    inode->Write(inode->bytes().size(), line);
  }
  return inode;
}

InodePtr BootIdFile(const Kernel& kernel) {
  auto inode = std::make_shared<Inode>(/*number=*/0, /*is_directory=*/false);
  inode->Write(0, absl::StrCat(absl::Hex(kernel.node, absl::kZeroPad8), "-0000-4000-8000-",
                               absl::Hex(kernel.reboots, absl::kZeroPad12), "\n"));
  return inode;
}

InodePtr Find(Call& call, const std::string& path) {
  if (path == "/proc/sys/kernel/random/boot_id") return BootIdFile(call.kernel);
  constexpr std::string_view kOwnProcess = "/proc/self/";
  if (InodePtr inode = call.kernel.disk.Find(path)) return inode;
  if (path.starts_with(kOwnProcess))
    return FindProcFile(call.process, std::filesystem::path(path).filename());
  return call.kernel.is_application ? nullptr : FindLibrary(&call.kernel, path);
}

bool LookupFails(Call& call, const std::string& path) {
  return call.kernel.DiskFails(&sim::ErrorRates::read_ppm, path);
}

bool ChangeFails(Call& call, const std::string& path) {
  return call.kernel.DiskFails(&sim::ErrorRates::write_ppm, path);
}

// ---- Names ----

// Returns null if the path is of no device.
FilePtr OpenDevice(Call& call, const std::string& path) {
  if (path == "/dev/null") return NewNullDevice();
  if (path == "/dev/urandom" || path == "/dev/random") return NewRandomDevice(&call.kernel.entropy);
  if (!call.kernel.is_application) return nullptr;
  if (path == "/dev/stdout") return call.process.FileOf(STDOUT_FILENO);
  return path == "/dev/stderr" ? call.process.FileOf(STDERR_FILENO) : nullptr;
}

// Notes that the guest depends on the file's contents, if they are the host's.
int UseContents(Call& call, Inode* inode, bool changes) {
  if (!inode->origin || inode->is_directory()) return 0;
  if (access(inode->origin->path.c_str(), R_OK) != 0) return -errno;
  call.kernel.host_files_read.insert(inode->origin->path);
  return changes ? inode->CopyFromHost() : 0;
}

// A file that is replaced does not depend on what the host has in it.
int PrepareContents(Call& call, Inode* inode, int flags) {
  const bool writes = (flags & O_ACCMODE) != O_RDONLY;
  if (writes && (flags & O_TRUNC) != 0) {
    inode->origin.reset();
    inode->Resize(0);
  }
  return UseContents(call, inode, writes);
}

Result Open(Call& call, const std::string& path, int flags) {
  Kernel& kernel = call.kernel;
  if (!call.process.HasFreeDescriptor()) return -EMFILE;
  if (FilePtr device = OpenDevice(call, path)) return call.process.Open(std::move(device));
  if ((flags & O_TMPFILE) == O_TMPFILE) return call.Ignored("with O_TMPFILE", -EOPNOTSUPP);
  if ((flags & (O_DSYNC | O_DIRECT | O_PATH)) != 0 &&
      !call.Ignored("with O_SYNC, O_DIRECT or O_PATH", 0)) {
    return std::nullopt;
  }
  if (LookupFails(call, path)) return -EIO;
  const bool writes = (flags & O_ACCMODE) != O_RDONLY;
  InodePtr inode = writes ? kernel.disk.Find(path) : Find(call, path);
  if (inode != nullptr && (flags & O_CREAT) != 0 && (flags & O_EXCL) != 0) return -EEXIST;
  if (inode == nullptr) {
    if ((flags & O_CREAT) == 0) return -ENOENT;
    if (ChangeFails(call, path)) return -EIO;
    if (const int error = kernel.disk.Create(path, /*is_directory=*/false)) return error;
    inode = kernel.disk.Find(path);
  }
  if (inode->is_directory() && writes) return -EISDIR;
  if (!inode->is_directory() && (flags & O_DIRECTORY) != 0) return -ENOTDIR;
  if (inode->is_link()) return -ELOOP;
  if (const int error = PrepareContents(call, inode.get(), flags)) return error;
  auto file = std::make_shared<DiskFile>(path, inode, &kernel);
  file->flags = flags & (O_ACCMODE | O_APPEND | O_NONBLOCK);
  return call.process.Open(std::move(file));
}

Result Rename(Call& call, const std::string& from, const std::string& to) {
  const InodePtr inode = call.kernel.disk.Find(from);
  if (inode != nullptr && inode->is_directory()) return call.Ignored("of a directory", -EXDEV);
  return ChangeFails(call, to) ? -EIO : call.kernel.disk.Rename(from, to);
}

Result Remove(Call& call, const std::string& path, bool is_directory) {
  if (call.kernel.disk.Find(path) != nullptr && ChangeFails(call, path)) return -EIO;
  return call.kernel.disk.Remove(path, is_directory);
}

Result MakeDirectory(Call& call, const std::string& path) {
  if (call.kernel.disk.Find(path) != nullptr) return -EEXIST;
  if (call.kernel.LacksRoomFor(path)) return -ENOSPC;
  if (ChangeFails(call, path)) return -EIO;
  return call.kernel.disk.Create(path, /*is_directory=*/true);
}

// A guest may do anything with its files, so permissions are not stored.
Result Exists(Call& call, const std::string& path) {
  if (LookupFails(call, path)) return -EIO;
  return Find(call, path) == nullptr ? -ENOENT : 0;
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
  if (!call.kernel.is_application) return call.Unsupported("in a server");
  const std::string target = call.LoadText(call.Word(0));
  if (target.empty()) return -ENOENT;
  if (const int error = call.kernel.disk.Create(path, /*is_directory=*/false)) return error;
  call.kernel.disk.Find(path)->link_target = target;
  return 0;
}

Result ChangeDirectory(Call& call, const std::string& path) {
  const InodePtr inode = call.kernel.disk.Find(path);
  if (inode == nullptr || !inode->is_directory()) return inode == nullptr ? -ENOENT : -ENOTDIR;
  call.process.directory = path;
  return 0;
}

Result GetDirectory(Call& call) {
  const std::string text = call.process.directory + '\0';
  if (text.size() > call.Word(1)) return -ERANGE;
  call.StoreBytes(call.Word(0), text);
  return std::ssize(text);
}

Result ListDirectory(Call& call) {
  const auto directory = call.FileAt<DiskFile>(0);
  if (directory == nullptr || directory->type() != S_IFDIR) return -ENOTDIR;
  if (LookupFails(call, directory->path())) return -EIO;
  // An unrelated file in a directory of the host must not change the digest.
  call.records_result = !call.kernel.is_application;
  std::vector<std::string> names = call.kernel.disk.List(directory->path());
  names.insert(names.begin(), {".", ".."});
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

// ---- Status ----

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
  extended.stx_mtime.tv_sec = status.st_mtim.tv_sec;
  extended.stx_mtime.tv_nsec = static_cast<uint32_t>(status.st_mtim.tv_nsec);
  extended.stx_atime = extended.stx_ctime = extended.stx_mtime;
  return extended;
}

// All times are 0, except those of the host's regular files.
Result StoreStatus(Call& call, mode_t type, const Inode* inode, uint64_t address,
                   dev_t device = 0) {
  constexpr blksize_t kBlockBytes = 4096;
  struct stat status = {};
  const bool is_library = inode != nullptr && inode->bytes().starts_with(ELFMAG);
  status.st_mode = type | (type == S_IFDIR || is_library ? 0755 : 0644);
  status.st_nlink = 1;
  status.st_rdev = device;
  status.st_blksize = kBlockBytes;
  if (call.kernel.is_application) status.st_uid = status.st_gid = kUser;
  if (inode != nullptr) {
    status.st_ino = inode->number();
    status.st_size = static_cast<off_t>(inode->size() + inode->link_target.size());
    status.st_blocks = (status.st_size + 511) / 512;
  }
  if (inode != nullptr && inode->origin) {
    status.st_mode = inode->origin->mode;
    status.st_atim = status.st_ctim = status.st_mtim = inode->origin->modified;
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

Result StatusOfPath(Call& call, const std::string& path, uint64_t address) {
  if (LookupFails(call, path)) return -EIO;
  const InodePtr inode = Find(call, path);
  if (inode == nullptr) return -ENOENT;
  mode_t type = inode->is_link() ? S_IFLNK : S_IFREG;
  if (OpenDevice(call, path) != nullptr) type = S_IFCHR;
  return StoreStatus(call, inode->is_directory() ? S_IFDIR : type, inode.get(), address);
}

Result StatusOfFile(Call& call, uint64_t address) {
  const FilePtr file = call.FileAt(0);
  if (file == nullptr) return -EBADF;
  const auto on_disk = call.FileAt<DiskFile>(0);
  return StoreStatus(call, file->type(), on_disk == nullptr ? nullptr : &on_disk->inode(), address,
                     file->device());
}

Result StatusAt(Call& call, int flags, uint64_t address) {
  if ((flags & AT_EMPTY_PATH) != 0 && call.LoadText(call.Word(1)).empty())
    return StatusOfFile(call, address);
  return StatusOfPath(call, PathAt(call, 1, (flags & AT_SYMLINK_NOFOLLOW) == 0), address);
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

Result ReadAt(Call& call, const std::shared_ptr<DiskFile>& file) {
  if (call.Long(3) < 0) return -EINVAL;
  std::string bytes;
  const int64_t result = file->ReadAt(call.Word(3), call.Word(2), &bytes);
  call.StoreBytes(call.Word(1), bytes);
  return result;
}

Result WriteAt(Call& call, const std::shared_ptr<DiskFile>& file) {
  if (call.Long(3) < 0 || call.Word(2) > DiskFile::kLargestBytes) return -EINVAL;
  const std::string bytes = call.LoadBytes(call.Word(1), call.Word(2));
  call.Record(bytes);
  const bool appends = (file->flags & O_APPEND) != 0;
  return file->WriteAt(appends ? file->inode().bytes().size() : call.Word(3), bytes);
}

Result Resize(Call& call, const std::string& path, Inode* inode) {
  if (inode == nullptr) return -ENOENT;
  if (inode->is_directory()) return -EISDIR;
  if (call.Word(1) > DiskFile::kLargestBytes) return call.Long(1) < 0 ? -EINVAL : -EFBIG;
  if (ChangeFails(call, path)) return -EIO;
  if (const int error = UseContents(call, inode, /*changes=*/true)) return error;
  inode->Resize(call.Word(1));
  return 0;
}

Result ResizeFile(Call& call, const std::shared_ptr<DiskFile>& file) {
  return file->writable() ? Resize(call, file->path(), &file->inode()) : -EINVAL;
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

Result Lock(Call& call, const std::shared_ptr<DiskFile>& file) {
  if ((call.Int(1) & LOCK_SH) != 0) return call.Unsupported("with LOCK_SH");
  std::weak_ptr<const void>& holder = file->inode().lock_holder;
  if ((call.Int(1) & LOCK_UN) != 0) {
    if (holder.lock() == file) holder.reset();
    return 0;
  }
  if (holder.expired()) holder = file;
  if (holder.lock() == file) return 0;
  return (call.Int(1) & LOCK_NB) != 0 ? -EWOULDBLOCK : call.Unsupported("that has to wait");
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
  const std::optional<HostFile>& origin = file->inode().origin;
  if (!origin || ((call.Int(1) & PROT_WRITE) != 0 && (call.Int(2) & MAP_SHARED) != 0))
    return -ENODEV;
  call.process.host->SharePath(origin->path);
  return 0;
}

Result EnterDirectory(Call& call, const std::shared_ptr<DiskFile>& file) {
  return ChangeDirectory(call, file->path());
}

constexpr SystemCall kFileCalls[] = {
    {SYS_open, "open",
     [](Call& c) { return Open(c, PathIn(c, 0, (c.Int(1) & O_NOFOLLOW) == 0), c.Int(1)); }},
    {SYS_openat, "openat",
     [](Call& c) { return Open(c, PathAt(c, 1, (c.Int(2) & O_NOFOLLOW) == 0), c.Int(2)); }},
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
       const std::string from = NameAt(c, 1);
       return ChangeFails(c, from) ? -EIO : c.kernel.disk.Link(from, NameAt(c, 3));
     }},
    {SYS_symlink, "symlink", [](Call& c) { return MakeLink(c, NameIn(c, 1)); }},
    {SYS_symlinkat, "symlinkat", [](Call& c) { return MakeLink(c, NameAt(c, 2)); }},
    {SYS_link, "link",
     [](Call& c) -> Result {
       const std::string from = PathIn(c, 0);
       return ChangeFails(c, from) ? -EIO : c.kernel.disk.Link(from, PathIn(c, 1));
     }},
    {SYS_unlink, "unlink", [](Call& c) { return Remove(c, NameIn(c, 0), false); }},
    {SYS_rmdir, "rmdir", [](Call& c) { return Remove(c, NameIn(c, 0), true); }},
    {SYS_unlinkat, "unlinkat",
     [](Call& c) { return Remove(c, NameAt(c, 1), (c.Int(2) & AT_REMOVEDIR) != 0); }},
    {SYS_mkdir, "mkdir", [](Call& c) { return MakeDirectory(c, PathIn(c, 0)); }},
    {SYS_mkdirat, "mkdirat", [](Call& c) { return MakeDirectory(c, NameAt(c, 1)); }},
    {SYS_faccessat, "faccessat", [](Call& c) { return Exists(c, PathAt(c, 1)); }},
    {SYS_fchmodat, "fchmodat", [](Call& c) { return Exists(c, PathAt(c, 1)); }},
    {SYS_access, "access", [](Call& c) { return Exists(c, PathIn(c, 0)); }},
    {SYS_chmod, "chmod", [](Call& c) { return Exists(c, PathIn(c, 0)); }},
    {SYS_fchmod, "fchmod", Always<0>},
    {SYS_readlink, "readlink", [](Call& c) { return ReadLink(c, NameIn(c, 0), 1); }},
    {SYS_readlinkat, "readlinkat", [](Call& c) { return ReadLink(c, NameAt(c, 1), 2); }},
    {SYS_chdir, "chdir", [](Call& c) { return ChangeDirectory(c, PathIn(c, 0)); }},
    {SYS_fchdir, "fchdir", OnDiskFile<EnterDirectory, ENOTDIR>},
    {SYS_getcwd, "getcwd", GetDirectory},
    {SYS_getdents64, "getdents64", ListDirectory},
    {SYS_stat, "stat", [](Call& c) { return StatusOfPath(c, PathIn(c, 0), c.Word(1)); }},
    {SYS_lstat, "lstat", [](Call& c) { return StatusOfPath(c, NameIn(c, 0), c.Word(1)); }},
    {SYS_fstat, "fstat", [](Call& c) { return StatusOfFile(c, c.Word(1)); }},
    {SYS_newfstatat, "newfstatat", [](Call& c) { return StatusAt(c, c.Int(3), c.Word(2)); }},
    {SYS_statfs, "statfs", GetDiskStatus},
    {SYS_fstatfs, "fstatfs", GetDiskStatus},
    {SYS_statx, "statx", [](Call& c) { return StatusAt(c, c.Int(2), c.Word(4)); }},
    {SYS_lseek, "lseek", OnDiskFile<Seek, ESPIPE>},
    {SYS_pread64, "pread64", OnDiskFile<ReadAt, ESPIPE>},
    {SYS_pwrite64, "pwrite64", OnDiskFile<WriteAt, ESPIPE>},
    {SYS_truncate, "truncate",
     [](Call& c) {
       const std::string path = PathIn(c, 0);
       return Resize(c, path, c.kernel.disk.Find(path).get());
     }},
    {SYS_ftruncate, "ftruncate", OnDiskFile<ResizeFile, EINVAL>},
    {SYS_fsync, "fsync", OnDiskFile<Sync, EINVAL>},
    {SYS_fdatasync, "fdatasync", OnDiskFile<Sync, EINVAL>},
    {SYS_flock, "flock", OnDiskFile<Lock, EINVAL>},
    {SYS_mmap, "mmap", Map},
    {kHostPathOf, "mmap", OnDiskFile<ShareHostPath, ENODEV>},
    // A caller falls back to read and write.
    {SYS_sendfile, "sendfile", Missing},
    {SYS_copy_file_range, "copy_file_range", Missing},
    // These two promise nothing about durability.
    {SYS_sync_file_range, "sync_file_range", Always<0>},
    {SYS_fadvise64, "fadvise64", Always<0>},
};

}  // namespace

std::span<const SystemCall> FileCalls() { return kFileCalls; }

}  // namespace gossamer::guest
