#include "sim/fuzz/draw_sync_contest.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "sim/fuzz/one_of.h"
#include "sim/fuzz/timeline_builder.h"
#include "sim/model/start/start.h"
#include "sim/scenario/types/client_library.h"

namespace gossamer::sim {
namespace {

constexpr Duration kNodeTimeout = Seconds(1);
constexpr Duration kReplicaTimeout = Millis(300);
// By then the record has all its copies and seats.
constexpr Duration kReady = Seconds(3);
// The first primary of the contested shard.
constexpr int64_t kPrimary = 0;

// What a contest begins with. Random rounds follow.
enum class Opening : uint8_t {
  kNone,
  kInterruptedElection,
  kTwoCandidates,
  kShrinkingCommittee,
  kGrowingCommittee,
  kInterruptedHandover,
  kQuickFailovers,
  kEarlyReturn,
  kOffAndOn,
  kAcceptedLoss,
};

class ContestDraw {
 public:
  ContestDraw(uint64_t seed, const FuzzWishes& wishes)
      : rng_(seed, "fuzz-sync-contest"),
        file_rng_(seed, "fuzz-sync-conf"),
        opening_(static_cast<Opening>(
            rng_.Weighted(std::vector<uint32_t>{3, 6, 2, 1, 2, 3, 1, 3, 2, 1}))) {
    s_.name = "fuzz_" + std::to_string(seed);
    s_.seed = seed;
    s_.rules = wishes.rules;
    s_.bugs = wishes.bugs;
    s_.shards = OneOf<int64_t>(&rng_, {2, 2, 3});
    s_.replicas_per_shard = rng_.Between(1, 2);
    if (opening_ == Opening::kNone && rng_.Chance(1, 4)) s_.shards = 1;
    if (opening_ == Opening::kQuickFailovers) s_.shards = 3;
    const bool needs_three = s_.shards == 1 || opening_ == Opening::kTwoCandidates ||
                             opening_ == Opening::kInterruptedHandover ||
                             opening_ == Opening::kQuickFailovers;
    if (needs_three) s_.replicas_per_shard = 2;
    for (int64_t node = kPrimary + 1; node < s_.node_count(); ++node) {
      const bool replica = node >= s_.shards && node < s_.shards + s_.replicas_per_shard;
      (replica ? replicas_ : outsiders_).push_back(node);
    }
    rng_.Shuffle(&replicas_);
  }

  int64_t node_count() const { return s_.node_count(); }

  Scenario Draw() {
    DrawCluster();
    DrawClients();
    DrawOpening();
    const int64_t rounds = opening_ == Opening::kNone ? rng_.Between(2, 6) : rng_.Between(0, 2);
    for (int64_t i = 0; i < rounds; ++i) DrawRound();
    if (opening_ != Opening::kEarlyReturn && rng_.Chance(7, 8)) BlockBus();
    if (delay_.us > 0) {
      TimelineItem& item = AddFault(FaultKind::kDelay, kReady, at_ - kReady);
      item.shape = PartitionShape::kIsolate;
      item.latency.quantiles = {{500'000, delay_}};
    }
    std::ranges::stable_sort(s_.timeline, {}, &TimelineItem::at);
    return std::move(s_);
  }

 private:
  // ---- The setting ----

  void DrawCluster() {
    s_.latency.quantiles = {{500'000, Micros(300)}};
    s_.config["cluster-node-timeout"] = std::to_string(kNodeTimeout.ms());
    s_.config["cluster-require-full-coverage"] = "no";
    // Then elections begin only where the contest aims at them.
    if (rng_.Chance(3, 4)) s_.config["cluster-replica-no-failover"] = "yes";
    const bool fast = opening_ == Opening::kQuickFailovers || opening_ == Opening::kEarlyReturn;
    if (!fast) delay_ = Millis(OneOf<int64_t>(&rng_, {10, 30, 30}));
    WorkloadSpec& w = s_.workload.emplace();
    w.persistence = WorkloadSpec::Persistence::kAofNo;
    w.server["sync-replication"] = "yes";
    w.server["sync-replica-timeout"] = std::to_string(kReplicaTimeout.ms());
    if (!fast && rng_.Chance(1, 2)) w.server["sync-reads"] = "confirmed";
    // Without witnesses, a partition can separate a primary from its committee but not from the
    // other side of a migration.
    const bool own_committee = opening_ == Opening::kInterruptedHandover && rng_.Chance(3, 4);
    w.server["sync-witnesses"] = own_committee ? "0" : OneOf<std::string>(&rng_, {"1", "3", "5"});
  }

  // Clients ask random nodes for the slot map, so each member that claims the slots gets some.
  void DrawClients() {
    WorkloadSpec& w = *s_.workload;
    // A stale read has to fall into one read lease, on a slot without a waiting write.
    const bool hunts_reads = opening_ == Opening::kQuickFailovers;
    w.policy = FindLibrary(w.library).policy;
    w.policy.timeout = Millis(500);
    w.policy.refresh_every = Millis(hunts_reads ? 80 : 200);
    w.clients = hunts_reads ? 60 : 6;
    w.rate = hunts_reads ? kContestReadRate : 60;
    w.keys = hunts_reads ? 15 : 30;
    w.reads = {hunts_reads ? 900'000U : 400'000U};
    w.mixed = MixedSpec{.clients = 2, .rate = 10, .tags = 1, .commands = {}};
  }

  void BlockBus() {
    TimelineItem& item = AddFault(FaultKind::kPartition, kReady, at_ - kReady);
    item.mode = "bus";
    if (opening_ != Opening::kQuickFailovers && rng_.Chance(5, 6)) {
      item.shape = PartitionShape::kIsolate;
    } else {
      item.target = NodeList({kPrimary});
    }
  }

  // ---- Steps ----

  TimelineItem& AddFault(FaultKind kind, Duration at, Duration length) {
    TimelineItem& item = s_.timeline.emplace_back();
    item.at = at;
    item.fault = kind;
    item.length = length;
    return item;
  }

  TimelineItem& AddAction(ActionKind kind, int64_t node) {
    TimelineItem& item = s_.timeline.emplace_back();
    item.at = at_;
    item.is_fault = false;
    item.action = kind;
    item.target = NodeList({node});
    return item;
  }

  void TakeOver(int64_t node) { AddAction(ActionKind::kFailover, node).mode = "takeover"; }
  void Command(const std::string& text) {
    AddAction(ActionKind::kCommand, kPrimary).command = text;
  }

  void RestartWitnesses() {
    if (outsiders_.empty()) return;
    AddFault(FaultKind::kKill, at_, Millis(rng_.Between(1, 100))).target = NodeList(outsiders_);
  }

  // The witnesses forget the record and the terms that they have granted.
  void DeleteWitnessFiles() {
    if (outsiders_.empty()) return;
    TimelineItem& item = AddFault(FaultKind::kKill, at_, Millis(file_rng_.Between(1, 100)));
    item.target = NodeList(outsiders_);
    item.pod.with_sync_conf = false;
  }

  // These two advance the time to the end of the partition.
  void Separate(const std::vector<std::vector<int64_t>>& sides, Duration length) {
    TimelineItem& item = AddFault(FaultKind::kPartition, at_, length);
    for (const std::vector<int64_t>& side : sides) item.between.push_back(NodeList(side));
    at_ += length;
  }
  void Isolate(int64_t node, Duration length) {
    AddFault(FaultKind::kPartition, at_, length).target = NodeList({node});
    at_ += length;
  }

  // Returns a time between so many one-way trips.
  Duration Trips(int64_t least, int64_t most) {
    const int64_t trip_us = (delay_ + s_.fsync).us;
    return Micros(rng_.Between(least * trip_us + 1, most * trip_us));
  }
  // Long enough to reconnect, to drop a copy and to acknowledge some writes.
  Duration Ample() { return kReplicaTimeout + Millis(rng_.Between(900, 2500)); }

  std::vector<int64_t> Members() const {
    std::vector<int64_t> members = replicas_;
    members.push_back(kPrimary);
    return members;
  }

  std::vector<std::vector<int64_t>> MembersApart() const {
    std::vector<std::vector<int64_t>> sides;
    for (const int64_t member : Members()) sides.push_back({member});
    return sides;
  }

  // Only this member reaches the witnesses.
  void Favour(int64_t member, Duration length) {
    if (member != kPrimary && file_rng_.Chance(1, 12)) DeleteWitnessFiles();
    std::vector<int64_t> side = outsiders_;
    side.push_back(member);
    std::vector<int64_t> rivals = Members();
    std::erase(rivals, member);
    Separate({side, rivals}, length);
  }

  // ---- Openings ----

  void DrawOpening() {
    const int64_t rival = replicas_.front();
    if (opening_ == Opening::kQuickFailovers) return QuickFailovers(rival, replicas_.back());
    // A member that suspects the others drops them as soon as it wins a term.
    if (opening_ != Opening::kEarlyReturn && rng_.Chance(1, 2)) at_ += kNodeTimeout * 2;
    switch (opening_) {
      case Opening::kInterruptedElection:
        return InterruptElection(rival);
      case Opening::kTwoCandidates:
        return ElectBoth(rival, replicas_.back());
      case Opening::kShrinkingCommittee:
        Command("CONFIG SET sync-witnesses 0");
        return Replace(rival);
      case Opening::kGrowingCommittee:
        return InterruptGrowth(rival);
      case Opening::kInterruptedHandover:
        return InterruptHandover(rival);
      case Opening::kEarlyReturn:
        return ReturnEarly(rival);
      case Opening::kOffAndOn:
        return TurnOffAndOn();
      case Opening::kAcceptedLoss:
        return AcceptLoss(rival);
      default:
        return;
    }
  }

  void Replace(int64_t successor) {
    TakeOver(successor);
    Isolate(kPrimary, Ample());
  }

  // The witnesses change sides during an election, and then once more.
  void InterruptElection(int64_t candidate) {
    TakeOver(candidate);
    Favour(candidate, Trips(2, 6));
    if (rng_.Chance(1, 2)) RestartWitnesses();
    Favour(kPrimary, Ample());
    if (rng_.Chance(3, 4)) Favour(candidate, Ample());
  }

  void ElectBoth(int64_t first, int64_t second) {
    const Duration begin = at_;
    TakeOver(first);
    at_ += Trips(0, 4);
    TakeOver(second);
    at_ = begin;
    Separate(MembersApart(), Ample());
  }

  // The candidate's record is from before the committee has shrunk and begun to grow again.
  void InterruptGrowth(int64_t candidate) {
    const Duration begin = at_;
    at_ += Seconds(1);
    Command("CONFIG SET sync-witnesses 0");
    at_ += Seconds(1);
    Command("CONFIG SET sync-witnesses 5");
    const Duration length = at_ + Trips(2, 6) - begin;
    at_ = begin;
    Favour(kPrimary, length);
    Replace(candidate);
  }

  // The shard gives or takes half of a shard's slots, and fails over meanwhile.
  void InterruptHandover(int64_t successor) {
    const int64_t from = rng_.Chance(1, 3) ? 1 : kPrimary;
    const SlotRange owned = SlotsOfShard(from, s_.shards);
    TimelineItem& item = AddAction(ActionKind::kMigrateSlots, from);
    item.mode = "atomic";
    item.to = NodeList({1 - from});
    for (int64_t slot = owned.first; slot <= (owned.first + owned.last) / 2; ++slot) {
      item.slots.push_back(slot);
    }
    at_ += Trips(4, 22);
    if (rng_.Chance(1, 3)) return Replace(successor);
    TakeOver(successor);
    Separate({{kPrimary}, replicas_}, Ample());
  }

  // One or two failovers fall into the primary's read lease. The second is to a copy that was
  // dropped, and so has promised nothing.
  void QuickFailovers(int64_t first, int64_t second) {
    Separate({{kPrimary}, {second}}, kNodeTimeout * 2 + Millis(rng_.Between(0, 100)));
    const Duration begin = at_;
    TakeOver(first);
    at_ += Millis(rng_.Between(10, 50));
    if (rng_.Chance(2, 3)) TakeOver(second);
    at_ = begin;
    Isolate(kPrimary, Seconds(1));
  }

  // The replaced primary returns before it has noticed anything, with its successor's epoch.
  void ReturnEarly(int64_t successor) {
    Command("CLUSTER BUMPEPOCH");
    TakeOver(successor);
    Isolate(kPrimary, kReplicaTimeout + Millis(rng_.Between(50, 500)));
    at_ += Ample();
    TakeOver(successor);
  }

  // Each command is interrupted, and may reach a primary that has been replaced.
  void TurnOffAndOn() {
    for (const char* command : {"CLUSTER SYNC DISABLE", "CLUSTER SYNC ENABLE"}) {
      Command(command);
      at_ += Trips(0, 6);
      DrawRound();
    }
  }

  // The operator has stopped the other members, as the manual asks. They return later.
  void AcceptLoss(int64_t survivor) {
    Favour(kPrimary, Ample());
    std::vector<int64_t> others = Members();
    std::erase(others, survivor);
    const Duration down = kNodeTimeout * 2 + Ample();
    AddFault(FaultKind::kHostLoss, at_, down).target = NodeList(others);
    at_ += kNodeTimeout * 2;
    AddAction(ActionKind::kCommand, survivor).command = "CLUSTER FAILOVER ACCEPT-LOSS";
    at_ += down - kNodeTimeout * 2;
  }

  // ---- Random rounds ----

  void DrawRound() {
    const int64_t member = OneOf(&rng_, Members());
    const bool elects = rng_.Chance(1, 2);
    if (elects) TakeOver(member);
    if (rng_.Chance(1, 8)) RestartWitnesses();
    if (rng_.Chance(1, 8))
      Command("CONFIG SET sync-witnesses " + OneOf<std::string>(&rng_, {"0", "5"}));
    const Duration length = elects && rng_.Chance(1, 2) ? Trips(0, 7) : Ample();
    switch (rng_.Below(6)) {
      case 0:
        return Isolate(OneOf(&rng_, Members()), length);
      case 1:
        return Separate(MembersApart(), length);
      case 2:
        at_ += length;
        return;
      default:
        return Favour(member, length);
    }
  }

  Rng rng_;
  Rng file_rng_;  // decides when witnesses lose their sync.conf
  const Opening opening_;
  Scenario s_;
  std::vector<int64_t> replicas_;   // of the contested shard, in random order
  std::vector<int64_t> outsiders_;  // the nodes of other shards
  Duration delay_;                  // between any two nodes
  Duration at_ = kReady;            // of the next step
};

}  // namespace

std::optional<Scenario> DrawSyncContest(uint64_t seed, const FuzzWishes& wishes) {
  ContestDraw draw(seed, wishes);
  if (draw.node_count() < wishes.min_nodes || draw.node_count() > wishes.max_nodes) return {};
  return draw.Draw();
}

}  // namespace gossamer::sim
