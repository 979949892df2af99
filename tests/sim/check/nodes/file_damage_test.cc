// Damaged files and torn writes, on sets of files and in whole runs.
#include "sim/scenario/types/file_damage.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string>

#include "tests/sim/check/evidence/examined_world.h"
#include "tests/sim/check/nodes/traffic_fixture.h"

namespace gossamer::sim {
namespace {

using ::testing::ElementsAre;
using ::testing::Key;
using Files = FileDamage::Files;
using Kind = FileDamage::Kind;

constexpr char kLog[] = "appendonlydir/appendonly.aof.1.incr.aof";

FileSet OwnFiles() {
  return {{kLog, "0123456789"}, {"dump.rdb", "rdb"}, {"nodes.conf", "me"}, {"sync.conf", "record"}};
}

FileSet After(const FileDamage& damage, uint64_t seed = 1) {
  const FileSet copy = {{kLog, "01234"}, {"nodes.conf", "other"}, {"sync.conf", "old record"}};
  FileSet files = OwnFiles();
  Rng rng(seed);
  FileChanges changes;
  EXPECT_TRUE(DamageFiles(damage, files, copy, 1, &rng, &changes).has_value());
  changes.ApplyTo(&files);
  return files;
}

TEST(FileDamageTest, DeletesAndReplacesOnlyTheNamedFiles) {
  EXPECT_THAT(After({Kind::kDelete, Files::kData}),
              ElementsAre(Key("nodes.conf"), Key("sync.conf")));
  EXPECT_THAT(After({Kind::kDelete, Files::kAll}), testing::IsEmpty());
  EXPECT_EQ(After({Kind::kRollback, Files::kData}),
            (FileSet{{kLog, "01234"}, {"nodes.conf", "me"}, {"sync.conf", "record"}}));
  EXPECT_EQ(After({Kind::kSwap, Files::kAll}),
            (FileSet{{kLog, "01234"}, {"nodes.conf", "me"}, {"sync.conf", "old record"}}));
}

TEST(FileDamageTest, ACutLeavesAPrefixAndAFlipChangesOneBit) {
  const std::string log = OwnFiles().at(kLog);
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    const std::string cut = After({Kind::kTruncate, Files::kAof}, seed).at(kLog);
    EXPECT_TRUE(cut.size() < log.size() && log.starts_with(cut)) << cut;
    const std::string flipped = After({Kind::kFlipBit, Files::kAof}, seed).at(kLog);
    ASSERT_EQ(flipped.size(), log.size());
    int bits = 0;
    for (size_t i = 0; i < log.size(); ++i)
      bits += std::popcount(static_cast<uint8_t>(log[i] ^ flipped[i]));
    EXPECT_EQ(bits, 1);
  }
}

TEST(FileDamageTest, ADamageThatChangesNothingIsNotRecorded) {
  Rng rng(1);
  FileChanges changes;
  const FileSet files = OwnFiles();
  EXPECT_FALSE(DamageFiles({Kind::kRollback, Files::kAll}, files, files, 0, &rng, &changes));
  EXPECT_FALSE(DamageFiles({Kind::kFlipBit, Files::kAofManifest}, files, {}, 0, &rng, &changes));
  EXPECT_THAT(changes.files, testing::IsEmpty());
}

ClientResult ClientsOf(const char* rules, const std::string& workload,
                       const std::string& timeline) {
  const Scenario scenario = WithClients("rate: 50, " + workload, 12, timeline);
  RunOptions options;
  options.rules = rules;
  return *ExaminedWorld(scenario, options, {}).Run().clients;
}

TEST(FileDamageTest, ARollbackLosesTheWritesSinceTheFaultWhenTheNodeNextStarts) {
  const std::string damage =
      "{at: 3s, fault: file-damage, target: {shard: 0}, file: data, damage: rollback}";
  EXPECT_EQ(ClientsOf("gossamer", "persistence: aof-always", damage).lost, 0U);
  const ClientResult run =
      ClientsOf("gossamer", "persistence: aof-always",
                damage + ", {at: 6s, for: 200ms, fault: kill, target: {shard: 0}}");
  EXPECT_GT(run.lost, 20U);
  EXPECT_GE(run.first_lost, Instant{} + Seconds(3));
  EXPECT_LT(run.last_lost, Instant{} + Millis(6010));
}

TEST(FileDamageTest, ATornWriteLosesNoAcknowledgedWrite) {
  const ClientResult run =
      ClientsOf("gossamer", "persistence: aof-always",
                "{at: 3s, for: 1s, fault: kill, target: {shard: 0}, torn_write: true}");
  EXPECT_EQ(run.lost + run.out_of_reach + run.unknown, 0U);
  EXPECT_GT(run.errors[static_cast<size_t>(ClientError::kConnection)], 0U);
}

TEST(FileDamageTest, ANodeMayRefuseATornWriteIfItIsConfiguredTo) {
  const ClientResult run =
      ClientsOf("gossamer", "persistence: aof-always, server: {aof-load-truncated: no}",
                "{at: 3s, for: 1s, fault: kill, target: {node: 0}, torn_write: true}");
  EXPECT_THAT(run.broken_promises, testing::IsEmpty());
  EXPECT_THAT(run.refused_starts, ElementsAre(Key(0U)));
}

TEST(FileDamageTest, NeitherAHarmlessCommandNorAnEarlierFlipExcusesALoss) {
  for (const std::string earlier : {"action: command, command: CONFIG SET protected-mode no",
                                    "action: command, command: DEBUG SET-ACTIVE-EXPIRE 1",
                                    "action: command, command: CONFIG SET masteruser nobody",
                                    "fault: file-damage, file: rdb, damage: flip-bit"}) {
    const Scenario scenario = WithClients(
        "rate: 10, persistence: aof-no", 130,
        "{at: 1s, action: command, target: {node: 3}, command: SAVE}, {at: 2s, target: {node: "
        "3}, " +
            earlier +
            "}, {at: 3s, action: restart, target: {node: 3}}, "
            "{at: 115s, fault: file-damage, target: {node: 0}, file: data, damage: delete}, "
            "{at: 120s, for: 100ms, fault: kill, target: {node: 0}}");
    RunOptions options;
    options.bugs = {Bug::kRestartUnchecked};
    EXPECT_THAT(ExaminedWorld(scenario, options, {}).Run().clients->broken_promises,
                testing::Not(testing::IsEmpty()))
        << earlier;
  }
}

TEST(RestartTest, ACacheDoesNotServeTheFileOfAnOldFullSync) {
  const ClientResult run = ClientsOf("gossamer", "persistence: none",
                                     "{at: 2s, action: restart, target: {node: 3}}, "
                                     "{at: 6s, for: 200ms, fault: shutdown, target: {shard: 0}}");
  EXPECT_LT(run.first_lost, Instant{} + Seconds(1));
}

TEST(RestartTest, ADamagedPrimaryWaitsForItsReplicaOnlyAsLongAsItIsConfiguredTo) {
  for (const std::string alone : {"yes", "no"}) {
    const Scenario scenario = WithClients(
        "rate: 10, persistence: aof-always, server: {sync-replication: yes, sync-restart-alone: " +
            alone + "}",
        40,
        "{at: 3s, fault: file-damage, target: {node: 0}, file: data, damage: rollback}, "
        "{at: 8s, for: 1s, fault: host-loss, target: {node: [0, 1, 2, 4, 5]}}, "
        "{at: 8s, for: 25s, fault: host-loss, target: {node: 3}}");
    const RunResult run = ExaminedWorld(scenario, {}, {}).Run();
    EXPECT_EQ(run.clients->lost > 0, alone == "yes");
    EXPECT_THAT(run.clients->broken_promises, testing::IsEmpty());
  }
}

TEST(ValkeyRulesTest, TurningOnAppendonlyAtARestartLosesTheKeysOfTheSnapshot) {
  const std::string timeline =
      "{at: 3s, action: edit-config, target: {all: true}, server: {appendonly: yes}}, "
      "{at: 6s, for: 200ms, fault: shutdown, target: {all: true}}";
  EXPECT_GT(ClientsOf("valkey-9.1", "persistence: dumps", timeline).lost, 250U);
  EXPECT_EQ(ClientsOf("gossamer", "persistence: dumps", timeline).lost, 0U);
}

TEST(ValkeyRulesTest, ASlowFsyncOfNodesConfBlocksClients) {
  Scenario scenario =
      WithClients("rate: 50", 12,
                  "{at: 3s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0-3}");
  scenario.fsync = Millis(400);
  RunOptions options;
  options.rules = "valkey-9.1";
  EXPECT_GT(ExaminedWorld(scenario, options, {}).Run().clients->latency.max_us(), 300'000U);
}

// The next two results are those of Valkey 9.1.2.
TEST(ValkeyRulesTest, ARestartedReplicaSyncsFromAnEmptyNodeAtItsPrimarysAddress) {
  const std::string timeline =
      "{at: 3s, for: 200ms, fault: kill, target: {node: 0}, with_disk: false}, "
      "{at: 3s, for: 1s, fault: kill, target: {node: 3}}";
  EXPECT_GT(ClientsOf("valkey-9.1", "persistence: aof-always", timeline).lost, 30U);
  EXPECT_EQ(ClientsOf("gossamer", "persistence: aof-always", timeline).lost, 0U);
}

TEST(ValkeyRulesTest, APrimaryWhoseNodesConfPredatesItsPromotionTakesItsRoleBack) {
  const ClientResult run = ClientsOf(
      "valkey-9.1", "persistence: aof-always",
      "{at: 2s, fault: file-damage, target: {node: 3}, file: nodes.conf, damage: rollback}, "
      "{at: 3s, action: failover, target: {node: 3}}, "
      "{at: 5s, for: 200ms, fault: kill, target: {shard: 0}}");
  EXPECT_EQ(run.lost + run.out_of_reach, 0U);
}

}  // namespace
}  // namespace gossamer::sim
