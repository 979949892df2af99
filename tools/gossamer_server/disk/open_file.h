// The open files of a server. Thread safety: a Descriptor may be shared; a file has one owner, and
// Sync may be called beside its other functions.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_OPEN_FILE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_OPEN_FILE_H_

#include <sys/types.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/storage/storage.h"

namespace gossamer::server {

// Returns OK, or the description of errno.
absl::Status OkOrErrno(bool ok);

// A Descriptor owns a file descriptor. The last close of a removed file frees its blocks, which can
// take seconds, so a large one is closed on another thread.
class Descriptor {
 public:
  explicit Descriptor(int number = -1) : number_(number) {}
  ~Descriptor();
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;

  // Returns -1 if there is none.
  int get() const { return number_; }
  // REQUIRES: there is none yet.
  void Adopt(int number) { number_ = number; }

 private:
  std::atomic<int> number_;
};

// An OpenFile reads from a position of its own. Without a descriptor it is empty.
class OpenFile final : public Storage::File {
 public:
  explicit OpenFile(std::shared_ptr<const Descriptor> descriptor)
      : descriptor_(std::move(descriptor)) {}

  absl::StatusOr<size_t> Read(std::span<char> to) override;
  absl::Status Append(std::string_view bytes) override;
  absl::Status Truncate(uint64_t bytes) override;
  absl::Status Sync() override;

 private:
  const std::shared_ptr<const Descriptor> descriptor_;
  off_t position_ = 0;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_OPEN_FILE_H_
