// A primary that restarts without its latest data does not make its replicas drop theirs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/node/shard_rig.h"

namespace gossamer::sim {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

TEST(NewerReplica, TakesOverFromAnEmptyPrimary) {
  for (const uint32_t shards : {1U, 2U, 3U}) {
    Shard shard(shards);
    shard.Write(10);
    shard.Start({0});
    shard.Expect(/*primary=*/shards, 10);
    shard.Run();
  }
}

// Node 3 has 10 keys, and begins to load a full sync of 20, which takes a minute.
void BeginLongLoad(Shard* shard) {
  shard->Set("key-load-delay", "3000000");
  shard->Set("repl-backlog-size", "16kb");
  shard->Write(10);
  shard->Call(3, {"SAVE"});
  shard->Kill({3});
  shard->Write(10);
  shard->Call(0, {"SET", NodeRig::Key("1"), std::string(300'000, 'x')});
  shard->Start({3});
  shard->Wait(Seconds(2));
}

TEST(LoadingReplica, IsNotTimedOut) {
  Shard shard;
  shard.Set("repl-diskless-sync", "no");
  shard.Set("repl-timeout", "12");
  BeginLongLoad(&shard);
  shard.Write(1);
  shard.Wait(Seconds(30));
  const auto meanwhile = shard.Call(3, {"DBSIZE"});
  shard.Expect(0, 21);
  shard.Run();
  EXPECT_THAT(meanwhile->text, StartsWith("LOADING"));
  EXPECT_THAT(shard.rig.log, Not(HasSubstr("repl-timeout")));
}

TEST(LoadingReplica, IsElectedAfterTheLoad) {
  Shard shard;
  shard.rig.scenario.config["cluster-replica-validity-factor"] = "1";
  // After a snapshot from a file the primary sends its writes without waiting.
  shard.Set("repl-diskless-sync", "no");
  BeginLongLoad(&shard);
  shard.Write(1);
  shard.Kill({0});
  shard.Wait(Seconds(40));
  const auto meanwhile = shard.Call(3, {"ROLE"});
  shard.Wait(Seconds(30));
  const auto later = shard.Call(3, {"ROLE"});
  shard.Start({0});
  shard.Expect(3, 21);
  shard.Run();
  EXPECT_THAT(meanwhile->text, StartsWith("slave"));
  EXPECT_THAT(later->text, StartsWith("master"));
}

TEST(LoadingReplica, IsAwaitedByAnEmptyPrimary) {
  Shard shard;
  shard.rig.scenario.config["cluster-data-check-timeout"] = "5000";
  BeginLongLoad(&shard);
  shard.Start({0});
  shard.Wait(Seconds(40));
  shard.Expect(0, 20);
  shard.Run();
}

TEST(NewerReplica, MayDieWhileThePrimaryLoadsItsCopy) {
  Shard shard;
  shard.Set("key-load-delay", "1000000");
  shard.Configure(3, "cluster-replica-no-failover", "yes");
  shard.Write(10);
  shard.Call(0, {"SAVE"});
  shard.Write(10);
  shard.Start({0});
  shard.Wait(Seconds(8));
  const auto meanwhile = shard.Call(0, {"DBSIZE"});
  shard.Start({3});
  shard.Expect(0, 20);
  shard.Run();
  EXPECT_THAT(meanwhile->text, StartsWith("LOADING"));
}

TEST(NewerReplica, TakesOverFromAnOldRdbFile) {
  Shard shard;
  shard.Write(10);
  shard.Call(0, {"SAVE"});
  shard.Write(1);
  shard.Start({0});
  shard.Expect(3, 11);
  shard.Run();
}

TEST(NewerReplica, TakesOverFromAFileFromBeforeThePromotion) {
  Shard shard;
  shard.Write(10);
  shard.Call(3, {"SAVE"});
  shard.Call(3, {"CLUSTER", "FAILOVER"});
  shard.Expect(3, 10);
  shard.Write(1, /*node=*/3);
  shard.Start({3});
  shard.Expect(0, 11);
  shard.Run();
}

TEST(NewerReplica, TakesOverAtASecondStartFromTheFileOfACleanShutdown) {
  Shard shard;
  shard.Set("save", "3600 1000000");
  shard.Write(10);
  shard.ShutDown(0);
  shard.Start({0});
  shard.Expect(0, 10);
  shard.Write(1);
  shard.Start({0});
  shard.Expect(3, 11);
  shard.Run();
}

TEST(NewerReplica, FlushedKeysDoNotComeBack) {
  Shard shard;
  shard.Write(10);
  shard.Call(0, {"SAVE"});
  shard.Call(0, {"FLUSHALL"});
  shard.Start({0});
  shard.Expect(3, 0);
  shard.Run();
}

TEST(NewerReplica, AnEmptyOneLosesOnlyToAFileThatAnOperatorBrought) {
  for (const bool restores : {false, true}) {
    Shard shard;
    shard.Set("save", "3600 1000000");
    shard.Write(10);
    shard.Call(0, {"SAVE"});
    std::string path;
    std::string backup;
    shard.Inspect([&] {
      path = DumpPath(shard.rig.machines().process(0)->config());
      backup = shard.rig.machines().files(0).BytesOf(path, /*synced_only=*/true);
    });
    shard.Write(1);
    shard.Call(0, {"SAVE"});
    shard.Call(0, {"FLUSHDB"});
    shard.Call(0, {"SHUTDOWN", "NOSAVE"});
    shard.Wait(Seconds(1));
    shard.Inspect([&] {
      auto& files = const_cast<SimulatedStorage&>(shard.rig.machines().files(0));
      ASSERT_TRUE(!restores || files.WriteAtomically(path, backup).ok());
    });
    shard.Start({0});
    restores ? shard.Expect(0, 10) : shard.Expect(3, 0);
    shard.Run();
  }
}

TEST(Cache, ComesBackEmptyDespiteTheFileOfAFullSync) {
  for (const uint32_t primary : {0U, 3U}) {
    Shard shard;
    shard.Set("repl-diskless-sync", "no");
    shard.Set("enable-debug-command", "yes");
    shard.Write(10);
    shard.Call(0, {"DEBUG", "CHANGE-REPL-ID"});
    shard.Wait(Seconds(3));
    shard.Start({3});
    shard.Wait(Seconds(3));
    if (primary == 3) shard.Call(3, {"CLUSTER", "FAILOVER"});
    shard.Wait(Seconds(3));
    shard.Start({0, 3});
    shard.Expect(primary, 0);
    shard.Run();
  }
}

TEST(NewerReplica, OnlyOneOfTwoIsNewer) {
  Shard shard(3, 2);
  shard.Write(10);
  shard.Call(0, {"SAVE"});
  shard.Call(3, {"SAVE"});
  shard.Kill({3});
  shard.Write(1);
  shard.Kill({0});
  shard.Start({3});
  shard.Start({0});
  shard.Expect(4, 11);
  shard.Run();
}

TEST(NewerReplica, AllRestartAndTheReplicaIsTheLast) {
  Shard shard;
  shard.rig.scenario.config["cluster-allow-reads-when-down"] = "yes";
  shard.Write(10);
  shard.Call(3, {"SAVE"});
  shard.Kill({0, 1, 2, 3, 4, 5});
  shard.Start({0, 1, 2, 4, 5});
  shard.Wait(Seconds(3));
  const auto read = shard.Call(0, {"GET", NodeRig::Key("1")});
  const auto sync = shard.Call(0, {"PSYNC", "?", "-1"});
  // The empty file must not pass for the latest data.
  shard.Call(0, {"SAVE"});
  shard.ShutDown(0);
  shard.Start({0});
  shard.Start({3});
  shard.Expect(3, 10);
  shard.Run();
  EXPECT_THAT(read->text, StartsWith("CLUSTERDOWN"));
  EXPECT_THAT(sync->text, StartsWith("LOADING"));
}

// A resharding would find no keys, and give the slot away without those that the replica has.
TEST(NewerReplica, NoSlotLeavesDuringTheCheck) {
  Shard shard;
  shard.Write(10);
  shard.Call(3, {"SAVE"});
  shard.Kill({3});
  shard.Start({0});
  const std::string target(40, 'a');
  const std::array refused = {
      shard.Call(0, {"CLUSTER", "GETKEYSINSLOT", "3300", "10"}),
      shard.Call(0, {"CLUSTER", "COUNTKEYSINSLOT", "3300"}),
      shard.Call(0, {"CLUSTER", "SETSLOT", "3300", "NODE", target}),
      shard.Call(0, {"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "3300", "3300", "NODE", target})};
  const auto foreign = shard.Call(0, {"CLUSTER", "SETSLOT", "16000", "STABLE"});
  shard.Start({3});
  shard.Expect(3, 10);
  const auto count = shard.Call(3, {"CLUSTER", "COUNTKEYSINSLOT", "3300"});
  shard.Run();
  for (const auto& answer : refused) EXPECT_THAT(answer->text, StartsWith("CLUSTERDOWN"));
  EXPECT_EQ(foreign->text, "OK");
  EXPECT_EQ(count->text, "10");
}

TEST(NoNewerReplica, ACompleteAppendOnlyFileBeatsALaggingReplica) {
  Shard shard;
  shard.Set("appendonly", "yes");
  shard.Write(10);
  shard.Kill({3});
  shard.Write(1);
  shard.Start({0});
  shard.Start({3});
  shard.Expect(0, 11);
  shard.Run();
}

TEST(NoNewerReplica, ACompleteAppendOnlyFileIsAsNewAsTheReplica) {
  Shard shard;
  shard.Set("appendonly", "yes");
  shard.rig.scenario.config["repl-ping-replica-period"] = "3600";
  for (const int keys : {10, 20}) {
    shard.Write(10);
    shard.Start({0});
    shard.Expect(0, keys);
  }
  shard.Run();
}

TEST(NoNewerReplica, AHigherOffsetOnADivergedStreamIsNotNewer) {
  Shard shard;
  shard.Write(1);
  shard.Call(0, {"SAVE"});
  shard.Write(100);
  shard.Call(3, {"SAVE"});
  shard.Kill({3});
  shard.Configure(0, "cluster-data-check-timeout", "0");
  shard.Start({0});
  shard.Wait(Seconds(20));
  shard.Write(1);
  shard.Call(0, {"SAVE"});
  shard.Configure(0, "cluster-data-check-timeout", "600000");
  shard.Start({0});
  shard.Start({3});
  shard.Expect(0, 2);
  shard.Run();
}

TEST(NoNewerReplica, APingBetweenTheLastSaveAndTheShutdownIsNoWrite) {
  Shard shard;
  shard.rig.scenario.config["repl-ping-replica-period"] = "1";
  shard.Write(10);
  shard.Call(0, {"SAVE"});
  shard.Wait(Seconds(3));
  shard.ShutDown(0);
  shard.Start({0});
  shard.Expect(0, 10);
  shard.Run();
}

TEST(NoNewerReplica, AfterACleanShutdownThePrimaryWaitsForNoReplica) {
  for (const auto& [name, value] :
       {std::pair("save", "3600 1000000"), std::pair("appendonly", "yes")}) {
    Shard shard;
    shard.Set(name, value);
    shard.Write(10);
    shard.Kill({3});
    shard.ShutDown(0);
    shard.Start({0});
    shard.Wait(Seconds(20));
    const auto read = shard.Call(0, {"GET", NodeRig::Key("1")});
    shard.Run();
    EXPECT_EQ(read->text, "x") << name;
  }
}

TEST(UnsyncedReplica, DoesNotDelayARestartedPrimary) {
  Shard shard;
  shard.Set("appendonly", "yes");
  shard.Call(4, {"CONFIG", "SET", "primaryauth", "wrong"});
  shard.Do(ActionKind::kReplicate, 4, 0);
  shard.Write(10);
  shard.Start({0});
  shard.Wait(Seconds(3));
  shard.Write(1);
  shard.Run();
}

TEST(RemainingLoss, TheDirectiveRestoresTheBehaviourOfValkey) {
  Shard shard;
  shard.rig.scenario.config["cluster-data-check-timeout"] = "0";
  shard.Write(10);
  shard.Start({0});
  shard.Expect(0, 0);
  shard.Run();
  EXPECT_THAT(shard.rig.log, Not(HasSubstr(".newer-")));
}

}  // namespace
}  // namespace gossamer::sim
