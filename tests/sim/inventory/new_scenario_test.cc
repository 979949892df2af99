#include "sim/inventory/describe/new_scenario.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

// Two shards in two networks, as a client shows them.
const std::string kReply =
    "10.1.0.1:6379> cluster nodes\n" + std::string(40, 'a') +
    " 10.1.0.1:6379@16379 myself,master - 0 0 1 connected 0-8191\n" + std::string(40, 'b') +
    " 10.2.0.1:6379@16379 master - 0 0 2 connected 8192-16383\n" + std::string(40, 'c') +
    " 10.2.0.2:6379@16379 slave " + std::string(40, 'a') + " 0 0 1 connected\n" +
    std::string(40, 'd') + " 10.1.0.1:6380@16380 slave " + std::string(40, 'b') +
    " 0 0 2 connected\n";

NewScenario Own(const std::string& lose) {
  NewScenario wanted;
  wanted.name = "Mine";
  wanted.nodes = kReply;
  wanted.nodes_file = "nodes.txt";
  wanted.lose = lose;
  return wanted;
}

// The scenario that the text stands for; without a warning, or the test fails.
Scenario Loaded(const NewScenario& wanted) {
  const auto made = WriteNewScenario(wanted);
  EXPECT_TRUE(made.ok()) << made.error().message;
  if (!made.ok()) return {};
  std::vector<Diagnostic> all;
  const auto scenario = LoadScenario(made.value().text, "first.yaml", &all);
  EXPECT_TRUE(scenario && all.empty()) << Render(all) << made.value().text;
  return scenario.value_or(Scenario());
}

std::string ErrorOf(const NewScenario& wanted) {
  const auto made = WriteNewScenario(wanted);
  return made.ok() ? "none" : made.error().message + "; " + made.error().help;
}

TEST(NewScenarioTest, AZoneOfYourOwnClusterIsLost) {
  NewScenario wanted = Own("zone=b");
  EXPECT_TRUE(ErrorOf(wanted).starts_with("--lose zone=b needs --zones")) << ErrorOf(wanted);
  wanted.zones = {{"a", {"10.1.0.0/16"}}, {"b", {"10.2.0.0/16"}}};
  const Scenario scenario = Loaded(wanted);
  EXPECT_EQ(scenario.node_count(), 4);
  EXPECT_EQ(scenario.zones, (std::vector<std::string>{"a", "b"}));
  ASSERT_EQ(scenario.timeline.size(), 1u);
  EXPECT_EQ(scenario.timeline[0].fault, FaultKind::kHostLoss);
  EXPECT_EQ(scenario.timeline[0].at, Seconds(30));
  EXPECT_EQ(scenario.timeline[0].target.zones, (std::vector<std::string>{"b"}));
}

TEST(NewScenarioTest, WarnsOfAPrimaryThatNoReplicaCanReplace) {
  EXPECT_EQ(WriteNewScenario(Own("")).value().warning, "");
  for (const char* flags : {"slave,fail", "slave,nofailover"}) {
    NewScenario wanted = Own("");
    wanted.nodes.replace(wanted.nodes.rfind("slave"), 5, flags);
    EXPECT_TRUE(WriteNewScenario(wanted).value().warning.contains("--lose node=10.2.0.1:6379 "));
    wanted.lose = "shard=0";
    EXPECT_EQ(WriteNewScenario(wanted).value().warning, "");
  }
}

TEST(NewScenarioTest, WhatCanBeLost) {
  EXPECT_EQ(Loaded(Own("")).timeline[0].target.role, Target::Role::kPrimary);
  EXPECT_EQ(Loaded(Own("host=10.1.0.1")).timeline[0].target.nodes, (std::vector<int64_t>{0, 3}));
  EXPECT_EQ(Loaded(Own("node=10.2.0.2:6379,bbbb")).timeline[0].target.nodes,
            (std::vector<int64_t>{1, 2}));
  EXPECT_EQ(Loaded(Own("shard=1")).timeline[0].target.shards, (std::vector<int64_t>{1}));
  EXPECT_EQ(Loaded(Own("10%")).timeline[0].target.percent, Ppm{100'000});
  EXPECT_EQ(Loaded(Own("2")).timeline[0].target.count, 2);
  EXPECT_NE(ErrorOf(Own("zoned")).find("expected zone=a"), std::string::npos);
  EXPECT_NE(ErrorOf(Own("rack=7")).find("expected zone=, host="), std::string::npos);
  EXPECT_NE(ErrorOf(Own("host=10.9.0.1")).find("no node has the address"), std::string::npos);
}

TEST(NewScenarioTest, OrAClusterOfAnySize) {
  NewScenario wanted;
  wanted.name = "x";
  wanted.shards = 30;
  wanted.replicas_per_shard = 2;
  wanted.node_timeout = Seconds(5);
  wanted.rules = "valkey-8.0";
  wanted.zones = {{"a", {}}, {"b", {}}, {"c", {}}};
  wanted.lose = "zone=c";
  const Scenario scenario = Loaded(wanted);
  EXPECT_EQ(scenario.node_count(), 90);
  EXPECT_EQ(scenario.zones.size(), 3u);
  EXPECT_EQ(scenario.rules, "valkey-8.0");
  EXPECT_EQ(scenario.timeline[0].at, Seconds(10));
  EXPECT_EQ(scenario.duration, Seconds(50));
}

TEST(NewScenarioTest, PlacesTheFaultWhereTheSteadyStateBegins) {
  NewScenario wanted;
  wanted.name = "large";
  wanted.shards = 150;
  wanted.rules = "valkey-9.1";
  EXPECT_EQ(Loaded(wanted).timeline[0].at, Seconds(30));
  wanted.node_timeout = Seconds(10);
  EXPECT_EQ(Loaded(wanted).timeline[0].at, Seconds(120));
  wanted.rules = "";
  EXPECT_EQ(Loaded(wanted).timeline[0].at, Seconds(20));
}

}  // namespace
}  // namespace gossamer::sim
