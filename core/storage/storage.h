// A Storage is the host's interface to the append-only file: files, a background thread, and its
// log.
//
// The server's is the file system; the simulator's is memory that fails and loses power. A file
// name created by a call is durable when the call returns. Appended data survives a process crash
// immediately, and a power failure after Sync. An error's message is the cause. Thread safety: that
// of DataState; jobs in the background may call Sync and Remove.
#ifndef GOSSAMER_CORE_STORAGE_STORAGE_H_
#define GOSSAMER_CORE_STORAGE_STORAGE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/data_event.h"
#include "core/commands/state/data_state.h"
#include "core/persistence/snapshot.h"

namespace gossamer {

class Storage {
 public:
  // Both append modes create a missing file.
  enum class Mode : uint8_t { kRead, kAppend, kAppendToEmpty };
  using Job = std::function<absl::Status()>;
  // Is called in a later turn, unless the process has ended by then.
  using Done = std::function<void(const absl::Status&)>;

  class File {
   public:
    virtual ~File() = default;
    // Returns how many bytes it read, 0 at the end.
    virtual absl::StatusOr<size_t> Read(std::span<char> to) = 0;
    // After an error the file may have some of the bytes.
    virtual absl::Status Append(std::string_view bytes) = 0;
    virtual absl::Status Truncate(uint64_t bytes) = 0;
    // After an error, unsynced data may never reach the disk, even if later calls succeed.
    virtual absl::Status Sync() = 0;
  };

  // Saves all keys to a file, which gets its final name once it is completely on disk. If the Dump
  // is destroyed earlier, its callback is not called.
  class Dump {
   public:
    virtual ~Dump() = default;
    // Runs one time slice. Returns whether there is more to do at once.
    virtual bool Step() = 0;
    // Returns whether keys remain to be encoded. After that it only waits for the disk.
    virtual bool needs_keys() const = 0;
  };

  virtual ~Storage() = default;

  // The error is NotFound if there is no such file.
  virtual absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path, Mode mode) = 0;
  // Returns nothing if there is no such file or after an error. Decisions must use Stat.
  virtual std::optional<uint64_t> SizeOf(const std::string& path) const = 0;
  // Returns the paths that begin like this and have no further slash, sorted.
  virtual std::vector<std::string> List(const std::string& prefix) const = 0;
  // Succeeds if the directory already exists.
  virtual absl::Status MakeDirectory(const std::string& path) = 0;
  // After an error or a crash the file has the old text or the new one. After an Aborted error it
  // is known to have the old one.
  virtual absl::Status WriteAtomically(const std::string& path, std::string_view text) = 0;
  // Gives a file a second name, and syncs it. One of the names has to go soon, since whoever
  // overwrites one would destroy the other.
  virtual absl::Status Link(const std::string& from, const std::string& to) = 0;
  virtual void Remove(const std::string& path) = 0;

  // Jobs run one after the other.
  virtual void InBackground(Job job, Done done) = 0;
  // REQUIRES: data->snapshot_under_way is false. `done` may destroy the dump.
  virtual std::unique_ptr<Dump> BeginDump(const std::string& path, const Snapshot::Options& options,
                                          DataState* data, Done done) = 0;

  virtual void Notice(std::string_view text) = 0;
  virtual void Warning(std::string_view text) = 0;
  // Ends the process before another reply leaves it. The call may return.
  virtual void Halt() = 0;

  // Receives the event that the next log line describes.
  virtual void Emit(const DataEvent& /*event*/) {}
  void Notice(const DataEvent& event, std::string_view text) {
    Emit(event);
    Notice(text);
  }
  void Warning(const DataEvent& event, std::string_view text) {
    Emit(event);
    Warning(text);
  }

  // Locks that file, which is created if need be, for as long as this process runs. Returns false
  // if another process has the lock.
  virtual bool Lock(const std::string& /*path*/) { return true; }

  // Returns the file's size. The error is NotFound only if there certainly is no such file.
  virtual absl::StatusOr<uint64_t> Stat(const std::string& path) {
    if (const std::optional<uint64_t> bytes = SizeOf(path)) return *bytes;
    return absl::NotFoundError("No such file or directory");
  }

  // Replaces `to` by a synced copy of `from`. After an error or a crash it is one or the other.
  virtual absl::Status Copy(const std::string& from, const std::string& to) {
    return Link(from, to);
  }
  // Syncs a file, and moves it. After an error it has at least one of the names.
  virtual absl::Status Rename(const std::string& from, const std::string& to) {
    absl::Status linked = Link(from, to);
    if (linked.ok()) Remove(from);
    return linked;
  }
  // Like InBackground, but the job may call all functions that take a path. The result waits until
  // the job has run, which may be before earlier ones.
  virtual std::function<void()> StartJob(const Job& job, Done done) {
    InBackground([status = job()] { return status; }, std::move(done));
    return [] {};
  }
  // Says whether both names exist and are links to one file.
  virtual bool IsSameFile(const std::string& /*one*/, const std::string& /*other*/) const {
    return false;
  }
};

// Prefixes an error's message with the operation that failed.
inline absl::Status Explained(const absl::Status& status, const std::string& what) {
  if (status.ok()) return status;
  return absl::Status(status.code(), what + ": " + std::string(status.message()));
}

// For reading an optional file: one that cannot be read must not count as absent.
inline absl::Status OkIfMissing(const absl::Status& status, const std::string& path) {
  return absl::IsNotFound(status) ? absl::OkStatus() : Explained(status, "cannot read " + path);
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_STORAGE_H_
