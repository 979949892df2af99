// FileLocks has the advisory locks of one kind on one file. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_FILE_LOCKS_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_FILE_LOCKS_H_

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

namespace gossamer::guest {

struct FileLock {
  bool HasOwnerOf(const FileLock& other) const { return pid == other.pid && file == other.file; }
  bool Overlaps(const FileLock& other) const { return begin < other.end && other.begin < end; }

  // The owner is either a process or an open file.
  int pid = -1;
  const void* file = nullptr;
  bool is_exclusive = false;
  int64_t begin = 0;
  int64_t end = INT64_MAX;
};

class FileLocks {
 public:
  // Returns a lock of another owner that excludes this one, or null.
  const FileLock* FindConflict(const FileLock& wanted) const {
    const auto found = std::ranges::find_if(locks_, [&](const FileLock& held) {
      return !held.HasOwnerOf(wanted) && held.Overlaps(wanted) &&
             (held.is_exclusive || wanted.is_exclusive);
    });
    return found == locks_.end() ? nullptr : &*found;
  }

  // REQUIRES: it has no conflict, and its owner has released that range.
  void Add(const FileLock& lock) { locks_.push_back(lock); }

  // Removes the range from the locks of its owner. Returns whether there were any.
  bool Release(const FileLock& range) {
    bool has_released = false;
    for (const FileLock& held : std::exchange(locks_, {})) {
      if (!held.HasOwnerOf(range) || !held.Overlaps(range)) {
        locks_.push_back(held);
        continue;
      }
      has_released = true;
      if (held.begin < range.begin) locks_.emplace_back(held).end = range.begin;
      if (range.end < held.end) locks_.emplace_back(held).begin = range.end;
    }
    return has_released;
  }

 private:
  std::vector<FileLock> locks_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_FILE_LOCKS_H_
