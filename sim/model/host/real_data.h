// RealData is the DataPlane of a scenario with a workload. It connects each host's event loop,
// which is the bus thread, with the server's own Member and DataNode (sim/node/node_process.h), in
// both directions. It is the counterpart of the server's BusHost and BusPort. Thread safety: the
// main thread only. Errors: none.
#ifndef GOSSAMER_SIM_MODEL_HOST_REAL_DATA_H_
#define GOSSAMER_SIM_MODEL_HOST_REAL_DATA_H_

#include <cstdint>
#include <deque>
#include <span>
#include <string_view>
#include <vector>

#include "sim/model/host/data_nodes.h"
#include "sim/model/host/data_plane.h"
#include "sim/model/host/host.h"
#include "sim/model/host/node_loop.h"
#include "sim/model/host/process_control.h"
#include "sim/model/host/replication.h"
#include "sim/model/network/network.h"
#include "sim/node/bus_access.h"
#include "sim/node/machines.h"

namespace gossamer::sim {

class RealData final : public DataPlane, private BusAccess, private NodeObserver {
 public:
  // All of them outlive it.
  struct Parts {
    std::span<Host> hosts;
    const Network* network = nullptr;
    NodeLoop* loop = nullptr;
    ProcessControl* processes = nullptr;
    DataNodes* data = nullptr;
  };

  RealData(const RunContext& run, const Parts& parts);

  // Starts the data nodes of all running hosts, with the replication links that `start` has.
  // `start` must outlive this object.
  void Begin(ReplicationModel* start);
  // Stalls one thread of a running process, or lets it go on.
  void Stall(uint32_t node, NodeThread thread, bool stalled);
  DataNodes& nodes() { return data_; }

  void Prefetch(uint32_t node) const override;
  Instant SilentUntil(uint32_t node) override;
  BlockedInterval LastBlocked(uint32_t node) override;
  std::string WriteRefusal(uint32_t node) override;
  SlotRefusals Refusals(uint32_t node, const SlotSet& own) override;
  void BeginTurn(uint32_t node, Now now, Effects* effects) override;
  bool Defers(uint32_t node, Now now, HostInput* input) override;
  void OnCron(uint32_t /*node*/) override {}
  void OnCommand(uint32_t node) override { process(node).member().NoteCommand(); }
  ClusterOptions OnConfig(uint32_t node, const ClusterOptions& options) override;
  void Execute(uint32_t node, const Effect& effect) override;
  void AfterTurn(uint32_t node) override { data_.EndTurn(node); }
  // Operators reach these nodes over their client ports, and the node itself does this.
  void ForwardToReplicas(uint32_t /*node*/, ClusterCommand /*command*/,
                         RunCommand /*run*/) override {}

  void Settle() override {}
  void ResetConnections(const Between& between) override;
  void Blackhole(uint32_t number, const Between& between) override;
  void EndBlackhole(uint32_t number) override { machines_.streams().EndBlackhole(number); }

  bool BeginShutdown(uint32_t node) override;
  void OnShutdown(uint32_t node) override { data_.Stop(node, /*orderly=*/true); }
  void OnExit(uint32_t node) override;
  void OnPowerLoss(uint32_t node) override { data_.LosePower(node); }
  void OnRestart(uint32_t node, bool with_data) override;
  void SetPaused(uint32_t node, bool paused) override;
  FileSet FilesOf(uint32_t node) override;

 private:
  // What the bus thread of a process keeps.
  struct BusThread {
    std::deque<HostInput> deferred;  // until the data thread confirms a pause
    // For a replica whose primary was gone when the run began: until when their link was up. The
    // data node cannot know what happened before its start.
    Instant linked_until{kLongAgo};
    int stalls = 0;
    int data_stalls = 0;
  };

  const ClusterOptions& options(uint32_t node) const override { return hosts_[node].options; }
  const Rules& rules(uint32_t node) const override { return hosts_[node].rules; }
  bool has_wrong_primaryauth(uint32_t node) const override {
    return hosts_[node].link_down_for.has_value();
  }
  std::map<std::string, std::string> edited_directives(uint32_t node) const override {
    std::map<std::string, std::string> all = hosts_[node].agent_directives;
    all.insert(hosts_[node].edited_directives.begin(), hosts_[node].edited_directives.end());
    return all;
  }
  bool tears_next_write(uint32_t node) const override { return hosts_[node].tears_next_write; }
  CommandReply Command(uint32_t node, const ClusterCommand& command,
                       const std::vector<SlotKeys>& keys) override;
  void OnSyncRequest(uint32_t node, const SyncRequest& request) override;
  void Configure(uint32_t node, const ClusterOptions& options) override;
  void Publish(uint32_t node, const server::ChannelMessage& message) override;
  void ConfirmPause(uint32_t node) override;
  void Exit(uint32_t node, bool orderly) override;

  void AfterCommand(uint32_t node, const Session& session, const Request& request,
                    const gossamer::Command* command, std::string_view reply) override;
  bool ShowsLog(server::LogLevel level) const override;
  void OnLog(uint32_t node, server::LogLevel level, std::string_view line) override;
  void OnDataEvent(uint32_t node, const DataEvent& event) override;

  NodeProcess& process(uint32_t node) { return *machines_.process(node); }
  void TrackEmptied(uint32_t node);

  RunContext run_;
  std::span<Host> hosts_;
  const Network& network_;
  NodeLoop& loop_;
  ProcessControl& processes_;
  DataNodes& data_;
  Machines& machines_;
  std::vector<BusThread> threads_;
  ReplicationModel* model_ = nullptr;  // after the start, it only records who is emptied
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_REAL_DATA_H_
