// Connects in bulk change nothing that a node does, and tools still see every connect.

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "sim/fuzz/draw_scenario.h"
#include "sim/model/network/network_tap.h"
#include "sim/scenario/generate/scenario_text.h"
#include "tests/sim/model/world_fixture.h"

namespace gossamer::sim {
namespace {

class PacketLog : public NetworkTap {
 public:
  void OnPacket(Instant at, const NetworkPacket& packet) override {
    // The hash covers the gossip entries, which depend on the links that are open.
    const bool is_message = packet.kind == PacketKind::kMessage;
    packets.emplace_back(at.us, packet.kind, packet.opener, packet.acceptor,
                         is_message ? packet.message()->content_hash : 0);
  }
  std::vector<std::tuple<int64_t, PacketKind, uint32_t, uint32_t, uint64_t>> packets;
};

// All that can be seen of a run. The order within one microsecond does not count.
struct Observed {
  RunResult result;
  decltype(PacketLog::packets) packets;
  std::vector<std::tuple<int64_t, uint32_t, EventType, uint32_t, int64_t>> events;
};

RunOptions OptionsWith(bool bulk, uint64_t seed) {
  RunOptions options;
  options.seed = seed;
  options.bulk_connects_from = bulk ? 0 : SIZE_MAX;
  return options;
}

Observed Observe(const Scenario& scenario, RunOptions options) {
  PacketLog log;
  Watcher watcher;
  options.tap = &log;
  Observed seen{World(scenario, options, {&watcher}).Run(), std::move(log.packets), {}};
  for (const SeenEvent& e : watcher.events) {
    seen.events.emplace_back(e.at.us, e.node.value, e.event.type, e.subject.value, e.event.value);
  }
  EXPECT_TRUE(watcher.rising);
  std::ranges::sort(seen.packets);
  std::ranges::sort(seen.events);
  return seen;
}

template <class List>
std::string FirstDifference(const List& a, const List& b) {
  const auto [in_a, in_b] = std::ranges::mismatch(a, b);
  return (in_a == a.end() ? "" : testing::PrintToString(*in_a)) +
         (in_b == b.end() ? "" : " but in bulk " + testing::PrintToString(*in_b));
}

// Returns the number of events that connects in bulk saved.
int64_t ExpectSameInBulk(const Scenario& scenario, uint64_t seed) {
  SCOPED_TRACE(scenario.rules + ", seed " + std::to_string(seed));
  const Observed single = Observe(scenario, OptionsWith(false, seed));
  const Observed bulk = Observe(scenario, OptionsWith(true, seed));
  EXPECT_EQ(FirstDifference(single.packets, bulk.packets), "");
  EXPECT_EQ(FirstDifference(single.events, bulk.events), "");
  EXPECT_EQ(single.result.traffic.connects, bulk.result.traffic.connects);

  const RunResult unwatched = World(scenario, OptionsWith(true, seed), {}).Run();
  EXPECT_EQ(unwatched.digest, bulk.result.digest);
  EXPECT_EQ(unwatched.traffic.events, bulk.result.traffic.events);
  EXPECT_EQ(unwatched.traffic.connects, bulk.result.traffic.connects);
  return static_cast<int64_t>(single.result.traffic.events - bulk.result.traffic.events);
}

// 60 nodes. With T = 2 s a cron's budget is 60 connects, with 8 s it is 10.
Scenario Storm(const char* rules, const char* timeout_ms, std::vector<int64_t> victims) {
  Scenario scenario = SixNodes();
  scenario.shards = 20;
  scenario.replicas_per_shard = 2;
  scenario.rules = rules;
  scenario.config["cluster-node-timeout"] = timeout_ms;
  scenario.duration = Seconds(16);
  scenario.timeline = {Fault(FaultKind::kKill, Seconds(1), std::move(victims))};
  return scenario;
}

TEST(BulkRefusalsTest, ChangeNothingInAStorm) {
  for (const char* rules : {"valkey-8.0", "valkey-9.0", "valkey-9.1"}) {
    EXPECT_GT(ExpectSameInBulk(Storm(rules, "2000", {0, 1, 2, 30, 31, 40, 50}), 1), 30'000);
  }
}

TEST(BulkRefusalsTest, KeepTheReconnectBudget) {
  std::vector<int64_t> victims = {0, 1, 2, 3, 30, 31, 32, 33, 34};
  for (const int64_t one_more : {40, 41, 42}) {
    victims.push_back(one_more);
    EXPECT_GT(ExpectSameInBulk(Storm("valkey-9.1", "8000", victims), victims.size()), 30'000);
  }
}

TEST(BulkRefusalsTest, EndWhenAPeerReturnsOrALinkIsCut) {
  Scenario scenario = Storm("valkey-9.1", "2000", {0, 1, 30, 31});
  scenario.timeline.push_back(Action(ActionKind::kRestart, Seconds(5), {0, 30}));
  scenario.timeline.push_back(Lasting(Fault(FaultKind::kPartition, Seconds(7), {5}), Seconds(1)));
  scenario.timeline.push_back(Fault(FaultKind::kHostLoss, Seconds(10), {1}));
  scenario.timeline.push_back(Action(ActionKind::kFailover, Seconds(12), {45}));
  EXPECT_GT(ExpectSameInBulk(scenario, 1), 10'000);
}

TEST(BulkRefusalsTest, AreNotUsedWhereTurnsTakeTime) {
  Scenario scenario = Storm("valkey-9.1", "2000", {0, 30});
  scenario.cpu.preset = "redis-7";
  scenario.duration = Seconds(4);
  EXPECT_EQ(ExpectSameInBulk(scenario, 1), 0);
}

TEST(BulkRefusalsTest, ChangeNothingInGeneratedScenarios) {
  constexpr const char* kRules[] = {"valkey-8.0", "valkey-8.1", "valkey-9.0", "valkey-9.1"};
  int in_bulk = 0;
  for (uint64_t seed = 1; seed <= 120; ++seed) {
    const Scenario scenario = DrawScenario(
        seed, {.rules = kRules[seed % 4], .bugs = {}, .min_nodes = 4, .max_nodes = 10});
    SCOPED_TRACE(ScenarioText(scenario));
    if (!scenario.workload) in_bulk += ExpectSameInBulk(scenario, seed) > 0 ? 1 : 0;
  }
  EXPECT_GT(in_bulk, 10);
}

}  // namespace
}  // namespace gossamer::sim
