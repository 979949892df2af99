// These functions do to nodes what a scenario's timeline says, in the same way on a simulated
// cluster and on a real one.
//
// Draws come from the item's own stream, so that a seed hits the same nodes on both as long as
// their roles are the same. What cannot be done is recorded as a refusal ("node 3: is not running")
// and changes nothing else. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_NODE_ACTIONS_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_NODE_ACTIONS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "sim/model/timeline/cluster_access.h"
#include "sim/model/timeline/joining.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

using RefusalTexts = std::vector<std::string>;

// Records `why` as a refusal for the node, unless it is empty. Returns true if it is empty, which
// means success.
bool NoteRefusal(NodeIndex node, const std::string& why, RefusalTexts* refusals);

// Returns the nodes that a fault hits: its target's, without those that cannot suffer it.
// REQUIRES: a fault of nodes, not of links.
std::vector<NodeIndex> ChooseVictims(const TimelineItem& item, ClusterAccess* cluster, Rng* rng,
                                     RefusalTexts* refusals);

// The nodes that an action applies to and, for actions on pairs, their counterparts.
struct ActionPlan {
  std::vector<NodeIndex> nodes;
  std::vector<NodeIndex> others;
};
ActionPlan PlanAction(const TimelineItem& item, ClusterAccess* cluster, Rng* rng,
                      RefusalTexts* refusals);

// Returns the arguments of a `command`, with the ID of the node that `to` names.
std::vector<std::string> CommandOf(const TimelineItem& item, const std::vector<NodeIndex>& others,
                                   const ClusterAccess& cluster);

// Carries out an action at once. REQUIRES: it is no rolling restart, and no scaling.
void Act(const TimelineItem& item, const ActionPlan& plan, ClusterAccess* cluster,
         RefusalTexts* refusals);

// Sends CLUSTER FORGET for `id` to every running node but `gone`, which had that ID.
void ForgetEverywhere(NodeIndex gone, const std::string& id, ClusterAccess* cluster,
                      RefusalTexts* refusals);

// A RestartSequence is a rolling restart. For each node in turn it fails over to a replica, stops
// and restarts the process, and continues once the node reports the cluster state as ok. A node
// that returns without its disk joins its shard as a replica, and its old ID is forgotten.
class RestartSequence {
 public:
  RestartSequence(std::vector<NodeIndex> nodes, Instant now)
      : nodes_(std::move(nodes)), since_(now) {}
  // The same with the order and the options of a timeline item.
  RestartSequence(const TimelineItem& item, std::vector<NodeIndex> nodes,
                  const ClusterAccess& cluster);

  // Does what is due. Returns when to come back, or nothing at the end.
  std::optional<Duration> Continue(ClusterAccess* cluster, RefusalTexts* refusals);

 private:
  enum class Phase : uint8_t { kFailover, kSave, kDown, kJoin, kUp };

  bool MayGoDown(NodeIndex node, ClusterAccess* cluster, RefusalTexts* refusals);
  // Returns true when the node has saved its data, or was killed because that took too long.
  bool HasSaved(NodeIndex node, ClusterAccess* cluster, RefusalTexts* refusals);
  // Returns true when the node has joined, or never will.
  bool Rejoin(NodeIndex node, ClusterAccess* cluster, RefusalTexts* refusals);
  void Enter(Phase phase, Instant now);

  std::vector<NodeIndex> nodes_;
  PodSpec pod_;
  bool with_disk_ = true;
  size_t at_ = 0;
  Phase phase_ = Phase::kFailover;
  bool asked_ = false;  // a replica was asked to take over
  Instant since_;       // the beginning of the phase
  std::string old_id_;  // of the node that is away
  std::optional<Joining> joining_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_NODE_ACTIONS_H_
