// A cluster that is started from a layout is in its steady state at time zero.
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "core/cluster/settings/rules.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/types/client_library.h"
#include "tests/sim/check/evidence/examined_world.h"
#include "tests/sim/model/world_fixture.h"

namespace gossamer::sim {
namespace {

std::string PastedId(char id) { return std::string(40, id); }

std::string PastedLine(char id, const std::string& role, const std::string& rest,
                       const std::string& fields = "") {
  return PastedId(id) + " 10.0.0." + id + ":6379@16379" + fields + " " + role + " 0 0 " + rest +
         "\n";
}

// Primaries 1 to 3 with replicas 4 to 6, which become nodes 0 to 5.
std::string PastedReply(const std::string& first = "master -",
                        const std::string& slots = "0-5460") {
  return PastedLine('1', first, "1 connected " + slots) +
         PastedLine('2', "master -", "2 connected 5461-10922") +
         PastedLine('3', "master -", "3 connected 10923-16383") +
         PastedLine('4', "slave " + PastedId('1'), "1 connected") +
         PastedLine('5', "slave " + PastedId('2'), "2 connected") +
         PastedLine('6', "slave " + PastedId('3'), "3 connected");
}

Scenario Pasted(const std::string& text, std::string_view rules) {
  Scenario scenario = SixNodes();
  scenario.rules = rules;
  scenario.duration = Seconds(4);
  scenario.start = StartKind::kNodesConf;
  scenario.layout = std::make_shared<const NodesConf>(ParseLayout(text, "nodes").value());
  scenario.shards = ShardCount(*scenario.layout);
  scenario.layout_nodes = static_cast<int64_t>(RunningNodes(*scenario.layout).size());
  WorkloadSpec& clients = scenario.workload.emplace();
  clients.rate = 200;
  clients.keys = 200;
  clients.policy = FindLibrary("none").policy;
  return scenario;
}

// Runs it and expects that the cluster serves every request from time zero on.
void ExpectCalm(const Scenario& scenario, size_t live) {
  Watcher seen;
  ExaminedWorld world(scenario, {}, {&seen});
  EXPECT_EQ(NodesOk(world), live) << scenario.rules;
  EXPECT_EQ(world.Run().clients->failed(), 0u) << scenario.rules;
  for (const EventType type : {EventType::kStateChanged, EventType::kPfailSet, EventType::kFailSet,
                               EventType::kRoleChanged}) {
    EXPECT_EQ(seen.Count(type), 0u) << scenario.rules;
  }
}

TEST(StartLayout, AHealthyClusterRefusesNothing) {
  for (const std::string_view rules : RuleNames()) ExpectCalm(Pasted(PastedReply(), rules), 6);
}

TEST(StartLayout, FailedNodesWithoutSlotsCauseNoOutage) {
  const std::string shard = ",,shard-id=" + PastedId('a');
  std::string text = PastedReply() + PastedLine('7', "master,fail -", "0 disconnected", shard) +
                     PastedLine('8', "slave,fail " + PastedId('2'), "2 disconnected") +
                     PastedId('9') + " :0@0 master,fail,noaddr - 0 0 0 disconnected\n";
  text.insert(text.find("@16379") + 6, shard);
  for (const std::string_view rules : RuleNames()) ExpectCalm(Pasted(text, rules), 6);
}

TEST(StartLayout, AReplicaTakesOverFromAPrimaryThatDiesAtOnce) {
  for (const std::string_view rules : RuleNames()) {
    Scenario scenario = Pasted(PastedReply(), rules);
    scenario.timeline.push_back(Fault(FaultKind::kKill, Duration{}, {0}));
    Watcher seen;
    World world(scenario, {}, {&seen});
    world.Run();
    EXPECT_EQ(seen.Count(EventType::kElectionWon), 1u) << rules;
    EXPECT_EQ(NodesOk(world), 5u) << rules;
  }
}

TEST(StartLayout, AFailedPrimaryIsDownUntilItIsReplacedAndCanReturn) {
  for (const std::string_view rules : RuleNames()) {
    Scenario scenario = Pasted(PastedReply("master,fail -"), rules);
    scenario.duration = Seconds(8);
    scenario.timeline.push_back(Action(ActionKind::kRestart, Seconds(4), {0}));
    World world(scenario, {}, {});
    EXPECT_FALSE(world.live(NodeIndex{0})) << rules;
    EXPECT_EQ(NodesOk(world), 0u) << rules;
    world.Run();
    EXPECT_EQ(NodesOk(world), 6u) << rules;
    EXPECT_TRUE(world.node(NodeIndex{0})->state().i_am_replica()) << rules;
  }
}

TEST(StartLayout, SlotsWithoutAnOwnerStayUncovered) {
  Scenario scenario = Pasted(PastedReply("master -", "0-5000"), "valkey-8.1");
  World world(scenario, {}, {});
  EXPECT_EQ(NodesOk(world), 0u);
  world.Run();
  EXPECT_EQ(NodesOk(world), 0u);
  Scenario partial = scenario;
  partial.config["cluster-require-full-coverage"] = "no";
  EXPECT_EQ(NodesOk(World(partial, {}, {})), 6u);
}

TEST(StartLayout, AMigrationStaysOpenOnItsSourceAndTargetOnly) {
  const std::string slots = "0-5460 [7->-" + PastedId('2') + "]";
  const Scenario scenario = Pasted(PastedReply("myself,master -", slots), "redis-7");
  World world(scenario, {}, {});
  world.Run();
  for (uint32_t i = 0; i < 6; ++i) {
    const SlotMap& open = world.node(NodeIndex{i})->state().slots;
    EXPECT_EQ(open.migrating().size(), i == 0 ? 1u : 0u) << i;
    EXPECT_EQ(open.importing().size(), i == 1 ? 1u : 0u) << i;
  }
}

}  // namespace
}  // namespace gossamer::sim
