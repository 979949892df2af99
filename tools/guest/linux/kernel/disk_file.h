// A DiskFile is an open regular file or directory. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_DISK_FILE_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_DISK_FILE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/guest/linux/kernel/file.h"
#include "tools/guest/linux/kernel/file_copies.h"
#include "tools/guest/linux/kernel/file_system.h"
#include "tools/guest/linux/kernel/kernel.h"

namespace gossamer::guest {

class DiskFile final : public File {
 public:
  // A larger file would be a mistake of the guest, and take the simulator's memory.
  static constexpr size_t kLargestBytes = size_t{4} << 30;

  DiskFile(std::string path, InodePtr inode, Kernel* kernel)
      : path_(std::move(path)), inode_(std::move(inode)), kernel_(*kernel) {}
  ~DiskFile() override {
    Unlock(&inode_->whole_file_locks, {.file = this});
    Unlock(&inode_->record_locks, {.file = this});
  }

  const std::string& path() const { return path_; }  // with which it was opened
  Inode& inode() const { return *inode_; }
  const InodePtr& shared_inode() const { return inode_; }
  bool writable() const { return (flags & O_ACCMODE) != O_RDONLY; }
  mode_t type() const override { return inode_->is_directory() ? S_IFDIR : S_IFREG; }
  size_t unread_bytes() const override { return inode_->size() - std::min(offset, inode_->size()); }

  // Releases the range, and wakes those who may wait for it.
  void Unlock(FileLocks* locks, const FileLock& range) const {
    if (locks->Release(range)) kernel_.wake();
  }
  void OnClosedBy(int pid) override { Unlock(&inode_->record_locks, {.pid = pid}); }

  FilePtr Copy(FileCopies* copies) const override {
    if (copies->disk_owner != nullptr) return CopyTo(copies->disk_owner);
    // A successful write would make the copy forget the disk error of its original.
    class Full final : public File {
      int64_t Write(std::string_view /*bytes*/) override { return -ENOSPC; }
    };
    const bool fails = kernel_.MayFail(path_) && kernel_.error_rates().write_ppm != 0;
    return fails || kernel_.LacksRoomFor(path_) ? std::make_shared<Full>() : nullptr;
  }

  int64_t ReadAt(size_t at, size_t bytes, std::string* to) const {
    if ((flags & O_ACCMODE) == O_WRONLY) return -EBADF;
    if (inode_->is_directory()) return -EISDIR;
    if (kernel_.DiskFails(&sim::ErrorRates::read_ppm, path_)) return -EIO;
    return inode_->Read(at, bytes, to);
  }

  int64_t WriteAt(size_t at, std::string_view bytes) {
    if (!writable()) return -EBADF;
    if (at + bytes.size() > kLargestBytes) return -EFBIG;
    kernel_.environment.OnFileWrite(kernel_.node, path_, bytes);
    int error = 0;
    bool writes_part = false;
    if (at + bytes.size() > inode_->bytes().size()) {
      if (kernel_.LacksRoomFor(path_)) error = ENOSPC;
      writes_part = std::exchange(kernel_.last_write_fit, error == 0);
    }
    if (error == 0 && kernel_.DiskFails(&sim::ErrorRates::write_ppm, path_)) {
      error = EIO;
      writes_part = kernel_.errors.rng().Chance(1, 2);
    }
    if (error != 0) {
      if (!writes_part || bytes.size() < 2) return -error;
      bytes = bytes.substr(0, 1 + kernel_.errors.rng().Below(bytes.size() - 1));
    }
    if (!bytes.empty() && kernel_.environment.TearsWrite(kernel_.node)) {
      bytes = bytes.substr(0, kernel_.errors.rng().Below(bytes.size()));
      kernel_.has_torn_write = true;
    }
    inode_->Write(at, bytes);
    if ((flags & O_DSYNC) != 0 && !kernel_.has_torn_write) {
      inode_->Sync(inode_->size());
      kernel_.disk.SyncNames();
    }
    inode_->is_written = true;
    inode_->Touch(kernel_.FileTime());
    return std::ssize(bytes);
  }

  int64_t Read(size_t bytes, std::string* to) override {
    return Advance(ReadAt(offset, bytes, to));
  }

  int64_t Write(std::string_view bytes) override {
    if ((flags & O_APPEND) != 0) offset = inode_->bytes().size();
    return Advance(WriteAt(offset, bytes));
  }

  size_t offset = 0;               // of a directory: the number of entries that were read
  std::vector<std::string> names;  // of a directory, when the first was read

 private:
  FilePtr CopyTo(Kernel* kernel) const {
    InodePtr inode = kernel->disk.FindInode(inode_->number());
    if (inode == nullptr) return nullptr;
    const auto copy = std::make_shared<DiskFile>(path_, std::move(inode), kernel);
    copy->offset = offset;
    return copy;
  }

  int64_t Advance(int64_t result) {
    if (result > 0) offset += static_cast<size_t>(result);
    return result;
  }

  const std::string path_;
  const InodePtr inode_;
  Kernel& kernel_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_DISK_FILE_H_
