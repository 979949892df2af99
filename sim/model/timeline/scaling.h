// A Scaling is one add-node, remove-node or rebalance, or a migrate-slots that takes time, as an
// operator's tool carries it out on the simulated hosts.
//
// It joins nodes, moves slots one pair of primaries after the other, and removes nodes; an action
// has one or two of these stages. Thread safety: none. Errors: it gives up at the first one, which
// it records among the incident's refusals.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_SCALING_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_SCALING_H_

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/model/common/observer.h"
#include "sim/model/timeline/host_access.h"
#include "sim/model/timeline/joining.h"
#include "sim/model/timeline/slot_mover.h"
#include "sim/model/timeline/slot_plan.h"

namespace gossamer::sim {

class Scaling {
 public:
  // Begins the incident's action on its victims, and keeps its progress. `others` are the nodes
  // that `to` names. The pointers outlive the run.
  Scaling(const std::vector<NodeIndex>& others, HostAccess* cluster, Incident* incident,
          const WorkloadSpec* workload = nullptr);

  // Does what is due. Returns when to come back, or nothing at the end.
  std::optional<Duration> Continue();

 private:
  void PlanBalance();
  // Returns the primaries that a serving node knows, or nothing if a slot's owner is not among
  // them.
  std::optional<std::vector<SlotHolder>> FindHolders();
  bool Leaves(NodeIndex node) const;
  // Returns a node that leaves, and that some node takes for an owner of slots.
  std::optional<NodeIndex> LeavingOwner() const;

  // Each stage returns when to come back, or nothing when it is over.
  std::optional<Duration> JoinNodes();
  std::optional<Duration> MoveSlots();
  std::optional<Duration> RemoveNodes();
  void ReassignReplicas();

  HostAccess* cluster_;
  Incident* incident_;
  Progress& progress_;
  std::vector<std::pair<NodeIndex, Joining>> joining_;
  std::vector<SlotMove> moves_;
  size_t next_move_ = 0;
  std::optional<SlotMover> mover_;
  std::vector<NodeIndex> leaving_;
  std::vector<NodeIndex> reset_;    // they have left, and still run
  std::optional<Instant> drained_;  // when the last move ended
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_SCALING_H_
