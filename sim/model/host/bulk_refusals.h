// BulkRefusals is the host's side of connects in bulk (core/cluster/state/bulk_connects.h).
//
// It draws the same round trip for each connect as the network would, but queues no event for the
// refusal. Nothing can tell that a node has noticed a refusal until the node or the world acts
// again, so each of those first delivers the refusals that are due. The node's links and the sleeps
// of its event loop are then as if each refusal had had its own turn.
//
// If a tap or an observer wants to see refusals, events deliver them on time. The result of the
// run is the same. Peers are not put in bulk where turns take time, packets may be lost, or a round
// trip may last until the next cron.
//
// Thread safety: one thread at a time; each lane has its own. Errors: none.
#ifndef GOSSAMER_SIM_MODEL_HOST_BULK_REFUSALS_H_
#define GOSSAMER_SIM_MODEL_HOST_BULK_REFUSALS_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/model/cpu/cpu.h"
#include "sim/model/host/host.h"
#include "sim/model/host/host_registry.h"
#include "sim/model/network/network.h"

namespace gossamer::sim {

class BulkRefusals {
 public:
  // `link_watchers` are the observers that want EventType::kLinkDown. All arguments outlive this.
  BulkRefusals(const RunContext& run, HostRegistry* registry, const CpuModel* cpu,
               const std::vector<Observer*>* link_watchers)
      : queue_(run.queue),
        registry_(registry),
        hosts_(registry->hosts()),
        cpu_(cpu),
        link_watchers_(link_watchers) {}
  // To be called once, before anything runs. No peer is put in bulk unless `enabled`.
  void Connect(Network* network, bool enabled);

  // The node has handled an ordinary refusal by `peer`. Puts the peer in bulk if it will go on
  // refusing.
  void NoteRefusal(uint32_t node, NodeKey peer);
  // These enclose each Tick of the node.
  void BeforeCron(uint32_t node);
  void AfterCron(uint32_t node);

  // The node's process has ended.
  void Stop(uint32_t node);

  // Lets the node notice the refusals that are due until `until`, which is not after now.
  void Deliver(uint32_t node, Instant until) {
    if (hosts_[node].refusals.next <= until) DeliverDue(node, until);
  }
  // Does the same for all nodes, until now.
  void DeliverAll();
  // Says whether Deliver would notify a tap or an observer, which a lane must not do.
  bool MayNotify(uint32_t node) const { return hosts_[node].refusals.next != kNever && watched(); }

 private:
  bool HasInstantTurns(uint32_t node) const;
  bool watched() const { return network_->has_tap() || !link_watchers_->empty(); }
  void DeliverDue(uint32_t node, Instant until);
  void ShowArrivals(uint32_t node, int64_t last_step);
  void Notify(uint32_t node, PendingRefusals::Entry entry);
  void ScheduleDeliveries(uint32_t node);

  EventQueue* queue_;
  HostRegistry* registry_;
  std::span<Host> hosts_;
  const CpuModel* cpu_;
  const std::vector<Observer*>* link_watchers_;
  Network* network_ = nullptr;
  bool enabled_ = false;
  size_t step_words_ = 0;  // the size of PendingRefusals::steps
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_BULK_REFUSALS_H_
