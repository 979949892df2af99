// This file has the liveness tests of a cluster whose slots move.
#include <algorithm>
#include <utility>

#include "sim/fuzz/draw_liveness.h"
#include "sim/model/start/start.h"

namespace gossamer::sim {

// With a workload the source gets its SETSLOT NODE after the target, and may hear the target's
// claim first. It has no key of the slot by then, which `kept_writes` checks.
void LivenessDraw::ExpectNoLossButByOneMove() {
  if (s_.workload) return ExpectCount("slots-lost", 0, 1);
  ExpectNever("slots-lost");
}

void LivenessDraw::MoveSlots(Duration at) {
  const std::vector<int64_t> shards = ShuffledShards();
  const Slot first = SlotsOfShard(shards[0], s_.shards).first;
  TimelineItem& move = Add(at, ActionKind::kMigrateSlots);
  move.target = Nodes({shards[0]});
  move.to = Nodes({shards[1]});
  for (int64_t i = 0; i < rng_.Between(1, 40); ++i) move.slots.push_back(first + i);
  ExpectState("converged", at, MigrationTime(s_, move.slots.size()) + Seconds(1) + slack_);
  // A primary that waits for its disk for most of T loses its lease.
  if (s_.start == StartKind::kFormed && s_.fsync * 8 < timeout_) ExpectNever("state-changed");
  ExpectNever("election-started");
}

// Two slots move in one moment. Both new owners take an epoch, and most nodes hear one of them
// late.
void LivenessDraw::MoveTwice(Duration at) {
  const std::vector<int64_t> shards = ShuffledShards();
  const Duration late = std::min(timeout_ / 6, Millis(800));
  TimelineItem& delay = Add(at, FaultKind::kDelay);
  delay.length = Seconds(4);
  delay.latency.quantiles = {{500'000, late}};
  delay.direction = Direction::kTo;
  std::vector<int64_t> others(shards.begin() + 2, shards.end());
  delay.between = {Nodes({shards[1]}), Nodes(std::move(others))};
  const Duration moved = at + Seconds(1);
  for (const auto& [from, to] : {std::pair{0, 1}, std::pair{2, 0}}) {
    TimelineItem& move = Add(moved, ActionKind::kMigrateSlots);
    move.target = Nodes({shards[static_cast<size_t>(from)]});
    move.to = Nodes({shards[static_cast<size_t>(to)]});
    move.slots = {SlotsOfShard(move.target.nodes[0], s_.shards).first};
  }
  ExpectState("converged", moved, MigrationTime(s_, 1) + Seconds(5) + slack_);
}

// An operator with an old map asks the wrong node for a slot, and leaves the import open. Later
// that node gets another slot, and says so.
void LivenessDraw::MoveFromWrongNode(Duration at) {
  const std::vector<int64_t> shards = ShuffledShards();
  const auto first_of = [&](size_t i) { return SlotsOfShard(shards[i], s_.shards).first; };
  Tell(at, ActionKind::kMigrateSlots, shards[0], shards[1]).slots = {first_of(2)};
  Tell(at + Detection(), ActionKind::kMigrateSlots, shards[2], shards[0]).slots = {first_of(2) + 1};
  ExpectNoLossButByOneMove();
}

// A primary is lost just as it gets a slot: with its machine, or with its disk and its network.
void LivenessDraw::MoveToTheDying(Duration at) {
  const std::vector<int64_t> shards = ShuffledShards();
  const Duration away = Detection() * 2 + ElectionTime(2);
  const bool stalls = rng_.Chance(1, 2);
  if (stalls) Hit(at, FaultKind::kDiskStall, shards[1], away);
  Tell(at, ActionKind::kMigrateSlots, shards[0], shards[1]).slots = {
      SlotsOfShard(shards[0], s_.shards).first};
  at += Within(s_.fsync * 2 + MigrationTime(s_, 1));
  Hit(at, stalls ? FaultKind::kPartition : FaultKind::kHostLoss, shards[1], away);
  // It comes back with an epoch of which nobody has heard. If that got it its slots back, its next
  // death would cost another failover.
  Hit(at + away + Detection() * 2, FaultKind::kKill, shards[1], Detection());
  ExpectCount("promoted", 1, s_.replicas_per_shard);
}

// A whole shard loses power some time after it got a slot.
void LivenessDraw::MoveAndLosePower(Duration at) {
  const std::vector<int64_t> shards = ShuffledShards();
  Tell(at, ActionKind::kMigrateSlots, shards[0], shards[1]).slots = {
      SlotsOfShard(shards[0], s_.shards).first};
  TimelineItem& loss = Add(at + MigrationTime(s_, 1) + Detection(), FaultKind::kHostLoss);
  loss.target.shards = {shards[1]};
  loss.length = Detection();
  ExpectNoLossButByOneMove();
}

// A shard gives all its slots away, and those of its nodes follow them that may. A primary that was
// away meanwhile drops its keys.
void LivenessDraw::EmptyShard(Duration at) {
  const std::vector<int64_t> shards = ShuffledShards();
  int64_t giver = shards[0];
  const bool replicas_may = rng_.Chance(1, 3);
  s_.config["cluster-allow-replica-migration"] = replicas_may ? "yes" : "no";
  if (replicas_may) {
    Tell(at, ActionKind::kConfigSet, giver).config["cluster-allow-replica-migration"] = "no";
    ExpectCount("became-replica", s_.replicas_per_shard, s_.replicas_per_shard);
  } else if (s_.replicas_per_shard == 1 && rng_.Chance(1, 2)) {
    const Duration replaced = Detection() + ElectionTime(1);
    Hit(at, FaultKind::kHostLoss, giver, replaced + Detection());
    at += replaced;
    giver = ReplicaOf(giver);
    ExpectCount("slots-lost", 1, std::nullopt);
  } else {
    ExpectNever("became-replica");
  }
  TimelineItem& move = Tell(at, ActionKind::kMigrateSlots, giver, shards[1]);
  const SlotRange all = SlotsOfShard(shards[0], s_.shards);
  for (int64_t slot = all.first; slot <= all.last; ++slot) move.slots.push_back(slot);
}

}  // namespace gossamer::sim
