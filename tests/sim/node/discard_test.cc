// A node saves data of which it knows no other copy before it discards them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "core/node/persistence/lost_writes.h"
#include "core/replication/stored_position.h"
#include "core/slots/key_slot.h"
#include "tests/sim/node/shard_rig.h"

namespace gossamer::sim {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

SimulatedStorage& FilesOf(Shard* shard, uint32_t node) {
  return const_cast<SimulatedStorage&>(shard->rig.machines().files(node));
}

std::string DumpOf(Shard* shard, uint32_t node) {
  return DumpPath(shard->rig.machines().process(node)->config());
}

// The next step expects one file with those commands, or none if they are empty.
void ExpectLostWrites(Shard* shard, uint32_t node, const std::string& commands) {
  shard->Inspect([=] {
    const SimulatedStorage& files = FilesOf(shard, node);
    const std::vector<std::string> paths = files.PathsWith(DumpOf(shard, node) + ".lost-writes-");
    ASSERT_EQ(paths.size(), commands.empty() ? 0 : 1) << shard->rig.log;
    for (const std::string& path : paths) EXPECT_EQ(files.BytesOf(path, true), commands);
  });
}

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

TEST(DiscardGateTest, AReplicaSavesItsDataBeforeItCopiesAnEmptyPrimaryAndKeepsEveryFile) {
  Shard shard;
  shard.Set("cluster-discard-backups", "2");
  shard.Configure(0, "cluster-data-check-timeout", "0");
  for (int round = 1; round <= 3; ++round) {
    shard.Write(1);
    shard.Start({0});
    shard.Wait(Seconds(15));
    ExpectBackups(&shard, 3, static_cast<size_t>(round));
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

// Node 0 runs the commands alone and stops. Node 3 takes over, and adds to the one key it has.
void Diverge(Shard* shard, const std::vector<std::vector<std::string>>& commands, int more_keys) {
  shard->Write(1);
  shard->Wait(Seconds(8));
  shard->ShutDown(3);
  for (const auto& command : commands) shard->Call(0, command);
  shard->ShutDown(0);
  shard->Start({3});
  shard->Call(3, {"CLUSTER", "FAILOVER", "TAKEOVER"});
  shard->Wait(Seconds(20));
  shard->Write(more_keys, 3);
}

std::vector<std::string> LostWrite() { return {"SET", NodeRig::Key("lost"), "x"}; }

TEST(DiscardGateTest, OnlyTheLostWritesAreSavedHoweverMuchTheSuccessorHasWritten) {
  for (const int keys : {1, 1000}) {
    Shard shard;
    shard.Set("appendonly", "yes");
    Diverge(&shard, {LostWrite(), LostWrite()}, keys);
    shard.Start({0});
    shard.Expect(3, 1 + keys);
    ExpectBackups(&shard, 0, 0);
    ExpectLostWrites(
        &shard, 0,
        WireCommand({"SELECT", "0"}) + WireCommand(LostWrite()) + WireCommand(LostWrite()));
    shard.Run();
  }
}

TEST(DiscardGateTest, WithoutABacklogTheDataSetIsSaved) {
  Shard shard;
  shard.Set("save", "3600 1000000");
  Diverge(&shard, {LostWrite()}, 1000);
  shard.Start({0});
  shard.Expect(3, 1001);
  ExpectBackups(&shard, 0, 1);
  shard.Run();
}

TEST(DiscardGateTest, TheSuccessorRemembersTheForkThroughRestarts) {
  for (const bool rewrites : {false, true}) {
    Shard shard;
    shard.Set("appendonly", "yes");
    shard.rig.scenario.config["cluster-data-check-timeout"] = "1000";
    Diverge(&shard, {LostWrite()}, 1);
    for (int i = 0; i < 2; ++i) {
      if (rewrites) shard.Call(3, {"BGREWRITEAOF"});
      shard.Start({3});
      shard.Wait(Seconds(20));
      shard.Write(1, 3);
    }
    shard.Start({0});
    shard.Expect(3, 4);
    ExpectBackups(&shard, 0, 0);
    ExpectLostWrites(&shard, 0, WireCommand({"SELECT", "0"}) + WireCommand(LostWrite()));
    shard.Run();
  }
}

TEST(DiscardGateTest, AKnownLossWaitsForRoomBesideTheSync) {
  Shard shard;
  shard.Set("save", "3600 1000000");
  shard.Set("rdbcompression", "no");
  Diverge(&shard, {{"SET", NodeRig::Key("lost"), std::string(100'000, 'x')}}, 1);
  // The RDB file and the backup would fit, but no third copy.
  shard.Inspect([&shard] { FilesOf(&shard, 0).SetCapacity(250'000); });
  shard.Start({0});
  shard.Wait(Seconds(30));
  ExpectBackups(&shard, 0, 0);
  const auto info = shard.Call(0, {"INFO", "persistence"});
  shard.Inspect([&shard] { FilesOf(&shard, 0).SetCapacity(350'000); });
  shard.Expect(3, 2);
  ExpectBackups(&shard, 0, 1);
  shard.Run();
  EXPECT_THAT(info->text, HasSubstr("discard_postponed:1"));
}

// Node 0 begins an unrelated history, as Valkey does at a restart, and node 3 has to follow it.
void ChangeHistory(Shard* shard, const std::vector<std::string>& command) {
  shard->ShutDown(3);
  shard->Call(0, command);
  const auto path = std::make_shared<std::string>();
  shard->Inspect([=] { *path = DumpOf(shard, 0); });
  shard->ShutDown(0);
  shard->Wait(Seconds(1));
  shard->Inspect([=] {
    const std::string bytes(FilesOf(shard, 0).BytesOf(*path, true));
    const std::string nameless =
        absl::StrReplaceAll(bytes, {{"repl-", "none-"}, {"gossamer-", "unwanted-"}});
    ASSERT_TRUE(FilesOf(shard, 0).WriteAtomically(*path, nameless).ok());
  });
  shard->Start({0});
  shard->Start({3});
  shard->Wait(Seconds(30));
}

void WriteLargeKey(Shard* shard) {
  shard->Set("save", "3600 1000000");
  shard->Set("rdbcompression", "no");
  shard->Set("rdbchecksum", "no");
  shard->Configure(0, "cluster-data-check-timeout", "0");
  shard->Write(1);
  shard->Call(0, {"SET", NodeRig::Key("large"), std::string(100'000, 'x')});
  shard->Call(0, {"HSET", NodeRig::Key("hash"), "field", "1"});
  shard->Wait(Seconds(8));
}

TEST(DiscardGateTest, AnUnrelatedSnapshotNeedsABackupOnlyIfItLacksData) {
  Shard shard;
  WriteLargeKey(&shard);
  ChangeHistory(&shard, {"SET", NodeRig::Key("new"), "x"});
  ExpectBackups(&shard, 3, 0);
  ChangeHistory(&shard, {"HSET", NodeRig::Key("hash"), "field", "2"});
  ExpectBackups(&shard, 3, 1);
  ChangeHistory(&shard, {"DEL", NodeRig::Key("new")});
  ExpectBackups(&shard, 3, 2);
  shard.Expect(0, 3);
  shard.Run();
}

TEST(DiscardGateTest, APrecautionNeverTakesTheSpaceOfASync) {
  // With room for one backup, each replaces the last.
  for (const size_t backups : {0, 1}) {
    Shard shard;
    WriteLargeKey(&shard);
    shard.Inspect([&] { FilesOf(&shard, 3).SetCapacity(250'000 + backups * 100'000); });
    for (int i = 0; i < 3; ++i)
      ChangeHistory(&shard, {"HINCRBY", NodeRig::Key("hash"), "field", "1"});
    ExpectBackups(&shard, 3, backups);
    shard.Expect(0, 3);
    shard.Run();
    EXPECT_THAT(shard.rig.log, Not(HasSubstr("No space left")));
  }
}

TEST(DiscardGateTest, OnlyPrecautionsExpire) {
  Shard shard;
  shard.Inspect([&shard] {
    const auto write = [&](const std::string& name, const std::string& bytes) {
      ASSERT_TRUE(FilesOf(&shard, 3).WriteAtomically(DumpOf(&shard, 3) + name, bytes).ok());
    };
    const std::string field = "REDIS0010\xfa\x0fgossamer-backup";
    write(".lost-writes-1000000000000", "*1\r\n$8\r\nFLUSHALL\r\n");
    write(".newer-1000000000000", field +
                                      "\x01"
                                      "1");
    write(".newer-1000000000001", field + "\x0aprecaution");
    write(".newer-20270105", field + "\x0aprecaution");
  });
  shard.Start({3});
  shard.Wait(Seconds(2));
  shard.Inspect([&shard] {
    const std::string dump = DumpOf(&shard, 3);
    EXPECT_THAT(FilesOf(&shard, 3).PathsWith(dump + "."),
                testing::ElementsAre(dump + ".lost-writes-1000000000000",
                                     dump + ".newer-1000000000000", dump + ".newer-20270105"));
  });
  shard.Run();
}

TEST(LineageTest, AMalformedOrLongTextTellsNothing) {
  const std::string entry = std::string(40, 'a') + ":7";
  EXPECT_EQ(LineageText(ParseLineage(entry + "," + entry)), entry + "," + entry);
  std::string many;
  for (int i = 0; i < 100; ++i) many += entry + ",";
  for (const std::string& text :
       {many, entry + "x", entry + ",,", entry.substr(1), entry.substr(0, 41)})
    EXPECT_TRUE(ParseLineage(text).empty()) << text;
}

TEST(LostWritesTest, HaveTheirDatabaseAndNothingThatChangesNoData) {
  using Words = std::vector<std::string_view>;
  ReplicationLog log(std::string(40, 'a'));
  log.Activate();
  log.Append(2, Words{"SET", "safe", "1"});
  const int64_t fork = log.end();
  log.Append(WireCommand({"PING"}) + WireCommand({"PUBLISH", "channel", "text"}));
  log.AppendAutomatic(2, Words{"UNLINK", "expired"});
  EXPECT_EQ(server::WritesAfter(log, fork, 16), "");
  log.Append(2, Words{"DEL", "a"});
  log.Append(3, Words{"DEL", "b"});
  EXPECT_EQ(server::WritesAfter(log, fork, 16),
            WireCommand({"SELECT", "2"}) + WireCommand({"DEL", "a"}) +
                WireCommand({"SELECT", "3"}) + WireCommand({"DEL", "b"}));
  // A value that looks like a SELECT is none.
  log.Append(3, Words{"SET", "safe", WireCommand({"SELECT", "5"})});
  const int64_t later = log.end();
  log.Append(3, Words{"DEL", "c"});
  EXPECT_EQ(server::WritesAfter(log, later, 16), std::nullopt);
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
