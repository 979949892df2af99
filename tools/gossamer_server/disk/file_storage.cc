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
#include <future>
#include <system_error>
#include <utility>

#include "absl/strings/str_replace.h"
#include "core/node/persistence/background_dump.h"
#include "tools/os/atomic_file.h"

namespace gossamer::server {
namespace {

absl::Status OkOrText(const std::string& error) {
  return error.empty() ? absl::OkStatus() : absl::UnavailableError(error);
}

// Says whether `path` is known to name another file than the open one, or none.
bool IsGoneFrom(const Descriptor& file, const std::string& path) {
  struct stat opened{};
  struct stat named{};
  if (::stat(path.c_str(), &named) != 0) return errno == ENOENT;
  return ::fstat(file.get(), &opened) == 0 && opened.st_ino != named.st_ino;
}

// Returns false with errno set.
bool CopyBytes(int from, int to) {
  constexpr size_t kPieceBytes = size_t{1} << 20;
  // Some file systems share the blocks, which takes no time and no space.
  ssize_t got = 1;
  while (got > 0) got = ::copy_file_range(from, nullptr, to, nullptr, kPieceBytes << 10, 0);
  // Where the call is not supported, it fails or finds an early end.
  std::string piece(kPieceBytes, '\0');
  while ((got = ::read(from, piece.data(), piece.size())) != 0) {
    if (got < 0 && errno == EINTR) continue;
    if (got < 0 || !WriteWhole(to, {piece.data(), static_cast<size_t>(got)})) return false;
  }
  return true;
}

// After a failed fsync, Linux keeps the pages as if they were on disk, and the next process reads
// them. Writing them again makes the next fsync cover them.
// SOURCE: https://www.usenix.org/conference/atc20/presentation/rebello
absl::Status WriteTailAgain(const std::string& path) {
  constexpr off_t kTailBytes = off_t{16} << 20;
  const int descriptor = ::open(path.c_str(), O_RDWR | O_CLOEXEC);
  // EPERM: the file has the append-only attribute.
  if (descriptor < 0) return OkOrErrno(errno == ENOENT || errno == EPERM);
  const Descriptor closer(descriptor);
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
  std::unique_ptr<File> file = std::make_unique<OpenFile>(std::make_shared<Descriptor>(descriptor));
  if (!reads && !SyncDirectoryOf(path)) return OkOrErrno(false);
  return file;
}

std::optional<uint64_t> FileStorage::SizeOf(const std::string& path) const {
  std::error_code error;
  const uint64_t bytes = std::filesystem::file_size(path, error);
  return error ? std::nullopt : std::optional(bytes);
}

absl::StatusOr<uint64_t> FileStorage::Stat(const std::string& path) {
  struct stat file{};
  if (::stat(path.c_str(), &file) != 0) return FileError(errno);
  if (!S_ISREG(file.st_mode)) return absl::NotFoundError("Not a regular file");
  return static_cast<uint64_t>(file.st_size);
}

std::vector<std::string> FileStorage::List(const std::string& prefix) const {
  return reader_.Glob(
      absl::StrReplaceAll(prefix, {{"*", "\\*"}, {"?", "\\?"}, {"[", "\\["}, {"\\", "\\\\"}}) +
      "*");
}

absl::Status FileStorage::MakeDirectory(const std::string& path) {
  std::error_code error;
  const bool made = std::filesystem::create_directories(path, error);
  // Lock may have made it without waiting for the disk.
  return error ? OkOrText(error.message()) : OkOrErrno(SyncDirectoryOf(path) || !made);
}

absl::Status FileStorage::WriteAtomically(const std::string& path, std::string_view text) {
  bool renamed = false;
  const std::string error = WriteFileAtomically(path, text, /*fsync=*/true, nullptr, &renamed);
  return renamed ? OkOrText(error) : absl::AbortedError(error);
}

absl::Status FileStorage::SyncFile(const std::string& path) {
  const auto file = Open(path, Mode::kRead);
  return file.ok() ? (*file)->Sync() : file.status();
}

absl::Status FileStorage::Link(const std::string& from, const std::string& to) {
  Remove(to);
  if (::link(from.c_str(), to.c_str()) != 0) return Copy(from, to);
  const absl::Status synced = SyncFile(to);
  return synced.ok() ? OkOrErrno(SyncDirectoryOf(to)) : synced;
}

absl::Status FileStorage::Copy(const std::string& from, const std::string& to) {
  writers_.WaitForRenames();
  const Descriptor source(::open(from.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat file{};
  if (source.get() < 0 || ::fstat(source.get(), &file) != 0) return OkOrErrno(false);
  // The caller has to be able to write its small files afterwards.
  constexpr uint64_t kSpareBytes = uint64_t{256} << 10;
  if (FreeBytes(to).value_or(UINT64_MAX) < static_cast<uint64_t>(file.st_size) + kSpareBytes)
    return absl::UnavailableError(std::strerror(ENOSPC));
  std::string temporary = TemporaryPath(to);
  const Descriptor copy(OpenTemporary(&temporary, (file.st_mode & 0777) | S_IWUSR));
  if (copy.get() < 0) return OkOrErrno(false);
  absl::Status copied = OkOrErrno(CopyBytes(source.get(), copy.get()) && ::fsync(copy.get()) == 0 &&
                                  std::rename(temporary.c_str(), to.c_str()) == 0);
  if (copied.ok()) return OkOrErrno(SyncDirectoryOf(to));
  // The space has to be free on return.
  if (::unlink(temporary.c_str()) == 0) OkOrErrno(::ftruncate(copy.get(), 0) == 0).IgnoreError();
  return copied;
}

absl::Status FileStorage::Rename(const std::string& from, const std::string& to) {
  writers_.WaitForRenames();
  if (absl::Status synced = SyncFile(from); !synced.ok()) return synced;
  if (std::rename(from.c_str(), to.c_str()) == 0) return OkOrErrno(SyncDirectoryOf(to));
  return errno == EXDEV ? Storage::Rename(from, to) : OkOrErrno(false);
}

bool FileStorage::IsSameFile(const std::string& one, const std::string& other) const {
  struct stat first{};
  struct stat second{};
  return ::lstat(one.c_str(), &first) == 0 && ::lstat(other.c_str(), &second) == 0 &&
         first.st_dev == second.st_dev && first.st_ino == second.st_ino;
}

void FileStorage::Remove(const std::string& path) {
  const Descriptor frees_blocks(OpenToRemove(path));
  ::unlink(path.c_str());
}

void FileStorage::InBackground(Job job, Done done) {
  background_.Do([this, job = std::move(job), done = std::move(done)] {
    loop_.Post([done, status = job()] { done(status); });
  });
}

std::function<void()> FileStorage::StartJob(const Job& job, Done done) {
  auto ran = std::make_shared<std::promise<void>>();
  std::function<void()> wait = [ended = ran->get_future().share()] { ended.wait(); };
  InBackground(
      [job, ran] {
        absl::Status status = job();
        ran->set_value();
        return status;
      },
      std::move(done));
  return wait;
}

std::unique_ptr<Storage::Dump> FileStorage::BeginDump(const std::string& path,
                                                      const Snapshot::Options& options,
                                                      DataState* data, Done done) {
  return BeginBaseFile(path, config_.aof_incremental_sync, options, data, this, &clock_,
                       std::move(done));
}

std::unique_ptr<FileWriter> FileStorage::BeginFile(FileWriter::Options options) {
  return writers_.Begin(std::move(options));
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
  if (held != locks_.end() && !IsGoneFrom(*held->second, path)) return true;
  std::error_code ignored;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  const int descriptor = OpenLocked(path);
  if (descriptor >= 0) {
    locks_[path] = std::make_unique<Descriptor>(descriptor);
    return true;
  }
  if (errno == EWOULDBLOCK) return false;
  // A full disk or a file system without locks must not keep the server down.
  Warning(ErrorText("Cannot lock " + path) + ". Make sure that no other server uses these files");
  return true;
}

void FileStorage::Halt() { std::_Exit(1); }

}  // namespace gossamer::server
