// What clients of a simulated cluster lose when nothing but append-only files keeps their writes.
#include <gtest/gtest.h>

#include <cstdint>
#include <utility>
#include <vector>

#include "tests/sim/check/evidence/examined_world.h"
#include "tests/sim/model/world_fixture.h"

namespace gossamer::sim {
namespace {

using Persistence = WorkloadSpec::Persistence;

ClientResult Written(Persistence kept, std::vector<TimelineItem> timeline, uint64_t seed = 1,
                     int replicas = 0) {
  Scenario scenario = SixNodes();
  scenario.replicas_per_shard = replicas;
  scenario.fsync = Millis(5);
  scenario.timeline = std::move(timeline);
  scenario.duration = scenario.timeline.back().at + Seconds(10);
  WorkloadSpec& clients = scenario.workload.emplace();
  clients.rate = 100;
  clients.keys = 200;
  clients.reads = {0};
  clients.persistence = kept;
  RunOptions options;
  options.seed = seed;
  ClientResult seen = *ExaminedWorld(scenario, options, {}).Run().clients;
  EXPECT_TRUE(seen.broken_promises.empty()) << seen.broken_promises.front().text;
  EXPECT_EQ(seen.out_of_reach, 0u);
  EXPECT_GT(seen.acknowledged, 500u);
  return seen;
}

TimelineItem Brief(FaultKind kind, Duration at, std::vector<int64_t> nodes = {0}) {
  return Lasting(Fault(kind, at, std::move(nodes)), Millis(300));
}

TEST(AppendOnlyWorld, AKillLosesNothing) {
  for (const Persistence kept :
       {Persistence::kAofAlways, Persistence::kAofEverySecond, Persistence::kAofNo}) {
    EXPECT_EQ(Written(kept, {Brief(FaultKind::kKill, Millis(5900))}).lost, 0u);
  }
}

TEST(AppendOnlyWorld, PowerLossDropsUnsyncedWrites) {
  const TimelineItem outage = Brief(FaultKind::kHostLoss, Millis(45'900), {0, 1, 2});
  EXPECT_EQ(Written(Persistence::kAofAlways, {outage}).lost, 0u);
  EXPECT_GE(Written(Persistence::kAofEverySecond, {outage}).first_lost, Instant{} + Seconds(45));
  const Instant first_lost = Written(Persistence::kAofNo, {outage}).first_lost;
  EXPECT_GE(first_lost, Instant{} + Seconds(30));
  EXPECT_LT(first_lost, Instant{} + Seconds(45));
}

// The old primary ends before it has a link to its successor, and later is a primary again.
TEST(AppendOnlyWorld, ADisconnectedReplicasSnapshotLacksItsPrimarysWrites) {
  Scenario scenario = SixNodes();
  TimelineItem force = Action(ActionKind::kFailover, Seconds(20), {5});
  force.mode = "force";
  TimelineItem cut = Lasting(Fault(FaultKind::kPartition, Seconds(20), {}), Seconds(5));
  cut.between = {force.target, force.target};
  cut.between[0].nodes = {2};
  scenario.timeline = {cut,
                       force,
                       Lasting(Fault(FaultKind::kShutdown, Seconds(24), {2}), Seconds(2)),
                       Action(ActionKind::kFailover, Seconds(35), {2}),
                       Brief(FaultKind::kShutdown, Seconds(37), {5}),
                       Brief(FaultKind::kKill, Seconds(40), {2, 5})};
  scenario.duration = Seconds(50);
  WorkloadSpec& clients = scenario.workload.emplace();
  clients.rate = 100;
  clients.reads = {0};
  const ClientResult seen = *ExaminedWorld(scenario, {}, {}).Run().clients;
  EXPECT_LT(seen.first_lost, Instant{} + Seconds(24));
  EXPECT_GT(seen.lost, 0u);
  EXPECT_TRUE(seen.broken_promises.empty()) << seen.broken_promises.front().text;
}

TEST(AppendOnlyWorld, AStallDelaysRepliesOrWidensTheLoss) {
  const TimelineItem stall =
      Lasting(Fault(FaultKind::kDiskStall, Millis(3500), {0, 1, 2}), Seconds(6));
  EXPECT_GT(
      Written(Persistence::kAofAlways, {Brief(FaultKind::kDiskStall, Seconds(3))}).latency.max_us(),
      200'000u);
  const ClientResult seen = Written(Persistence::kAofEverySecond,
                                    {stall, Brief(FaultKind::kHostLoss, Seconds(9), {0, 1, 2})});
  EXPECT_GE(seen.first_lost, Instant{} + Seconds(3));
  EXPECT_LT(seen.first_lost, Instant{} + Seconds(8));
}

TEST(AppendOnlyWorld, AFullDiskRefusesWritesOrEndsTheProcess) {
  const TimelineItem full = Lasting(Fault(FaultKind::kDiskFull, Seconds(3), {0}), Seconds(2));
  const ClientResult refused =
      Written(Persistence::kAofEverySecond, {full, Brief(FaultKind::kKill, Seconds(8))});
  EXPECT_GT(refused.errors[static_cast<size_t>(ClientError::kOther)], 30u);
  EXPECT_EQ(refused.lost, 0u);
  const ClientResult ended = Written(Persistence::kAofAlways, {full}, 1, 1);
  EXPECT_GT(ended.errors[static_cast<size_t>(ClientError::kConnection)], 0u);
  EXPECT_EQ(ended.lost, 0u);
}

TEST(AppendOnlyWorld, AThousandCrashesAmidStallsLoseNothingThatWasSynced) {
  for (uint64_t seed = 1; seed <= 42; ++seed) {
    Rng rng(seed, "faults");
    std::vector<TimelineItem> timeline;
    for (int64_t round = 1; round <= 8; ++round) {
      const Duration at = Seconds(round * 4) + Micros(rng.Between(0, 999'999));
      timeline.push_back(Brief(FaultKind::kDiskStall, at - Millis(rng.Between(1, 600))));
      timeline.push_back(
          Brief(rng.Chance(1, 4) ? FaultKind::kKill : FaultKind::kHostLoss, at, {0, 1, 2}));
    }
    EXPECT_EQ(Written(Persistence::kAofAlways, timeline, seed).lost, 0u) << seed;
  }
}

}  // namespace
}  // namespace gossamer::sim
