// SlotService tells which slots are served at each moment, in the nodes' own views, and when they
// were not.
//
// A slot is served while both are true:
//
// - A live primary owns it in its own view.
// - Half of the live nodes hold that its owner is a live primary without FAIL.
//
// Whoever serves it is right: a new primary, one that came back, one that was moved there, another
// shard. Live nodes run, are not paused, and reach most live voting primaries (sim/check/reach.h).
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
#include <optional>
#include <vector>

#include "core/base/time.h"
#include "core/cluster/state/event.h"
#include "core/slots/slot_set.h"
#include "sim/check/cluster_probe.h"
#include "sim/check/reach.h"
#include "sim/measure/slot_counts.h"

namespace gossamer::sim {

// A SlotOutage is about slots of one shard that lost their server at one instant and got one again
// at another.
struct SlotOutage {
  int64_t shard = -1;             // -1: of no shard that is known
  std::vector<SlotRange> ranges;  // rising, never empty
  uint32_t slots = 0;             // in these ranges
  Instant from;
  std::optional<Instant> until;  // nothing: they have no server at the end
  // It is set when they have no server at the end, and no live node owns them or follows their
  // owner in its own view: the data are gone, unless somebody brings a node back.
  bool lost = false;
};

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
  const std::vector<SlotOutage>& outages() const { return outages_; }

 private:
  bool Up(NodeIndex node) const { return up_[node.value] != 0; }
  void SetNow(Instant at);
  // Looks at what `observer` holds of `owner`, of everybody, and of itself.
  void LookAt(NodeIndex observer, NodeKey owner);
  void LookAtAll(NodeIndex observer);
  void LookAtOwn(NodeIndex node);
  bool HoldsServing(const PeerTable& peers, NodeKey owner) const;

  // Makes `now` the slots for which a node counts, in place of `held`.
  void Recount(const SlotSet& now, SlotSet* held, SlotCounts* counts);
  // Decides anew which of these slots of a word are served.
  void Judge(size_t word, uint64_t slots);
  void JudgeAll();
  void NoteChange();
  int64_t ShardOf(Slot slot) const;

  // Writes what changed at `changed_at_` down.
  void Record();
  void Open(const SlotSet& slots);
  void Close(const SlotSet& slots);
  void MarkLost();

  const ClusterProbe* probe_ = nullptr;
  const Reach* reach_ = nullptr;
  Instant now_;
  std::vector<uint8_t> up_;  // by node: live and reachable
  uint32_t up_count_ = 0;
  std::vector<NodeKey> key_;     // by node: last known
  std::vector<uint8_t> stale_;   // by node: to be looked at again at the next second
  std::vector<SlotSet> sees_;    // by node: slots that it holds to be served
  std::vector<SlotSet> claims_;  // by node: slots that it serves in its own view
  SlotCounts seen_by_;
  SlotCounts claimed_by_;
  std::vector<int32_t> shard_;  // by slot
  SlotSet owned_;               // had an owner once
  SlotSet served_;
  std::optional<Instant> formed_at_;

  bool changed_ = false;
  Instant changed_at_;
  SlotSet out_;                 // without a server, as written down
  std::vector<uint32_t> open_;  // by slot of out_: its outage
  std::vector<SlotOutage> outages_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_SLOT_SERVICE_H_
