#include <string>
#include <vector>

#include "sim/measure/outcome.h"
#include "sim/model/timeline/slot_plan.h"
#include "tests/sim/measure/finished_run.h"

namespace gossamer::sim {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const std::string kScaled = "cluster: {config: {cluster-node-timeout: 2s}}\n";
// A quarter of the slots has 750 MB.
const std::string kScaledData =
    "data: {size_per_shard: 1GB, save_speed: 1GB/s, load_speed: 1GB/s, transfer_speed: 50MB/s, "
    "migrate_speed: 25MB/s}\n";

std::string ScaleOut(const std::string& mode) {
  return "timeline:\n  - {at: 5s, action: add-node, replicas: 1}\n"
         "  - {at: 15s, action: rebalance, mode: " +
         mode + "}\n";
}

std::string ProgressOf(const FinishedRun& run, size_t step) {
  return ProgressText(run.report.steps.at(step).progress.value());
}

std::vector<std::string> Planned(const std::vector<uint32_t>& counts, int leaves) {
  std::vector<SlotHolder> holders;
  Slot next = 0;
  for (uint32_t i = 0; i < counts.size(); ++i) {
    holders.push_back({NodeIndex{i}, {}, static_cast<int>(i) == leaves});
    for (uint32_t k = 0; k < counts[i]; ++k) holders.back().slots.set(next++);
  }
  std::vector<std::string> moves;
  for (const SlotMove& move : PlanMoves(holders, /*evens_out=*/leaves < 0)) {
    moves.push_back(std::to_string(move.from.value) + ">" + std::to_string(move.to.value) + " " +
                    testing::PrintToString(move.slots));
  }
  return moves;
}

TEST(ScalingTest, APlanMovesNoMoreThanItMust) {
  EXPECT_THAT(Planned({3, 4, 3}, -1), IsEmpty());
  EXPECT_THAT(Planned({5, 5, 0}, -1), ElementsAre("0>2 { 0 }", "1>2 { 5, 6 }"));
  EXPECT_THAT(Planned({9, 3, 1, 2}, 1), ElementsAre("1>3 { 9 }", "1>2 { 10, 11 }"));
}

TEST(ScalingTest, NodesJoinHoweverTheClusterStarted) {
  for (const std::string start : {"formed", "cold", "meet"}) {
    const FinishedRun run("cluster: {hosts: 4, start: " + start + R"(}
timeline:
  - {at: 20s, action: restart, target: {killed: true}}
  - {at: 30s, action: add-node, replicas: 1}
  - {at: 40s, action: add-node, to_shard: 1})");
    EXPECT_TRUE(run.Passes()) << start;
    EXPECT_THAT(NodesOf(run.starts), ElementsAre(6, 7, 8));
    EXPECT_EQ(run.PrimaryOf(7), 6u);
    EXPECT_EQ(run.PrimaryOf(8), 1u);
    EXPECT_NE(run.info(6).host, run.info(7).host);
    EXPECT_EQ(run.state(0).peers.size(), 9u);
  }
}

TEST(ScalingTest, AnAddedNodeAvoidsTheAddressesOfALayout) {
  const FinishedRun run(R"(cluster:
  start:
    cluster_nodes: |
      0123456789abcdef0123456789abcdef01234567 10.1.0.2:6379@16379 master - 0 0 1 connected 0-16383
timeline: [{at: 5s, action: add-node}, {at: 10s, action: rebalance, mode: atomic}])");
  EXPECT_EQ(run.info(1).ip, "10.2.0.2");
  EXPECT_THAT(run.Slots(), ElementsAre(8192, 8192));
}

TEST(ScalingTest, ARebalanceTakesTheTimeOfItsData) {
  const FinishedRun atomic(kScaled + kScaledData + ScaleOut("atomic"));
  EXPECT_TRUE(atomic.Passes());
  EXPECT_THAT(atomic.Slots(), ElementsAre(4096, 4096, 4096, 0, 0, 0, 4096, 0));
  EXPECT_THAT(ProgressOf(atomic, 1), HasSubstr("moved 4,096 slots in 15."));
  const FinishedRun by_key(kScaled + kScaledData + "duration: 100s\n" + ScaleOut("default"));
  EXPECT_TRUE(by_key.Passes());
  EXPECT_EQ(by_key.Slots(), atomic.Slots());
  EXPECT_THAT(ProgressOf(by_key, 1), HasSubstr("moved 4,096 slots in 70.9")) << "10 ms per slot";
}

TEST(ScalingTest, CrashDuringMigrationLeavesAtMostOneSlotOpen) {
  const std::string death = "  - {at: 16s, fault: kill, target: {node: 6}}\n";
  const FinishedRun atomic(kScaled + kScaledData + ScaleOut("atomic") + death);
  EXPECT_THAT(ProgressOf(atomic, 1), HasSubstr("gave up after 1."));
  EXPECT_THAT(atomic.report.steps.at(1).refusals, ElementsAre("node 6: has closed the connection"));
  EXPECT_THAT(atomic.Slots(), ElementsAre(5461, 5462, 5461, 0, 0, 0, 0, 0));
  const FinishedRun by_key(kScaled + kScaledData + ScaleOut("default") + death);
  EXPECT_THAT(ProgressOf(by_key, 1), HasSubstr("with 57 slots moved")) << "of 17.3 ms each";
  EXPECT_EQ(by_key.state(1).slots.migrating().size(), 1u);
}

TEST(ScalingTest, ARebalanceIsRefusedOrCutOff) {
  const FinishedRun old(kScaled + "rules: valkey-8.1\n" + ScaleOut("atomic"));
  EXPECT_THAT(old.report.steps.at(1).refusals,
              ElementsAre("node 1: valkey-8.1 has no atomic slot migration"));
  const FinishedRun down(kScaled + ScaleOut("atomic") +
                         "  - {at: 14s, fault: kill, target: {node: 0}}");
  EXPECT_THAT(down.report.steps.at(2).refusals, ElementsAre(HasSubstr("no primary that answers")));
  const FinishedRun cut(kScaled + kScaledData + "duration: 17s\n" + ScaleOut("atomic"));
  EXPECT_EQ(cut.report.verdict, Verdict::kInconclusive);
  EXPECT_THAT(cut.report.reasons,
              ElementsAre("the run ended during rebalance (atomic): not finished"));
}

TEST(ScalingTest, ARemovedShardIsDrainedAndForgotten) {
  const FinishedRun run(kScaled + R"(timeline:
  - {at: 5s, action: remove-node, target: {shard: 0}, mode: atomic}
  - {at: 20s, action: restart, target: {killed: true}})");
  EXPECT_TRUE(run.Passes());
  EXPECT_THAT(run.Slots(), ElementsAre(0, 8192, 8192, 0, 0, 0));
  EXPECT_THAT(NodesOf(run.exits), ElementsAre(0, 3));
  EXPECT_THAT(run.starts, IsEmpty());
  for (const uint32_t node : {1u, 2u, 4u, 5u}) EXPECT_EQ(run.state(node).peers.size(), 4u);
}

TEST(ScalingTest, TheReplicaOfARemovedPrimaryFindsAnother) {
  const FinishedRun run(R"(cluster: {config: {cluster-allow-replica-migration: false}}
timeline: [{at: 5s, action: remove-node, target: {node: 0}, mode: atomic}])");
  EXPECT_THAT(run.report.steps.at(0).refusals, IsEmpty());
  EXPECT_EQ(run.PrimaryOf(3), 1u);
}

TEST(ScalingTest, ASlotChangesItsOwnerOnlyAfterTheTargetHasSavedTheImport) {
  const auto slots_after = [](const std::string& data, const std::string& more) {
    const FinishedRun run(data + R"(
cluster: {replicas_per_shard: 0, config: {cluster-node-timeout: 2s}}
disk: {fsync: 200ms}
timeline:
  - {at: 5s, action: migrate-slots, slots: [0, 1, 2], target: {node: 0}, to: {node: 1}}
  - {at: 5.1s, for: 1s, fault: host-loss, target: {node: 1}}
)" + more);
    EXPECT_FALSE(OutcomeOf(run.report).down_at_end());
    return run.Slots();
  };
  EXPECT_THAT(slots_after("", ""), ElementsAre(5458, 5465, 5461));
  EXPECT_THAT(slots_after("data: {size_per_shard: 1MB}", ""), ElementsAre(5461, 5462, 5461));
  EXPECT_THAT(slots_after("", "  - {at: 4s, for: 5s, fault: disk-stall, target: {node: 1}}"),
              ElementsAre(5461, 5462, 5461));
}

TEST(ScalingTest, OnlyGossamerWaitsForTheReplicaOfATargetAndGivesUp) {
  const std::string text = kScaled + R"(workload: {rate: 20, server: {repl-timeout: 12}}
expect: [{metric: failed-operations, max: 0}]
timeline:
  - {at: 5s, action: command, target: {node: 5}, command: CLIENT PAUSE 200000 WRITE}
  - {at: 6s, action: migrate-slots, target: {node: 1}, to: {node: 2}, slots: 6000, mode: atomic}
)";
  EXPECT_TRUE(FinishedRun(text + "duration: 10s\nrules: valkey-9.1").Passes());
  EXPECT_THAT(FinishedRun(text + "duration: 10s").report.reasons,
              ElementsAre(HasSubstr("failed-operations is 1"), HasSubstr("not finished")));
  EXPECT_THAT(ProgressOf(FinishedRun(text + "duration: 35s"), 1), HasSubstr("gave up after 24."));
}

TEST(ScalingTest, ADeadNodeIsRemovedOnlyWithoutSlots) {
  const FinishedRun run(kScaled + R"(timeline:
  - {at: 5s, fault: kill, target: {node: 0}}
  - {at: 6s, action: remove-node, target: {node: 0}}
  - {at: 15s, action: remove-node, target: {node: 0}}
  - {at: 20s, action: remove-node, target: {all: true}})");
  EXPECT_EQ(ProgressOf(run, 1), "gave up after 0.000 s");
  EXPECT_EQ(ProgressOf(run, 2), "finished in 0.000 s");
  EXPECT_THAT(run.report.steps.at(3).refusals,
              ElementsAre("the cluster: no primary would be left"));
  EXPECT_EQ(run.state(1).peers.size(), 5u);
}

TEST(ScalingTest, ANodeThatIsAddedDuringAPartitionStandsOnItsSide) {
  const FinishedRun run(R"(cluster: {zones: [a, b, c]}
duration: 90s
timeline:
  - {at: 5s, fault: partition, between: [{zone: a}, {zone: [b, c]}]}
  - {at: 6s, action: add-node, to_shard: 1})");
  EXPECT_EQ(run.info(6).zone, "a");
  EXPECT_THAT(run.report.steps.at(1).refusals,
              ElementsAre(HasSubstr("has not joined the cluster")));
}

TEST(ScalingTest, RealKeysMoveWithTheirSlots) {
  const FinishedRun run(kScaled + "workload: {rate: 50, keys: 200}\nduration: 40s\n" +
                        ScaleOut("atomic") +
                        "  - {at: 25s, action: remove-node, target: {shard: 0}, mode: atomic}");
  EXPECT_TRUE(run.Passes());
  EXPECT_THAT(run.Slots(), ElementsAre(0, 5462, 5461, 0, 0, 0, 5461, 0));
  EXPECT_EQ(run.report.result.clients->lost, 0u);
}

TEST(ScalingTest, MigrateSlotsTakesTimeWithData) {
  const FinishedRun run(kScaled + kScaledData + R"(timeline:
  - {at: 5s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-4095})");
  EXPECT_THAT(ProgressOf(run, 0), HasSubstr("moved 4,096 slots in 15."));
}

TEST(ScalingTest, ARunThatEndsDuringAnOperationIsInconclusive) {
  for (const std::string timeline :
       {"{at: 5s, action: remove-node, target: {shard: 2}}",
        "{at: 5s, action: add-node}, {at: 10s, action: rebalance}",
        "{at: 5s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0-4095}",
        "{at: 19999ms, action: add-node}"}) {
    const FinishedRun run(kScaled + kScaledData + "rules: redis-7\nduration: 20s\ntimeline: [" +
                          timeline + "]");
    EXPECT_EQ(run.report.verdict, Verdict::kInconclusive) << run.Passes().message();
  }
}

TEST(ScalingTest, AnOperationDoesNotExcuseAnOlderDisagreement) {
  const FinishedRun run(kScaled + kScaledData + R"(duration: 20s
timeline:
  - {at: 5s, action: forget, target: {node: 4}, to: {node: 5}}
  - {at: 15s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0-4095}
rules: redis-7)");
  EXPECT_EQ(run.report.verdict, Verdict::kFail);
}

}  // namespace
}  // namespace gossamer::sim
