// Reach knows which nodes are live and reachable, and since when.
//
// A node is reachable while the partitions in force leave it a way to more than half of the live
// voting primaries, itself included; it is cut off otherwise. A cut between two nodes that reach
// all others cuts nobody off. Reach looks when a partition begins or ends; a link that is cut one
// way counts as cut. Faults that only slow a node or its links down leave it reachable: whoever
// declares it dead is wrong, unless the node is too slow to answer at all. A node of a synchronous
// shard needs a majority of its committee instead, on the client port. It is no observer by itself:
// whoever owns one passes the calls on. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_REACH_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_REACH_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/model/common/observer.h"
#include "sim/model/network/link_faults.h"

namespace gossamer::sim {

class Reach {
 public:
  // `probe` must outlive it. `voters_only`: also in synchronous shards.
  void Begin(const ClusterProbe* probe, bool voters_only = false);
  // The same, but a member of a synchronous shard must reach both its committee and the voters.
  // Losing either is a valid reason for a FAIL.
  void BeginForFailureDetection(const ClusterProbe* probe);
  // Returns the nodes that the incident cuts off and that were not cut off before, rising. There
  // are none unless it is a partition.
  std::vector<NodeIndex> OnIncident(Instant at, const Incident& incident);
  void OnIncidentEnd(Instant at, const Incident& incident);
  void OnRestart(Instant at, NodeIndex node);
  // Looks whether nodes that are cut off have a majority again because the voters have changed.
  void LookAtVoters(Instant at);

  // Says whether the node is live, reachable and not blocked, and was at every moment of the last
  // `length` (or since the start).
  bool SoundFor(NodeIndex node, Instant now, Duration length) const {
    return node.value < since_.size() && probe_->live(node) && !cut_off_[node.value] &&
           (since_[node.value].us == 0 || now - since_[node.value] >= length) &&
           now - probe_->last_blocked(node).until >= length && !IsSilenced(node, now);
  }
  bool cut_off(NodeIndex node) const { return cut_off_[node.value]; }
  bool any_cut() const { return !in_force_.empty(); }
  // Says whether no partition in force cuts the way between the two.
  bool Connected(uint32_t a, uint32_t b) const;
  // The same, but ignores partitions of only the cluster bus.
  bool ReachesClientPort(uint32_t a, uint32_t b) const;

 private:
  struct Cut {
    uint32_t number = 0;
    std::shared_ptr<const LinkFault> fault;
  };

  // Says whether a stall holds one of the node's threads, or it is slowed down and still at work.
  bool IsSilenced(NodeIndex node, Instant now) const {
    return stalls_[node.value] > 0 ||
           (slowdowns_[node.value] > 0 && probe_->busy_until(node) > now);
  }
  // Adds `change` to the counts of the victims of a stall or a slowdown.
  void CountSilencing(const Incident& incident, int change);
  std::vector<uint32_t> LiveVoters() const;
  bool ReachesMost(uint32_t node) const;
  bool ReachesVoters(uint32_t node) const;

  void LookAtCuts();

  const ClusterProbe* probe_ = nullptr;
  bool voters_only_ = false;
  bool needs_voters_ = false;
  std::vector<bool> cut_off_;   // by node
  std::vector<Instant> since_;  // by node: when it last returned; zero: it was never away
  std::vector<int> stalls_;     // by node: faults in force
  std::vector<int> slowdowns_;
  std::vector<Cut> in_force_;
  std::vector<uint32_t> voters_;  // when it last looked
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_REACH_H_
