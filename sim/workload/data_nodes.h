// DataNodes hold the keys of all simulated nodes, and run what clients ask of them.
//
// It is the server's own data side (core/commands) on the virtual clock: commands, redirections,
// the replication log, dumps and what replicas make of them. A write reaches a replica `lag` after
// it was run, over a link whose state the cluster's model of replication decides; what had not
// arrived when the primary's process ends is lost. Running a command takes no time, but a request
// waits for a process that is busy or stands still. Thread safety: none.
#ifndef GOSSAMER_SIM_WORKLOAD_DATA_NODES_H_
#define GOSSAMER_SIM_WORKLOAD_DATA_NODES_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/rng.h"
#include "core/cluster/cluster_node.h"
#include "core/commands/command_host.h"
#include "core/commands/data_state.h"
#include "core/commands/primary_stream.h"
#include "core/commands/session.h"
#include "core/storage/append_only_file.h"
#include "sim/engine/event_queue.h"
#include "sim/scenario/scenario.h"
#include "sim/workload/client_map.h"
#include "sim/workload/data_request.h"
#include "sim/workload/servers.h"
#include "sim/workload/simulated_storage.h"
#include "sim/workload/write_history.h"

namespace gossamer::sim {

// Returns "key:17".
std::string KeyText(uint32_t key);

// Everything at and after `from` that a node had may be gone, but for what others have.
struct DataLoss {
  uint32_t node = kNoServer;  // kNoServer: any node of the group
  uint32_t group = 0;         // nodes that ever had data of each other
  Instant from;
};

class DataNodes {
 public:
  // Told at the instant at which the answer leaves the node.
  using Answered = std::function<void(uint32_t node, const DataRequest&, const DataReply&)>;

  // All pointers outlive it.
  DataNodes(const WorkloadSpec& spec, Duration lag, uint64_t seed, const Servers* servers,
            EventQueue* queue, WriteHistory* history);
  ~DataNodes();
  void Connect(Answered answered) { answered_ = std::move(answered); }

  // ---- Processes ----

  // A process runs from now on, with what its disk has or without.
  void Start(uint32_t node, bool with_disk);
  // The process ended. `orderly`: it saved its keys first.
  void Stop(uint32_t node, bool orderly);
  // The machine went down, after its process.
  void LosePower(uint32_t node);
  // The process goes on after it stood still.
  void Resume(uint32_t node) { ServeHeld(node); }

  // ---- What the cluster's member asks of the data (core/cluster/state/effects.h) ----

  void Replicate(uint32_t node, bool follows);
  void Promote(uint32_t node);
  // An operator overrules `primary` in favour of a replica that has nothing of its data.
  void GiveUpDataOf(uint32_t primary) { losses_.push_back({kNoServer, primary, {kLongAgo}}); }
  void PauseWrites(uint32_t node, Instant until);
  void DropSlots(uint32_t node, const SlotSet& slots);
  void Flush(uint32_t node);
  // Puts what the data side says of itself into *facts.
  void Describe(uint32_t node, DataFacts* facts) const;

  // ---- Replication ----

  // Says whether `replica` can go on where it is, without a dump of `primary`.
  bool CanContinue(uint32_t replica, uint32_t primary) const;
  // The link is up: the replica gets what it lacks, and then the stream.
  void Synchronise(uint32_t replica, uint32_t primary);
  // Both begin with the same data, as of a cluster that has run for long.
  void BeginInSync(uint32_t replica, uint32_t primary);

  // ---- Clients ----

  void Take(uint32_t node, const DataRequest& request);
  // Returns what the node answers to CLUSTER SLOTS, or null when it does not answer.
  std::shared_ptr<const ClientMap> Map(uint32_t node);

  // ---- Slots on the move ----

  // Gives keys of the slots from one node to another, as MIGRATE does.
  void MoveKeys(const std::vector<int64_t>& slots, uint32_t from, uint32_t to);

  // Carries out an event of kStream, kUnheld, kWaitOver or kDiskJob.
  void Handle(const TimedEvent& event);
  void Second();

  // ---- At the end ----

  // Returns the version that the node has of a key, or 0.
  uint32_t VersionOf(uint32_t node, uint32_t key) const;
  const std::vector<DataLoss>& losses() const { return losses_; }
  uint32_t GroupOf(uint32_t node) const;

 private:
  // Commands of clients need nothing else of the program around them.
  class Host final : public CommandHost {
   public:
    CommandReply RunCluster(const ClusterCommand&, const std::vector<SlotKeys>&) override;
    std::vector<Session*> sessions() override { return {}; }
    void End(Session*) override {}
    void ShowMonitors(std::string_view) override {}
    void Push(Session*, std::string_view) override {}
    void PublishToNodes(bool, std::string_view, std::string_view) override {}
    void BeforeFlush() override {}
    void RunConfig(Call& call) override { Refuse(call); }
    void RunInfo(Call& call) override { Refuse(call); }
    void RunDebug(Call& call) override { Refuse(call); }
    void RunShutdown(Call& call) override { Refuse(call); }
    void RunSave(Call& call) override { Refuse(call); }
    void RunReplication(Call& call) override { Refuse(call); }
    void RunAcl(Call& call) override { Refuse(call); }
    void RunMigrate(Call& call) override { Refuse(call); }

   private:
    static void Refuse(Call& call);
  };

  // A client that waits for replicas, or for the disk.
  struct Waiter {
    DataRequest request;
    int64_t offset = 0;
    Instant until;
    Instant not_before;
  };

  struct Node {
    Node(Host* host, std::string history, uint64_t seed);

    DataState data;
    PrimaryStream stream;
    Session session;  // of every client
    uint64_t routed_version = UINT64_MAX;
    bool routed_ok = false;
    std::shared_ptr<const ClientMap> map;
    uint64_t mapped_version = UINT64_MAX;
    std::vector<DataRequest> held;  // for writes that are paused, or a process that stands still
    Instant serves_held_at = kNever;
    std::vector<Waiter> waiters;
    std::vector<uint32_t> followers;  // in the order of data.followers
    uint32_t source = kNoServer;      // whose data it has
    std::string history;              // in which it follows its source
    int64_t received = 0;             // of its stream
    bool follows = false;             // it is a replica, with or without a link
    Instant complete_until;           // it has all that its source had run before
    Instant saved_at;
    uint64_t saved_changes = 0;
    std::unique_ptr<AppendOnlyFile> aof;  // null unless the workload asks for one
    Instant job_ends_at = kNever;
    // With appendfsync always the requests of one instant share an fsync, for which others wait.
    Instant sync_began;
    Instant sync_ends;
  };

  // What a node's disk has.
  struct Disk {
    std::string dump;
    Instant at = {kLongAgo};                  // it has all that the node had before
    std::unique_ptr<SimulatedStorage> files;  // of the append-only file
    Instant synced_at = {kLongAgo};           // what is left of `at` after a loss of power
  };

  std::string HistoryId();
  // Sets the node's clock, and where it believes that keys belong.
  void Refresh(uint32_t node);
  void Run(uint32_t node, const DataRequest& request);
  DataReply ReplyOf(std::string_view text) const;
  void Hold(uint32_t node, const DataRequest& request, Instant until);
  void Alarm(Instant at, uint32_t node, uint8_t kind);
  void ServeHeld(uint32_t node);
  void AnswerWaiters(uint32_t node);
  void Feed(uint32_t node);
  bool IsCircle(uint32_t replica, uint32_t primary) const;
  void Deliver(uint32_t replica, int64_t end, Instant sent);
  void SendDump(Node* from, Node* to);
  // Synchronises a replica whose source has another history by now. Returns false when it has not.
  bool SyncAnew(uint32_t replica);
  void StreamArrives(const TimedEvent& event);
  void Unfollow(uint32_t replica);
  void RemoveFollower(uint32_t primary, uint32_t replica);
  // Tells the source what the replica has.
  void Acknowledge(uint32_t replica);
  Instant CompleteUntil(uint32_t node) const;
  void Save(uint32_t node);
  void Load(uint32_t node);
  bool SavePointReached(const Node& node) const;
  static StorageOptions StorageOf(WorkloadSpec::Persistence persistence);
  void LoadAppendOnlyFile(uint32_t node);
  // Gives the append-only file its part of a turn.
  void KeepWrites(uint32_t node);
  // Returns when the reply to a write of now may leave.
  Instant SafeAt(uint32_t node);
  void NoteKept(uint32_t node);
  void EndDiskJob(uint32_t node);
  void SecondOfDisk(uint32_t node);
  void Lose(uint32_t node, uint32_t only, Instant from);
  void Join(uint32_t a, uint32_t b);

  const WorkloadSpec& spec_;
  const StorageOptions storage_;
  Duration lag_;
  const Servers& servers_;
  EventQueue& queue_;
  WriteHistory& history_;
  Answered answered_;
  Rng rng_;
  Host host_;
  std::vector<std::unique_ptr<Node>> nodes_;  // null while no process runs
  std::vector<Disk> disks_;
  std::vector<uint32_t> groups_;
  std::vector<DataLoss> losses_;
  Instant keys_moved_at_ = {kLongAgo};
  std::string out_;  // scratch
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_WORKLOAD_DATA_NODES_H_
