#include "tools/gossamer_server/disk/file_storage.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <utility>

#include "core/node/persistence/background_dump.h"
#include "tools/gossamer_server/disk/dump_writer.h"
#include "tools/gossamer_server/os/atomic_file.h"

namespace gossamer::server {
namespace {

absl::Status OkOrErrno(bool ok) {
  return ok ? absl::OkStatus() : absl::UnavailableError(std::strerror(errno));
}

absl::Status OkOrText(const std::string& error) {
  return error.empty() ? absl::OkStatus() : absl::UnavailableError(error);
}

class OpenFile final : public Storage::File {
 public:
  explicit OpenFile(int descriptor) : descriptor_(descriptor) {}
  ~OpenFile() override { ::close(descriptor_); }
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;

  absl::StatusOr<size_t> Read(std::span<char> to) override {
    while (true) {
      const ssize_t got = ::read(descriptor_, to.data(), to.size());
      if (got >= 0) return static_cast<size_t>(got);
      if (errno != EINTR) return OkOrErrno(false);
    }
  }
  absl::Status Append(std::string_view bytes) override {
    return OkOrErrno(WriteWhole(descriptor_, bytes));
  }
  absl::Status Truncate(uint64_t bytes) override {
    return OkOrErrno(::ftruncate(descriptor_, static_cast<off_t>(bytes)) == 0);
  }
  absl::Status Sync() override { return OkOrErrno(::fdatasync(descriptor_) == 0); }

  // True if `path` is known to name another file, or none.
  bool IsGoneFrom(const std::string& path) const {
    struct stat opened {};
    struct stat named {};
    if (::stat(path.c_str(), &named) != 0) return errno == ENOENT;
    return ::fstat(descriptor_, &opened) == 0 && opened.st_ino != named.st_ino;
  }

 private:
  const int descriptor_;
};

// After a failed fsync, Linux keeps the pages as if they were on disk, and the next process reads
// them. Writing them again makes the next fsync cover them.
// SOURCE: https://www.usenix.org/conference/atc20/presentation/rebello
absl::Status WriteTailAgain(const std::string& path) {
  constexpr off_t kTailBytes = off_t{16} << 20;
  const int descriptor = ::open(path.c_str(), O_RDWR | O_CLOEXEC);
  // EPERM: the file has the append-only attribute.
  if (descriptor < 0) return OkOrErrno(errno == ENOENT || errno == EPERM);
  const OpenFile closer(descriptor);
  const off_t from = std::max<off_t>(::lseek(descriptor, 0, SEEK_END) - kTailBytes, 0);
  const auto seek = [&] { return ::lseek(descriptor, from, SEEK_SET) == from; };
  std::string tail;
  const bool written =
      seek() && ReadWhole(descriptor, &tail) && seek() && WriteWhole(descriptor, tail);
  // A full copy-on-write file system must not keep the server down.
  return OkOrErrno(written || errno == ENOSPC || errno == EDQUOT || errno == EFBIG);
}

}  // namespace

absl::StatusOr<std::unique_ptr<Storage::File>> FileStorage::Open(const std::string& path,
                                                                 Mode mode) {
  if (mode == Mode::kAppend) {
    if (absl::Status written = WriteTailAgain(path); !written.ok()) return written;
  }
  const bool reads = mode == Mode::kRead;
  const int writing = O_WRONLY | O_CREAT | O_APPEND | (mode == Mode::kAppendToEmpty ? O_TRUNC : 0);
  const int descriptor = ::open(path.c_str(), (reads ? O_RDONLY : writing) | O_CLOEXEC, 0644);
  if (descriptor < 0 && reads && errno == ENOENT) return absl::NotFoundError(std::strerror(errno));
  if (descriptor < 0) return OkOrErrno(false);
  std::unique_ptr<File> file = std::make_unique<OpenFile>(descriptor);
  if (!reads && !SyncDirectoryOf(path)) return OkOrErrno(false);
  return file;
}

std::optional<uint64_t> FileStorage::SizeOf(const std::string& path) const {
  std::error_code error;
  const uint64_t bytes = std::filesystem::file_size(path, error);
  return error ? std::nullopt : std::optional(bytes);
}

absl::StatusOr<uint64_t> FileStorage::Stat(const std::string& path) {
  struct stat file {};
  if (::stat(path.c_str(), &file) != 0) return FileError(errno);
  if (!S_ISREG(file.st_mode)) return absl::NotFoundError("Not a regular file");
  return static_cast<uint64_t>(file.st_size);
}

absl::Status FileStorage::MakeDirectory(const std::string& path) {
  std::error_code error;
  const bool made = std::filesystem::create_directories(path, error);
  return error ? OkOrText(error.message()) : OkOrErrno(!made || SyncDirectoryOf(path));
}

absl::Status FileStorage::WriteAtomically(const std::string& path, std::string_view text) {
  bool renamed = false;
  const std::string error = WriteFileAtomically(path, text, /*fsync=*/true, nullptr, &renamed);
  return renamed ? OkOrText(error) : absl::AbortedError(error);
}

absl::Status FileStorage::Link(const std::string& from, const std::string& to) {
  Remove(to);
  std::error_code error;
  std::filesystem::create_hard_link(from, to, error);
  // What cannot be linked is copied, and gets its name when all of it is on disk.
  const std::string made = error ? to + ".tmp" : to;
  if (error)
    std::filesystem::copy_file(from, made, std::filesystem::copy_options::overwrite_existing,
                               error);
  if (error) return OkOrText(error.message());
  const auto file = Open(made, Mode::kRead);
  if (absl::Status synced = file.ok() ? (*file)->Sync() : file.status(); !synced.ok())
    return synced;
  return OkOrErrno((made == to || std::rename(made.c_str(), to.c_str()) == 0) &&
                   SyncDirectoryOf(to));
}

void FileStorage::Remove(const std::string& path) { ::unlink(path.c_str()); }

void FileStorage::InBackground(Job job, Done done) {
  background_.Do([this, job = std::move(job), done = std::move(done)] {
    loop_.Post([done, status = job()] { done(status); });
  });
}

std::unique_ptr<Storage::Dump> FileStorage::BeginDump(const std::string& path,
                                                      const Snapshot::Options& options,
                                                      DataState* data, Done done) {
  return BeginBaseFile(path, config_.aof_incremental_sync, options, data, this, &clock_,
                       std::move(done));
}

std::unique_ptr<FileWriter> FileStorage::BeginFile(FileWriter::Options options) {
  return std::make_unique<DumpWriter>(std::move(options), &loop_);
}

absl::Status FileStorage::RemoveDurably(const std::string& path) {
  return OkOrErrno(::unlink(path.c_str()) == 0 && SyncDirectoryOf(path));
}

std::optional<uint64_t> FileStorage::FreeBytes(const std::string& path) const {
  std::error_code error;
  const auto space =
      std::filesystem::space(std::filesystem::path(path).replace_filename("."), error);
  // Some file systems report no size at all.
  if (error || space.capacity == 0) return std::nullopt;
  return space.available;
}

bool FileStorage::Lock(const std::string& path) {
  // An operator may have removed the directory while it was not in use.
  const auto held = locks_.find(path);
  if (held != locks_.end() && !static_cast<OpenFile&>(*held->second).IsGoneFrom(path)) return true;
  MakeDirectory(std::filesystem::path(path).parent_path()).IgnoreError();
  const int descriptor = OpenLocked(path);
  if (descriptor >= 0) {
    locks_[path] = std::make_unique<OpenFile>(descriptor);
    return true;
  }
  if (errno == EWOULDBLOCK) return false;
  // A full disk or a file system without locks must not keep the server down.
  Warning(ErrorText("Cannot lock " + path) + ". Make sure that no other server uses these files");
  return true;
}

void FileStorage::Halt() { std::_Exit(1); }

}  // namespace gossamer::server
