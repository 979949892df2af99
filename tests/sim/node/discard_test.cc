// A node saves data of which it knows no other copy before it discards them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "core/slots/key_slot.h"
#include "tests/sim/node/shard_rig.h"

namespace gossamer::sim {
namespace {

// The next step expects so many backups, and the first key in the oldest one.
void ExpectBackups(Shard* shard, uint32_t node, size_t count) {
  shard->Inspect([=] {
    Machines& machines = shard->rig.machines();
    const auto files = machines.files(node).Copy(/*synced_only=*/true);
    const std::vector<std::string> paths =
        files->PathsWith(DumpPath(machines.process(node)->config()) + ".newer-");
    ASSERT_EQ(paths.size(), count) << "node " << node << "\n" << shard->rig.log;
    if (count == 0) return;
    std::string bytes(files->SizeOf(paths.front()).value_or(0), '\0');
    ASSERT_TRUE(files->Open(paths.front(), Storage::Mode::kRead).value()->Read(bytes).ok());
    EXPECT_THAT(bytes, testing::HasSubstr(NodeRig::Key("1")));
  });
}

// Node 2, which has the highest epoch, claims the slots without their keys.
void ClaimSlots(Shard* shard, const std::string& first, const std::string& last) {
  shard->rig.Send(Seconds(6), 2,
                  {{"MULTI"},
                   {"CLUSTER", "DELSLOTSRANGE", first, last},
                   {"CLUSTER", "ADDSLOTSRANGE", first, last},
                   {"EXEC"}});
  shard->Wait(Seconds(25));
}

TEST(DiscardGateTest, APrimarySavesTheKeysOfSlotsThatAnotherOneClaims) {
  // With its last slot it also leaves its shard.
  for (const char* last : {"4000", "5460"}) {
    Shard shard;
    shard.Write(10);
    ClaimSlots(&shard, "0", last);
    ExpectBackups(&shard, 0, 1);
    const auto keys = shard.Call(0, {"DBSIZE"});
    shard.Run();
    EXPECT_EQ(keys->text, "0") << last;
  }
}

TEST(DiscardGateTest, AFullDiskPostponesThatUnlessPersistenceIsOff) {
  for (const char* last : {"4000", "5460"}) {
    for (const std::string save : {"", "3600 1000000"}) {
      Shard shard(3, 0);
      shard.Set("save", save);
      shard.Write(10);
      shard.FillDisk(0, Seconds(30));
      ClaimSlots(&shard, "0", last);
      const auto meanwhile = shard.Call(0, {"DBSIZE"});
      const auto info = shard.Call(0, {"INFO", "persistence"});
      shard.Wait(Seconds(20));
      ExpectBackups(&shard, 0, save.empty() ? 0 : 1);
      const auto afterwards = shard.Call(0, {"DBSIZE"});
      shard.Run();
      EXPECT_EQ(meanwhile->text, save.empty() ? "0" : "10") << last;
      EXPECT_THAT(info->text, testing::HasSubstr(save.empty() ? "postponed:0" : "postponed:1"));
      EXPECT_EQ(afterwards->text, "0") << last;
    }
  }
}

TEST(DiscardGateTest, AReplicaSavesItsDataBeforeItCopiesAnEmptyPrimaryAndKeepsTheFirstFile) {
  Shard shard;
  shard.Set("cluster-discard-backups", "2");
  shard.Configure(0, "cluster-data-check-timeout", "0");
  for (int round = 1; round <= 3; ++round) {
    shard.Write(1);
    shard.Start({0});
    shard.Wait(Seconds(15));
    ExpectBackups(&shard, 3, round == 1 ? 1 : 2);
  }
  shard.Run();
}

TEST(DiscardGateTest, TheFileOfAnEarlierReleaseIsNotRemoved) {
  Shard shard;
  shard.Set("cluster-discard-backups", "1");
  shard.Configure(0, "cluster-data-check-timeout", "0");
  shard.Write(1);
  shard.Inspect([&shard] {
    Machines& machines = shard.rig.machines();
    const std::string path = DumpPath(machines.process(3)->config()) + ".newer-1";
    ASSERT_TRUE(const_cast<SimulatedStorage&>(machines.files(3))
                    .WriteAtomically(path, "REDIS0010" + NodeRig::Key("1"))
                    .ok());
  });
  shard.Start({0});
  shard.Wait(Seconds(15));
  ExpectBackups(&shard, 3, 2);
  shard.Run();
}

TEST(DiscardGateTest, AReplicaSavesWhenItLeavesAPrimaryThatHasJustDied) {
  Shard shard;
  shard.Write(10);
  shard.Do(ActionKind::kCommand, 3, 0, "CLUSTER REPLICATE");
  shard.Wait(Millis(2400));
  shard.Kill({0});
  ClaimSlots(&shard, "0", "5460");
  ExpectBackups(&shard, 3, 1);
  shard.Run();
}

TEST(DiscardGateTest, APrimarySavesWhatAnOutdatedSuccessorLacks) {
  Shard shard;
  shard.Set("appendonly", "yes");
  shard.Kill({3});
  shard.Write(10);
  shard.ShutDown(0);
  shard.Start({3});
  shard.Call(3, {"CLUSTER", "FAILOVER", "TAKEOVER"});
  shard.Start({0});
  shard.Expect(3, 0);
  ExpectBackups(&shard, 0, 1);
  shard.Run();
}

// Node 1 and its replica, node 4, get all keys of the first shard, but not the slots.
void ImportHalfWay(Shard* shard) {
  shard->Set("enable-debug-command", "yes");
  shard->Write(10);
  shard->Call(0, {"DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", "1"});
  shard->Migrate(KeySlot(NodeRig::Key("1")), 1);
  shard->Wait(Seconds(2));
}

TEST(DiscardGateTest, ASuccessorSavesTheKeysOfAnImportThatItDidNotRun) {
  for (const bool synchronous : {false, true}) {
    Shard shard;
    shard.Set("sync-replication", synchronous ? "yes" : "no");
    ImportHalfWay(&shard);
    shard.Kill({0, 1, 3});
    shard.Call(4, {"CLUSTER", "FAILOVER", synchronous ? "ACCEPT-LOSS" : "TAKEOVER"});
    shard.Wait(Seconds(3));
    ExpectBackups(&shard, 4, 1);
    const auto imports = shard.Call(4, {"CLUSTER", "GETSLOTMIGRATIONS"});
    const auto keys = shard.Call(4, {"DBSIZE"});
    shard.Run();
    EXPECT_THAT(imports->text, testing::HasSubstr("failed")) << synchronous;
    EXPECT_EQ(keys->text, "0") << synchronous;
  }
}

TEST(DiscardGateTest, ACancelledImportNeedsNoBackup) {
  Shard shard;
  ImportHalfWay(&shard);
  shard.Call(0, {"CLUSTER", "CANCELSLOTMIGRATIONS"});
  shard.Wait(Seconds(3));
  ExpectBackups(&shard, 1, 0);
  const auto imports = shard.Call(1, {"CLUSTER", "GETSLOTMIGRATIONS"});
  shard.Run();
  EXPECT_THAT(imports->text, testing::HasSubstr("failed"));
}

TEST(DiscardGateTest, AnImportWaitsUntilOldKeysOfItsSlotsAreSaved) {
  Shard shard;
  const Slot slot = KeySlot(NodeRig::Key("1"));
  // An abandoned key-by-key migration leaves the only copy of a key on node 1.
  shard.Do(ActionKind::kCommand, 1, 0, "CLUSTER SETSLOT " + std::to_string(slot) + " IMPORTING");
  shard.rig.Send(Millis(2750), 1, {{"ASKING"}, {"SET", NodeRig::Key("1"), "x"}});
  shard.Call(1, {"CLUSTER", "SETSLOT", std::to_string(slot), "STABLE"});
  shard.Migrate(slot, 1);
  shard.Wait(Seconds(3));
  ExpectBackups(&shard, 1, 1);
  const auto value = shard.Call(1, {"GET", NodeRig::Key("1")});
  shard.Run();
  EXPECT_EQ(value->text, "(nil)");
}

TEST(ForgottenNodeTest, AnOperatorCanAddItAgainAtOnce) {
  Shard shard;
  shard.rig.scenario.config["cluster-blacklist-ttl"] = "20";
  shard.Do(ActionKind::kForget, 0, 3);
  shard.Wait(Seconds(8));
  shard.Do(ActionKind::kMeet, 3, 0);
  shard.Wait(Seconds(30));
  const auto info = shard.Call(1, {"CLUSTER", "INFO"});
  shard.Run();
  EXPECT_THAT(info->text, testing::HasSubstr("cluster_known_nodes:6"));
}

TEST(DiscardGateTest, AFailoverAndAnOperatorsCommandNeedNoBackup) {
  Shard shard;
  shard.Set("appendonly", "yes");
  shard.Write(10);
  shard.Kill({0});
  shard.Call(3, {"CLUSTER", "FAILOVER", "TAKEOVER"});
  shard.Wait(Seconds(3));
  shard.Start({3});
  shard.Start({0});
  shard.Expect(3, 10);
  shard.Kill({3});
  shard.Wait(Seconds(3));
  shard.Do(ActionKind::kCommand, 0, 1, "CLUSTER REPLICATE");
  shard.Wait(Seconds(8));
  ExpectBackups(&shard, 0, 0);
  const auto keys = shard.Call(0, {"DBSIZE"});
  shard.Run();
  EXPECT_EQ(keys->text, "0");
}

}  // namespace
}  // namespace gossamer::sim
