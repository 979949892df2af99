// What becomes of data: who may be elected with them, what a disk gives back, what is lost.
#include <gtest/gtest.h>

#include <utility>

#include "tests/sim/model/world_fixture.h"

namespace gossamer::sim {
namespace {

constexpr uint64_t kMegabyte = 1'000'000;

// Six nodes that are written to, with replicas 50 ms behind.
Scenario Written() {
  Scenario scenario = SixNodes();
  scenario.replication = {.write_bytes_per_s = kMegabyte, .lag = Millis(50)};
  return scenario;
}

// As Redis 7.0.15 and Valkey 9.1.0 do, which stay down.
TEST(WorldData, AReplicaThatRestartsWhileItsPrimaryIsAwayIsNotElected) {
  for (const bool replica_restarts : {false, true}) {
    Scenario scenario = SixNodes();
    scenario.timeline.push_back(Fault(FaultKind::kKill, Seconds(5), {0}));
    if (replica_restarts) {
      scenario.timeline.push_back(Lasting(Fault(FaultKind::kKill, Seconds(5), {3}), Seconds(1)));
    }
    Watcher watcher;
    World world(scenario, {}, {&watcher});
    world.Run();
    EXPECT_EQ(watcher.Count(EventType::kPromoted), replica_restarts ? 0u : 1u);
    EXPECT_EQ(world.node(NodeIndex{3})->state().i_am_replica(), replica_restarts);
  }
}

// Every replica finds its primary, and may replace it from then on.
TEST(WorldData, AfterAColdStartReplicasSyncFirst) {
  for (const int64_t dies_ms : {0, 1500}) {
    Scenario scenario = SixNodes();
    scenario.start = StartKind::kCold;
    scenario.timeline.push_back(Fault(FaultKind::kKill, Millis(dies_ms), {0}));
    Watcher watcher;
    World world(scenario, {}, {&watcher});
    world.Run();
    EXPECT_EQ(watcher.Count(EventType::kPromoted), dies_ms == 0 ? 0u : 1u);
  }
}

TEST(WorldData, WhatADeadPrimaryHadNotSentIsLost) {
  Scenario scenario = Written();
  scenario.timeline.push_back(Lasting(Fault(FaultKind::kKill, Seconds(5), {0}), Seconds(8)));
  Watcher watcher;
  World world(scenario, {}, {&watcher});
  world.Run();
  ASSERT_EQ(watcher.lost.size(), 1u);
  const auto& [at, lost] = watcher.lost[0];
  EXPECT_EQ(at, watcher.Of(EventType::kPromoted)[0].at);
  EXPECT_EQ(lost.from, NodeIndex{0});
  EXPECT_EQ(lost.successor, NodeIndex{3});
  EXPECT_EQ(lost.bytes, 50'000);
  EXPECT_EQ(lost.writes, Millis(50));
}

// It takes writes until it notices that it is alone, and gives them up when it is back.
TEST(WorldData, WhatACutOffPrimaryWentOnTakingIsLost) {
  Scenario scenario = Written();
  scenario.timeline.push_back(Lasting(Fault(FaultKind::kPartition, Seconds(5), {0}), Seconds(8)));
  Watcher watcher;
  World world(scenario, {}, {&watcher});
  world.Run();
  ASSERT_EQ(watcher.lost.size(), 1u);
  const auto& [at, lost] = watcher.lost[0];
  EXPECT_GT(at, Instant{} + Seconds(13));
  // Its lease of T = 1 s was renewed up to 300 ms before, and the replica lagged by 50 ms.
  EXPECT_GT(lost.writes, Millis(700));
  EXPECT_LT(lost.writes, Millis(1150));
  EXPECT_EQ(lost.bytes, lost.writes.us);
}

TEST(WorldData, NothingIsLostWithoutWritesNorByAFailoverInOrder) {
  Scenario calm = SixNodes();
  calm.timeline.push_back(Fault(FaultKind::kKill, Seconds(5), {0}));
  Scenario handed = Written();
  handed.timeline.push_back(Action(ActionKind::kFailover, Seconds(5), {3}));
  for (const Scenario& scenario : {calm, handed}) {
    Watcher watcher;
    World world(scenario, {}, {&watcher});
    world.Run();
    EXPECT_EQ(watcher.Count(EventType::kPromoted), 1u);
    EXPECT_TRUE(watcher.lost.empty());
  }
}

// The replica has to receive what was written before the pause.
TEST(WorldData, AFailoverInOrderWaitsForTheLag) {
  Scenario scenario = Written();
  scenario.replication.lag = Millis(400);
  scenario.timeline.push_back(Action(ActionKind::kFailover, Seconds(5), {3}));
  Watcher watcher;
  World world(scenario, {}, {&watcher});
  world.Run();
  ASSERT_EQ(watcher.Count(EventType::kPromoted), 1u);
  const Duration took = watcher.Of(EventType::kPromoted)[0].at - (Instant{} + Seconds(5));
  EXPECT_GT(took, Millis(400));
  EXPECT_LT(took, Millis(600));
}

// Its disk stalls while it takes over, and then it loses power: nobody has heard of the claim, and
// it comes back as the replica that it was.
TEST(WorldData, AClaimThatIsNotOnDiskIsAsIfItHadNeverBeen) {
  Scenario scenario = SixNodes();
  scenario.timeline.push_back(Lasting(Fault(FaultKind::kKill, Seconds(3), {0}), Seconds(9)));
  scenario.timeline.push_back(Lasting(Fault(FaultKind::kDiskStall, Seconds(3), {3}), Seconds(6)));
  TimelineItem takeover = Action(ActionKind::kFailover, Millis(3500), {3});
  takeover.mode = "takeover";
  scenario.timeline.push_back(takeover);
  scenario.timeline.push_back(Lasting(Fault(FaultKind::kHostLoss, Seconds(5), {3}), Seconds(2)));
  World world(scenario, {}, {});
  world.Run();
  EXPECT_EQ(NodesOk(world), 6u);
  EXPECT_TRUE(world.node(NodeIndex{0})->state().i_am_voting());
  EXPECT_TRUE(world.node(NodeIndex{3})->state().i_am_replica());
}

}  // namespace
}  // namespace gossamer::sim
