// The advisory locks of flock and fcntl. A deadlock is not detected.
#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/kernel/disk_file.h"

namespace gossamer::guest {
namespace {

Result Acquire(Call& call, const DiskFile& file, FileLocks* locks, const FileLock& lock,
               bool waits) {
  if (locks->FindConflict(lock) != nullptr) return waits ? call.Polling(call.Block()) : -EAGAIN;
  file.Unlock(locks, lock);
  locks->Add(lock);
  return 0;
}

// Returns false if the range is invalid.
bool SetRange(const struct flock& request, const DiskFile& file, FileLock* lock) {
  if (request.l_whence < SEEK_SET || request.l_whence > SEEK_END) return false;
  const size_t bases[] = {0, file.offset, file.inode().size()};
  int64_t start = 0;
  int64_t end = INT64_MAX;
  if (__builtin_add_overflow(bases[request.l_whence], request.l_start, &start)) return false;
  if (request.l_len != 0 && __builtin_add_overflow(start, request.l_len, &end)) end = INT64_MAX;
  lock->begin = std::min(start, end);
  lock->end = std::max(start, end);
  return lock->begin >= 0;
}

struct flock Describe(const FileLock& lock) {
  return {lock.is_exclusive ? int16_t{F_WRLCK} : int16_t{F_RDLCK}, SEEK_SET, lock.begin,
          lock.end == INT64_MAX ? 0 : lock.end - lock.begin, lock.pid};
}

}  // namespace

// A lock is given up before it is converted.
// SOURCE: https://man7.org/linux/man-pages/man2/flock.2.html
Result LockWholeFile(Call& call) {
  const auto file = call.FileAt<DiskFile>(0);
  if (file == nullptr) return call.FileAt(0) == nullptr ? -EBADF : 0;
  const int operation = call.Int(1) & ~LOCK_NB;
  if (operation != LOCK_SH && operation != LOCK_EX && operation != LOCK_UN) return -EINVAL;
  FileLocks* const locks = &file->inode().whole_file_locks;
  const FileLock lock = {.file = file.get(), .is_exclusive = operation == LOCK_EX};
  file->Unlock(locks, lock);
  return operation == LOCK_UN ? 0 : Acquire(call, *file, locks, lock, (call.Int(1) & LOCK_NB) == 0);
}

// SOURCE: https://man7.org/linux/man-pages/man2/fcntl.2.html
Result LockRecord(Call& call) {
  const auto file = call.FileAt<DiskFile>(0);
  const int command = call.Int(1);
  const bool asks = command == F_GETLK || command == F_OFD_GETLK;
  auto request = call.Load<struct flock>(call.Word(2));
  const int type = std::exchange(request.l_type, F_UNLCK);
  if (asks) call.Store(call.Word(2), request);
  if (file == nullptr) return 0;
  FileLock lock = {.is_exclusive = type == F_WRLCK};
  if (command >= F_OFD_GETLK) {
    lock.file = file.get();
  } else {
    lock.pid = call.process.pid;
  }
  if (type < F_RDLCK || type > F_UNLCK || !SetRange(request, *file, &lock)) return -EINVAL;
  FileLocks* const locks = &file->inode().record_locks;
  if (asks) {
    if (const FileLock* other = locks->FindConflict(lock))
      call.Store(call.Word(2), Describe(*other));
    return 0;
  }
  if (type == F_UNLCK) {
    file->Unlock(locks, lock);
    return 0;
  }
  if ((file->flags & O_ACCMODE) == (lock.is_exclusive ? O_RDONLY : O_WRONLY)) return -EBADF;
  return Acquire(call, *file, locks, lock, command == F_SETLKW || command == F_OFD_SETLKW);
}

}  // namespace gossamer::guest
