// DataNodes are the data planes of all simulated nodes, as the rest of the simulator and its users
// see them.
//
// Each is the DataNode that ships in gossamer-server (core/node/README.md), on a simulated machine
// (sim/node). This class starts them with the workload's configuration, passes requests and orders
// on, and has their writes audited. It makes no decision of a server. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_HOST_DATA_NODES_H_
#define GOSSAMER_SIM_MODEL_HOST_DATA_NODES_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/cluster/cluster_node.h"
#include "sim/clients/client_map.h"
#include "sim/clients/data_request.h"
#include "sim/clients/key_values.h"
#include "sim/clients/write_history.h"
#include "sim/engine/event_queue.h"
#include "sim/node/servers.h"
#include "sim/scenario/types/file_damage.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class Machines;
class Operators;
class WriteAudit;

class DataNodes {
 public:
  // Is called when an answer reaches the client.
  using Answered = std::function<void(uint32_t node, const DataRequest&, const DataReply&)>;
  using OnError = std::function<void(uint32_t node, const std::string& error)>;

  // All pointers outlive it. What a primary sends to replicas stays in its process for `lag`.
  DataNodes(const WorkloadSpec& spec, Duration lag, uint64_t seed, const Servers* servers,
            EventQueue* queue, WriteHistory* history);
  ~DataNodes();
  void Connect(Answered answered) { answered_ = std::move(answered); }

  // ---- Processes ----

  // A process runs from now on, with what its disk has or without.
  void Start(uint32_t node, bool with_disk, const FileChanges& changes = {});
  // The process has ended. `orderly`: it saves first, as at the end of a shutdown.
  void Stop(uint32_t node, bool orderly);
  // The machine went down, after its process.
  void LosePower(uint32_t node);
  // Returns all files but nodes.conf.
  FileSet FilesOf(uint32_t node) const;
  // The process goes on after it was paused.
  void Resume(uint32_t node);

  // ---- The cluster member ----

  // Passes on an effect of the node's member; EndTurn sends what they ask to the data thread.
  void Execute(uint32_t node, const Effect& effect);
  void EndTurn(uint32_t node);
  // Replaces *facts with what the data node has published, if a process runs.
  void Describe(uint32_t node, DataFacts* facts) const;

  // Each of these is a turn with one effect (core/cluster/state/effects.h).
  void Replicate(uint32_t node, bool follows);
  void Promote(uint32_t node);
  void PauseWrites(uint32_t node, Instant until);
  void DropSlots(uint32_t node, const SlotSet& slots);
  void Flush(uint32_t node);

  // ---- Replication ----

  // Says whether `replica` can go on where it is, without a full sync from `primary`.
  bool CanContinue(uint32_t replica, uint32_t primary) const;
  // Has `replica` connect again. REQUIRES: its member takes `primary` for its primary.
  void Synchronise(uint32_t replica, uint32_t primary);
  // The same, and the sync is over when this returns, as in a cluster that has run for long.
  void BeginInSync(uint32_t replica, uint32_t primary);

  // Returns what a primary lacks if synchronous replication makes it refuse all commands on keys,
  // and nothing otherwise.
  std::string SyncObstacle(uint32_t node) const;
  // Returns the IDs of the nodes of which this one needs a majority to serve: its shard's
  // committee, or itself if it has the only copy. Without synchronous replication there are none.
  std::vector<std::string> SyncQuorum(uint32_t node) const;
  // Says whether the data of a replica keep it from being elected.
  bool LacksWrites(uint32_t node) const;

  // ---- Clients ----

  // Sends a request of a client that runs on `machine`, which is a node or kNoServer.
  void Send(uint32_t client, uint32_t machine, uint32_t node, const DataRequest& request);
  // The same for a client on the node's own machine.
  void Take(uint32_t node, const DataRequest& request);
  // Sends an operator's command over a connection of its own. An error reply goes to `on_error`, as
  // does the loss of the connection. REQUIRES: there is an argument.
  void SendCommand(uint32_t node, const std::vector<std::string>& arguments, OnError on_error);
  // Returns what the node answers to CLUSTER SLOTS, or null when it does not answer.
  std::shared_ptr<const ClientMap> Map(uint32_t node);

  // ---- Slot migration ----

  // Begins to move the slots key by key, as an operator's tool does. Each error goes to `on_error`.
  void MigrateSlots(const std::vector<int64_t>& slots, uint32_t from, uint32_t to,
                    OnError on_error);
  // The same with CLUSTER MIGRATESLOTS, to the node with that ID. REQUIRES: `slots` are rising.
  void MigrateAtomically(const std::vector<int64_t>& slots, uint32_t from, const std::string& to_id,
                         OnError on_error);
  // Begins to MIGRATE the keys of slots that the caller has opened.
  void MoveKeys(const std::vector<int64_t>& slots, uint32_t from, uint32_t to);

  // Carries out an event of workload_kind::kDataTask.
  void Handle(const TimedEvent& event);
  void Second();

  // ---- Surviving data ----

  // Returns the version that a running node has of a key, or 0.
  uint32_t VersionOf(uint32_t node, uint32_t key) const;
  // Returns the versions of all keys that the node has: in its memory while its process runs, and
  // otherwise those that a restart would load from its disk. For the end of a run.
  std::vector<uint32_t> AllVersions(uint32_t node);
  const std::vector<DataLoss>& losses() const;
  uint32_t GroupOf(uint32_t node) const;

  Machines& machines();
  WriteAudit& audit();
  Operators& operators();

 private:
  struct Impl;

  Answered answered_;
  std::unique_ptr<Impl> impl_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_DATA_NODES_H_
