// The system calls that copy from a file without going through the guest's memory.
#include <sys/syscall.h>

#include <algorithm>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/kernel/disk_file.h"

namespace gossamer::guest {
namespace {

// Where a copy is in a file: at the offset that the guest has at an address, or with the address 0
// at the file's own.
class CopyPosition {
 public:
  CopyPosition(Call* call, DiskFile* file, uint64_t address)
      : call_(*call),
        file_(*file),
        address_(address),
        offset_(address == 0 ? file->offset : call->Load<size_t>(address)) {}

  const DiskFile& file() const { return file_; }
  size_t offset() const { return offset_; }
  bool is_valid() const { return !call_.faulted() && offset_ <= INT64_MAX; }
  void Advance(int64_t result) {
    if (result <= 0) return;
    offset_ += static_cast<size_t>(result);
    if (address_ == 0) file_.offset = offset_;
    if (address_ != 0) call_.Store(address_, offset_);
  }

 private:
  Call& call_;
  DiskFile& file_;
  const uint64_t address_;
  size_t offset_;
};

// Copies until *done has reached `bytes`. Returns 0, or the error that has stopped it.
int64_t CopyFromFile(Call& call, CopyPosition* from, size_t bytes,
                     absl::FunctionRef<int64_t(std::string_view)> write, size_t* done) {
  constexpr size_t kStepBytes = size_t{1} << 16;
  while (*done < bytes && !call.kernel.has_torn_write) {
    std::string part;
    int64_t result =
        from->file().ReadAt(from->offset(), std::min(bytes - *done, kStepBytes), &part);
    if (result > 0) result = write(part);
    if (result <= 0) return result;
    call.Record(std::string_view(part).substr(0, static_cast<size_t>(result)));
    from->Advance(result);
    *done += static_cast<size_t>(result);
  }
  return 0;
}

// SOURCE: https://man7.org/linux/man-pages/man2/sendfile.2.html
Result SendFile(Call& call) {
  const FilePtr to = call.FileAt(0);
  if (to == nullptr || call.FileAt(1) == nullptr) return -EBADF;
  const auto file = call.FileAt<DiskFile>(1);
  if (file == nullptr || file->type() != S_IFREG || (to->flags & O_APPEND) != 0) return -EINVAL;
  CopyPosition from(&call, file.get(), call.Word(2));
  if (!from.is_valid()) return -EINVAL;
  size_t done = call.thread.wait ? call.thread.wait->bytes : 0;
  Result result = CopyFromFile(
      call, &from, call.Word(3), [&to](std::string_view part) { return to->Write(part); }, &done);
  if (result == -EAGAIN && to->blocks()) result = call.BlockOnFile(to->write_timeout, -EAGAIN);
  if (!result) {
    call.thread.wait->bytes = done;
    return result;
  }
  if (done != 0) return static_cast<int64_t>(done);
  if (result == -EPIPE) call.kernel.Signal(&call.thread, {SIGPIPE});
  return result;
}

// SOURCE: https://man7.org/linux/man-pages/man2/copy_file_range.2.html
Result CopyRange(Call& call) {
  if (call.FileAt(0) == nullptr || call.FileAt(2) == nullptr) return -EBADF;
  const auto source = call.FileAt<DiskFile>(0);
  const auto target = call.FileAt<DiskFile>(2);
  if (source == nullptr || target == nullptr || call.Int(5) != 0) return -EINVAL;
  if (source->type() == S_IFDIR || target->type() == S_IFDIR) return -EISDIR;
  if (!target->writable() || (target->flags & O_APPEND) != 0) return -EBADF;
  CopyPosition from(&call, source.get(), call.Word(1));
  CopyPosition to(&call, target.get(), call.Word(3));
  if (!from.is_valid() || !to.is_valid()) return -EINVAL;
  const size_t size = source->inode().size();
  const size_t bytes = std::min(call.Word(4), size - std::min(from.offset(), size));
  const auto [first, second] = std::minmax({from.offset(), to.offset()});
  if (&source->inode() == &target->inode() && second - first < bytes) return -EINVAL;
  const auto write = [&](std::string_view part) {
    const int64_t result = target->WriteAt(to.offset(), part);
    to.Advance(result);
    return result;
  };
  size_t done = 0;
  const int64_t error = CopyFromFile(call, &from, bytes, write, &done);
  return done != 0 ? static_cast<int64_t>(done) : error;
}

constexpr SystemCall kCopyCalls[] = {
    {SYS_sendfile, "sendfile", SendFile},
    {SYS_copy_file_range, "copy_file_range", CopyRange},
};

}  // namespace

std::span<const SystemCall> CopyCalls() { return kCopyCalls; }

}  // namespace gossamer::guest
