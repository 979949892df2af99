// A FileSystem has the files of one machine in memory, through the lives of its processes.
//
// It loses what ext4 may lose in its default mode. A file's bytes are durable once that file is
// synced or has replaced another, and names once any file is synced. A power loss keeps a random
// prefix of the later changes of names, and of the bytes that were appended to each file. A file
// that was overwritten or truncated can be old, new, or new up to some point. Paths are absolute
// and normalized.
//
// That of an application lies over the host's files. They appear where it has no file of its own,
// and are copied before they change. System files, such as those in /proc, lie between the two.
// They are not on the disk.
//
// Thread safety: none. Errors: a negative errno.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_FILE_SYSTEM_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_FILE_SYSTEM_H_

#include <cstddef>
#include <cstdint>
#include <ctime>
#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/rng.h"
#include "tools/guest/linux/host/host_files.h"
#include "tools/guest/linux/kernel/file_locks.h"
#include "tools/guest/linux/kernel/pipe.h"

namespace gossamer::guest {

class Inode {
 public:
  Inode(uint64_t number, bool is_directory) : number_(number), is_directory_(is_directory) {}

  uint64_t number() const { return number_; }
  bool is_directory() const { return is_directory_; }
  bool is_link() const { return !link_target.empty(); }
  size_t size() const { return origin ? origin->bytes : bytes_.size(); }
  // Is empty while the bytes are on the host, and lacks what was written through a mapping.
  const std::string& bytes() const { return bytes_; }
  std::string durable_bytes() const { return on_disk_.value_or(bytes_.substr(0, synced_bytes_)); }

  // Sets *to to at most so many bytes, and returns their number.
  int64_t Read(size_t offset, size_t bytes, std::string* to) const;
  // Takes the bytes from the host, if they are there. To be called before they are changed.
  int CopyFromHost();
  void Write(size_t offset, std::string_view bytes);
  void Resize(size_t size);
  // The first `size` bytes are on the disk.
  void Sync(size_t size);
  // Nothing that is not on the disk yet will reach it, although later syncs succeed.
  void FailSync() { sync_failed_ = sync_failed_ || on_disk_ || synced_bytes_ < bytes_.size(); }
  void LosePower(Rng* rng);

  // Returns the path under which the host has the bytes for shared mappings, or nothing if it has
  // no room for them. REQUIRES: it has no origin.
  std::optional<std::string> Share();
  void Touch(const timespec& now) { modified = changed = now; }

  FileLocks whole_file_locks;  // of flock
  FileLocks record_locks;      // of fcntl
  std::shared_ptr<Pipe> pipe;  // null unless it is a named pipe
  bool is_socket = false;
  std::string path;  // the latest that it got; see FileSystem::PathOf
  std::optional<mode_t> permissions;
  bool is_guarded = false;  // it has set the permissions itself, so they are enforced
  timespec accessed = {};
  timespec modified = {};
  timespec changed = {};
  std::optional<HostFile> origin;
  std::string link_target;
  bool is_written = false;  // by a guest

 private:
  void BeforeChangeAt(size_t offset);

  const uint64_t number_;
  const bool is_directory_;
  std::string bytes_;
  std::unique_ptr<MemoryFile> shared_;  // may be null; has the same size
  size_t synced_bytes_ = 0;
  std::optional<std::string> on_disk_;    // only if it is no prefix of bytes_
  size_t truncated_to_bytes_ = SIZE_MAX;  // the least size since then
  bool sync_failed_ = false;
};

using InodePtr = std::shared_ptr<Inode>;

struct WrittenFile {
  std::string path;
  std::string_view contents;  // with what a file of the host had before
};

class FileSystem {
 public:
  // The working directory of a guest.
  static constexpr char kHome[] = "/data";

  FileSystem();

  // From now on, it shows the host's files, and has no kHome of its own.
  void ShowHostFiles();
  bool shows_host() const { return shows_host_; }
  // Returns the path without symbolic links, "." and "..". It need not be normalized, and the file
  // need not exist. The result is a link only without `follows_last`.
  std::expected<std::string, int> Canonical(const std::string& path, bool follows_last) const;
  // Returns where a directory is now, or an empty path if it is null or was removed.
  std::string PathOf(const Inode* directory) const;

  // Returns a file system with the same files and inode numbers, all of them synced.
  FileSystem Clone() const;

  // Returns null if there is no such file.
  InodePtr Find(const std::string& path) const;
  InodePtr FindParent(const std::string& path) const;
  InodePtr FindInode(uint64_t number) const;
  // Returns what is left of the file after the worst power loss.
  std::string DurableBytes(const std::string& path) const;
  // Returns the names in a directory, sorted, without "." and "..".
  std::vector<std::string> List(const std::string& directory) const;
  // Returns the files with Inode::is_written, sorted.
  std::vector<WrittenFile> WrittenFiles() const;

  int Create(const std::string& path, bool is_directory);
  int Link(const std::string& from, const std::string& to);
  int Rename(const std::string& from, const std::string& to);
  int Remove(const std::string& path, bool is_directory);
  // Creates or replaces a file, durably. REQUIRES: its directory exists.
  void Install(const std::string& path, std::string_view bytes);
  // The same for a directory, which keeps its files.
  void InstallDirectory(const std::string& path);
  // These add or replace a system file. A directory that exists stays.
  void ShowFile(const std::string& path, std::string_view bytes);
  void ShowLink(const std::string& path, const std::string& target);
  void ShowDirectory(const std::string& path);
  // Removes a system file, and all below it.
  void Hide(const std::string& path);

  void SyncNames() { unsynced_.clear(); }
  void SyncAll();
  // Removes everything in kHome, except the files with these paths.
  void ClearHome(const std::set<std::string>& kept);
  // REQUIRES: no process runs.
  void LosePower(Rng* rng);

 private:
  using Names = std::map<std::string, InodePtr>;

  InodePtr NewInode(const std::string& path, bool is_directory) const;
  InodePtr FindOnHost(const std::string& path) const;
  int CheckParent(const std::string& path) const;
  int RenameDirectory(const std::string& from, const std::string& to);
  int Add(const std::string& path, InodePtr inode);
  // Sets or, with null, removes names in one step.
  void Change(const Names& changes);
  void Apply(const Names& changes);

  Names names_;
  Names system_names_;
  std::vector<Names> unsynced_;  // what undoes each change since the last sync
  bool shows_host_ = false;
  // The host's files that were looked up. Null for one that is missing, or was removed or replaced.
  mutable Names host_names_;
  mutable uint64_t inodes_ = 0;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_FILE_SYSTEM_H_
