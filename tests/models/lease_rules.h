// What a node does under the rules of fences. A request and its answer are one action.
#ifndef GOSSAMER_TESTS_MODELS_LEASE_RULES_H_
#define GOSSAMER_TESTS_MODELS_LEASE_RULES_H_

#include <vector>

#include "tests/models/lease_bounds.h"
#include "tests/models/lease_state.h"

namespace gossamer::models {

inline constexpr unsigned kBelowFloor = 1U << kMaxLeaseNodes;

// Nodes are numbered shard by shard, each shard's first primary first. Immutable, so thread-safe.
class LeaseRules {
 public:
  using State = LeaseState;

  explicit LeaseRules(const LeaseBounds& bounds);

  const LeaseBounds& bounds() const { return bounds_; }
  int nodes() const { return static_cast<int>(shard_of_.size()); }
  int shards() const { return static_cast<int>(members_.size()); }
  // The nodes below this number are in shards with replicas.
  int candidates() const { return candidates_; }
  bool JoinsOrLeaves(int node) const {
    return (bounds_.joins || bounds_.leaves) && node == nodes() - 1;
  }
  int ShardOf(int node) const { return shard_of_[node]; }
  const std::vector<int>& MembersOf(int shard) const { return members_[shard]; }

  State Initial() const;
  // The owner of the node's own shard, in its own view.
  ShardOwner OwnerOf(const State& s, int node) const;
  bool IsPrimary(const State& s, int node) const { return OwnerOf(s, node).node == node; }
  bool IsVoter(const State& s, int node) const;
  // The candidates whose fences apply to `primary`, a bit for each, and kBelowFloor.
  unsigned FencesOn(const ClusterView& view, ShardOwner primary) const;

  // A heartbeat of `sender` arrives.
  void Hear(State& s, int node, int sender) const;
  // `node` tells `stale` who owns the slots of the latter's shard.
  void Update(State& s, int node, int stale) const;
  // `primary` asks `grantor` for a lease. Returns whether it is granted.
  bool Ask(State& s, int primary, int grantor) const;
  void RecordGrant(State& s, int primary, int grantor) const;
  bool HasEnoughGrants(const State& s, int primary) const;

  void Stand(State& s, int node, int epoch) const;
  void GiveUp(State& s, int node) const;
  bool MayVote(const State& s, int voter, int candidate) const;
  void Vote(State& s, int voter, int candidate) const;
  void ReceiveVote(State& s, int voter, int candidate) const;
  int VotesForReElection(int voters) const;
  bool HasEnoughVotes(const State& s, int node) const;
  void Promote(State& s, int node) const;

  void Restart(State& s, int node) const;
  bool MayDeleteFences(const State& s, int node, int shard) const;
  void DeleteFences(State& s, int node, int shard) const;

 private:
  bool Has(LeaseSafeguard safeguard) const { return bounds_.Has(safeguard); }
  bool HasSeat(const ClusterView& view, int node) const;
  void LearnOwner(State& s, int node, ShardOwner owner) const;
  void WithdrawFence(State& s, int node, int replica) const;
  void EndWaitEarly(State& s, int node, int replica) const;
  bool Grants(const State& s, int primary, int grantor) const;
  bool MayHaveGranted(const LeaseNode& grantor, int primary) const;
  void BeginWait(State& s, int node) const;
  bool HoldsOldSupport(const LeaseNode& holder, ShardOwner owner) const;

  LeaseBounds bounds_;
  std::vector<int> shard_of_;
  std::vector<std::vector<int>> members_;
  int candidates_ = 0;
};

inline int QuorumOf(int voters) { return voters / 2 + 1; }

}  // namespace gossamer::models

#endif  // GOSSAMER_TESTS_MODELS_LEASE_RULES_H_
