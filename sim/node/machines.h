// Machines hold the data plane of a simulated cluster: each node's files and its running process,
// and the byte streams between them. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_MACHINES_H_
#define GOSSAMER_SIM_NODE_MACHINES_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/base/enum_names.h"
#include "core/base/rng.h"
#include "sim/engine/event_queue.h"
#include "sim/node/byte_streams.h"
#include "sim/node/node_process.h"
#include "sim/node/scheduler.h"
#include "sim/node/servers.h"
#include "sim/node/simulated_storage.h"

namespace gossamer::sim {

class Machines {
 public:
  struct Options {
    uint64_t seed = 0;
    uint8_t event_kind = 0;    // of the events that Handle takes
    Duration replica_lag;      // see NodeClients
    bool ideal_disks = false;  // they take no time and are never full
  };

  // The pointers outlive it.
  Machines(const Options& options, const Servers* servers, EventQueue* queue);
  ~Machines();
  Machines(const Machines&) = delete;
  Machines& operator=(const Machines&) = delete;

  // These two are to be called before the first Start. Their arguments outlive all processes.
  void Connect(BusAccess* bus) { context_.bus = bus; }
  void Observe(NodeObserver* observer) { context_.observers.push_back(observer); }

  size_t size() const { return processes_.size(); }
  const Servers& servers() const { return *context_.servers; }
  BusAccess* bus() const { return context_.bus; }
  Scheduler& scheduler() { return scheduler_; }
  ByteStreams& streams() { return streams_; }
  // Returns null while no process runs.
  NodeProcess* process(uint32_t node) const { return processes_[node].get(); }
  const SimulatedStorage& files(uint32_t node) const { return *files_[node]; }
  // Returns the rare paths that any process has taken so far.
  std::bitset<kCount<RarePath>> rare_paths() const;

  // Starts a process, with the files of the last one or on an empty disk, and with `changes` in
  // either case. REQUIRES: none runs.
  void Start(uint32_t node, server::ServerConfig config, bool with_disk,
             const FileChanges& changes = {});
  // Ends the process, if one runs. `orderly`: its shutdown has got as far as Process::Exit.
  void Stop(uint32_t node, bool orderly);
  // REQUIRES: no process runs, for both.
  void LosePower(uint32_t node);
  void DeleteFile(uint32_t node, const std::string& path) { files_[node]->Remove(path); }
  // Ends all processes and notifies no observer. To be called before an observer is destroyed.
  void StopAll();
  // To be called every second.
  void WriteBack();

  // Loads the files of a node without a process, as a start would, and shows the data to `read`.
  // That can change the files, so it is for the end of a run.
  void ReadFiles(uint32_t node, server::ServerConfig config,
                 absl::FunctionRef<void(const DataState&)> read);

 private:
  std::unique_ptr<SimulatedStorage> NewFiles(uint32_t node);
  void ChangeFiles(uint32_t node, const StorageOptions& options, const FileChanges& changes);

  Rng rng_;
  Scheduler scheduler_;
  ByteStreams streams_;
  ProcessContext context_;
  std::vector<std::unique_ptr<SimulatedStorage>> files_;
  std::vector<std::unique_ptr<NodeProcess>> processes_;
  std::bitset<kCount<RarePath>> ended_rare_paths_;  // of the processes that have ended
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_MACHINES_H_
