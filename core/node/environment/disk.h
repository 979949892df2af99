// A Disk is a node's file system: the Storage of the append-only file, and what snapshots and small
// files need besides. Thread safety: the data lock is held.
#ifndef GOSSAMER_CORE_NODE_ENVIRONMENT_DISK_H_
#define GOSSAMER_CORE_NODE_ENVIRONMENT_DISK_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "core/config/file_reader.h"
#include "core/storage/storage.h"

namespace gossamer::server {

// A FileWriter writes a large file in the background. The bytes go into a temporary file, which is
// renamed once all of them are synced, so a crash at any moment leaves the last complete file.
// Destroying the writer abandons the file without waiting for the disk. If it gets its name all the
// same, that is before a later writer, Copy or Rename gives the name to another file.
class FileWriter {
 public:
  struct Options {
    std::string path;
    // Empty: the host derives a name from `path`. It adds a suffix if another writer uses the name.
    std::string temporary = {};
    // Writes back a few megabytes at a time, so that the final fsync is short and does not hold up
    // that of the append-only file, and drops them from the page cache.
    bool incremental_sync = true;
    // Is called in a later turn with an empty text, or with the reason why the file was not
    // written, unless the writer is gone by then. It may destroy the writer.
    std::function<void(const std::string& error)> on_done = nullptr;
    // The file is only for Open. It is in the directory of `path`, has no name and is not synced.
    bool unnamed = false;
  };

  virtual ~FileWriter() = default;

  // Never waits. After a failure the bytes are dropped.
  virtual void Add(std::string bytes) = 0;
  // Says that the disk is so far behind that the owner has to stop adding. The host begins a turn
  // when that is over.
  virtual bool full() = 0;
  virtual void WaitForRoom() = 0;
  virtual bool failed() = 0;
  virtual void Finish() = 0;
  // Returns what on_done is given.
  virtual std::string FinishAndWait() = 0;
  // Returns a reader of this very file, whatever its name refers to later. Before on_done, the end
  // that it finds is only how far the file has come. The reader may outlive the writer.
  virtual std::unique_ptr<Storage::File> Open() = 0;
};

class Disk : public Storage {
 public:
  virtual const FileReader& reader() const = 0;
  virtual std::unique_ptr<FileWriter> BeginFile(FileWriter::Options options) = 0;
  // Removes a file so that no loss of power brings it back. It is an error if there is none.
  virtual absl::Status RemoveDurably(const std::string& path) = 0;
  // Returns how much can still be written beside that file, or nothing if that is not known.
  virtual std::optional<uint64_t> FreeBytes(const std::string& path) const = 0;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_ENVIRONMENT_DISK_H_
