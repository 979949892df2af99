// A NodeDisk is the Disk of a simulated process. It adds time to the machine's SimulatedStorage: an
// fsync blocks the data thread, or ends later in the background. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_NODE_DISK_H_
#define GOSSAMER_SIM_NODE_NODE_DISK_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/node/environment/disk.h"
#include "core/node/environment/log.h"
#include "sim/node/data_thread.h"
#include "sim/node/scheduler.h"
#include "sim/node/servers.h"
#include "sim/node/simulated_storage.h"

namespace gossamer::sim {

class NodeDisk final : public server::Disk, private server::FileReader {
 public:
  struct Machine {
    uint32_t node = 0;
    SimulatedStorage* files = nullptr;
    const Servers* servers = nullptr;
    Scheduler* scheduler = nullptr;
    bool ideal = false;  // an fsync takes no time
  };

  // All of them outlive it.
  NodeDisk(const Machine& machine, DataThread* thread, server::Log* log)
      : machine_(machine), files_(*machine.files), thread_(*thread), log_(*log) {}

  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path, Mode mode) override;
  std::optional<uint64_t> SizeOf(const std::string& path) const override {
    return files_.SizeOf(path);
  }
  absl::StatusOr<uint64_t> Stat(const std::string& path) override { return files_.Stat(path); }
  std::vector<std::string> List(const std::string& prefix) const override {
    return files_.List(prefix);
  }
  absl::Status MakeDirectory(const std::string& path) override {
    return files_.MakeDirectory(path);
  }
  absl::Status WriteAtomically(const std::string& path, std::string_view text) override;
  absl::Status Link(const std::string& from, const std::string& to) override;
  absl::Status Rename(const std::string& from, const std::string& to) override;
  void Remove(const std::string& path) override { files_.Remove(path); }
  void InBackground(Job job, Done done) override;
  std::function<void()> StartJob(const Job& job, Done done) override {
    return StartSimulatedJob(this, job, std::move(done));
  }
  std::unique_ptr<Dump> BeginDump(const std::string& path, const Snapshot::Options& options,
                                  DataState* data, Done done) override;
  void Notice(std::string_view text) override { log_.Notice(text); }
  void Warning(std::string_view text) override { log_.Warning(text); }
  void Emit(const DataEvent& event) override { log_.Emit(event); }
  void Halt() override { thread_.Halt(); }

  const server::FileReader& reader() const override { return *this; }
  std::unique_ptr<server::FileWriter> BeginFile(server::FileWriter::Options options) override;
  absl::Status RemoveDurably(const std::string& path) override;
  std::optional<uint64_t> FreeBytes(const std::string& path) const override;

  // The file with a name that was last opened through its writer; null before the first.
  const std::shared_ptr<const std::string>& last_opened() const { return last_opened_; }

 private:
  class TimedFile;
  class Writer;

  absl::StatusOr<std::string> Read(const std::string& path) const override;
  // A simulated node has no configuration file that could include others.
  std::vector<std::string> Glob(const std::string& /*pattern*/) const override { return {}; }
  bool IsDirectory(const std::string& /*path*/) const override { return false; }

  // Returns when an fsync ends that begins at `from`.
  Instant SyncEnd(Instant from) const;
  // Blocks the data thread for one fsync, unless a background job asks for it.
  void WaitForSync(const std::string& path);
  // Runs the job at `at`, and `done` in a turn of the data thread after that.
  void RunAt(Instant at, Job job, Done done);

  const Machine machine_;
  SimulatedStorage& files_;
  DataThread& thread_;
  server::Log& log_;
  Instant jobs_end_;
  std::shared_ptr<const std::string> last_opened_;
  bool in_background_ = false;
  // A liveness token: jobs that find it expired belong to a process that has ended.
  const std::shared_ptr<NodeDisk*> self_ = std::make_shared<NodeDisk*>(this);
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_NODE_DISK_H_
