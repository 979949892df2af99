// What clients see of a node that gains slots while its disk is healthy, full or stalled.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "tests/sim/node/node_rig.h"

namespace gossamer::sim {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr int64_t kSlotOfB = 3300;

class ClaimTest : public ::testing::TestWithParam<FaultKind> {
 protected:
  ClaimTest() {
    rig_.scenario.config["cluster-node-timeout"] = "20000";
    rig_.scenario.duration = Seconds(40);
    rig_.scenario.workload->reads = {1'000'000};
  }
  // From second 4 to second 20.
  void BreakDisk(int64_t node) {
    rig_.scenario.timeline.push_back(Lasting(Fault(GetParam(), Seconds(4), {node}), Seconds(16)));
  }
  void Migrate(bool atomic) {
    TimelineItem item = Action(ActionKind::kMigrateSlots, Seconds(5), {0});
    item.to.emplace().nodes = {1};
    item.slots = {kSlotOfB};
    if (atomic) item.mode = "atomic";
    rig_.scenario.timeline.push_back(item);
  }
  void ExpectNode0KeepsTheSlotFrom(uint32_t claimant) {
    const auto refused = rig_.Send(Seconds(6), claimant, {{"SET", "b", "claimant"}});
    const auto written = rig_.Send(Seconds(18), 0, {{"SET", "b", "owner"}});
    const auto read = rig_.Send(Seconds(35), 0, {{"GET", "b"}});
    rig_.Run();
    EXPECT_NE(refused->text, "OK");
    EXPECT_LT(refused->at, Instant{} + Seconds(9));
    EXPECT_EQ(written->text, "OK");
    EXPECT_EQ(read->text, "owner");
  }
  void ExpectServedOnlyAfterTheSave(uint32_t claimant) {
    const auto refused = rig_.Send(Seconds(6), claimant, {{"SET", "b", "1"}});
    const auto written = rig_.Send(Seconds(35), claimant, {{"INCR", "b"}});
    rig_.Run();
    EXPECT_THAT(refused->text, StartsWith("CLUSTERDOWN The claim"));
    EXPECT_EQ(written->text, "1");
  }

  NodeRig rig_;
};

TEST_P(ClaimTest, AtomicMigration) {
  rig_.Send(Seconds(3), 0, {{"SET", "b", "old"}});
  BreakDisk(1);
  Migrate(/*atomic=*/true);
  const auto list = rig_.Send(Seconds(10), 1, {{"CLUSTER", "GETSLOTMIGRATIONS"}});
  const auto other_slot = rig_.Send(Seconds(6), 1, {{"DEL", "c"}});
  const auto keys = rig_.Send(Seconds(35), 4, {{"DBSIZE"}});
  ExpectNode0KeepsTheSlotFrom(1);
  EXPECT_THAT(list->text, HasSubstr("The claim was withdrawn"));
  EXPECT_EQ(other_slot->text, "0");
  EXPECT_LT(other_slot->at, Instant{} + Millis(6100));
  EXPECT_EQ(keys->text, "0");
}

TEST_P(ClaimTest, ASuccessorDeletesTheKeysOfAWithdrawnImportEvenAfterARestart) {
  rig_.scenario.workload->server["repl-diskless-sync-delay"] = "0";
  rig_.Send(Seconds(3), 0, {{"SET", "b", "old"}});
  BreakDisk(1);
  Migrate(/*atomic=*/true);
  rig_.scenario.timeline.push_back(Action(ActionKind::kRestart, Seconds(9), {4}));
  const auto before = rig_.Send(Seconds(14), 4, {{"CLUSTER", "GETSLOTMIGRATIONS"}});
  rig_.Send(Seconds(15), 4, {{"CLUSTER", "FAILOVER", "TAKEOVER"}});
  const auto after = rig_.Send(Seconds(16), 4, {{"CLUSTER", "COUNTKEYSINSLOT", "3300"}});
  rig_.Run();
  EXPECT_THAT(before->text, HasSubstr("occurring-on-primary"));
  EXPECT_EQ(after->text, "0");
}

TEST_P(ClaimTest, Takeover) {
  BreakDisk(3);
  rig_.Send(Seconds(5), 3, {{"CLUSTER", "FAILOVER", "TAKEOVER"}});
  ExpectNode0KeepsTheSlotFrom(3);
}

TEST_P(ClaimTest, Force) {
  BreakDisk(3);
  rig_.Send(Seconds(5), 3, {{"CLUSTER", "FAILOVER", "FORCE"}});
  ExpectNode0KeepsTheSlotFrom(3);
}

TEST_P(ClaimTest, TakeoverFromADeadPrimary) {
  BreakDisk(3);
  rig_.scenario.timeline.push_back(Fault(FaultKind::kKill, Seconds(4), {0}));
  rig_.Send(Seconds(5), 3, {{"CLUSTER", "FAILOVER", "TAKEOVER"}});
  ExpectServedOnlyAfterTheSave(3);
}

TEST_P(ClaimTest, SetSlotBeforeTheImportIsSaved) {
  BreakDisk(1);
  Migrate(/*atomic=*/false);
  const auto redirected = rig_.Send(Seconds(35), 2, {{"GET", "b"}});
  rig_.Run();
  EXPECT_EQ(redirected->text, "MOVED 3300 10.0.0.1:6379");
}

TEST_P(ClaimTest, SetSlotAfterTheImportIsSaved) {
  BreakDisk(1);
  TimelineItem& fault = rig_.scenario.timeline.back();
  fault.when = "config-epoch-changed";
  fault.spread = Seconds(2);
  Migrate(/*atomic=*/false);
  ExpectServedOnlyAfterTheSave(1);
}

TEST_P(ClaimTest, AddSlots) {
  rig_.scenario.replicas_per_shard = 0;
  BreakDisk(0);
  const std::string slot = std::to_string(kSlotOfB);
  rig_.Send(Seconds(5), 0, {{"CLUSTER", "DELSLOTS", slot}, {"CLUSTER", "ADDSLOTS", slot}});
  ExpectServedOnlyAfterTheSave(0);
}

TEST_P(ClaimTest, SynchronousShardsLoseNothing) {
  rig_.scenario.workload->server["sync-replication"] = "yes";
  rig_.scenario.workload->reads = {0};
  rig_.scenario.workload->rate = 50;
  BreakDisk(3);
  rig_.Send(Seconds(5), 3, {{"CLUSTER", "FAILOVER", "TAKEOVER"}});
  EXPECT_EQ(rig_.Run().lost, 0u);
}

INSTANTIATE_TEST_SUITE_P(Disks, ClaimTest,
                         ::testing::Values(FaultKind::kDiskFull, FaultKind::kDiskStall));

TEST(HealthyClaimTest, CommandsWaitForTheSave) {
  for (const std::vector<std::string>& write : std::vector<std::vector<std::string>>{
           {"SET", "b", "1"}, {"EVAL", "return redis.call('SET', 'b', '1')", "0"}}) {
    NodeRig rig;
    rig.scenario.fsync = Millis(100);
    rig.Send(Seconds(5), 3, {{"CLUSTER", "FAILOVER", "TAKEOVER"}});
    const auto answer = rig.Send(Millis(5020), 3, {write});
    rig.Run();
    EXPECT_EQ(answer->text, "OK");
    EXPECT_GE(answer->at, Instant{} + Millis(5100));
    EXPECT_LT(answer->at, Instant{} + Millis(5120));
  }
}

}  // namespace
}  // namespace gossamer::sim
