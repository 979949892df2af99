// This file has the liveness tests of a cluster whose members come and go.
#include <algorithm>
#include <utility>

#include "sim/fuzz/draw_liveness.h"

namespace gossamer::sim {

// Nodes meet over a network on which later words overtake earlier ones.
void LivenessDraw::MeetSlowly(Duration /*at*/) {
  // Siblings mislead each other, so there are few shards and large ones.
  constexpr int64_t kLargestShard = 8;
  const int64_t shards = std::max<int64_t>(3, wishes_.min_nodes / kLargestShard);
  const int64_t least = (wishes_.min_nodes + shards - 1) / shards;
  const int64_t size = std::min(wishes_.max_nodes / shards, std::max(least, kLargestShard));
  if (size >= least) {
    s_.shards = shards;
    s_.replicas_per_shard = size - 1;
  }
  s_.start = StartKind::kMeet;
  s_.loss = {};
  SetLatency({{{0, Micros(100)}, {1'000'000, std::min(timeout_ * 3 / 20, Millis(300))}}});
  ExpectNever("promoted");
}

// Processes end while their introductions are under way.
void LivenessDraw::MeetAndRestart(Duration /*at*/) {
  s_.start = StartKind::kMeet;
  s_.loss = {};
  SetLatency({{{500'000, Millis(50)}}});
  TimelineItem& loss = Add(Millis(100) + Within(Millis(150)), FaultKind::kKill);
  loss.target = AllBut(0);
  loss.length = Seconds(1);
  ExpectNever("promoted");
}

// A node without a past gets a replica's address. It is nobody's acquaintance.
void LivenessDraw::KeepStrangerOut(Duration at) {
  const int64_t replica = ReplicaOf(AnyShard());
  Hit(at, FaultKind::kHostLoss, replica, Millis(100) + Within(Detection())).with_disk = false;
  ExpectNever("node-added");
  AllowOutsider();
}

void LivenessDraw::ForgetTheLiving(Duration at) {
  // The forgotten node must hear of it while the others remember.
  s_.config.erase("cluster-blacklist-ttl");
  ForgetEverywhere(at, ReplicaOf(AnyShard()));
  ExpectNever("node-added");
  AllowOutsider();
}

void LivenessDraw::ForgetEverywhere(Duration at, int64_t node) {
  TimelineItem& order = Add(at, ActionKind::kForget);
  order.target = AllBut(node);
  order.to = Nodes({node});
}

void LivenessDraw::AllowOutsider() {
  std::erase_if(s_.expect, [](const Expectation& e) { return e.name == "ok"; });
}

Duration LivenessDraw::JoinAnew(Duration at, int64_t node, int64_t host) {
  Tell(at, ActionKind::kReset, node).mode = rng_.Chance(1, 2) ? "soft" : "hard";
  Tell(at + Detection(), ActionKind::kMeet, node, host);
  return at + Detection() * 4;
}

// A replica begins again as a primary without slots. It stays one, and has no say in who is dead.
void LivenessDraw::JoinWithoutSlots(Duration at) {
  const std::vector<int64_t> shards = ShuffledShards();
  const int64_t node = ReplicaOf(shards.back());
  at = JoinAnew(at, node, AnyShard());
  Target blind = AlmostQuorum(shards);
  blind.nodes.push_back(node);
  Cut(at, Detection() * 2, Nodes({shards[0]}), std::move(blind));
  ExpectNever("election-started");
  ExpectNever("became-replica");
}

// A primary comes back after two failovers, to a successor that joined its shard meanwhile.
void LivenessDraw::ReturnToNewcomer(Duration at) {
  s_.config["cluster-allow-replica-migration"] = "no";
  const std::vector<int64_t> shards = ShuffledShards();
  const int64_t heir = ReplicaOf(shards[0]);
  const int64_t newcomer = ReplicaOf(shards[1]);
  const Duration replaced = Detection() + ElectionTime(1);
  Hit(at, FaultKind::kKill, shards[0]);
  at = JoinAnew(at + replaced, newcomer, shards[2]);
  Tell(at, ActionKind::kReplicate, newcomer, heir);
  at += Detection() + Seconds(10);
  Hit(at, FaultKind::kKill, heir);
  Tell(at + replaced, ActionKind::kRestart, shards[0]);
  ExpectCount("promoted", 2, 2);
  ExpectCount("became-replica", 2, 2);
}

// A replica is removed and added to another shard, as `valkey-cli --cluster del-node` and
// `add-node` do it. Then it is the only one that can replace its new primary.
void LivenessDraw::ReassignReplica(Duration at) {
  // An introduction that gets lost is the operator's to repeat.
  const bool lossy = s_.loss.value > 0 && SafetyOnly();
  if (!lossy) s_.loss = {};
  s_.config["cluster-allow-replica-migration"] = "no";
  const std::vector<int64_t> shards = ShuffledShards();
  const int64_t node = ReplicaOf(shards[0]);
  ForgetEverywhere(at, node);
  const bool keeps_name = rng_.Chance(1, 2);
  Tell(at + Within(slack_), ActionKind::kReset, node).mode = keeps_name ? "soft" : "hard";
  at += Detection() + (keeps_name ? options_.blacklist_ttl : Duration{});
  Tell(at, ActionKind::kMeet, node, AnyShard());
  at += Detection() * 3;
  Tell(at, ActionKind::kReplicate, node, shards[1]);
  for (int64_t i = 0; i < s_.replicas_per_shard; ++i) {
    Hit(at, FaultKind::kKill, ReplicaOf(shards[1], i));
  }
  at += Detection() + Seconds(10);
  Hit(at, FaultKind::kKill, shards[1]);
  if (lossy) {
    DropLiveness();
    return ExpectCount("promoted", 0, 1);
  }
  ExpectState("covered", at, Detection() + ElectionTime(s_.replicas_per_shard));
  ExpectCount("promoted", 1, 1);
}

}  // namespace gossamer::sim
