// A ClusterHistory is what a replay of a run needs: the nodes, every change of their states, and
// the faults and actions. HistoryRecorder makes it.
//
// It has one state per node, not one per pair of nodes, so it stays small in a large cluster.
// Thread safety: ClusterHistory is a value; a recorder serves one run on one thread.
#ifndef GOSSAMER_SIM_MEASURE_CLUSTER_HISTORY_H_
#define GOSSAMER_SIM_MEASURE_CLUSTER_HISTORY_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/check/protocol/common/reach.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

struct NodeState {
  enum class Presence : uint8_t { kUp, kDown, kPaused, kCutOff };
  // The worst flag that another node has set on this one. Only nodes that have been up since they
  // set it count, because a node that is cut off suspects all others. It does not improve while
  // this node is down.
  enum class Flag : uint8_t { kNone, kPfail, kFail };
  // A node stays kPromoted until it goes down or becomes a replica.
  enum class Election : uint8_t { kNone, kCandidate, kPromoted };

  bool primary = false;  // in its own view, when it last ran
  Presence presence = Presence::kUp;
  Flag flag = Flag::kNone;
  Election election = Election::kNone;

  friend bool operator==(const NodeState&, const NodeState&) = default;
};

struct ClusterHistory {
  struct Node {
    std::string zone;   // empty: the scenario has no zones
    int64_t shard = 0;  // at the start
    NodeState first;
  };
  struct Change {
    Instant at;
    NodeIndex node;
    NodeState state;
    NodeIndex replaces;  // of a candidate or a promoted node: the old primary, if it is known
  };
  // A fault or an action that was carried out.
  struct Step {
    uint32_t number = 0;  // position in the scenario's timeline
    Instant at;
    std::optional<Instant> undone_at;
    std::vector<NodeIndex> nodes;  // that its target selected
    size_t primaries = 0;          // among them
    std::vector<uint16_t> sides;   // see Incident
  };

  std::vector<Node> nodes;
  std::vector<Change> changes;  // by time
  std::vector<Step> steps;      // by time
  // If it is not zero, only the last change of a node in each period of this length is kept.
  Duration resolution;
};

// Coarsens `history` until it has at most `limit` changes. The last state of each node is kept.
// REQUIRES: `limit` is at least the number of nodes.
void LimitChanges(size_t limit, ClusterHistory* history);

class HistoryRecorder : public Observer {
 public:
  // `reach` must outlive the recorder, and its owner must be notified of everything first.
  explicit HistoryRecorder(const Reach* reach) : reach_(reach) {}

  void OnStart(const World& world) override { Attach(ProbeOf(world)); }
  bool WatchesLinks() const override { return false; }
  void Attach(std::shared_ptr<const ClusterProbe> probe);

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnSecond(Instant at) override { PollAll(at); }

  const ClusterHistory& history() const { return history_; }

 private:
  struct Tracked {
    NodeState state;
    NodeState recorded;
    size_t last_change = SIZE_MAX;  // its position in the history
    NodeIndex replaces;
    NodeKey key;
    std::vector<NodeState::Flag> flagged_by;  // by observer; empty until one flags it
    std::array<uint32_t, 3> observers{};      // by flag
  };

  // Records the node's state if it has changed.
  void Record(Instant at, NodeIndex node);
  void SetFlag(Instant at, NodeIndex observer, NodeIndex subject, NodeState::Flag flag);
  NodeState::Flag FlagOf(NodeIndex observer, NodeIndex subject) const;
  void OnFlagEvent(Instant at, NodeIndex observer, const Event& event);
  void SetPresence(Instant at, NodeIndex node, NodeState::Presence presence);
  // Reads what changes without an event: reachability, and roles and IDs after commands.
  void Poll(Instant at, NodeIndex node);
  void PollAll(Instant at);

  const Reach* reach_;
  std::shared_ptr<const ClusterProbe> probe_;
  std::vector<Tracked> nodes_;
  ClusterHistory history_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_CLUSTER_HISTORY_H_
