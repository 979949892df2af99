#include "sim/fuzz/shrink.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "sim/fuzz/draw_scenario.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

Scenario Load(const std::string& text) {
  std::vector<Diagnostic> diagnostics;
  std::optional<Scenario> scenario = LoadScenario(text, "", &diagnostics);
  EXPECT_TRUE(scenario.has_value()) << Render(diagnostics);
  return scenario ? *std::move(scenario) : Scenario();
}

TEST(ShrinkTest, ReducesTheCommandsOfADataRun) {
  const Scenario scenario = Load(
      "version: 1\nname: x\nworkload: {server: {maxmemory: 1mb}, mixed: {tags: 4}}\n"
      "timeline: [{at: 40s, action: command, target: {node: 0}, command: SAVE}]\n"
      "expect: [{invariant: all}]\n");
  std::string all;
  for (const Scenario& smaller : SmallerScenarios(scenario, false)) {
    const std::string text = ScenarioText(smaller);
    EXPECT_TRUE(Load(text) == smaller) << text;
    all += text;
  }
  for (const char* step : {"commands: blocking}", "commands: [lists, hashes,", "tags: 2",
                           "mixed: {clients: 1,", "rate: 1000, mixed"}) {
    EXPECT_NE(all.find(step), std::string::npos) << step;
  }
}

TEST(ShrinkTest, EveryStepIsAValidScenarioFile) {
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    FuzzWishes wishes;
    wishes.beyond = true;
    const Scenario scenario = DrawScenario(seed, wishes);
    for (const Scenario& smaller : SmallerScenarios(scenario)) {
      EXPECT_FALSE(smaller == scenario);
      std::vector<Diagnostic> diagnostics;
      const std::string text = ScenarioText(smaller);
      EXPECT_TRUE(LoadScenario(text, "", &diagnostics).has_value()) << Render(diagnostics) << text;
    }
  }
}

// Whoever always takes the first step comes to an end.
TEST(ShrinkTest, EndsWithTheSmallestCluster) {
  Scenario scenario = DrawScenario(3, {});
  for (int steps = 0; steps < 1000; ++steps) {
    std::vector<Scenario> smaller = SmallerScenarios(scenario);
    if (smaller.empty()) break;
    scenario = smaller.front();
  }
  EXPECT_TRUE(SmallerScenarios(scenario).empty()) << ScenarioText(scenario);
  EXPECT_EQ(scenario.timeline.size(), 1u);
  EXPECT_EQ(scenario.shards, 3);
}

TEST(ShrinkTest, FaultsMoveToARemainingNodeWithTheSameRole) {
  const Scenario scenario = Load(R"(
version: 1
name: x
cluster: {shards: 6, replicas_per_shard: 2}
duration: 90s
timeline:
  - {at: 60s, fault: kill, target: {node: [1, 5, 6, 7, 9]}}
  - {at: 61s, fault: kill, target: {node: 16}}
  - {at: 62s, fault: kill, target: {shard: [2, 5], one: true}}
)");
  const std::optional<Scenario> small = WithSize(scenario, 3, 1);
  ASSERT_TRUE(small.has_value());
  ASSERT_EQ(small->timeline.size(), 3u);
  // Nodes 1 and 5 are primaries; 6 and 7 are replicas of shard 0, 9 of shard 1.
  EXPECT_EQ(small->timeline[0].target.nodes, (std::vector<int64_t>{1, 2, 3, 4}));
  EXPECT_EQ(small->timeline[2].target.shards, std::vector<int64_t>{2});
  const std::optional<Scenario> primaries = WithSize(scenario, 3, 0);
  ASSERT_TRUE(primaries.has_value());
  EXPECT_EQ(primaries->timeline.size(), 2u) << "node 16 is a replica";
}

TEST(ShrinkTest, OnlyTheBrokenExpectationIsLeft) {
  Scenario scenario = DrawScenario(3, {});
  Expectation& state = scenario.expect.emplace_back();
  state.kind = ExpectKind::kState;
  state.name = "ok";
  ExpectOnly({"ok", "not ok"}, &scenario);
  ASSERT_EQ(scenario.expect.size(), 1u);
  EXPECT_EQ(scenario.expect.front().kind, ExpectKind::kState);
  scenario = DrawScenario(3, {});
  ExpectOnly({"vote_once", "node 1 voted twice"}, &scenario);
  ASSERT_EQ(scenario.expect.size(), 1u);
  EXPECT_EQ(scenario.expect.front().text, "invariant vote_once");
}

TEST(ShrinkTest, AStormKeepsItsShareOfVictims) {
  const Scenario storm = Load(R"(
version: 1
name: x
cluster: {shards: 1000, replicas_per_shard: 1}
duration: 120s
timeline: [{at: 60s, fault: kill, target: {role: primary, count: 330}}]
expect: [{state: covered, within: 40s}]
)");
  const std::vector<Scenario> smaller = SmallerScenarios(storm);
  ASSERT_FALSE(smaller.empty());
  EXPECT_EQ(smaller.front().shards, 3);
  for (const Scenario& s : smaller)
    EXPECT_LE(3 * s.timeline[0].target.count.value_or(1000), s.shards);
}

TEST(ShrinkTest, ALossKeepsItsReplicaButNeedsNone) {
  for (const int64_t replicas : {0, 1}) {
    Scenario scenario = Load(R"(
version: 1
name: x
cluster: {shards: 2000}
duration: 120s
timeline: [{at: 60s, fault: kill, target: {node: 0}}]
expect: [{invariant: all}]
)");
    scenario.replicas_per_shard = replicas;
    const std::vector<Scenario> smaller = SmallerScenarios(scenario);
    ASSERT_FALSE(smaller.empty());
    EXPECT_EQ(smaller.front().shards, 3);
    for (const Scenario& s : smaller) EXPECT_EQ(s.replicas_per_shard, replicas);
  }
}

TEST(ShrinkTest, ALinkFaultShrinksToOnePairAndOneMillisecond) {
  Scenario scenario = Load(R"(
version: 1
name: x
cluster: {shards: 3, replicas_per_shard: 0}
duration: 120s
timeline: [{at: 60s, for: 30s, fault: partition, target: {node: 1}}]
expect: [{invariant: all}]
)");
  for (int steps = 0; steps < 100 && !SmallerScenarios(scenario).empty(); ++steps) {
    scenario = SmallerScenarios(scenario).front();
  }
  EXPECT_EQ(scenario.timeline[0].between.size(), 2u);
  EXPECT_EQ(scenario.timeline[0].length, Millis(1));
}

TEST(ShrinkTest, AControlDropsPlantedBugsOrElseUpstreamRules) {
  const Scenario ours;
  Scenario release = ours;
  release.rules = "valkey-9.1";
  Scenario planted = release;
  planted.bugs = {Bug::kVoteTwice};
  EXPECT_TRUE(ControlOf(planted) == release);
  EXPECT_TRUE(ControlOf(release) == ours);
  EXPECT_FALSE(ControlOf(ours).has_value());
}

}  // namespace
}  // namespace gossamer::sim
