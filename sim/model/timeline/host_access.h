// HostAccess gives a scenario's operators access to the simulated hosts. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_HOST_ACCESS_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_HOST_ACCESS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/host/hosts.h"
#include "sim/model/timeline/cluster_access.h"
#include "sim/model/timeline/damage_queue.h"

namespace gossamer::sim {

// Puts nodes into pods, which start and stop only after HostAccess::Proceed.
class PodHooks {
 public:
  virtual ~PodHooks() = default;

  // The node has its files and its address, and waits to start.
  virtual void OnStart(NodeIndex node, bool with_disk, bool is_new_pod) = 0;
};

class HostAccess : public ClusterAccess {
 public:
  // The pointers must outlive it. `bugs` are planted in all rules with which nodes return.
  HostAccess(const RunContext& run, Hosts* hosts, Network* network, std::vector<NodeInfo>* nodes,
             std::vector<Bug> bugs = {});
  HostAccess(const HostAccess&) = delete;  // view_ points to this object
  HostAccess& operator=(const HostAccess&) = delete;

  Instant now() const override { return run_.queue->now(); }
  const SelectView& view() const override { return view_; }
  NodeContact ContactOf(NodeIndex node) const override;
  bool Answers(NodeIndex node) override { return hosts_->live(node.value); }
  bool IsServing(NodeIndex node) override;
  bool SeesClusterOk(NodeIndex node) override;
  bool HasSynced(NodeIndex node) override;
  bool IsBusyWithData(NodeIndex node) override {
    const Work::Kind kind = work_[node.value].kind;
    return kind != Work::kNone && kind != Work::kAwaitingWrite;
  }
  std::optional<NodeIndex> LiveReplicaOf(NodeIndex primary) override;
  std::string Command(NodeIndex node, std::vector<std::string> words) override;
  std::string Replicate(NodeIndex node, NodeIndex primary) override;
  bool MigrateSlots(const std::vector<int64_t>& slots, NodeIndex from, NodeIndex to,
                    std::vector<std::string>* refusals) override;
  void MigrateAtomically(const std::vector<int64_t>& slots, NodeIndex from, NodeIndex to,
                         std::vector<std::string>* refusals) override;
  void SendCommand(NodeIndex node, const std::vector<std::string>& arguments,
                   std::vector<std::string>* refusals) override;
  void MoveKeys(const std::vector<int64_t>& slots, NodeIndex from, NodeIndex to) override {
    hosts_->MoveKeys(slots, from.value, to.value);
  }
  std::vector<std::string> Configure(NodeIndex node,
                                     const std::map<std::string, std::string>& options) override;
  std::string ShutDown(NodeIndex node) override;
  std::string Restart(NodeIndex node, bool with_disk) override;
  std::string RestartElsewhere(NodeIndex node) override;
  std::string StopPod(NodeIndex node, const PodSpec& pod) override;
  std::string StartPod(NodeIndex node, bool with_disk, const PodSpec& pod) override;
  // These end the process, and the second its machine too. Only `torn_write` delays that.
  void Kill(NodeIndex node, const PodSpec& pod);
  void LoseHost(NodeIndex node, const PodSpec& pod);
  // Handles an event of kind::kDataFile.
  void FinishWork(const TimedEvent& event);
  // Starts a node that is not present, with an empty disk or what `pod` restores.
  std::string Add(NodeIndex node, const PodSpec& pod = {});
  // These three also work while the node is down. REQUIRES: there is a workload.
  void EditConfig(NodeIndex node, const std::map<std::string, std::string>& directives);
  void CopyDisk(NodeIndex node) { damage_.CopyDisk(node.value); }
  void DamageAtStart(NodeIndex node, const TimelineItem& item, std::vector<std::string>* refusals);
  // Notifies the observers of what is about to happen.
  void Announce(NodeIndex node, Intervention what) const;
  // Ends a node for good, and frees its address.
  void Remove(NodeIndex node);

  // Returns what the node's process knows. REQUIRES: it runs.
  const State& StateOf(NodeIndex node) const { return hosts_->host(node.value).node->state(); }
  const Host& HostOf(NodeIndex node) const { return hosts_->host(node.value); }
  bool Reachable(NodeIndex a, NodeIndex b) const { return network_->Reachable(a.value, b.value); }
  // Says whether the nodes store keys, as they do with a workload.
  bool has_keys() const { return hosts_->operators() != nullptr; }
  // Returns null unless has_keys().
  Operators* operators() const { return hosts_->operators(); }
  const DataSize& data_size() const { return hosts_->replication().data_size(); }

  // The fault that killed a process restarts it, unless something else has done so meanwhile.
  void SetEndedBy(NodeIndex node, uint32_t fault) { ended_by_[node.value] = fault; }
  bool IsEndedBy(NodeIndex node, uint32_t fault) const { return ended_by_[node.value] == fault; }
  bool IsKeptDown(NodeIndex node) const { return ended_by_[node.value] != kNoFault; }

  // `hooks` outlive the run. The functions below are for them.
  void Supervise(NodeIndex node, PodHooks* hooks);
  bool AwaitsStart(NodeIndex node) const { return work_[node.value].kind == Work::kAwaitingStart; }
  bool AwaitsStop(NodeIndex node) const { return work_[node.value].kind == Work::kAwaitingStop; }
  // Lets the node start, with these directives besides its own, or stop. REQUIRES: it awaits that.
  void Proceed(NodeIndex node, std::map<std::string, std::string> directives);
  FileSet FilesOf(NodeIndex node) const;
  // Without `bytes`, it deletes the file. REQUIRES: the node awaits its start.
  void ChangeFile(NodeIndex node, const std::string& path, std::optional<std::string> bytes);

 private:
  static constexpr uint32_t kNoFault = UINT32_MAX;

  // A phase of a shutdown or a start. While a process loads, its member does not exist yet.
  struct Work {
    enum Kind : uint8_t {
      kNone,
      kSignalled,
      kSaving,
      kLoading,
      kHandingOver,
      kAwaitingWrite,
      kAwaitingStart,
      kAwaitingStop,
    };
    Kind kind = kNone;
    uint32_t number = 0;    // tells the event of this work from those of earlier ones
    Duration saving;        // follows kSignalled
    Instant deadline = {};  // of kHandingOver
    // These two are of kAwaitingStart and kAwaitingStop.
    PodSpec pod = {};
    bool with_disk = true;
  };

  void KillNow(NodeIndex node, const PodSpec& pod);
  // Applies the pending damage and that of `pod`. Returns whether the node keeps its disk.
  bool PrepareFiles(NodeIndex node, bool with_disk, const PodSpec& pod);
  void AnnounceDamage(NodeIndex node, const DamagedFiles& files) const;
  bool loads(uint32_t node) const {
    return work_[node].kind == Work::kLoading || work_[node].kind == Work::kAwaitingStart;
  }
  void AwaitAgent(NodeIndex node, Work::Kind what, const PodSpec& pod, bool with_disk);
  std::string Terminate(NodeIndex node, const PodSpec& pod);
  std::string Launch(NodeIndex node, bool with_disk, const PodSpec& pod);
  // Says whether there is a data set to save or to load.
  bool HasData(NodeIndex node, const PodSpec& pod) const {
    return pod.with_data && !hosts_->replication().emptied(node.value);
  }
  void BeginShutdown(NodeIndex node, bool failover, Duration saving);
  // Ends a process that has ordered a failover, once it is replaced or at the deadline.
  void AwaitSuccessor(NodeIndex node, Instant deadline);
  void BeginWork(NodeIndex node, Work::Kind what, Duration length);
  std::string Boot(NodeIndex node, bool with_disk);
  // A node that is to return elsewhere loses its address when its process has ended.
  void PrepareToLeave(NodeIndex node, const PodSpec& pod);
  // Gives the node another address. REQUIRES: its process does not run.
  void Move(NodeIndex node, bool reuse);

  RunContext run_;
  Hosts* hosts_;
  Network* network_;
  std::vector<NodeInfo>* nodes_;
  std::vector<Bug> bugs_;
  SelectView view_;
  std::vector<uint32_t> moves_;     // address changes, by node
  std::vector<uint32_t> ended_by_;  // by node
  std::vector<Work> work_;          // by node
  DamageQueue damage_;
  PodHooks* pod_hooks_ = nullptr;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_HOST_ACCESS_H_
