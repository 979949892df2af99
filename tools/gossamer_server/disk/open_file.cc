#include "tools/gossamer_server/disk/open_file.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "tools/gossamer_server/os/crash_report.h"
#include "tools/os/atomic_file.h"

namespace gossamer::server {

absl::Status OkOrErrno(bool ok) {
  return ok ? absl::OkStatus() : absl::UnavailableError(std::strerror(errno));
}

Descriptor::~Descriptor() {
  constexpr off_t kLargeBytes = off_t{1} << 20;
  const int number = number_;
  if (number < 0) return;
  struct stat file{};
  const bool slow = ::fstat(number, &file) == 0 && file.st_nlink == 0 && file.st_size > kLargeBytes;
  if (!slow || !StartThread([number] { ::close(number); }).ok()) ::close(number);
}

absl::StatusOr<size_t> OpenFile::Read(std::span<char> to) {
  const int number = descriptor_->get();
  if (number < 0) return 0;
  while (true) {
    ssize_t got = ::pread(number, to.data(), to.size(), position_);
    // An RDB file may be a named pipe.
    if (got < 0 && errno == ESPIPE) got = ::read(number, to.data(), to.size());
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return OkOrErrno(false);
    position_ += got;
    return static_cast<size_t>(got);
  }
}

absl::Status OpenFile::Append(std::string_view bytes) {
  return OkOrErrno(WriteWhole(descriptor_->get(), bytes));
}

absl::Status OpenFile::Truncate(uint64_t bytes) {
  return OkOrErrno(::ftruncate(descriptor_->get(), static_cast<off_t>(bytes)) == 0);
}

absl::Status OpenFile::Sync() { return OkOrErrno(::fdatasync(descriptor_->get()) == 0); }

}  // namespace gossamer::server
