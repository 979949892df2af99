// This file has the liveness tests of a cluster whose nodes live and are suspected all the same.
#include <algorithm>
#include <utility>

#include "sim/fuzz/draw_liveness.h"

namespace gossamer::sim {

// Fewer voters than a quorum lose sight of one that the others hear.
void LivenessDraw::Suspect(Duration at) {
  std::vector<int64_t> shards = ShuffledShards();
  const Target suspect = Nodes({shards[0]});
  // In a small cluster with frequent pings, suspicions are taken back soon enough for others to
  // follow. At rest two voters may exchange no word about the suspect for T.
  const bool rolling = s_.shards % 2 == 1 && s_.node_count() <= 7 && slack_ < Seconds(2) &&
                       timeout_ >= Seconds(5) && !releases_;
  if (rolling && rng_.Chance(1, 2)) {
    s_.config["cluster-ping-interval"] = "500";
    const Duration length = timeout_ * 9 / 5;
    Cut(at, length, suspect, AlmostQuorum(shards));
    std::reverse(shards.begin() + 1, shards.end());
    Cut(at + length, length, suspect, AlmostQuorum(shards));
  } else {
    Cut(at, timeout_ * rng_.Between(2, 10), suspect, AlmostQuorum(shards));
  }
  ExpectNever("fail-set");
  ExpectNever("election-started");
}

// A primary stands still for less than T, and long enough for its replicas to raise an alarm.
void LivenessDraw::Stall(Duration at) {
  Hit(at, FaultKind::kPause, AnyShard(), timeout_ / 3 + Within(timeout_ / 3));
  ExpectNever("fail-set");
}

// A node without a replica stops until the others have given it up, and comes back. In a cluster of
// some size they go on telling each other how it was.
void LivenessDraw::Doze(Duration at) {
  Grow(rng_.Between(8, 20), 0);
  const Duration length = timeout_ * 9 / 5;
  Hit(at, FaultKind::kPause, AnyShard(), length);
  ExpectState("ok", at + length, timeout_ * 5 / 2 + slack_);
}

// One voter less than a quorum loses sight of a primary and stops. Long afterwards another one
// loses sight of it, too.
void LivenessDraw::SuspectLongApart(Duration at) {
  s_.config["cluster-replica-no-failover"] = "yes";
  const std::vector<int64_t> shards = ShuffledShards();
  const Target first = AlmostQuorum(shards);
  const Duration pause = Detection() * 5;
  Cut(at, Detection() + timeout_, Nodes({shards[0]}), first);
  TimelineItem& stop = Add(at + Detection(), FaultKind::kPause);
  stop.target = first;
  stop.length = pause;
  Cut(at + Detection() * 3, Detection(), Nodes({shards[0]}), Nodes({shards.back()}));
  // Only those who stopped are FAIL.
  ExpectCount("fail-set", 0, std::ssize(first.nodes) * (s_.node_count() - 1));
}

// A primary dies with a suspicion and is replaced. When it is back, almost a quorum shares it.
void LivenessDraw::SuspectByFormerVoter(Duration at) {
  const std::vector<int64_t> shards = ShuffledShards();
  const Duration away = Detection() * 3 + ElectionTime(1);
  const Duration back = at + Detection() + away;
  Cut(at, away + Detection() * 2, Nodes({shards[0]}), Nodes({shards.back()}));
  Hit(back - away, FaultKind::kKill, shards.back(), away);
  // Who has missed the failover still takes the former primary for a voter.
  Hit(back - away, FaultKind::kKill, ReplicaOf(shards[1]), away);
  Target blind = AlmostQuorum(shards);
  blind.nodes.push_back(ReplicaOf(shards[1]));
  Cut(back - Detection(), Detection() * 2, Nodes({shards[0]}), std::move(blind));
}

// A node stops with a suspicion, and sleeps through the time in which the others share it.
void LivenessDraw::Oversleep(Duration at) {
  const std::vector<int64_t> shards = ShuffledShards();
  const int64_t sleeper = ReplicaOf(shards[0]);
  const int64_t suspect = ReplicaOf(shards[1]);
  Cut(at, Detection() * 2, Nodes({sleeper}), Nodes({suspect}));
  Hit(at + Detection(), FaultKind::kKill, suspect, Detection());
  Hit(at + Detection() + Within(timeout_), FaultKind::kPause, sleeper, Detection() * 4);
}

// No primary reaches anybody, so that all nodes suspect each other when the network is back.
void LivenessDraw::IsolatePrimaries(Duration at) {
  TimelineItem& cut = Add(at, FaultKind::kPartition);
  cut.length = Detection() + Within(timeout_ * 4);
  cut.target.role = Target::Role::kPrimary;
  cut.shape = PartitionShape::kIsolate;
}

// The network loses most packets for a while, and kernels deliver some of them minutes later.
void LivenessDraw::DeliverLate(Duration at) {
  Hit(at, FaultKind::kBlackhole, AnyShard(), timeout_ * 6);
  TimelineItem& loss = Add(at, FaultKind::kLoss);
  loss.length = timeout_ * 3 + Within(timeout_ * 3);
  loss.shape = PartitionShape::kIsolate;
  loss.probability = {800'000};
}

}  // namespace gossamer::sim
