// NodeLoop is the event loop of every simulated process: it decides when inputs are handled, runs
// them through the cluster member in turns, charges their cost and keeps the cron timer armed.
//
// With free processors each input is a turn of its own. Otherwise inputs that arrive while the node
// is busy wait and form one turn, whose messages leave at its end.
//
// Thread safety: one thread at a time; each lane has its own and passes it only local events.
// Errors: none; inputs for a dead process are dropped.
#ifndef GOSSAMER_SIM_MODEL_HOST_NODE_LOOP_H_
#define GOSSAMER_SIM_MODEL_HOST_NODE_LOOP_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "core/cluster/cluster_node.h"
#include "sim/engine/delay_histogram.h"
#include "sim/model/cpu/cpu.h"
#include "sim/model/host/bulk_refusals.h"
#include "sim/model/host/conf_store.h"
#include "sim/model/host/data_plane.h"
#include "sim/model/host/effect_executor.h"
#include "sim/model/host/host.h"
#include "sim/model/host/host_registry.h"
#include "sim/model/host/turn_costs.h"
#include "sim/model/network/network.h"

namespace gossamer::sim {

class NodeLoop {
 public:
  // The collaborators of a loop. All of them outlive it.
  struct Parts {
    HostRegistry* registry = nullptr;
    CpuModel* cpu = nullptr;
    ConfStore* conf = nullptr;
    DataPlane* data = nullptr;
    EffectExecutor* executor = nullptr;
    BulkRefusals* bulk = nullptr;
    HostLane* lane = nullptr;  // null on the main thread
  };

  NodeLoop(const RunContext& run, const Parts& parts);
  // To be called once, before anything runs.
  void Connect(const Network* network) { network_ = network; }
  void Connect(DataPlane* data) { data_ = data; }

  // ---- Inputs ----

  // Handles the input now if the process is idle; otherwise queues it.
  void TakeOrWait(uint32_t node, HostInput input) {
    TakeOrWait(node, std::span<HostInput>(&input, 1));
  }
  // Does the same for refused connects, all in one turn.
  void TakeRefusals(uint32_t node, std::span<const LinkId> links);
  // These handle the events kind::kTick, kind::kWake and kind::kRestOfTurn.
  void TickDue(uint32_t node);
  void WakeDue(uint32_t node, uint64_t incarnation);
  void FinishRestOfTurn(uint32_t node);
  // Says whether the event touches only its node's shard, up to the effects of its turn.
  // REQUIRES: the table of names is not being changed.
  bool IsLocal(const TimedEvent& event) const;

  // These bypass the queue of inputs and cost no time. REQUIRES: the process runs.
  using Input = absl::FunctionRef<void(ClusterNode&, Now, Effects*)>;
  void RunTurn(uint32_t node, Input input);
  CommandReply RunCommand(uint32_t node, const ClusterCommand& command,
                          const std::vector<SlotKeys>& keys = {});
  void Configure(uint32_t node, const ClusterOptions& options);

  // ---- Processes ----

  // Carries out the effects with which a member has started.
  void Start(uint32_t node, Effects* effects);
  // Publishes the member's state to the data plane and the registry, and arms its cron.
  void AdoptState(uint32_t node);
  // Sets the timer of the cron, unless it is set for what the member wants.
  void Rearm(uint32_t node);
  // Discards the inputs and timers of a process that has died, and frees its core.
  void Stop(uint32_t node);
  // Frees the core of a process that has been paused.
  void Pause(uint32_t node);
  // Handles what arrived during the pause.
  void Resume(uint32_t node);

  // How long inputs have waited.
  QueueDelay& queue_delay() { return queue_delay_; }
  const QueueDelay& queue_delay() const { return queue_delay_; }

 private:
  Instant now() const { return run_.queue->now(); }

  // Returns when the node can begin a turn.
  Instant ReadyAt(uint32_t node);
  void TakeOrWait(uint32_t node, std::span<HostInput> inputs);
  void Wait(uint32_t node, HostInput input, Instant until);
  // Schedules the only wake event of this process; none for kNever.
  void WakeAt(uint32_t node, Instant at);
  // Does the same for the process that is next in line for a core of the node's machine.
  void WakeFirst(uint32_t node);
  void Wake(uint32_t node);
  void Turn(uint32_t node, HostInput* inputs, size_t count);
  void Apply(uint32_t node, Now at, HostInput* input);
  void ApplyLinkDown(uint32_t node, Now at, LinkId link, LinkError error);
  void Finish(uint32_t node, Effects* effects, Instant leave);
  void FinishAfterTurn(uint32_t node);
  void FinishTurn(uint32_t node, TurnCost cost);
  // Defers the effects from `first` on to the main thread.
  void LeaveRestOfTurn(uint32_t node, size_t first, const TurnCost& cost);

  RunContext run_;
  HostRegistry* registry_;
  std::span<Host> hosts_;
  CpuModel* cpu_;
  TurnCosts costs_;
  ConfStore* conf_;
  DataPlane* data_;
  EffectExecutor* executor_;
  BulkRefusals* bulk_;
  HostLane* lane_;
  const Network* network_ = nullptr;
  Effects effects_;
  std::vector<HostInput> turn_inputs_;
  QueueDelay queue_delay_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_NODE_LOOP_H_
