// This file has the liveness tests of a cluster whose nodes die.
#include <algorithm>
#include <utility>

#include "sim/fuzz/draw_cluster.h"
#include "sim/fuzz/draw_liveness.h"
#include "sim/model/start/start.h"

namespace gossamer::sim {

void LivenessDraw::LosePrimaries(Duration at) {
  const bool siblings = s_.replicas_per_shard > 1 && !releases_ && rng_.Chance(1, 3);
  if (siblings) {
    // One replica hears of the other's victory late, after news from before it.
    const int64_t shard = AnyShard();
    Hit(at, FaultKind::kKill, shard);
    Cut(at + timeout_ / 2, timeout_ * 3 / 2, Nodes({ReplicaOf(shard, 0)}),
        Nodes({ReplicaOf(shard, 1)}));
    ExpectState("covered", at, Detection() + ElectionTime(4));
    // A vote takes two saves. Where disks or links are slow, the next ones may be elected as well.
    const bool slow = slack_ - Seconds(1) > delay_;
    ExpectCount("promoted", 1, slow ? s_.replicas_per_shard : 1);
    // Nobody who follows the winner goes back to the dead one for a while.
    // A replica that migrates to the winner would be counted too.
    if (!slow && s_.start != StartKind::kMeet && !SafetyOnly()) {
      s_.config["cluster-allow-replica-migration"] = "no";
      ExpectCount("became-replica", 0, s_.replicas_per_shard - 1);
    }
    return;
  }
  DrawReplacement(at);
  // Gossamer's rules start T with a refused connection, or when a renewal of the lease is overdue.
  const bool killed = s_.timeline.back().fault == FaultKind::kKill;
  const Duration noticed = killed ? Duration{} : std::min(timeout_ / 2, Seconds(2));
  // Among many nodes of a release, gossip puts off the pings that would carry the last reports.
  const Duration by_gossip = Detection() + (AgreesLate(s_) ? timeout_ : Duration{});
  ExpectFailWithin(releases_ ? by_gossip : timeout_ + noticed + slack_);
}

void LivenessDraw::DrawReplacement(Duration at) {
  Replace(at, rng_.Between(1, std::max<int64_t>((s_.shards - 1) / 2, 1)));
}

void LivenessDraw::Replace(Duration at, int64_t count) {
  TimelineItem& loss =
      Add(at, OneOf<FaultKind>({FaultKind::kKill, FaultKind::kHostLoss, FaultKind::kPause}));
  loss.target.role = Target::Role::kPrimary;
  loss.target.count = count;
  const Duration queue = ElectionQueue(s_, count);
  // The data of a replica that waits for its turn would get too old for an election.
  if (queue.us > 0 && SafetyOnly()) {
    DropLiveness();
    return ExpectCount("fail-set", 1, std::nullopt);
  }
  if (queue.us > 0) s_.config["cluster-replica-validity-factor"] = "0";
  ExpectState("covered", at, Detection() + ElectionTime(count) + queue);
}

// A primary gets a slot while its replica cannot hear it, and dies. Voters tell the replica of it.
void LivenessDraw::LoseCandidatesTrust(Duration at) {
  const int64_t shard = AnyShard();
  const int64_t giver = (shard + 1) % s_.shards;
  Cut(at, timeout_ * 2, Nodes({shard}), Nodes({ReplicaOf(shard)}));
  TimelineItem& move = Add(at + Millis(200), ActionKind::kMigrateSlots);
  move.target = Nodes({giver});
  move.to = Nodes({shard});
  move.slots = {SlotsOfShard(giver, s_.shards).first};
  const Duration death = at + timeout_ * 4 / 5;
  Hit(death, FaultKind::kHostLoss, shard);
  ExpectState("covered", death, Detection() + timeout_ * 4 + ElectionTime(4));
}

// Two voters cannot hear each other while a third primary dies. Replicas hear both.
void LivenessDraw::LoseSeenByFew(Duration at) {
  const std::vector<int64_t> shards = ShuffledShards();
  const Duration limit = Detection() + timeout_ + ElectionTime(1);
  Cut(at, timeout_ * 3 + limit, Nodes({shards[0]}), Nodes({shards[1]}));
  const Duration death = at + timeout_ * 2;
  Hit(death, FaultKind::kKill, shards[2]);
  ExpectState("covered", death, limit);
}

// The open connections between a candidate and voters that it needs carry nothing any more. Those
// open new ones, on which it hears them all the time.
void LivenessDraw::LoseBehindStuckLink(Duration at) {
  s_.config["cluster-ping-interval"] = std::to_string(timeout_.ms() / 10);
  const std::vector<int64_t> shards = ShuffledShards();
  const Duration death = at + Detection() + timeout_ + Within(timeout_);
  const Duration limit = Detection() + ElectionTime(1);
  TimelineItem& hole = Add(at, FaultKind::kBlackhole);
  hole.length = death - at + limit;
  hole.between = {ReplicasOf(shards[0]), AlmostQuorum(shards)};
  Hit(death, FaultKind::kKill, shards[0]);
  ExpectState("covered", death, limit);
}

// A primary gets a slot and dies before anybody hears its claim. Voters that cannot hear the giver
// refuse the candidate at first.
void LivenessDraw::LoseNewOwner(Duration at) {
  const std::vector<int64_t> shards = ShuffledShards();
  const int64_t giver = shards[0];
  const int64_t taker = shards.back();
  Cut(at, timeout_ + Within(timeout_ / 5), Nodes({giver}), AlmostQuorum(shards));
  TimelineItem& move = Tell(at, ActionKind::kMigrateSlots, giver, taker);
  move.slots = {SlotsOfShard(giver, s_.shards).first};
  Hit(at, FaultKind::kKill, taker);
  ExpectState("covered", at, Detection() + timeout_ + ElectionTime(1));
}

void LivenessDraw::LoseReplicas(Duration at) {
  const bool for_good = timeout_ > Seconds(4) || rng_.Chance(2, 3);
  // A single primary has nobody to agree with that its replica is dead.
  const bool enough = 1 + s_.replicas_per_shard >= wishes_.min_nodes;
  if (for_good && enough && IsPlain() && rng_.Chance(1, 2)) s_.shards = 1;
  const int64_t shard = AnyShard();
  TimelineItem& loss = Add(at, FaultKind::kKill);
  loss.target = ReplicasOf(shard);
  const int64_t barrier = OneOf<int64_t>({0, 1, 1, 2});
  s_.config["cluster-migration-barrier"] = std::to_string(barrier);
  if (!for_good) loss.length = timeout_ * 9 / 5;
  const bool spare = s_.replicas_per_shard > std::max<int64_t>(barrier, 1);
  const bool moves = for_good && spare && s_.shards > 1 && options_.allow_replica_migration;
  if (for_good) {
    ExpectCount("fail-set", 1, std::nullopt);
    s_.expect.back().about = "victims";
  }
  if (moves) {
    ExpectCount("replica-migrated", 1, 1);
  } else {
    ExpectNever("replica-migrated");
  }
  ExpectNever("election-started");
}

// An old primary comes back and cannot reach its successor. Others tell it who that is.
void LivenessDraw::Return(Duration at) {
  const int64_t shard = AnyShard();
  const Duration away = Detection() + ElectionTime(1) + timeout_;
  Hit(at, FaultKind::kKill, shard, away);
  Cut(at + away - Seconds(1), timeout_ * 10, Nodes({shard}), ReplicasOf(shard));
  ExpectState("covered", at, Detection() + ElectionTime(1));
  ExpectState("ok", at + away, timeout_ * 3 + slack_);
}

// Almost half of the primaries of a cluster that is spread far die, so that elections meet.
void LivenessDraw::LoseMany(Duration at) {
  Grow(rng_.Between(5, 20), 1);
  if (timeout_ >= Seconds(5) && rng_.Chance(1, 2)) {
    SetLatency({{{500'000, Millis(rng_.Between(20, 150))}}});
  }
  const int64_t count = (s_.shards - 1) / 2;
  Replace(at, count);
  // Each candidate has an epoch to itself, and asks again only if votes take half a second.
  const bool sound = s_.loss.value == 0 && s_.fsync < Millis(10) && timeout_ >= Seconds(5);
  if (!releases_ && sound && s_.replicas_per_shard == 1)
    ExpectCount("election-started", count, count);
}

// Primaries are killed where nothing else is wrong. Beyond T, only crons and exchanges take time.
void LivenessDraw::LoseOnTime(Duration at) {
  Grow(rng_.Between(3, 12), 1);
  const int64_t count = (s_.shards - 1) / 2;
  TimelineItem& loss = Add(at, FaultKind::kKill);
  loss.target.role = Target::Role::kPrimary;
  loss.target.count = count;
  const Duration exchanges = slack_ - Seconds(1);
  ExpectFailWithin(timeout_ + Millis(300) + exchanges);
  ExpectState("covered", at, timeout_ + Millis(400) + exchanges);
  ExpectCount("election-started", count, count);
}

// Of a primary's replicas only one asks for votes, also if they have seen it fail before.
void LivenessDraw::ElectOne(Duration at) {
  const int64_t shard = AnyShard();
  const bool again = rng_.Chance(2, 3);
  if (again) {
    s_.config["cluster-replica-no-failover"] = "yes";
    Hit(at, FaultKind::kPartition, shard, Detection());
    at += Detection() * 4;
    Add(at, ActionKind::kConfigSet).config["cluster-replica-no-failover"] = "no";
    at += Detection() + Seconds(10);
  }
  TimelineItem& loss = Hit(at + Within(timeout_), FaultKind::kKill, shard);
  if (again && !s_.workload) {
    // Who comes back blank is FAIL at once, before its replicas know how far the others got.
    s_.replication.write_bytes_per_s = 1'000'000;
    loss.length = Seconds(1);
    loss.with_disk = false;
    AllowOutsider();
  }
  ExpectCount("election-started", 1, 1);
  ExpectCount("promoted", 1, 1);
}

// A primary loses its replicas, and stops before one that migrates to it can have its data: that
// waits for 5 s, and a full sync takes as long.
void LivenessDraw::LoseOrphan(Duration at) {
  const int64_t shard = AnyShard();
  Add(at, FaultKind::kKill).target = ReplicasOf(shard);
  Hit(at + timeout_ + Seconds(6) + Within(Seconds(3)), FaultKind::kPause, shard, Detection() * 3);
  ExpectNever("promoted");
}

// A voter is cut off between its vote and the news of the victory, and the old primary comes back
// on its side. Each of the two has one other voter then.
void LivenessDraw::SplitAfterVote(Duration at) {
  SetFsync(Millis(200));
  const std::vector<int64_t> shards = ShuffledShards();
  const Duration away = timeout_ + Seconds(1) + Within(timeout_ * 2);
  Hit(at, FaultKind::kKill, shards[0], away);
  Target others = AllBut(shards[0]);
  std::erase(others.nodes, shards[1]);
  Cut(at + timeout_ + Millis(300) + Within(Millis(700)), away + Detection(),
      Nodes({shards[0], shards[1]}), std::move(others));
  ExpectCount("pfail-set", 1, std::nullopt);
}

// Two siblings reach one voter each when they first ask, and those vote for a shard once in 2 T.
// They ask together where their ranks are closer than the time of a save.
void LivenessDraw::SplitOldVoters(Duration at) {
  UpgradeReplicas();
  SetFsync(Millis(200));
  s_.config["cluster-node-timeout"] = "1000";
  const std::vector<int64_t> shards = ShuffledShards();
  Hit(at, FaultKind::kKill, shards[0]);
  for (const int64_t i : {0, 1}) {
    Cut(at + Millis(500), Millis(1500), Nodes({shards[static_cast<size_t>(1 + i)]}),
        Nodes({ReplicaOf(shards[0], i)}));
  }
  ExpectCount("promoted", 1, std::nullopt);
}

}  // namespace gossamer::sim
