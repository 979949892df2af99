// replication_tree: in every live node's table, following replicaof ends at a node that is no
// replica, after few steps.
//
// A replica of a replica is a passing state: a failover is heard of before the siblings have moved.
// So is a circle, while the claim of who was promoted is under way. But it must not last: no slot
// of that shard would have an owner. So a circle is a breach when it is there for a node timeout,
// in which every node has told its role anew; a claim that would close one for good must be
// recognised as stale, or as the failover that it is. The time in which a fault of links, disks or
// speed keeps nodes apart does not count. Nor does it for a node with the rules of Valkey 8.0 or
// before, which recognise no stale claim, while a member of the circle does not run. SOURCE:
// core/cluster/PROTOCOL.md 10.
//
// The checker looks once a virtual second at the nodes whose table changed a role since, and at the
// end at all. At a table that changed in any other way it looks every kSlowLook seconds, in case no
// event told of it.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_REPLICATION_TREE_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_REPLICATION_TREE_H_

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/common/disturbance.h"

namespace gossamer::sim {

class ReplicationTree : public Checker {
 public:
  // From a replica to a primary there are so many steps at most. Each needs a failover of the same
  // shard that the observer has not heard of in full.
  static constexpr int kMaxDepth = 4;
  static constexpr uint64_t kSlowLook = 16;

  ReplicationTree() : Checker(Invariant::kReplicationTree) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant /*at*/, const Incident& incident) override {
    apart_.OnIncident(incident);
  }
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnSecond(Instant at) override;
  void OnEnd(Instant at) override;

 private:
  void Begin() override;
  void Look(Instant at, NodeIndex node);
  // Returns the way from `replica` to a primary, which is unsound if it ends at a replica.
  static std::vector<NodeKey> ChainOf(const PeerTable& peers, NodeKey replica);
  // Says whether `node` may have an outdated word of a member that cannot take it back now.
  bool AwaitsCorrection(NodeIndex node, const std::vector<NodeKey>& circle) const;
  std::string_view ExemptionOf(Instant at, NodeIndex node, const std::vector<NodeKey>& chain) const;
  void Judge(Instant at, NodeIndex node, const std::vector<NodeKey>& chain);

  uint64_t seconds_ = 0;

  FaultsApart apart_;
  std::vector<uint64_t> version_;      // by node: PeerTable::version at the last look
  std::vector<bool> role_event_;       // by node: a role changed since then
  std::vector<Instant> circle_since_;  // by node; kNever: there is none
  std::vector<bool> told_;             // by node: of what is broken since, so that it is said once
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_REPLICATION_TREE_H_
