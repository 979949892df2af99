// A Survey answers the questions that the rules ask of an observation. Only this folder uses it.
//
// Pointers are null for what does not exist or has not answered. Thread safety: it does not change.
#ifndef GOSSAMER_CORE_RECONCILE_SURVEY_H_
#define GOSSAMER_CORE_RECONCILE_SURVEY_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/reconcile/reconcile.h"

namespace gossamer::reconcile {

inline bool Overlap(SlotSet a, const SlotSet& b) { return !(a &= b).empty(); }
bool HaveSameRecord(const Node& a, const Node& b);
// Returns the first of the replicas with the highest offset.
const Node* MostAdvanced(const std::vector<const Node*>& replicas);

class Survey {
 public:
  // All of them outlive it.
  Survey(const Wanted& wanted, const Observation& observed, const Memory& memory);

  const Wanted& wanted() const { return wanted_; }
  const Observation& observed() const { return observed_; }
  const Memory& memory() const { return memory_; }
  // Returns each node that has answered, once, with the pods first.
  const std::vector<const Node*>& nodes() const { return nodes_; }
  const std::vector<Address>& pods() const { return pods_; }
  // Returns the node whose table defines the cluster.
  const Node* anchor() const { return anchor_; }
  // Returns the nodes that the anchor knows.
  std::vector<const Node*> Members() const;

  const Node* At(const Address& address) const;
  const Node* WithId(const std::string& id) const;
  std::string WhySilent(const Address& address) const;
  const Shard* ShardOf(const std::string& hostname) const;
  bool AllAnswer(const Shard& shard) const;
  // Says whether the node knows no other, but claims slots that a cluster has assigned to another
  // ID. Valkey claims the slots of its keys when it starts without nodes.conf.
  bool IsStray(const Node& node) const;
  // Returns the pod that claims slots and is no stray; of several, the one with the latest epoch.
  const Node* OwnerOf(const Shard& shard) const;
  std::vector<const Node*> ReplicasOf(const std::string& id) const;

  // Returns the host name that any table has for the ID.
  std::string HostnameOf(const std::string& id) const;
  std::optional<Address> NamedAddress(const Entry& entry) const;
  // Returns the node that now answers under the entry's host name with another ID. That is the
  // only evidence of a lost volume.
  const Node* ReplacementOf(const Entry& entry) const;
  // Returns a former ID of one of the shard's pods that still has slots in some table.
  const Entry* LostOwnerOf(const Shard& shard) const;
  SlotSet UnownedSlots() const;
  // Says whether the entry is a pod of a wanted shard, but beyond the wanted number of replicas.
  bool IsSurplus(const Entry& entry) const;
  // Says whether at least half of the seats of the node's committee have lost their volumes.
  bool HasLostCommittee(const Node& node) const;

  // These return an empty string if the node has every write that its shard's mode promises, and
  // if clients would also find it.
  std::string WhyNotInSync(const Node& node) const;
  std::string WhyNoSuccessor(const Node& node) const;
  const Node* BestSuccessor(std::vector<const Node*> replicas) const;

 private:
  const Wanted& wanted_;
  const Observation& observed_;
  const Memory& memory_;
  std::vector<Address> pods_;
  std::vector<const Node*> nodes_;
  std::map<std::string, const Node*> by_id_;
  std::map<std::string, const Shard*> shards_;  // by host name
  std::set<std::string> stateful_sets_;         // the host names without their ordinals
  std::map<std::string, std::string> hostnames_;
  const Node* anchor_ = nullptr;
};

// A rule returns nothing if it has nothing to do or to wait for.
using MaybeStep = std::optional<Step>;

Step Wait(std::string text);
// `loss` says what only an operator may accept.
Step AwaitOperator(const std::string& loss);
Step Send(const Node& node, const std::string& text, Arguments arguments);
Step Meet(const Node& node, const Node& peer);
Step FailOver(const Node& replica, const std::string& option = "");
// Adds an independent step to `all`. Commands take precedence over waiting.
void Combine(MaybeStep step, MaybeStep* all);
// Makes the step begin with these commands, and go on only if they succeed.
void Prepend(const std::vector<Command>& commands, Step* step);
// Makes the step begin with a copy of the Lua libraries, since only replicas inherit them.
void CopyFunctions(const Node& from, const Node& to, Step* step);
Arguments WithRanges(Arguments arguments, const SlotSet& slots);
// Adds CLUSTER CANREMOVE to the step, unless the node lacks the command or does not know the ID.
void CheckRemoval(const Node& node, const std::string& id, Step* step);

// reconcile.cc
MaybeStep HealSelf(const Survey& survey);

// heal.cc. With `admits`, pods join that have never been members.
MaybeStep Heal(const Survey& survey, const Node& node, bool admits);
MaybeStep SpreadNews(const Survey& survey);
// Returns the node that the shard's other pods have to follow.
const Node* LeaderOf(const Survey& survey, const Shard& shard);
// Says whether another node's table has the node's host name, as it has unless that was retired.
bool WasMember(const Survey& survey, const Node& node);
// Makes the two nodes know each other.
MaybeStep JoinCluster(const Node& node, const Node& member);

// lost_shard.cc. REQUIRES for the first: all pods of the shard answer.
Step ReplaceLostOwner(const Survey& survey, const Node& node, const Shard& shard,
                      const Entry& lost);
MaybeStep ResumeShard(const Survey& survey, const Node& node);

// start_and_stop.cc
Step AwaitSuccessor(const Survey& survey);
// Returns a forced failover of a replica of `self`, a primary that cannot load its files.
MaybeStep ReplaceUnloadablePrimary(const Survey& survey);
// Returns nothing once no replica of the restarted `primary` can lose writes to a full sync.
MaybeStep ProtectReplicas(const Survey& survey, const Node& primary);
Step StepDown(const Survey& survey);

// move_slots.cc
MaybeStep SettleSlots(const Survey& survey);
// Finishes one slot that the primary is importing or migrating key by key.
MaybeStep CloseSlotOf(const Survey& survey, const Node& node);
// Drains `leaving` or, without any, evens the shares out. REQUIRES: the slots are settled.
MaybeStep MoveSlots(const Survey& survey, const std::vector<const Node*>& leaving);

// apply.cc, restart.cc and retire.cc
MaybeStep Form(const Survey& survey);
Step Apply(const Survey& survey);
MaybeStep ReplaceBrokenPod(const Survey& survey);
MaybeStep RestartPods(const Survey& survey);
MaybeStep SpreadPrimaries(const Survey& survey);
Step Retire(const Survey& survey);

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_CORE_RECONCILE_SURVEY_H_
