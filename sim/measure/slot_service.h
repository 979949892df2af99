// SlotService records which slots a client would find served at each moment.
//
// A slot is covered while a live primary owns it in its own view, and half of the live nodes see a
// live primary without FAIL as its owner. FAIL does not count against a synchronous primary that
// still serves.
//
// It has a server while that primary also has no reason of its own to refuse requests: it reaches a
// majority, holds its lease, and is past the delay and the data check after a restart. Its event
// loop is not busy for more than a second either, which is checked at each full second. A
// BlockedInterval counts in full, or from the last change of any slot's service before the full
// second that detects it. A slot also has no server once its owner has answered it with an error
// (World::Refusals) at two full seconds in a row.
//
// It does not matter which node that is: a new primary, one that came back, or another shard's.
// Live nodes run, are not paused, and reach most live voting primaries
// (sim/check/protocol/common/reach.h).
//
// A slot that has a server is refused, and so not served either, while that server answers
// CLUSTERDOWN because it requires full coverage or because the cluster is starting for the first
// time, or accepts no writes (World::WriteRefusal, checked at each full second). These times are
// kept apart, so that they do not hide which shard caused them. A refused slot is read-only if its
// server still answers reads.
//
// Only slots that ever had an owner count. A cluster that starts without any (`start: meet`) is to
// get all of them, and is forming until all are served for the first time.
//
// Shards are those of the start; slots that move to a primary with other slots join its shard.
//
// What nodes believe is looked at when they tell of a change, and at each full second where they do
// not. Changes of one instant count as one. Thread safety: none.
#ifndef GOSSAMER_SIM_MEASURE_SLOT_SERVICE_H_
#define GOSSAMER_SIM_MEASURE_SLOT_SERVICE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/cluster/state/event.h"
#include "core/slots/slot_set.h"
#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/check/protocol/common/reach.h"
#include "sim/measure/common/outage_log.h"
#include "sim/measure/common/slot_counts.h"

namespace gossamer::sim {

class SlotService {
 public:
  // Both must outlive it.
  void Begin(Instant at, const ClusterProbe* probe, const Reach* reach);
  // Takes a core event of `node`.
  void OnEvent(Instant at, NodeIndex node, const Event& event);
  // Is told when somebody came, went, or can or cannot be reached any more.
  void OnNodes(Instant at);
  // Is told when `node` may believe anything now: it was restarted, reset, or told so.
  void OnNode(Instant at, NodeIndex node);
  void OnSecond(Instant at);
  void OnEnd(Instant at);

  // Says whether `node` is live and holds that all of `slots` have a live primary without FAIL.
  bool Sees(NodeIndex node, const SlotSet& slots) const;
  // Counts the shards with counted slots that have no server, as of the last call; it is 1 while
  // the cluster is forming.
  uint32_t shards_out() const;
  // Returns when all slots were served for the first time: zero, but for a cluster that starts
  // without any. It is nothing when they never were.
  std::optional<Instant> formed_at() const { return formed_at_; }
  // Returns the outages by `from`, then by shard. A cluster that is forming has none. Valid after
  // OnEnd.
  const std::vector<SlotOutage>& outages() const { return outages_.outages(); }
  // Returns, in the same way, when slots had a server that refused them.
  const std::vector<SlotOutage>& refused() const { return refused_.outages(); }
  // Returns the part of refused() in which reads were answered.
  const std::vector<SlotOutage>& read_only() const { return read_only_.outages(); }
  // Returns the most frequent reason for that, such as "NOREPLICAS", or nothing.
  std::string ReadOnlyCause() const;
  // Returns when slots were not covered, sorted by `from`. Slots that have no server at the end
  // count as not covered since they lost it. Valid after OnEnd.
  std::vector<SlotOutage> Uncovered() const;
  // Says whether every slot that ever had an owner is served, as of the last call.
  bool all_served() const { return answered_ == owned_; }
  // Returns the shard of each slot, or -1 for one that was never served.
  const std::vector<int32_t>& shard_of_slot() const { return shard_; }
  // Counts the slots that never had an owner.
  uint32_t unassigned() const { return kSlots - owned_.count(); }
  // Says whether `node` was a live primary with slots as of the last call.
  bool HasSlots(NodeIndex node) const { return !claims_[node.value].empty(); }

 private:
  // What a primary does with requests for its own slots.
  enum class Answer : uint8_t { kNoServer, kRefuses, kServesReads, kServes };
  // The slots that a primary answers with an error.
  struct Errors {
    SlotSet latest;   // at the last full second
    SlotSet lasting;  // also at the second before
  };

  bool Up(NodeIndex node) const { return up_[node.value] != 0; }
  void SetNow(Instant at);
  // Dates the following changes `at`, or like the last change if that is later.
  void DateChanges(Instant at);
  void BeginWaits(Instant at);
  void EndWaits(Instant at);
  // Looks at what `observer` holds of `owner`, of everybody, and of itself.
  void LookAt(NodeIndex observer, NodeKey owner);
  void LookAtAll(NodeIndex observer);
  void LookAtOwn(NodeIndex node);
  void LookAtTerm(NodeIndex node);
  Answer AnswerOf(NodeIndex node);
  void LookAtAnswer(NodeIndex node);
  // Returns whether the node refuses all of its slots.
  bool SampleErrors(NodeIndex node);
  void SetErrors(NodeIndex node, const SlotSet& slots);
  void SetClaims(NodeIndex node, const SlotSet& slots, Answer answer);
  bool HoldsServing(const PeerTable& peers, NodeKey owner) const;

  void SetSeen(NodeIndex observer, const SlotSet& slots);
  // Decides anew which of these slots of a word are served.
  void Judge(size_t word, uint64_t slots);
  void JudgeAll();
  void NoteChange();
  int64_t ShardOf(Slot slot) const;
  std::map<int64_t, SlotSet> ByShard(const SlotSet& slots) const;

  // Writes what changed at `changed_at_` down.
  void Record();
  // Returns the slots that a live node owns, or whose owner it follows, in its own view.
  SlotSet KeptSlots() const;

  const ClusterProbe* probe_ = nullptr;
  const Reach* reach_ = nullptr;
  Instant now_;
  std::vector<uint8_t> up_;  // by node: live and reachable
  uint32_t up_count_ = 0;
  std::vector<NodeKey> key_;       // by node: last known
  std::vector<uint8_t> stale_;     // by node: to be looked at again at the next second
  std::vector<SlotSet> sees_;      // by node: slots that it holds to be served
  std::vector<SlotSet> claims_;    // by node: slots that it serves in its own view
  std::vector<Answer> answer_;     // by node
  std::vector<uint8_t> starting_;  // by node: its first process has not been ok yet
  std::vector<uint8_t> blocked_;   // by node: its event loop

  std::vector<uint8_t> despite_fail_;    // by node: see ServesDespiteFail
  std::map<NodeIndex, Answer> waiting_;  // nodes in a BlockedInterval, and their answer before it
  std::vector<uint8_t> refuses_writes_;  // by node: at the last full second
  std::map<NodeIndex, Errors> errors_;   // of the nodes that have any
  SlotCounts seen_by_;
  SlotCounts owned_by_;
  SlotCounts claimed_by_;       // nodes whose answer is not kNoServer
  SlotCounts read_by_;          // nodes whose answer is kServesReads or kServes
  SlotCounts answered_by_;      // nodes whose answer is kServes
  std::vector<int32_t> shard_;  // by slot
  SlotSet owned_;               // had an owner once
  SlotSet covered_;
  SlotSet served_;    // of those, the ones that have a server
  SlotSet readable_;  // of those, the ones whose reads it answers
  SlotSet answered_;  // of those, the ones whose writes it accepts
  std::optional<Instant> formed_at_;

  bool changed_ = false;
  Instant changed_at_;
  OutageLog uncovered_;
  OutageLog outages_;
  OutageLog refused_;
  OutageLog read_only_;
  std::map<std::string, uint64_t> read_only_seconds_;  // of all primaries, by cause
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_SLOT_SERVICE_H_
