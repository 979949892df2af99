// This file has the liveness tests of a cluster whose operator orders failovers.
#include <algorithm>
#include <utility>

#include "sim/fuzz/draw_liveness.h"

namespace gossamer::sim {

void LivenessDraw::OrderFailovers(Duration at) {
  const int64_t shard = AnyShard();
  // Some releases vote for a shard once in 2 T.
  const int64_t times = releases_ ? 1 : rng_.Between(1, 3);
  for (int64_t i = 0; i < times; ++i) {
    TimelineItem& order = Add(at, ActionKind::kFailover);
    order.target.shards = {shard};
    order.target.role = Target::Role::kReplica;
    order.target.count = 1;
    order.mode = "default";
    at = at + slack_ * 3 + Seconds(2);
  }
  ExpectCount("promoted", times, times);
  ExpectNever("manual-failover-timed-out");
  ExpectNever("fail-set");
}

// An order comes as soon as the nodes have met, before any of them has data.
void LivenessDraw::OrderFirst(Duration /*at*/) {
  s_.start = StartKind::kMeet;
  TimelineItem& order = Add(Seconds(8), ActionKind::kFailover);
  order.target = Nodes({ReplicaOf(AnyShard())});
  order.mode = "default";
  ExpectCount("promoted", 1, 1);
  ExpectNever("manual-failover-timed-out");
}

// The first order fails, as the replica reaches no voter. The second one comes before the replica
// would ask again by itself.
void LivenessDraw::OrderAgain(Duration at) {
  s_.config["cluster-manual-failover-timeout"] = std::to_string(timeout_.ms() / 2);
  const int64_t shard = AnyShard();
  std::vector<int64_t> others = ShuffledShards();
  std::erase(others, shard);
  Cut(at, timeout_ * 4 / 5, Nodes({ReplicaOf(shard)}), Nodes(std::move(others)));
  const Duration again = timeout_ * 2 + Millis(700) + slack_;
  for (const Duration when : {Millis(200), again}) {
    TimelineItem& order = Add(at + when, ActionKind::kFailover);
    order.target = Nodes({ReplicaOf(shard)});
    order.mode = "default";
  }
  ExpectCount("promoted", 1, 1);
  ExpectNever("fail-set");
}

// Some nodes hear the winner late, or only others' word of it.
void LivenessDraw::OrderWithLateNews(Duration at) {
  const int64_t shard = AnyShard();
  const int64_t winner = ReplicaOf(shard);
  const bool cut = rng_.Chance(1, 2);
  TimelineItem& trouble = Add(at, cut ? FaultKind::kPartition : FaultKind::kDelay);
  const Duration length = std::min(timeout_ * 4 / 5, Seconds(4));
  trouble.length = length;
  Duration late;
  if (cut) {
    trouble.between = {Nodes({winner}), Nodes({(shard + 1) % s_.shards})};
  } else {
    late = std::min(timeout_ / 10, Seconds(1));
    trouble.latency.quantiles = {{0, Millis(1)}, {1'000'000, late}};
    trouble.direction = Direction::kTo;
    trouble.target = Nodes({winner});
  }
  TimelineItem& order = Add(at + length / 4, ActionKind::kFailover);
  order.target = Nodes({winner});
  order.mode = rng_.Chance(1, 2) ? "force" : "default";
  ExpectCount("promoted", 1, 1);
  ExpectNever("fail-set");
  // Some releases wait for the next heartbeat of the winner.
  if (releases_) return;
  // Two nodes have two connections. Where latencies vary, the old primary's last message as a
  // primary may arrive after its first as a replica, and the next ping corrects that within T / 2.
  const Duration corrected = s_.latency.quantiles.size() > 1 ? timeout_ / 2 : Duration{};
  ExpectState("converged", at + length / 4, late * 3 + Seconds(1) + slack_ + corrected);
}

// The replica's connections break just before the order, so that requests and votes wait for them.
void LivenessDraw::OrderWithoutLinks(Duration at) {
  const int64_t replica = ReplicaOf(AnyShard());
  Hit(at, FaultKind::kResetConnection, replica);
  Tell(at + Within(Millis(150)), ActionKind::kFailover, replica).mode = "force";
  ExpectCount("promoted", 1, 1);
}

// Two replicas ask for the votes of one epoch. Who loses it, or splits it, asks again before the
// 4 T are over that a failed election costs.
void LivenessDraw::OrderTwo(Duration at) {
  s_.config["cluster-manual-failover-timeout"] = std::to_string(timeout_.ms() * 3);
  const std::vector<int64_t> shards = ShuffledShards();
  if (!releases_ && rng_.Chance(1, 2)) {
    // The loser has the news from the winner's former primary.
    Cut(at, Millis(100) + Within(Seconds(1)), Nodes({ReplicaOf(shards[0])}),
        Nodes({ReplicaOf(shards[1])}));
  }
  TimelineItem& order = Add(at, ActionKind::kFailover);
  order.target = Nodes({ReplicaOf(shards[0]), ReplicaOf(shards[1])});
  order.mode = "force";
  ExpectCount("promoted", 2, 2);
}

// A replica takes over without a vote, and loses power before its disk has that.
void LivenessDraw::TakeOverAndCrash(Duration at) {
  const int64_t shard = AnyShard();
  const int64_t replica = ReplicaOf(shard);
  const Duration away = Detection() * 3;
  Hit(at, FaultKind::kKill, shard, away);
  Hit(at, FaultKind::kDiskStall, replica, Detection());
  Tell(at + timeout_ / 4, ActionKind::kFailover, replica).mode = "takeover";
  Hit(at + timeout_ / 2 + Within(timeout_), FaultKind::kHostLoss, replica, timeout_);
  ExpectState("ok", at + away, Detection() * 2 + ElectionTime(1));
}

// A replica wins while its disk is full, and may say nothing. Afterwards everybody must hear it.
void LivenessDraw::OrderOntoFullDisk(Duration at) {
  UpgradeReplicas();
  const std::vector<int64_t> shards = ShuffledShards();
  TimelineItem& pause = Add(at, FaultKind::kPause);
  pause.target = Nodes({shards.begin() + 1, shards.end()});
  pause.length = Millis(400);
  Tell(at, ActionKind::kFailover, ReplicaOf(shards[0])).mode = "default";
  Hit(at + Millis(300), FaultKind::kDiskFull, ReplicaOf(shards[0]), Detection() + Within(timeout_));
  ExpectCount("manual-failover-started", 1, std::nullopt);
}

}  // namespace gossamer::sim
