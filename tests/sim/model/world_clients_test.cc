// What the clients of an application see of faults, and which of their writes are left.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "sim/scenario/types/client_library.h"
#include "tests/sim/check/evidence/examined_world.h"
#include "tests/sim/model/world_fixture.h"

namespace gossamer::sim {
namespace {

// Six nodes with a node timeout of 1 s, and 500 requests a second, half of them writes.
Scenario Used(const std::string& library = "none") {
  Scenario scenario = SixNodes();
  WorkloadSpec& clients = scenario.workload.emplace();
  clients.rate = 500;
  clients.keys = 500;
  clients.reads = {500'000};
  clients.library = library;
  clients.policy = FindLibrary(library).policy;
  return scenario;
}

ClientResult ResultOf(const Scenario& scenario, uint64_t seed = 1) {
  RunOptions options;
  options.seed = seed;
  ExaminedWorld world(scenario, options, {});
  const RunResult result = world.Run();
  EXPECT_TRUE(result.clients->broken_promises.empty())
      << result.clients->broken_promises.front().text;
  return *result.clients;
}

TEST(WorldClients, AHealthyClusterServesEveryRequest) {
  const ClientResult seen = ResultOf(Used());
  EXPECT_NEAR(static_cast<double>(seen.requests), 20 * 500, 5);
  EXPECT_EQ(seen.failed(), 0u);
  EXPECT_EQ(seen.redirected, 0u);
  EXPECT_EQ(seen.acknowledged, seen.writes);
  EXPECT_EQ(seen.lost, 0u);
  EXPECT_EQ(seen.stale_reads, 0u);
  // There and back, each way 300 us at least.
  EXPECT_GE(seen.latency.QuantileUs(0), 600u);
  EXPECT_LE(seen.latency.max_us(), 4000u);
}

TEST(WorldClients, NoClientResultWithoutAWorkload) {
  const Scenario scenario = SixNodes();
  ExaminedWorld world(scenario, {}, {});
  EXPECT_EQ(world.Run().clients, nullptr);
}

TEST(WorldClients, ADeadPrimaryCostsErrorsUntilItsReplicaServes) {
  Scenario scenario = Used();
  scenario.timeline.push_back(Fault(FaultKind::kKill, Seconds(5), {0}));
  const ClientResult seen = ResultOf(scenario);
  ASSERT_EQ(seen.error_times.size(), 1u);
  EXPECT_GE(seen.error_times[0].from, Instant{} + Seconds(5));
  // Two node timeouts, an election, and the tries of a request that began before.
  EXPECT_LE(seen.error_times[0].to, Instant{} + Seconds(8));
  EXPECT_EQ(seen.errors[static_cast<size_t>(ClientError::kConnection)], seen.failed());
  EXPECT_GT(seen.retried, 0u);
  // A replica that is 1 ms behind lacks a write at most now and then.
  EXPECT_LE(seen.lost, 1u);
}

TEST(WorldClients, WhatReplicasDidNotHaveIsLost) {
  Scenario scenario = Used();
  scenario.replication.lag = Millis(500);
  scenario.timeline.push_back(Fault(FaultKind::kKill, Seconds(5), {0}));
  const ClientResult seen = ResultOf(scenario);
  // A third of 250 writes a second, for half a second.
  EXPECT_GT(seen.lost, 20u);
  EXPECT_LT(seen.lost, 70u);
  EXPECT_GE(seen.first_lost, Instant{} + Millis(4500));
  EXPECT_LE(seen.last_lost, Instant{} + Millis(5003));
  ASSERT_EQ(seen.lost_writes.size(), ClientResult::kNamed);
  EXPECT_EQ(seen.lost_writes[0].node, 0u);
}

TEST(WorldClients, WritesConfirmedByWaitSurviveAFailover) {
  Scenario scenario = Used();
  scenario.replication.lag = Millis(50);
  scenario.timeline.push_back(Fault(FaultKind::kKill, Seconds(5), {0}));
  EXPECT_GT(ResultOf(scenario).lost, 0u);
  scenario.workload->wait_replicas = 1;
  const ClientResult seen = ResultOf(scenario);
  EXPECT_EQ(seen.lost, 0u);
  // Who took over has no replica, and says so.
  EXPECT_GT(seen.errors[static_cast<size_t>(ClientError::kNotReplicated)], 100u);
}

// The dump is written at 301 s, and lacks what was on its way to the replica then.
TEST(WorldClients, AReplicasSnapshotPromisesOnlyTheWritesItHad) {
  Scenario scenario = Used();
  scenario.replication.lag = Millis(500);
  scenario.workload->rate = 50;
  scenario.duration = Seconds(330);
  scenario.timeline.push_back(Fault(FaultKind::kKill, Seconds(305), {0}));
  scenario.timeline.push_back(Lasting(Fault(FaultKind::kKill, Seconds(315), {3}), Millis(300)));
  const ClientResult seen = ResultOf(scenario);
  EXPECT_GT(seen.first_lost, Instant{} + Seconds(300));
  EXPECT_LT(seen.first_lost, Instant{} + Seconds(301));
  EXPECT_TRUE(seen.broken_promises.empty());
}

// Clients that still reach a primary which the others have replaced write into the void.
TEST(WorldClients, APrimaryThatIsCutOffTakesWritesThatAreLost) {
  Scenario scenario = Used();
  scenario.config["cluster-node-timeout"] = "4000";
  scenario.timeline.push_back(Lasting(Fault(FaultKind::kPartition, Seconds(5), {0}), Seconds(8)));
  const ClientResult seen = ResultOf(scenario);
  EXPECT_GT(seen.lost, 30u);
  // min-replicas-to-write bounds them: within a second and a bit the primary knows.
  scenario.workload->min_replicas_to_write = 1;
  scenario.workload->min_replicas_max_lag = Seconds(1);
  const ClientResult bounded = ResultOf(scenario);
  EXPECT_LT(bounded.last_lost, seen.last_lost);
  EXPECT_GT(bounded.errors[static_cast<size_t>(ClientError::kNoReplicas)], 0u);
}

TEST(WorldClients, ClientsOnAPartitionedPrimarysHostReachNoOtherNode) {
  Scenario scenario = Used();
  scenario.workload->beside.emplace().nodes = {0};
  scenario.timeline.push_back(Lasting(Fault(FaultKind::kPartition, Seconds(5), {0}), Seconds(5)));
  const ClientResult seen = ResultOf(scenario);
  EXPECT_GT(seen.errors[static_cast<size_t>(ClientError::kTimeout)], 300u);
  EXPECT_LE(seen.error_times.back().to, Instant{} + Seconds(14));
}

// A machine that is gone answers nothing, and this library sets no time limit.
TEST(WorldClients, WithoutATimeLimitRequestsWaitForADeadMachine) {
  Scenario scenario = Used("ioredis");
  scenario.timeline.push_back(Fault(FaultKind::kHostLoss, Seconds(5), {0}));
  const ClientResult seen = ResultOf(scenario);
  EXPECT_EQ(seen.failed(), 0u);
  EXPECT_GT(seen.waiting, 1000u);
  EXPECT_GT(seen.longest_wait, Seconds(14));
}

TEST(WorldClients, TheResultSaysWhichClientsHaveNotRecovered) {
  Scenario scenario = Used();
  scenario.timeline.push_back(Fault(FaultKind::kKill, Seconds(5), {0}));
  const ClientResult recovered = ResultOf(scenario);
  EXPECT_GT(recovered.failed(), 0u);
  EXPECT_EQ(recovered.hanging, 0u);
  ASSERT_EQ(recovered.at_end.size(), 10u);
  for (const ClientAtEnd& client : recovered.at_end) {
    EXPECT_EQ(client.failing_at, kNever);
    EXPECT_EQ(client.hanging_since, kNever);
  }

  ClientPolicy& policy = scenario.workload->policy;
  policy.refresh_on_errors = false;
  for (const ClientAtEnd& client : ResultOf(scenario).at_end) {
    EXPECT_GT(client.failing_at, Instant{} + Seconds(18));
    EXPECT_NE(client.failing_at, kNever);
  }

  policy.timeout = {};
  scenario.timeline = {Fault(FaultKind::kHostLoss, Seconds(5), {0})};
  const ClientResult stuck = ResultOf(scenario);
  // A third of 500 requests a second, from 5 s to 19 s.
  EXPECT_NEAR(static_cast<double>(stuck.hanging), 2333, 300);
  EXPECT_GT(stuck.waiting, stuck.hanging + 100);
  for (const ClientAtEnd& client : stuck.at_end) {
    EXPECT_LT(client.hanging_since, Instant{} + Seconds(6));
  }
}

// Its users have to turn the refresh on.
TEST(WorldClients, LettuceFindsTheNewPrimaryOnlyWithARefresh) {
  for (const char* library : {"lettuce", "lettuce-refresh"}) {
    Scenario scenario = Used(library);
    scenario.workload->policy.give_up_after = Seconds(2);
    scenario.duration = Seconds(100);
    scenario.timeline.push_back(Fault(FaultKind::kKill, Seconds(5), {0}));
    const ClientResult seen = ResultOf(scenario);
    const bool refreshes = std::string(library) != "lettuce";
    EXPECT_EQ(seen.error_times.back().to < Instant{} + Seconds(75), refreshes) << library;
  }
}

TEST(WorldClients, AManualFailoverLosesAndRefusesNothing) {
  Scenario scenario = Used();
  scenario.timeline = {Action(ActionKind::kFailover, Seconds(5), {3}),
                       Action(ActionKind::kFailover, Seconds(10), {0})};
  const ClientResult seen = ResultOf(scenario);
  EXPECT_EQ(seen.failed(), 0u);
  EXPECT_GT(seen.redirected, 0u);
  EXPECT_EQ(seen.lost, 0u);
}

TEST(WorldClients, SlotsMoveWithTheirKeys) {
  Scenario scenario = Used();
  TimelineItem move = Action(ActionKind::kMigrateSlots, Seconds(5), {0});
  move.to.emplace().nodes = {1};
  for (int64_t slot = 0; slot < 2000; ++slot) move.slots.push_back(slot);
  scenario.timeline = {move};
  const ClientResult calm = ResultOf(scenario);
  EXPECT_GT(calm.redirected, 0u);
  EXPECT_EQ(calm.failed(), 0u);
  EXPECT_EQ(calm.lost, 0u);
  scenario.timeline = {move, Fault(FaultKind::kKill, Seconds(10), {1})};
  const ClientResult seen = ResultOf(scenario);
  EXPECT_LE(seen.lost, 1u);
  EXPECT_EQ(seen.out_of_reach, 0u);
}

// In Valkey a primary that is back before it is replaced has what its disk has, and its replica
// follows.
TEST(WorldClients, AQuickRestartRevertsToTheLastSnapshot) {
  using Persistence = WorkloadSpec::Persistence;
  for (const Persistence kept : {Persistence::kDumps, Persistence::kNone, Persistence::kAll}) {
    Scenario scenario = Used();
    scenario.rules = "valkey-9.1";
    scenario.workload->persistence = kept;
    scenario.timeline.push_back(Lasting(Fault(FaultKind::kKill, Seconds(10), {0}), Millis(300)));
    const ClientResult seen = ResultOf(scenario);
    // No save point is reached within ten seconds.
    EXPECT_EQ(seen.lost > 500, kept != Persistence::kAll);
    EXPECT_TRUE(kept != Persistence::kAll || seen.lost == 0) << seen.lost;
  }
}

TEST(WorldClients, ACleanShutdownSavesTheKeys) {
  Scenario scenario = Used();
  scenario.timeline.push_back(Action(ActionKind::kRollingRestart, Seconds(5), {0, 1, 2, 3, 4, 5}));
  scenario.duration = Seconds(80);
  EXPECT_EQ(ResultOf(scenario).lost, 0u);
}

TEST(WorldClients, ReplicasShowOldData) {
  Scenario scenario = Used();
  scenario.replication.lag = Millis(200);
  scenario.workload->read_from = WorkloadSpec::ReadFrom::kReplica;
  const ClientResult seen = ResultOf(scenario);
  EXPECT_GT(seen.stale_reads, 0u);
  EXPECT_LE(seen.stalest, Millis(205));
}

TEST(WorldClients, TheDigestHasWhatClientsSaw) {
  const auto digest = [](const Scenario& scenario, Transport transport) {
    RunOptions options;
    options.transport = transport;
    ExaminedWorld world(scenario, options, {});
    return world.Run().digest;
  };
  Scenario scenario = Used();
  scenario.timeline.push_back(Fault(FaultKind::kKill, Seconds(5), {0}));
  const Digest first = digest(scenario, Transport::kTyped);
  EXPECT_EQ(first, digest(scenario, Transport::kWire));
  scenario.workload->keys = 501;
  EXPECT_NE(first, digest(scenario, Transport::kTyped));
}

}  // namespace
}  // namespace gossamer::sim
