// Liveness tests check what a healthy cluster does within a known time: replacing failed primaries,
// obeying an operator's commands, moving slots, keeping replicas where they are needed.
//
// Each is a short timeline that a random draw would seldom produce, mostly with expectations of its
// own. A bug that makes a cluster slow or careless, but not permanently wrong, shows only in these.
// Bounds follow from the node timeout T, the unit of election delays D, the network and the disk;
// they hold for rules `gossamer`, and are wider where a node follows a release. SOURCE:
// core/cluster/PROTOCOL.md 7 and 12.
#ifndef GOSSAMER_SIM_FUZZ_DRAW_LIVENESS_H_
#define GOSSAMER_SIM_FUZZ_DRAW_LIVENESS_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/cluster/settings/options.h"
#include "sim/fuzz/draw_cluster.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class LivenessDraw {
 public:
  // `scenario` has its cluster. It and the wishes must outlive this.
  LivenessDraw(uint64_t seed, const FuzzWishes& wishes, Scenario* scenario);

  // Adds one liveness test of any kind to a scenario without other incidents, at `at`.
  void Draw(Duration at);
  // Has a cluster that has been through a lot replace some of its primaries at `at`.
  void DrawReplacement(Duration at);

 private:
  struct Test {
    void (LivenessDraw::*draw)(Duration at);
    uint32_t weight;
    bool fits;  // it may be asked of this cluster
  };
  std::vector<Test> Tests() const;

  // In liveness_failures.cc.
  void LosePrimaries(Duration at);
  void LoseCandidatesTrust(Duration at);
  void LoseSeenByFew(Duration at);
  void LoseBehindStuckLink(Duration at);
  void LoseNewOwner(Duration at);
  void LoseReplicas(Duration at);
  void Return(Duration at);
  void LoseMany(Duration at);
  void LoseOnTime(Duration at);
  void ElectOne(Duration at);
  void LoseOrphan(Duration at);
  void SplitAfterVote(Duration at);
  void SplitOldVoters(Duration at);
  void Replace(Duration at, int64_t count);

  // In liveness_suspicions.cc.
  void Suspect(Duration at);
  void Stall(Duration at);
  void Doze(Duration at);
  void SuspectLongApart(Duration at);
  void SuspectByFormerVoter(Duration at);
  void Oversleep(Duration at);
  void IsolatePrimaries(Duration at);
  void DeliverLate(Duration at);

  // In liveness_orders.cc.
  void OrderFailovers(Duration at);
  void OrderFirst(Duration at);
  void OrderAgain(Duration at);
  void OrderWithLateNews(Duration at);
  void OrderWithoutLinks(Duration at);
  void OrderTwo(Duration at);
  void OrderOntoFullDisk(Duration at);
  void TakeOverAndCrash(Duration at);

  // In liveness_slots.cc.
  void MoveSlots(Duration at);
  void MoveTwice(Duration at);
  void MoveFromWrongNode(Duration at);
  void MoveToTheDying(Duration at);
  void MoveAndLosePower(Duration at);
  void EmptyShard(Duration at);
  void ExpectNoLossButByOneMove();

  // In liveness_members.cc.
  void MeetSlowly(Duration at);
  void MeetAndRestart(Duration at);
  void KeepStrangerOut(Duration at);
  void ForgetTheLiving(Duration at);
  void JoinWithoutSlots(Duration at);
  void ReturnToNewcomer(Duration at);
  void ReassignReplica(Duration at);
  // Tells all others to forget `node`.
  void ForgetEverywhere(Duration at, int64_t node);
  // Resets `node` and introduces it to `host`. Returns when everybody knows it.
  Duration JoinAnew(Duration at, int64_t node, int64_t host);
  // Lets a node that is no member say that the cluster is down.
  void AllowOutsider();

  TimelineItem& Add(Duration at, FaultKind fault);
  TimelineItem& Add(Duration at, ActionKind action);
  // These add a fault of one node, a partition, and an operator's order to one node.
  TimelineItem& Hit(Duration at, FaultKind fault, int64_t node,
                    std::optional<Duration> length = {});
  void Cut(Duration at, Duration length, Target one, Target other);
  TimelineItem& Tell(Duration at, ActionKind action, int64_t node, std::optional<int64_t> to = {});
  // Makes the cluster at least so large, as far as the wishes allow.
  void Grow(int64_t shards, int64_t replicas);
  void SetLatency(LatencySpec latency);
  // Takes the costs away, with which a node may stand still during a save.
  void SetFsync(Duration fsync);
  // Gives the primaries of a mixed cluster the rules of Valkey 8.0, and the replicas ours.
  void UpgradeReplicas();

  // Returns true in a third of the runs. These keep a setting under which the liveness test has no
  // time limit, so that the safety checks see that setting too.
  bool SafetyOnly() { return safety_rng_.Chance(1, 3); }
  // Removes the expectations that the cluster recovers and agrees.
  void DropLiveness();
  void ExpectState(const char* state, Duration after, Duration within);
  void ExpectCount(const char* event, int64_t min, std::optional<int64_t> max);
  void ExpectNever(const char* event);
  void ExpectFailWithin(Duration limit);
  // Says whether the number of shards may change, as nothing speaks of single nodes.
  bool IsPlain() const { return s_.zones.empty() && s_.overrides.empty(); }
  std::vector<int64_t> ShuffledShards();
  int64_t AnyShard() { return rng_.Between(0, s_.shards - 1); }
  Duration Within(Duration most) { return Millis(rng_.Between(0, most.ms())); }
  static Target Nodes(std::vector<int64_t> nodes);
  // Returns one voter less than a quorum: the primaries of `shards` from the second on.
  Target AlmostQuorum(const std::vector<int64_t>& shards) const;
  Target ReplicasOf(int64_t shard) const;
  Target AllBut(int64_t node) const;
  int64_t ReplicaOf(int64_t shard, int64_t number = 0) const {
    return s_.shards + shard * s_.replicas_per_shard + number;
  }
  // Returns how long detection takes at most, and an election with `rivals` others.
  Duration Detection() const { return timeout_ * 2 + slack_; }
  Duration ElectionTime(int64_t rivals) const;

  template <class T>
  const T& OneOf(const std::vector<T>& values) {
    return values[rng_.Below(values.size())];
  }

  Rng rng_;
  Rng safety_rng_;
  const FuzzWishes& wishes_;
  Scenario& s_;
  ClusterOptions options_;
  Duration timeout_;
  Duration delay_;  // D
  Duration slack_;  // what some exchanges take on this network and these disks
  bool releases_;   // some nodes follow the rules of a release
};

// Says whether the scenario has a liveness test. Its limits hold only for its exact timeline.
bool HasLivenessTest(const Scenario& scenario);

// The names in release 0.2.
using DutyDraw = LivenessDraw;
inline bool HasDuty(const Scenario& scenario) { return HasLivenessTest(scenario); }

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_DRAW_LIVENESS_H_
