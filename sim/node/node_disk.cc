#include "sim/node/node_disk.h"

#include <algorithm>
#include <utility>

#include "core/node/persistence/background_dump.h"

namespace gossamer::sim {

class NodeDisk::TimedFile final : public File {
 public:
  TimedFile(NodeDisk* disk, std::string path, std::unique_ptr<File> file)
      : disk_(*disk), path_(std::move(path)), file_(std::move(file)) {}

  absl::StatusOr<size_t> Read(std::span<char> to) override { return file_->Read(to); }
  absl::Status Append(std::string_view bytes) override { return file_->Append(bytes); }
  absl::Status Truncate(uint64_t bytes) override { return file_->Truncate(bytes); }
  absl::Status Sync() override {
    disk_.WaitForSync(path_);
    return file_->Sync();
  }

 private:
  NodeDisk& disk_;
  const std::string path_;
  const std::unique_ptr<File> file_;
};

// Collects the bytes in memory, as only the complete file ever has its name.
class NodeDisk::Writer final : public server::FileWriter {
 public:
  Writer(NodeDisk* disk, Options options) : disk_(*disk), options_(std::move(options)) {}

  void Add(std::string bytes) override { *bytes_ += bytes; }
  bool full() override { return false; }
  void WaitForRoom() override {}
  bool failed() override { return false; }
  void Finish() override {
    const Instant now = disk_.thread_.thread_clock().time();
    const std::weak_ptr<Writer*> self = self_;
    disk_.RunAt(
        options_.unnamed ? now : disk_.SyncEnd(now),
        [self] {
          if (const auto writer = self.lock()) (*writer)->FinishAndWait();
          return absl::OkStatus();
        },
        [self](const absl::Status& /*always_ok*/) {
          const auto writer = self.lock();
          if (writer == nullptr || !(*writer)->options_.on_done) return;
          // The call may destroy the writer.
          const auto on_done = (*writer)->options_.on_done;
          on_done((*writer)->FinishAndWait());
        });
  }
  std::string FinishAndWait() override {
    if (outcome_) return *outcome_;
    const absl::Status written = options_.unnamed ? disk_.files_.TryUnnamed(bytes_->size())
                                                  : disk_.WriteAtomically(options_.path, *bytes_);
    return outcome_.emplace(written.message());
  }
  std::unique_ptr<File> Open() override {
    if (!options_.unnamed) disk_.last_opened_ = bytes_;
    return disk_.files_.OpenUnnamed(bytes_);
  }

 private:
  NodeDisk& disk_;
  const Options options_;
  const std::shared_ptr<std::string> bytes_ = std::make_shared<std::string>();
  std::optional<std::string> outcome_;
  const std::shared_ptr<Writer*> self_ = std::make_shared<Writer*>(this);
};

Instant NodeDisk::SyncEnd(Instant from) const {
  if (machine_.ideal || machine_.scheduler->instant()) return from;
  return std::max(machine_.servers->SyncedAt(machine_.node), from);
}

void NodeDisk::WaitForSync(const std::string& path) {
  if (in_background_) return;
  thread_.OnDiskWait(path);
  // The fsyncs of one turn overlap, so that a stall is not waited for twice.
  thread_.thread_clock().WaitUntil(SyncEnd(machine_.scheduler->now()));
}

void NodeDisk::RunAt(Instant at, Job job, Done done) {
  machine_.scheduler->At(
      at, [self = std::weak_ptr(self_), at, job = std::move(job), done = std::move(done)] {
        const auto alive = self.lock();
        if (alive == nullptr) return;
        NodeDisk& disk = **alive;
        disk.in_background_ = true;
        const absl::Status status = job();
        disk.in_background_ = false;
        disk.thread_.PostAt(at, [done, status] { done(status); });
      });
}

void NodeDisk::InBackground(Job job, Done done) {
  jobs_end_ = std::max(jobs_end_, SyncEnd(thread_.thread_clock().time()));
  RunAt(jobs_end_, std::move(job), std::move(done));
}

absl::StatusOr<std::unique_ptr<Storage::File>> NodeDisk::Open(const std::string& path, Mode mode) {
  // The server syncs the directory.
  if (mode != Mode::kRead) WaitForSync(path);
  absl::StatusOr<std::unique_ptr<File>> file = files_.Open(path, mode);
  if (!file.ok()) return file;
  return std::make_unique<TimedFile>(this, path, *std::move(file));
}

absl::Status NodeDisk::WriteAtomically(const std::string& path, std::string_view text) {
  WaitForSync(path);
  return files_.WriteAtomically(path, text);
}

absl::Status NodeDisk::Link(const std::string& from, const std::string& to) {
  WaitForSync(to);
  return files_.Link(from, to);
}

absl::Status NodeDisk::Rename(const std::string& from, const std::string& to) {
  WaitForSync(to);
  return files_.Rename(from, to);
}

absl::Status NodeDisk::RemoveDurably(const std::string& path) {
  if (!files_.SizeOf(path)) return absl::NotFoundError("No such file or directory");
  WaitForSync(path);
  files_.Remove(path);
  return files_.SizeOf(path) ? absl::UnavailableError("Input/output error") : absl::OkStatus();
}

std::optional<uint64_t> NodeDisk::FreeBytes(const std::string& /*path*/) const {
  if (!machine_.ideal && machine_.servers->disk_full(machine_.node)) return 0;
  return files_.FreeBytes();
}

absl::StatusOr<std::string> NodeDisk::Read(const std::string& path) const {
  const absl::StatusOr<std::unique_ptr<File>> file = files_.Open(path, Mode::kRead);
  if (!file.ok()) return file.status();
  std::string text(files_.SizeOf(path).value_or(0), '\0');
  const absl::Status read = (*file)->Read(text).status();
  if (!read.ok()) return read;
  return text;
}

std::unique_ptr<server::FileWriter> NodeDisk::BeginFile(server::FileWriter::Options options) {
  return std::make_unique<Writer>(this, std::move(options));
}

std::unique_ptr<Storage::Dump> NodeDisk::BeginDump(const std::string& path,
                                                   const Snapshot::Options& options,
                                                   DataState* data, Done done) {
  return server::BeginBaseFile(path, /*incremental_sync=*/true, options, data, this,
                               &thread_.thread_clock(), std::move(done));
}

}  // namespace gossamer::sim
