// Viability says which service a cluster is able to give, judging by the world alone: which nodes
// run, which reach each other, which own slots, and which replicas have their primary's data. What
// nodes suspect, wait for or have promised plays no part.
//
// A node is sound while its process runs and no fault affects it. The group is a largest set of
// sound nodes without a link fault between any two. A slot belongs to the node that claims it with
// the highest epoch, whether or not that node still runs.
//
// It is no observer by itself: its owner passes the calls on. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_VIABILITY_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_VIABILITY_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "core/slots/slot_set.h"
#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

struct Assessment {
  // An owner that is down, or cut off from the whole group, and a replica that can replace it.
  struct Replacement {
    NodeIndex owner;
    NodeIndex replica;
  };

  std::vector<NodeIndex> group;
  std::vector<NodeIndex> owners;  // those in the group
  std::vector<Replacement> replacements;
  // Sound nodes that reach the group's owners, or all but one, and claim only others' slots.
  std::vector<NodeIndex> deposed;
  bool has_majority = false;  // of all owners
  bool complete = false;      // the group owns every slot
  SlotSet unowned;
};

class Viability {
 public:
  // `probe` must outlive it.
  void Begin(const ClusterProbe* probe);
  void OnEvent(Instant at, NodeIndex node, const Event& event);
  void OnIncident(Instant at, const Incident& incident);
  void OnIncidentEnd(Instant at, const Incident& incident);
  void OnProgress(Instant at) { changed_at_ = at; }
  void OnProcess(Instant at, NodeIndex node, ProcessChange change);
  void OnSecond(Instant at);

  // Takes time quadratic in the number of nodes.
  Assessment Assess() const;
  // When a fault last began or ended, an operator acted, or a process came or went.
  Instant changed_at() const { return changed_at_; }
  // The longest node timeout that any node has had.
  Duration timeout() const { return timeout_; }
  // Says whether a fault affects links, or nodes that run.
  bool degraded() const { return !faults_.empty(); }
  bool all_have_leases() const { return all_have_leases_; }
  // Says whether the replica had its primary's data at each of the last few seconds.
  bool IsInSync(NodeIndex replica, Instant now) const;

 private:
  struct KeyOrder {
    bool operator()(NodeKey a, NodeKey b) const { return a.value < b.value; }
  };
  struct Claim {
    NodeIndex node;
    ShardId shard;
    Epoch epoch;
    SlotSet slots;
  };
  struct Copy {
    NodeKey primary;
    Instant first;
    Instant last;  // when it was seen in sync
  };
  struct Vote {
    ShardId shard;
    Epoch epoch;
    Instant at;
  };

  void NoteClaim(NodeIndex node);
  void NoteCopy(Instant at, NodeIndex node);
  // Returns the keys of the claims that have the highest epoch for some slot.
  std::vector<NodeKey> Owners(SlotSet* owned) const;
  bool Runs(NodeKey owner) const;
  bool IsSound(NodeIndex node) const;
  // `reconnects`: silent connections are soon replaced, so that a blackhole does not count.
  bool IsLinked(NodeIndex a, NodeIndex b, bool reconnects) const;
  bool CanTalk(NodeIndex a, NodeIndex b) const;
  std::vector<NodeIndex> LargestGroup(const std::vector<NodeKey>& owners) const;
  bool IsLost(NodeKey owner, const std::vector<NodeIndex>& group) const;
  bool IsContested(NodeKey owner, const std::vector<NodeIndex>& group) const;
  bool CanReplace(NodeIndex replica, NodeKey owner, const std::vector<NodeIndex>& voters) const;

  const ClusterProbe* probe_ = nullptr;
  std::vector<const Incident*> faults_;        // in force, other than stopped processes
  std::map<NodeKey, Claim, KeyOrder> claims_;  // the last one of each node ID
  std::map<NodeIndex, Copy> copies_;
  std::map<NodeIndex, Vote> votes_;  // by candidate, while the result may be unknown to the voter
  Instant changed_at_;
  Duration timeout_;
  size_t most_owners_ = 0;  // a node may not have learned that one has given all its slots away
  bool claims_changed_ = false;
  bool all_have_leases_ = true;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_VIABILITY_H_
