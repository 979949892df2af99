// A TimelineBuilder makes the choices that all operations (operations.h) share: when an item
// happens, whom it hits, and for how long.
//
// Most bugs need several things to happen to few nodes in quick succession. So a run usually has a
// focus, one shard that most items hit, and a few kinds of gaps between items, from some round
// trips to a full recovery. Thread safety: none.
#ifndef GOSSAMER_SIM_FUZZ_TIMELINE_BUILDER_H_
#define GOSSAMER_SIM_FUZZ_TIMELINE_BUILDER_H_

#include <cstdint>
#include <map>
#include <vector>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "sim/fuzz/one_of.h"
#include "sim/fuzz/profile.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class TimelineBuilder {
 public:
  // `scenario` has its cluster, and must outlive this.
  TimelineBuilder(uint64_t seed, bool beyond, Scenario* scenario, bool for_programs = false);

  Scenario& scenario() { return s_; }
  Profile profile() const { return profile_; }
  bool beyond() const { return beyond_; }
  bool for_programs() const { return for_programs_; }
  Duration timeout() const { return timeout_; }
  Rng& rng() { return rng_; }
  bool Chance(uint64_t numerator, uint64_t denominator) {
    return rng_.Chance(numerator, denominator);
  }
  template <class T>
  T Pick(const std::vector<T>& values) {
    return OneOf(&rng_, values);
  }

  // ---- When ----

  Duration now() const { return now_; }
  void MoveTo(Duration at);
  // Moves on to the time of the next item.
  void Advance();
  // Moves on by less than a node timeout.
  void AdvanceBriefly();
  // Says whether every item waits until the cluster has recovered from the one before.
  bool leisurely() const { return gaps_.size() == 1 && gaps_.front() == Gap::kRecovery; }
  // Returns the time of a few messages and saves.
  Duration FewTrips();
  // Returns the time or its negative.
  Duration EitherWay(Duration time);
  // Returns a length from a few round trips to eight node timeouts.
  Duration Length();
  // Has a third of the items wait for an event.
  void MaybeTrigger(TimelineItem* item);

  // ---- Targets ----

  int64_t Shard();
  // Aims the next items at this shard.
  void Focus(int64_t shard) { focus_ = shard; }
  // Between these two, most items hit one node or its shard.
  void ChooseVictim();
  void SetVictim(int64_t node) { victim_ = node; }
  void ForgetVictim() { victim_ = -1; }
  Target Node();
  std::vector<int64_t> Members(int64_t shard) const { return members_[static_cast<size_t>(shard)]; }
  int64_t ShardOf(int64_t node) const;
  // A shard in which a node has a fault now, or else any.
  int64_t DamagedShard();
  // One node that has the role when the item happens.
  Target OneOfRole(Target::Role role, int64_t shard);
  // Mostly one node; else several, a role, a shard, a zone or a host.
  Target Nodes();
  // Two sides, which need not include every node. REQUIRES: there are two nodes.
  std::vector<Target> Sides();
  // The shard that has a slot if every migration so far succeeds.
  int64_t& ShardOfSlot(int64_t slot);

  // ---- Items. A reference is valid until the next one is added. ----

  TimelineItem& AddFault(FaultKind kind, Target target);
  TimelineItem& AddAction(ActionKind kind, Target target);

 private:
  enum class Gap : uint8_t { kTrips, kBrief, kDetection, kFailover, kAtLastEnd, kRecovery };

  int64_t AnyMember(int64_t shard, int64_t first);
  bool HitsVictim() { return victim_ >= 0 && Chance(3, 4); }
  Duration UpTo(Duration most) { return Micros(rng_.Between(0, most.us)); }

  Rng rng_;
  Scenario& s_;
  const Profile profile_;
  const bool beyond_;
  const bool for_programs_;
  const Duration timeout_;
  std::vector<std::vector<int64_t>> members_;  // by shard, with those that procedures have added
  int64_t nodes_ = 0;
  std::vector<Gap> gaps_;
  std::vector<int64_t> lengths_permille_;  // of the node timeout
  int64_t focus_ = -1;                     // a shard, or -1
  int64_t last_node_ = -1;
  int64_t victim_ = -1;
  Duration now_;
  std::map<int64_t, int64_t> slot_shards_;
};

// Returns when the item is over at the latest, unless it lasts for good. For an item of a
// procedure it is an estimate.
Duration EndOf(const TimelineItem& item, const Scenario& scenario);

// Returns a target of these nodes.
Target NodeList(std::vector<int64_t> nodes);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_TIMELINE_BUILDER_H_
