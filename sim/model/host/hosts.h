// Hosts: the machines and processes on which the cluster's members run.
//
// A host drives one ClusterNode as a server's event loop does: an input, the end of the turn, the
// effects in order. This class turns what the network delivers into inputs, and delegates the rest:
//
//   ProcessControl  starts, pauses and ends processes
//   NodeLoop        queues inputs and runs turns, at the prices of TurnCosts
//   BulkRefusals    delivers the refusals of dead peers without events
//   EffectExecutor  routes each effect of a turn
//   ConfStore       saves nodes.conf, and holds the messages that wait for a save
//   DataPlane       replication and keys: ModelledData, RealData with a workload, or Guests
//
// Each calls only those below it. Thread safety: none, but see "Lanes". Errors: none; what a dead,
// paused or busy node cannot do yet waits or is lost.
#ifndef GOSSAMER_SIM_MODEL_HOST_HOSTS_H_
#define GOSSAMER_SIM_MODEL_HOST_HOSTS_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/cluster/cluster_node.h"
#include "sim/engine/delay_histogram.h"
#include "sim/engine/event_queue.h"
#include "sim/model/cpu/cpu.h"
#include "sim/model/host/bulk_refusals.h"
#include "sim/model/host/conf_store.h"
#include "sim/model/host/data_nodes.h"
#include "sim/model/host/data_plane.h"
#include "sim/model/host/effect_executor.h"
#include "sim/model/host/host.h"
#include "sim/model/host/host_registry.h"
#include "sim/model/host/modelled_data.h"
#include "sim/model/host/node_loop.h"
#include "sim/model/host/process_control.h"
#include "sim/model/host/replication.h"
#include "sim/model/network/network.h"

namespace gossamer::sim {

class Guests;
class Operators;
class RealData;

class Hosts : public NetworkSink {
 public:
  Hosts(const RunContext& run, size_t nodes, CpuModel* cpu, ReplicationModel* replication);
  ~Hosts() override;
  Hosts(const Hosts&) = delete;
  Hosts& operator=(const Hosts&) = delete;
  // To be called once, before anything runs.
  void Connect(Network* network);
  // Lets nodes retry dead peers in bulk. To be called before Connect. REQUIRES: no data nodes.
  void EnableBulkConnects() { shared_->bulk_connects = true; }
  // Runs these data nodes in place of ReplicationModel, which gives them their first links. To be
  // called when the hosts have started, before anything else runs.
  void Connect(DataNodes* data);
  // Has the hosts run real programs. To be called before any has started.
  void ConnectGuests(Guests* guests);

  // To be called when the observers have begun to watch.
  void FindLinkWatchers();

  uint64_t seed() const { return run_.seed; }
  size_t size() const { return hosts_.size(); }
  Host& host(uint32_t node) { return hosts_[node]; }
  const Host& host(uint32_t node) const { return hosts_[node]; }
  Now NowOf(uint32_t node) const { return hosts_[node].ClocksAt(now()); }
  bool running(uint32_t node) const { return hosts_[node].node != nullptr; }
  bool live(uint32_t node) const { return shared_->registry.live(node); }
  const QueueDelay& queue_delay() const { return loop_.queue_delay(); }
  // The node whose current name is `key`, or kNobody.
  uint32_t IndexOf(NodeKey key) const { return shared_->registry.IndexOf(key); }

  // ---- Processes ----

  // Starts a process from `conf`, or blank without. `quiet`: effects of the start are dropped; the
  // caller sets the state.
  void Boot(uint32_t node, const std::optional<NodesConf>& conf, bool quiet) {
    processes_.Boot(node, conf, quiet);
  }
  // The caller has set the node's state: takes over its deadline, and its epochs as durable.
  void Adopt(uint32_t node) { processes_.Adopt(node); }
  // The mirror of a guest may have another name now.
  void UpdateName(uint32_t node) {
    shared_->registry.SetName(node, hosts_[node].node->state().myself);
  }
  void Kill(uint32_t node) { processes_.Kill(node); }
  void LoseHost(uint32_t node) { processes_.LoseHost(node); }
  // Stops the process until every fault that paused it is over; `by` tells them apart.
  void Pause(uint32_t node, uint32_t by) { processes_.Pause(node, by); }
  void Resume(uint32_t node, uint32_t by) { processes_.Resume(node, by); }
  // An orderly end: everything is saved first. A node with keys waits for its replicas, and is
  // killed if it cannot save.
  void Shutdown(uint32_t node) { processes_.Shutdown(node); }
  // The same, but replicas get the rest of the stream first. With `failover` one of them is told to
  // take over when the process ends. If it `saves` modelled data, the process only stands still,
  // and the caller ends it with FinishSaving. A process that waits for its successor stays live,
  // and the caller ends it with Exit. REQUIRES: the node is live.
  void BeginShutdown(uint32_t node, bool failover, bool saves);
  void FinishSaving(uint32_t node);
  void Exit(uint32_t node) { processes_.Exit(node); }
  // False when the disk cannot be read. REQUIRES: not running.
  bool Restart(uint32_t node, bool with_disk) { return processes_.Restart(node, with_disk); }

  // ---- What operators do ----

  CommandReply Command(uint32_t node, std::vector<std::string> words);
  void Configure(uint32_t node, const ClusterOptions& options);
  // No fsync ends before `until`, nor before an earlier call's.
  void StallDisk(uint32_t node, Instant until) { conf_.Stall(node, until); }
  // The wall clock jumps by `offset`, and gains `drift` more in each second from now on.
  void SkewClock(uint32_t node, Duration offset, Duration drift) {
    hosts_[node].SkewClock(now(), offset, drift);
  }
  // The monotonic clock gains `drift` more in each second from now on. REQUIRES: a workload.
  void DriftMonotonicClock(uint32_t node, Duration drift);

  // Stalls one thread of a process, or lets it go on. Does nothing without data nodes.
  void Stall(uint32_t node, NodeThread thread, bool stalled);

  // Returns null without a workload.
  DataNodes* data_nodes();
  // Returns null unless the hosts run real programs.
  Guests* guests() { return guests_; }
  // Returns null unless the nodes have client ports, as data nodes and guests do.
  Operators* operators();
  // See DataNodes::MoveKeys.
  void MoveKeys(const std::vector<int64_t>& slots, uint32_t from, uint32_t to) {
    if (DataNodes* data = data_nodes()) data->MoveKeys(slots, from, to);
  }
  DataPlane& data_plane() { return *data_; }
  const DataPlane& data_plane() const { return *data_; }

  // Links are about to change.
  void NoteLinksChange() { data_->Settle(); }
  // The node's modelled data side looks for `primary`.
  void StartFollowing(uint32_t node, NodeKey primary, bool full_sync) {
    modelled_.StartFollowing(node, primary, full_sync);
  }
  // The timeline begins: what inputs waited from now on is counted apart.
  void NoteDisturbed() { loop_.queue_delay().disturbed = true; }

  // Brings the nodes' links up to date. To be called before the world looks at them or acts.
  void DeliverRefusals() { bulk_.DeliverAll(); }
  // The number of events so far that only served observers, and do not count as events of the run.
  uint64_t observer_events() const { return observer_events_; }

  // Carries out an event of one of the hosts' kinds.
  void Handle(const TimedEvent& event);

  // ---- Lanes ----

  // Makes a view of `whole` for a lane's thread (windows.h). It may handle events that are local.
  Hosts(const Hosts& whole, const RunContext& run, HostLane* lane);
  // Says whether the event touches nothing but its node's shard, up to the effects of its turn.
  // REQUIRES: the table of names is at rest.
  bool IsLocal(const TimedEvent& event) const { return loop_.IsLocal(event); }
  // Moves a view's counts here, which belong to the time since the last fault or action.
  void Absorb(Hosts* view);
  const ReplicationModel& replication() const { return modelled_.replication(); }

  // ---- NetworkSink ----

  void OnMessage(uint32_t node, LinkId link, uint32_t from, MessageRef message) override;
  void OnCorrupted(uint32_t node, uint32_t from, const Message& message) override;
  void OnBadFrame(uint32_t node, LinkId link, FrameError error) override;
  void OnLinkUp(uint32_t node, LinkId link, uint32_t peer) override;
  void OnLinkDown(uint32_t node, LinkId link, LinkError error) override;
  void OnRefused(uint32_t node, std::span<const LinkId> links) override;
  void OnQueue(uint32_t node, LinkId link, uint64_t bytes) override;
  bool CanAccept(uint32_t node) override;

 private:
  void HandOver(uint32_t node);

  // The kernel's queue of connections to accept.
  static constexpr uint32_t kAcceptBacklog = 511;

  // What the views of lanes share with the whole.
  struct Shared {
    Shared(size_t nodes, CpuModel* cpu_model) : registry(nodes), cpu(cpu_model) {}
    HostRegistry registry;
    CpuModel* cpu;
    std::vector<Observer*> link_watchers;
    bool bulk_connects = false;
  };

  Instant now() const { return run_.queue->now(); }

  RunContext run_;
  std::shared_ptr<Shared> shared_;
  HostLane* lane_ = nullptr;  // of a view
  ModelledData modelled_;
  std::unique_ptr<RealData> real_;
  Guests* guests_ = nullptr;
  DataPlane* data_ = &modelled_;
  const Network* network_ = nullptr;
  std::span<Host> hosts_ = shared_->registry.hosts();
  ConfStore conf_{run_, hosts_};
  EffectExecutor executor_{run_, &shared_->link_watchers, &conf_, data_};
  BulkRefusals bulk_{run_, &shared_->registry, shared_->cpu, &shared_->link_watchers};
  NodeLoop loop_{run_,
                 {&shared_->registry, shared_->cpu, &conf_, data_, &executor_, &bulk_, lane_}};
  ProcessControl processes_{run_, &shared_->registry, shared_->cpu, &conf_, data_, &loop_};
  uint64_t observer_events_ = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_HOSTS_H_
