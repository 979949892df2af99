// A SimulatedStorage has the files of one machine in memory, through the lives of its processes.
//
// It keeps the promises of a Storage and no more: an append that fails leaves some of its bytes, a
// sync that fails leaves the rest of the file off the disk for good, and a loss of power cuts each
// file anywhere behind what was synced. It knows no time: its owner says when a job in the
// background ends. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_SIMULATED_STORAGE_H_
#define GOSSAMER_SIM_NODE_SIMULATED_STORAGE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "core/storage/storage.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

// Implements Storage::StartJob without a thread: whoever waits for the job runs it.
std::function<void()> StartSimulatedJob(Storage* storage, const Storage::Job& job,
                                        Storage::Done done);

class SimulatedStorage final : public Storage {
 public:
  enum class Operation : uint8_t { kGrow, kShrink, kSync };
  // Is asked before each change whether it fails. It may call Halt, to end the process right there.
  using Fails = std::function<bool(Operation)>;

  // How often each kind of change has taken effect.
  struct Counts {
    uint64_t replacements = 0;  // a file was made, replaced or removed
    uint64_t appends = 0;
    uint64_t syncs = 0;
    uint64_t truncations = 0;
  };

  SimulatedStorage(uint64_t seed, Fails fails) : rng_(seed, "storage"), fails_(std::move(fails)) {}

  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path, Mode mode) override;
  std::optional<uint64_t> SizeOf(const std::string& path) const override;
  absl::StatusOr<uint64_t> Stat(const std::string& path) override;
  std::vector<std::string> List(const std::string& prefix) const override;
  absl::Status MakeDirectory(const std::string& path) override;
  absl::Status WriteAtomically(const std::string& path, std::string_view text) override;
  absl::Status Link(const std::string& from, const std::string& to) override;
  absl::Status Rename(const std::string& from, const std::string& to) override;
  void Remove(const std::string& path) override;
  void InBackground(Job job, Done done) override;
  std::function<void()> StartJob(const Job& job, Done done) override {
    return StartSimulatedJob(this, job, std::move(done));
  }
  std::unique_ptr<Dump> BeginDump(const std::string& path, const Snapshot::Options& options,
                                  DataState* data, Done done) override;
  void Notice(std::string_view /*text*/) override {}
  void Warning(std::string_view /*text*/) override {}
  // Blocks all file changes until EndProcess.
  void Halt() override { halted_ = true; }

  // Returns a reader of a file without a name. Its bytes may grow.
  std::unique_ptr<File> OpenUnnamed(std::shared_ptr<const std::string> bytes);
  // Returns whether such a file can be written with that size.
  absl::Status TryUnnamed(size_t bytes) { return Try(Operation::kGrow, bytes); }

  // Adds I/O errors at the rates that `rates` returns at each operation. A Copy has none.
  void SetErrorRates(std::function<ErrorRates()> rates) { error_rates_ = std::move(rates); }
  // Makes writes fail that would take all files together beyond that size. A Copy has no limit.
  void SetCapacity(uint64_t bytes) { capacity_bytes_ = bytes; }
  // Returns nothing without a capacity.
  std::optional<uint64_t> FreeBytes() const;

  bool halted() const { return halted_; }
  const Counts& counts() const { return counts_; }
  // Returns a number that changes whenever the file is replaced or removed.
  uint64_t VersionOf(const std::string& path) const;
  using Storage::Copy;
  // Returns the files as a crash would leave them or, with `synced_only`, the worst power loss.
  std::unique_ptr<SimulatedStorage> Copy(bool synced_only) const;
  // Returns what such a copy would have of one file. It is valid until the next change.
  std::string_view BytesOf(const std::string& path, bool synced_only) const;
  // Replaces the files whose paths `selects` accepts by those of `copy`. REQUIRES: no process runs.
  void Restore(const SimulatedStorage& copy,
               const std::function<bool(const std::string&)>& selects);
  std::vector<std::string> PathsWith(std::string_view prefix) const;
  uint64_t power_losses() const { return power_losses_; }
  bool has_jobs() const { return !jobs_.empty(); }
  // Runs the oldest job, if there is one.
  void RunJob();
  // Returns whether a power failure now would lose nothing.
  bool synced() const;
  // Syncs all files, as a kernel does now and then.
  void WriteBack();
  // Drops the jobs of the process.
  void EndProcess();
  // REQUIRES: no process runs.
  void LosePower();

 private:
  class OpenFile;
  class UnnamedFile;
  class SteppedDump;
  struct Content {
    void Sync() {
      if (!stuck) synced_bytes = bytes.size();
    }

    std::string bytes;
    size_t synced_bytes = 0;
    uint64_t version = 0;
    bool stuck = false;  // a sync has failed
  };

  absl::Status Try(Operation operation, size_t added_bytes = 0);
  absl::Status DrawError(uint32_t ErrorRates::* rate_ppm);

  Rng rng_;
  Fails fails_;
  std::function<ErrorRates()> error_rates_;
  std::map<std::string, std::shared_ptr<Content>> files_;  // by path
  std::deque<std::pair<Job, Done>> jobs_;
  Counts counts_;
  uint64_t power_losses_ = 0;
  bool halted_ = false;
  std::optional<uint64_t> capacity_bytes_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_SIMULATED_STORAGE_H_
