// The invariants that run only by name, on real runs, with and without a planted bug.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "core/cluster/cluster_node.h"
#include "sim/check/protocol/liveness/progress.h"
#include "sim/check/protocol/liveness/promptness.h"
#include "sim/check/protocol/safety/fresh_views.h"
#include "sim/check/protocol/safety/needed_changes.h"
#include "sim/model/world.h"
#include "sim/scenario/load/loader.h"
#include "tests/sim/check/evidence/examined_world.h"

namespace gossamer::sim {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Key;

// Returns the first violation in a cluster of three shards, or nothing.
template <class Rule>
std::string FirstViolation(int replicas, const std::vector<std::string>& items,
                           const std::string& bug = "", const std::string& timeout = "5s",
                           const std::string& latency = "300us") {
  Rule rule;
  std::string text = "version: 1\nname: x\nduration: 200s\nrules: {base: gossamer, bugs: [" + bug +
                     "]}\ncluster:\n  shards: 3\n  zones: [a, b, c]\n  replicas_per_shard: " +
                     std::to_string(replicas) + "\n  config: {cluster-node-timeout: " + timeout +
                     ", cluster-require-full-coverage: false}"
                     "\nnetwork: {latency: " +
                     latency + "}\nexpect: [{invariant: " + rule.verdict().name() +
                     "}]\ntimeline:\n";
  for (const std::string& item : items) text += "  - {" + item + "}\n";
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadScenario(text, "", &diagnostics);
  if (!scenario) return Render(diagnostics);
  ExaminedWorld(*scenario, {}, {&rule}).Run();
  return rule.violations().empty() ? "" : rule.violations().front().text;
}

// Runs three shards of two with real data nodes, which commands need.
void RunWithCommands(Checker* rule, const std::vector<std::string>& items,
                     std::vector<Observer*> observers = {}) {
  std::string text =
      "version: 1\nname: x\nduration: 200s\nworkload: {clients: 1, rate: 1, keys: 3}\n"
      "cluster: {config: {cluster-node-timeout: 2s, cluster-require-full-coverage: false}}\n"
      "expect: [{invariant: " +
      rule->verdict().name() + "}]\ntimeline:\n";
  for (const std::string& item : items) text += "  - {" + item + "}\n";
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadScenario(text, "", &diagnostics);
  ASSERT_TRUE(scenario) << Render(diagnostics);
  observers.push_back(rule);
  ExaminedWorld(*scenario, {}, observers).Run();
}

// Makes node 0 drop a slot at 100 s without any command, as a bug would.
class SlotDropper : public Observer {
 public:
  explicit SlotDropper(Slot slot) : slot_(slot) {}
  void OnStart(const World& world) override { world_ = &world; }
  void OnSecond(Instant at) override {
    if (at != Instant{} + Seconds(100)) return;
    State& s = const_cast<ClusterNode*>(world_->node(NodeIndex{0}))->mutable_state();
    SlotSet kept = s.peers.facts(s.myself).slots->set();
    kept.reset(slot_);
    s.slots.Unassign(slot_);
    s.peers.EditFacts(s.myself,
                      [&](PeerFacts* own) { own->slots = pool_.slot_sets().Intern(kept); });
  }

 private:
  const Slot slot_;
  const World* world_ = nullptr;
  MessagePool pool_;
};

constexpr char kDeleteSlot[] =
    "at: 10s, action: command, target: {node: 0}, command: CLUSTER DELSLOTS 7";
// Progress is judged once after each change.
constexpr char kLateChange[] = "at: 110s, for: 1s, fault: pause, target: {node: 5}";

TEST(ProgressTest, ASlotThatAnOperatorDeletedStaysExempt) {
  ServiceProgress rule;
  RunWithCommands(&rule, {kDeleteSlot, kLateChange});
  EXPECT_EQ(rule.violation_count(), 0u);
  EXPECT_EQ(rule.verdict().exemptions, (Exemptions{{"slots were left without an owner", 2}}));
}

TEST(ProgressTest, ADeletedSlotDoesNotExemptTheLaterLossOfAnother) {
  SlotDropper dropper(8);
  ServiceProgress rule;
  RunWithCommands(&rule, {kDeleteSlot, kLateChange}, {&dropper});
  ASSERT_EQ(rule.violation_count(), 1u);
  EXPECT_THAT(rule.violations().front().text, HasSubstr("slots have no owner"));
}

TEST(ProgressTest, TheExemptionLastsWhileANodeIsAway) {
  SlotDropper dropper(8);
  ServiceProgress rule;
  RunWithCommands(&rule, {kDeleteSlot, "at: 11s, fault: kill, target: {node: 4}", kLateChange},
                  {&dropper});
  EXPECT_EQ(rule.violation_count(), 0u);
  EXPECT_THAT(rule.verdict().exemptions, Contains(Key("slots were left without an owner")));
}

TEST(ProgressTest, AMajorityHasToServeWhileAZoneStaysLost) {
  const std::vector<std::string> items = {"at: 30s, fault: host-loss, target: {zone: b}",
                                          "at: 31s, action: failover, target: {node: 4}"};
  EXPECT_EQ(FirstViolation<ServiceProgress>(2, items), "");
  EXPECT_THAT(FirstViolation<ServiceProgress>(2, items, "votes-expire"),
              HasSubstr("a sound node does not serve: no-lease"));
}

TEST(ProgressTest, APartitionThatNeverHealsIsNoExcuseForTheMajority) {
  const std::vector<std::string> items = {
      "at: 30s, action: failover, target: {node: 3}",
      "at: [30s, 32s], when: vote-granted, fault: partition, target: {node: 3}"};
  EXPECT_EQ(FirstViolation<ServiceProgress>(1, items), "");
  EXPECT_THAT(FirstViolation<ServiceProgress>(1, items, "no-reelection"),
              HasSubstr("does not serve"));
}

TEST(ProgressTest, NothingIsDemandedWithoutAMajorityOrWithoutData) {
  EXPECT_EQ(FirstViolation<ServiceProgress>(1, {"at: 30s, fault: kill, target: {node: [0, 1]}"}),
            "");
  EXPECT_EQ(FirstViolation<ServiceProgress>(1, {"at: 30s, fault: kill, target: {node: 0}",
                                                "at: 31s, action: restart, target: {node: 3}"}),
            "");
}

TEST(PromptnessTest, ASlowDetectionIsReported) {
  const std::vector<std::string> items = {"at: 30s, fault: kill, target: {node: 0}"};
  EXPECT_EQ(FirstViolation<Promptness>(1, items), "");
  EXPECT_THAT(FirstViolation<Promptness>(1, items, "refusal-ignored"),
              HasSubstr("node 0 is not marked FAIL in time"));
}

TEST(PromptnessTest, APlannedFailoverHasToSucceed) {
  const std::vector<std::string> items = {"at: 30s, action: failover, target: {node: 3}",
                                          "at: 36s, action: failover, target: {node: 0}",
                                          "at: 48s, action: failover, target: {node: 3}"};
  EXPECT_EQ(FirstViolation<Promptness>(1, items, "", "15s"), "");
  EXPECT_THAT(FirstViolation<Promptness>(1, items, "V-1305", "15s"), HasSubstr("timed out"));
}

// Says whether a command at 10 s exempts a planned failover from node 0 to node 3 at 60 s.
bool ExemptsFailover(int node, const std::string& command, const std::string& then = "") {
  std::vector<std::string> items = {"at: 10s, action: command, target: {node: " +
                                    std::to_string(node) + "}, command: " + command};
  if (!then.empty()) items.push_back(then);
  items.emplace_back("at: 60s, action: failover, target: {node: 3}");
  Promptness rule;
  RunWithCommands(&rule, items);
  EXPECT_EQ(rule.violation_count(), 0u) << command;
  const bool exempt = rule.verdict().exemptions.contains("a command may delay replication");
  EXPECT_EQ(rule.verdict().exempt(), exempt ? 1u : 0u) << command;
  return exempt;
}

TEST(PromptnessTest, AClientPauseExemptsOnlyItsNodeWhileItLasts) {
  EXPECT_TRUE(ExemptsFailover(0, "CLIENT PAUSE 70000 WRITE"));
  EXPECT_TRUE(ExemptsFailover(3, "CLIENT PAUSE 70000 WRITE"));
  EXPECT_FALSE(ExemptsFailover(1, "CLIENT PAUSE 70000 WRITE"));
  EXPECT_FALSE(ExemptsFailover(3, "CLIENT PAUSE 1000 WRITE"));
}

TEST(PromptnessTest, AnAcceptedConfigSetExemptsItsNodeUntilItRestarts) {
  const std::string command = "CONFIG SET repl-timeout 50";
  EXPECT_TRUE(ExemptsFailover(3, command));
  EXPECT_FALSE(ExemptsFailover(4, command));
  EXPECT_FALSE(ExemptsFailover(3, command, "at: 20s, action: restart, target: {node: 3}"));
  EXPECT_FALSE(ExemptsFailover(3, "CONFIG SET repl-timeout never"));
  EXPECT_FALSE(ExemptsFailover(3, "BGSAVE"));
}

TEST(PromptnessTest, OnlyOneReplicaMigratesAndOnlyAfterTheDelay) {
  const std::vector<std::string> items = {
      "at: 40s, fault: kill, target: {shard: 0, role: replica}"};
  EXPECT_EQ(FirstViolation<Promptness>(2, items, "", "5s", "60ms"), "");
  EXPECT_THAT(FirstViolation<Promptness>(2, items, "migration-herd", "5s", "60ms"),
              HasSubstr("migrates"));
  EXPECT_THAT(FirstViolation<Promptness>(2, items, "migration-at-once"), HasSubstr("too early"));
}

TEST(PromptnessTest, NoSuspicionOutlastsTheFaults) {
  const std::vector<std::string> items = {"at: 30s, for: 20s, fault: pause, target: {node: 3}"};
  EXPECT_EQ(FirstViolation<Promptness>(1, items), "");
  EXPECT_THAT(FirstViolation<Promptness>(1, items, "fail-never-cleared"),
              HasSubstr("still suspects node 3"));
}

TEST(PromptnessTest, OperatorsAndVanishedAddressesCauseNoFalseAlarm) {
  for (const char* item :
       {"at: 40s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 16000-16019",
        "at: 40s, for: 20s, fault: kill, target: {node: 0}, address: new"}) {
    EXPECT_EQ(FirstViolation<Promptness>(1, {item}), "") << item;
  }
}

TEST(FreshViewsTest, AFailoverThatIsHeardFromTheOldPrimaryMovesSlotsAndReplicas) {
  const std::vector<std::string> items = {
      "at: 29s, for: 4s, fault: partition, between: [{node: 3}, {node: [2, 4]}]",
      "at: 30s, action: failover, target: {node: 3}"};
  EXPECT_EQ(FirstViolation<FreshViews>(2, items), "");
  EXPECT_THAT(FirstViolation<FreshViews>(2, items, "V-2301"),
              HasSubstr("sees node 0 as a replica with slots"));
  EXPECT_THAT(FirstViolation<FreshViews>(2, items, "R-15472"),
              HasSubstr("node 4 keeps following node 0"));
}

TEST(FreshViewsTest, AnOvertakenHeartbeatDoesNotDemoteTheWinner) {
  const std::vector<std::string> items = {
      "at: 25s, for: 4s, fault: delay, target: {node: 3}, direction: to, latency: [1ms, 700ms]",
      "at: 26100ms, action: failover, target: {node: 3}, mode: force"};
  EXPECT_EQ(FirstViolation<FreshViews>(2, items, "", "2s"), "");
  EXPECT_THAT(FirstViolation<FreshViews>(2, items, "V-1777", "2s"),
              HasSubstr("for a replica again"));
}

TEST(NeededChangesTest, OnlyAMigrationFromItsOwnerMovesASlot) {
  const std::vector<std::string> items = {
      "at: 20s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 16000",
      "at: 30s, action: migrate-slots, target: {node: 2}, to: {node: 0}, slots: 12000"};
  EXPECT_EQ(FirstViolation<NeededChanges>(0, items), "");
  EXPECT_THAT(FirstViolation<NeededChanges>(0, items, "import-steals"),
              HasSubstr("node 2 loses slots to node 1 without a migration"));
}

TEST(NeededChangesTest, AResetExemptsOnlyItsOwnShard) {
  const std::vector<std::string> items = {
      "at: 5s, action: reset, target: {node: 3}",
      "at: 50s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 16000",
      "at: 60s, action: migrate-slots, target: {node: 2}, to: {node: 0}, slots: 12000"};
  EXPECT_EQ(FirstViolation<NeededChanges>(1, items), "");
  EXPECT_THAT(FirstViolation<NeededChanges>(1, items, "import-steals"), HasSubstr("loses slots"));
}

TEST(NeededChangesTest, AnEmptiedPrimaryObeysItsConfiguration) {
  const std::vector<std::string> items = {
      "at: 10s, action: config-set, target: {all: true}, config: "
      "{cluster-allow-replica-migration: false}",
      "at: 20s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0-5460"};
  EXPECT_EQ(FirstViolation<NeededChanges>(1, items), "");
  EXPECT_THAT(FirstViolation<NeededChanges>(1, items, "R-3083"),
              HasSubstr("node 0 changes its shard"));
}

TEST(NeededChangesTest, StrangersAndForgottenNodesStayOut) {
  const std::vector<std::string> blank = {
      "at: 30s, for: 2s, fault: host-loss, target: {node: 5}, with_disk: false"};
  EXPECT_EQ(FirstViolation<NeededChanges>(1, blank), "");
  EXPECT_THAT(FirstViolation<NeededChanges>(1, blank, "R-7287"), HasSubstr("admits node 5"));
  const std::vector<std::string> later = {
      "at: 10s, action: rebalance", "at: 12s, action: rolling-restart, target: {node: 4}",
      "at: 90s, for: 2s, fault: host-loss, target: {node: 5}, with_disk: false"};
  EXPECT_THAT(FirstViolation<NeededChanges>(1, later, "R-7287"), HasSubstr("admits node 5"));
  const std::vector<std::string> forget = {
      "at: 30s, action: forget, target: {nodes: 0-4}, to: {node: 5}"};
  EXPECT_EQ(FirstViolation<NeededChanges>(1, forget), "");
  EXPECT_THAT(FirstViolation<NeededChanges>(1, forget, "V-2788"), HasSubstr("admits node 5"));
}

TEST(NeededChangesTest, AReplicaThatMigratedToADeadPrimaryIsNotElected) {
  const std::vector<std::string> items = {"at: 30s, fault: kill, target: {role: replica, shard: 2}",
                                          "at: 38s, fault: kill, target: {node: 2}"};
  EXPECT_EQ(FirstViolation<NeededChanges>(2, items), "");
  EXPECT_THAT(FirstViolation<NeededChanges>(2, items, "foreign-data-elected"),
              HasSubstr("elected without the data"));
}

}  // namespace
}  // namespace gossamer::sim
