// ModelledData is the DataPlane without keys: ReplicationModel stands for the data of every node,
// and obeys the member at once.
//
// Thread safety: one thread at a time; each lane has its own, and calls only the functions for the
// member's turns. Errors: none.
#ifndef GOSSAMER_SIM_MODEL_HOST_MODELLED_DATA_H_
#define GOSSAMER_SIM_MODEL_HOST_MODELLED_DATA_H_

#include <cstdint>
#include <span>

#include "sim/model/host/data_plane.h"
#include "sim/model/host/host.h"
#include "sim/model/host/host_registry.h"
#include "sim/model/host/replication.h"
#include "sim/model/network/network.h"

namespace gossamer::sim {

class ModelledData final : public DataPlane {
 public:
  ModelledData(const RunContext& run, HostRegistry* registry, ReplicationModel* replication);
  // Makes a view of `whole` for a lane.
  ModelledData(const ModelledData& whole, const RunContext& run)
      : ModelledData(run, whole.registry_, whole.replication_) {}
  // To be called once, before anything runs.
  void Connect(const Network* network) { network_ = network; }
  ReplicationModel& replication() const { return *replication_; }

  // Makes the node connect to `primary`, or stop replicating if that is invalid.
  void StartFollowing(uint32_t node, NodeKey primary, bool full_sync);
  // Handles an event of kind::kSync.
  void Handle(const TimedEvent& event);

  Instant SilentUntil(uint32_t /*node*/) override { return now(); }
  void BeginTurn(uint32_t node, Now now, Effects* effects) override;
  bool Defers(uint32_t /*node*/, Now /*now*/, HostInput* /*input*/) override { return false; }
  void OnCron(uint32_t node) override;
  void OnCommand(uint32_t /*node*/) override {}
  ClusterOptions OnConfig(uint32_t /*node*/, const ClusterOptions& options) override {
    return options;
  }
  void Execute(uint32_t node, const Effect& effect) override;
  void AfterTurn(uint32_t node) override;
  void ForwardToReplicas(uint32_t node, ClusterCommand command, RunCommand run) override;

  void Settle() override { replication_->Settle(now()); }
  // A modelled replication link follows reachability alone.
  void ResetConnections(const Between& /*between*/) override {}
  void Blackhole(uint32_t /*number*/, const Between& /*between*/) override {}
  void EndBlackhole(uint32_t /*number*/) override {}

  bool BeginShutdown(uint32_t /*node*/) override { return true; }
  void OnShutdown(uint32_t node) override;
  void OnExit(uint32_t node) override;
  void OnPowerLoss(uint32_t /*node*/) override {}
  void OnRestart(uint32_t node, bool with_data) override;
  void SetPaused(uint32_t node, bool paused) override;
  SlotRefusals Refusals(uint32_t node, const SlotSet& own) override;

 private:
  Instant now() const { return run_.queue->now(); }
  bool live(uint32_t node) const { return registry_->live(node); }
  DataFacts FactsOf(uint32_t node);
  // Says whether the replica dials an address that its primary has given up.
  bool HasOldAddress(uint32_t replica, uint32_t source) const;
  bool FollowsBlank(uint32_t replica, uint32_t source) const;
  // Says whether `primary` refuses to synchronize `replica` now, and reports the request to it.
  bool RefusesSync(uint32_t primary, uint32_t replica);
  void ScheduleSync(uint32_t node, Instant at);
  void ReportLostWrites();

  RunContext run_;
  HostRegistry* registry_;
  std::span<Host> hosts_;
  ReplicationModel* replication_;
  const Network* network_ = nullptr;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_MODELLED_DATA_H_
