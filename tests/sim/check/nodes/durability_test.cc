// no_lost_write, the strict form of linearizable and sync_progress, on whole runs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/substitute.h"
#include "sim/check/protocol/checkers.h"
#include "tests/sim/check/evidence/examined_world.h"
#include "tests/sim/check/nodes/traffic_fixture.h"

namespace gossamer::sim {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr char kByName[] = "expect: [{invariant: no_lost_write}]\n";
constexpr char kPlain[] = "workload: {clients: 4, keys: 30, rate: 200, reads: 50%}\n";
constexpr char kMixed[] = "workload: {keys: 1, rate: 1, reads: 100%, mixed: {tags: 1}}\n";
// The replica lacks the writes of the last 200 ms.
constexpr char kLaggingFailover[] =
    "replication: {lag: 200ms}\ntimeline: [{at: 2s, fault: kill, target: {node: 0}}]\n";

struct DurabilityRun {
  std::map<std::string, std::string, std::less<>> found;  // by checker
  ClientResult clients;
  Verdicts strict;
};

// `rest` is what follows the cluster in the scenario, which lasts `seconds`.
DurabilityRun RunWithCheckers(const std::string& rest, int seconds = 7,
                              const char* cluster = kSixNodes) {
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadScenario(
      cluster + rest + "duration: " + std::to_string(seconds) + "s\n", "", &diagnostics);
  EXPECT_TRUE(scenario.has_value()) << Render(diagnostics);
  Checkers checkers;
  DurabilityRun run;
  RunOptions options;
  options.final_read = true;
  options.seed = scenario.value().seed;
  run.clients = *World(*scenario, options, checkers.observers()).Run().clients;
  for (const InvariantVerdict& verdict : checkers.verdicts()) {
    for (const Violation& one : verdict.violations) run.found[one.name()] += one.text + "\n";
  }
  for (const InvariantVerdict& verdict : checkers.examination().strict_checks())
    run.strict.Add(verdict);
  return run;
}

TEST(DurabilityTest, AsynchronousFailoverLosesWritesOfPlainClients) {
  DurabilityRun run = RunWithCheckers(std::string(kPlain) + kLaggingFailover + kByName);
  EXPECT_THAT(run.found["no_lost_write"], HasSubstr("an acknowledged write is lost; the write to"));
  EXPECT_THAT(run.found["linearizable"], HasSubstr("a read is stale"));
  const InvariantVerdict& verdict = run.strict[Invariant::kNoLostWrite];
  EXPECT_EQ(verdict.violations.size(), run.clients.lost);
  EXPECT_EQ(verdict.judged, run.clients.acknowledged);
  EXPECT_EQ(verdict.exempt(), 0U);
}

TEST(DurabilityTest, AsynchronousFailoverLosesWritesOfMixedClients) {
  DurabilityRun run = RunWithCheckers(std::string(kMixed) + kLaggingFailover + kByName);
  EXPECT_THAT(run.found["no_lost_write"], AllOf(HasSubstr("is lost; `"), HasSubstr("{3560}:")));
  EXPECT_THAT(run.found["linearizable"], HasSubstr("has missed what a client had seen"));
}

TEST(DurabilityTest, ARefusedCommandExcusesNothing) {
  for (const char* workload : {kPlain, kMixed}) {
    for (const char* command : {"ADDSLOTS 16000", "FAILOVER ACCEPT-LOSS"}) {
      DurabilityRun run =
          RunWithCheckers(std::string(workload) + kByName +
                          "replication: {lag: 200ms}\n"
                          "timeline: [{at: 2s, fault: kill, target: {node: 0}}, {at: 2.1s, action: "
                          "command, target: {node: 2}, command: CLUSTER " +
                          command + "}]\n");
      EXPECT_THAT(run.found["no_lost_write"], HasSubstr("is lost")) << command;
    }
  }
}

TEST(DurabilityTest, IsNotCheckedByDefaultWithoutSyncReplication) {
  const DurabilityRun run = RunWithCheckers(std::string(kPlain) + kLaggingFailover);
  EXPECT_GT(run.clients.lost, 0U);
  EXPECT_FALSE(run.clients.durability.has_value());
  EXPECT_THAT(run.found, testing::IsEmpty());
}

TEST(DurabilityTest, AReplacedPrimaryAnswersStaleReads) {
  DurabilityRun run =
      RunWithCheckers(std::string(kMixed) + kByName +
                      "timeline: [{at: 2s, for: 4s, fault: partition, target: {node: 0}},"
                      "{at: 2s, action: failover, mode: takeover, target: {node: 3}}]\n");
  EXPECT_THAT(run.found["linearizable"],
              testing::ContainsRegex("had seen; `[^\n]*` on node 0 [^\n]* but `[^\n]*` on node 3"));
}

TEST(DurabilityTest, AnOrderlyFailoverAMigrationAndAFlushLoseNothing) {
  const DurabilityRun run = RunWithCheckers(
      std::string("workload: {keys: 30, rate: 200, reads: 50%, mixed: {}}\n") + kByName +
      "timeline: [{at: 2s, action: failover, target: {node: 3}},"
      "{at: 3s, action: migrate-slots, mode: atomic, target: {node: 1}, to: {node: 2}, slots: "
      "5500},"
      "{at: 5s, action: command, command: FLUSHALL, target: {node: 2}}]\n");
  EXPECT_THAT(run.found, testing::IsEmpty());
  EXPECT_GT(run.strict[Invariant::kNoLostWrite].judged, run.clients.acknowledged + 100);
  EXPECT_THAT(run.strict[Invariant::kNoLostWrite].exemptions,
              testing::ElementsAre(testing::Key(WriteHistory::kDeleted)));
}

TEST(DurabilityTest, AShardThatIsDownWithoutFilesHasLostItsWrites) {
  DurabilityRun run = RunWithCheckers(
      std::string("workload: {keys: 30, reads: 0%, rate: 100, persistence: none}\n") + kByName +
      "timeline: [{at: 2s, fault: kill, target: {shard: 0}}]\n");
  EXPECT_THAT(run.found["no_lost_write"], HasSubstr("is lost"));
  EXPECT_EQ(run.found["kept_writes"], "");
}

TEST(DurabilityTest, AResetExcusesOnlyLaterLossesOfItsShard) {
  const auto lost_with_reset = [](const std::string& target, const std::string& at) {
    return RunWithCheckers(
               std::string(kPlain) + kByName +
                   "replication: {lag: 200ms}\ntimeline: [{at: 2s, fault: kill, target: "
                   "{node: 0}}, {action: reset, target: " +
                   target + ", at: " + at + "}]\n",
               7,
               "version: 1\nname: x\ncluster: {shards: 3, replicas_per_shard: 2, config: "
               "{cluster-node-timeout: 1s}}\n")
        .found["no_lost_write"];
  };
  EXPECT_EQ(lost_with_reset("{node: 4}", "2s"), "");
  EXPECT_THAT(lost_with_reset("{node: 8}", "2s"), Not(""));
  EXPECT_THAT(lost_with_reset("{role: replica, shard: 0}", "6900ms"), Not(""));
}

// The checker `sync_progress` judges from 20 s after the last fault on.
DurabilityRun RunInSyncMode(const std::string& timeline) {
  return RunWithCheckers(
      "workload: {keys: 30, rate: 30, reads: 0%, persistence: none, "
      "server: {sync-replication: \"yes\"}}\ntimeline: [" +
          timeline + "]\n",
      32);
}

TEST(SyncProgressTest, AShardWithoutACompleteCopyMayStayDown) {
  const DurabilityRun run =
      RunInSyncMode("{at: 4s, for: 1s, fault: host-loss, target: {shard: 0}}");
  EXPECT_THAT(run.found, testing::IsEmpty());
  EXPECT_THAT(
      run.clients.durability->stalls,
      testing::Contains(AllOf(testing::Field(&WriteStall::obstacle, HasSubstr("no complete copy")),
                              testing::Field(&WriteStall::missing, HasSubstr("ACCEPT-LOSS")))));
  EXPECT_GT(run.strict[Invariant::kNoLostWrite].exempt(), 0U);
}

TEST(SyncProgressTest, AShardThatCouldServeMustNotStayDown) {
  // The primary has a complete copy and a majority, but CLIENT PAUSE holds up every write.
  DurabilityRun run = RunInSyncMode(
      "{at: 4s, fault: kill, target: {node: 3}}, {at: 5s, action: command, target: {node: 0}, "
      "command: CLIENT PAUSE 60000 WRITE}");
  EXPECT_THAT(run.found["sync_progress"], HasSubstr("a shard that could serve acknowledges no"));
}

TEST(SyncProgressTest, LastingDamageBesideAViableShardIsNoExcuse) {
  for (const char* damage : {"partition", "disk-full"}) {
    const std::string lasting = absl::Substitute("{at: 4s, fault: $0, target: {node: 3}}", damage);
    EXPECT_THAT(RunInSyncMode(lasting).found, testing::IsEmpty()) << damage;
    DurabilityRun paused = RunInSyncMode(
        lasting +
        ", {at: 5s, action: command, target: {node: 0}, command: CLIENT PAUSE 60000 WRITE}");
    EXPECT_THAT(paused.found["sync_progress"], HasSubstr("a shard that could serve")) << damage;
  }
}

TEST(SyncProgressTest, WithoutFullCoverageADeletedSlotExcusesNoOtherShard) {
  const auto finding = [](const std::string& more_items) {
    return RunWithCheckers(
               "workload: {keys: 30, rate: 30, reads: 0%, server: {sync-replication: yes}}\n"
               "timeline: [{at: 4s, action: command, target: {all: true}, "
               "command: CLUSTER DELSLOTSRANGE 5461 8191}" +
                   more_items + "]\n",
               32,
               "version: 1\nname: x\ncluster: {shards: 3, config: {cluster-node-timeout: 1s, "
               "cluster-require-full-coverage: false}}\n")
        .found["sync_progress"];
  };
  EXPECT_EQ(finding(""), "");
  EXPECT_THAT(
      finding(", {at: 5s, action: command, target: {node: 0}, command: CLIENT PAUSE 60000 WRITE}"),
      HasSubstr("a shard that could serve"));
}

TEST(SyncProgressTest, AShardWhoseCopiesReachNoMajorityMayStayDown) {
  const DurabilityRun run =
      RunInSyncMode("{at: 4s, fault: partition, target: {node: [0, 3]}, shape: isolate}");
  EXPECT_THAT(run.found, testing::IsEmpty());
  EXPECT_THAT(run.clients.durability->stalls,
              testing::Contains(testing::Field(&WriteStall::obstacle, HasSubstr("no majority"))));
}

TEST(SyncProgressTest, AHandoverEndsAlthoughAFormerPrimaryOfTheTargetHasNoAddress) {
  const DurabilityRun run = RunWithCheckers(
      "workload: {clients: 2, keys: 30, rate: 20, reads: 0%, server: {sync-replication: yes}}\n"
      "timeline: [{at: 4s, for: 200ms, fault: kill, target: {node: 0}, with_disk: false},"
      "{at: 8s, action: migrate-slots, target: {node: 1}, mode: atomic, to: {node: 3}, "
      "slots: 5461-8000},"
      "{at: 10s, action: migrate-slots, target: {node: 1}, mode: atomic, to: {node: 2}, "
      "slots: 8001-9000}]\n",
      20, "version: 1\nname: x\ncluster: {shards: 3, config: {cluster-node-timeout: 1s}}\n");
  EXPECT_THAT(run.found, testing::IsEmpty());
  // The source pauses its writes while it waits for the target's answer.
  EXPECT_LT(run.clients.durability->longest_write_gap, Seconds(3));
}

// Shard 1 takes slots from shard 0, and loses its record before gossip has spread that.
DurabilityRun RunWithLostTarget(const std::string& more_items) {
  return RunWithCheckers(
      "seed: 705255\nworkload: {clients: 2, keys: 30, rate: 20, reads: 0%, timeout: 500ms, "
      "refresh_every: 200ms, server: {sync-replication: yes}}\n"
      "timeline: [{at: 3s, action: migrate-slots, target: {node: 0}, mode: atomic, to: {node: 1}, "
      "slots: 0-2730},"
      "{at: 3s, for: 5s, fault: partition, target: {all: true}, shape: isolate, mode: bus},"
      "{at: 6s, for: 9ms, fault: kill, target: {shard: 1}, with_sync_conf: false}" +
          more_items + "]\n",
      40, "version: 1\nname: x\ncluster: {shards: 3, config: {cluster-node-timeout: 1s}}\n");
}

TEST(SyncProgressTest, SlotsWhoseTargetHasLostItsRecordStayDownAndTheSourceSaysWhy) {
  DurabilityRun run = RunWithLostTarget("");
  EXPECT_EQ(run.found["sync_progress"], "");
  EXPECT_THAT(run.clients.durability->stalls,
              testing::Contains(testing::Field(
                  &WriteStall::missing, HasSubstr("has taken 2731 slots but has not claimed"))));
}

TEST(SyncProgressTest, AnOperatorCanAssignSlotsWhoseTargetHasLostItsRecord) {
  const DurabilityRun run = RunWithLostTarget(
      ",{at: 12s, action: command, target: {role: primary, shard: 1}, command: CLUSTER SYNC "
      "ENABLE},"
      "{at: 14s, action: command, target: {all: true}, command: CLUSTER DELSLOTSRANGE 0 2730},"
      "{at: 14.01s, action: command, target: {role: primary, shard: 1}, "
      "command: CLUSTER ADDSLOTSRANGE 0 2730}");
  EXPECT_THAT(run.clients.durability->stalls, testing::IsEmpty());
}

TEST(DurabilityTest, APrimaryWhoseRequiredReplicaWasForgottenRefusesWritesAndSaysWhy) {
  DurabilityRun run = RunWithCheckers(
      "workload: {clients: 1, keys: 30, rate: 20, "
      "server: {sync-replication: yes, min-sync-replicas: 1}}\n"
      "timeline: [{at: 3s, action: forget, target: {all: true}, to: {node: 3}}]\n",
      12);
  EXPECT_EQ(run.found["no_lost_write"], "");
  EXPECT_THAT(run.clients.durability->stalls,
              testing::Contains(
                  testing::Field(&WriteStall::missing, HasSubstr("fewer replicas are in sync"))));
}

TEST(SyncProgressTest, AFailoverLosesNothingAndEnds) {
  const DurabilityRun run = RunInSyncMode("{at: 4s, fault: host-loss, target: {node: 0}}");
  EXPECT_THAT(run.found, testing::IsEmpty());
  EXPECT_THAT(run.clients.durability->stalls, testing::IsEmpty());
  EXPECT_EQ(run.strict[Invariant::kNoLostWrite].judged, run.clients.acknowledged);
  EXPECT_GT(run.clients.durability->longest_write_gap, Seconds(1));
}

TEST(SyncProgressTest, APrimaryThatHasRestartedNeedsNoLeaseFromTheVoters) {
  // Node 3 replaces node 0 and restarts. Only node 1 is left to grant it a lease.
  const DurabilityRun run = RunWithCheckers(
      "workload: {keys: 30, rate: 20, reads: 0%, persistence: aof-always, "
      "server: {sync-replication: \"yes\"}}\n"
      "timeline: [{at: 3s, fault: pause, target: {node: 0}},"
      "{at: 7s, fault: host-loss, target: {shard: 2}},"
      "{at: 10s, for: 300ms, fault: shutdown, target: {node: 3}}]\n",
      34,
      "version: 1\nname: x\ncluster: {shards: 3, config: {cluster-node-timeout: 1s, "
      "cluster-require-full-coverage: false}}\n");
  EXPECT_THAT(run.found, testing::IsEmpty());
  EXPECT_THAT(run.clients.durability->stalls,
              testing::Each(testing::Field(&WriteStall::slot, testing::Gt(10922))));
}

TEST(DurabilityTest, WritesResumeSoonAfterALongDiskError) {
  const DurabilityRun run = RunWithCheckers(
      "workload: {keys: 5, rate: 10, reads: 0%, persistence: aof-everysec}\n"
      "timeline: [{at: 2s, for: 25s, fault: disk-error, mode: fsync, target: {node: 0}}]\n"
      "expect: [{invariant: no_lost_write}]\n",
      36, "version: 1\nname: x\ncluster: {shards: 1, replicas_per_shard: 0}\n");
  EXPECT_THAT(run.found, testing::IsEmpty());
  EXPECT_GT(run.clients.durability->longest_write_gap, Seconds(20));
  EXPECT_GT(run.clients.acknowledged, 50U) << "about 20 precede the fault";
}

TEST(FitReplicaTest, AnInSyncReplicaIsNeverTooOld) {
  // The primary is killed, and its replica reaches no voter for 40 s.
  DurabilityRun run = RunWithCheckers(
      "workload: {keys: 1, rate: 1, server: {sync-replication: \"yes\"}}\n"
      "timeline: [{at: 3s, fault: kill, target: {node: 0}},"
      "{at: 3100ms, for: 40s, fault: partition, target: {node: 3}}]\n",
      50);
  EXPECT_EQ(run.found["fit_replica"], "");
}

TEST(BoundedMemoryTest, TheWritesThatAPauseHasHeldUpAreTrimmedInTheNextTurn) {
  DurabilityRun run = RunWithCheckers(
      "workload: {clients: 4, keys: 1, rate: 40, reads: 0%, value_size: 60000, timeout: 5s, "
      "server: {repl-backlog-size: 16kb, client-output-buffer-limit: replica 256kb 128kb 1}, "
      "mixed: {tags: 1, rate: 1}}\n"
      "timeline: [{at: 2s, action: command, target: {role: primary}, "
      "command: CLIENT PAUSE 2000 WRITE}]\n",
      5);
  EXPECT_EQ(run.found["bounded_memory"], "");
}

TEST(RestoredDataTest, AFileThatCatchesUpAcrossAPromotionStatesTheNewReplicationId) {
  for (int seed = 1; seed <= 8; ++seed) {
    DurabilityRun run = RunWithCheckers(
        "seed: " + std::to_string(seed) +
            "\nworkload: {clients: 1, rate: 20, keys: 1, reads: 30%, persistence: aof-everysec, "
            "server: {sync-reads: confirmed, sync-replication: yes}, "
            "mixed: {clients: 2, rate: 60, tags: 1, commands: expiry}}\n"
            "timeline: [{at: 5s, for: 200ms, fault: disk-full, target: {node: 3}},"
            "{at: 5s, for: 10s, fault: disk-stall, target: {node: 3}},"
            "{at: 13s, for: 3s, fault: disk-stall, target: {role: replica}},"
            "{at: 13s, action: failover, target: {node: 3}, mode: takeover}]\n",
        18, "version: 1\nname: x\ncluster: {shards: 3, config: {cluster-node-timeout: 2s}}\n");
    EXPECT_EQ(run.found["restored_data"], "") << seed;
  }
}

TEST(RestoredDataTest, TheKeysThatAResetDeletesCountAsUnsavedChanges) {
  DurabilityRun run = RunWithCheckers(R"(
workload:
  {clients: 1, rate: 1, keys: 1, persistence: aof-always,
   mixed: {clients: 1, rate: 20, tags: 3, commands: strings}}
timeline:
  - {at: 3s, for: 1s, fault: partition, target: {node: 5}}
  - {at: 3.1s, action: command, target: {node: 5}, command: SAVE}
  - {at: 3.2s, action: reset, target: {node: 5}}
)");
  EXPECT_EQ(run.found["restored_data"], "");
}

TEST(RestoredDataTest, ATermHolderKeepsTheKeysOfSlotsThatItsSiblingClaims) {
  // Node 3 is elected by gossip but has left the in-sync set, and lacks the imported slot.
  DurabilityRun run = RunWithCheckers(
      "seed: 1013521\ndisk: {fsync: 20ms}\n"
      "workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: all, "
      "server: {aof-use-rdb-preamble: no, auto-aof-rewrite-min-size: 4kb, "
      "data-plane-stall-timeout: 500, maxmemory: 128kb, rdb-key-save-delay: 20000, "
      "replica-serve-stale-data: no, sync-replica-timeout: 300, sync-replication: yes}, "
      "mixed: {clients: 2, rate: 20, tags: 6}}\n"
      "timeline: [{at: 4s, action: migrate-slots, target: {role: primary, shard: 1, one: true}, "
      "mode: atomic, to: {role: primary, shard: 0, one: true}, slots: 5500},"
      "{at: 4.080258s, for: 127ms, fault: partition, target: {role: primary, shard: 1, one: true}},"
      "{at: 4.080258s, for: 5.555s, fault: disk-stall, target: {role: replica}},"
      "{at: 4.158958s, action: failover, target: {role: replica, shard: 0, one: true}, "
      "mode: takeover},"
      "{at: 7.840958s, for: 6.652s, fault: pause, target: {node: 3}},"
      "{at: 10.131958s, for: 7.832s, fault: shutdown, target: {node: 0}}]\n",
      20,
      "version: 1\nname: x\ncluster: {shards: 3, config: {cluster-message-gossip-perc: 1, "
      "cluster-migration-barrier: 2, cluster-node-timeout: 1s}}\n");
  EXPECT_EQ(run.found["restored_data"], "");
  EXPECT_EQ(run.found["no_lost_write"], "");
}

TEST(ConfirmedWritesTest, AReplicaOnAnEmptyDiskCountsBesideTheOneThatItReplaces) {
  // The primary cannot notice that its first replica has died.
  DurabilityRun run = RunWithCheckers(
      "seed: 704940\ndisk: {fsync: 20ms}\nreplication: {lag: 200ms}\n"
      "workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: aof-always, "
      "server: {maxmemory-policy: allkeys-lru, no-appendfsync-on-rewrite: yes, "
      "rdb-key-save-delay: 20000, sync-reads: confirmed, sync-replication: yes, "
      "sync-witnesses: 1}, socket_buffer: 1024, mixed: {clients: 2, rate: 60, tags: 6}}\n"
      "timeline: [{at: 4.017s, for: 6.606s, fault: partition, target: {node: 0}, direction: to},"
      "{at: 4.24s, for: 4.22s, fault: partition, target: {node: 2}},"
      "{at: 4.796s, for: 323ms, fault: disk-stall, target: {node: 0}},"
      "{at: 5.167s, action: rolling-restart, target: {node: 3}, failover_first: false, "
      "stop: kill, down: 5.273s, with_disk: false}]\n",
      15,
      "version: 1\nname: x\ncluster: {shards: 3, config: {cluster-election-delay: 1s, "
      "cluster-node-timeout: 1s}}\n");
  EXPECT_EQ(run.found["confirmed_writes"], "");
}

TEST(MinorityStopsTest, ATermHolderWhoseClaimWaitsForTheDiskStopsWithFullCoverage) {
  DurabilityRun run = RunWithCheckers(
      "workload: {clients: 1, rate: 20, keys: 30, server: {sync-replication: yes}}\n"
      "timeline: [{at: 4s, action: failover, target: {node: 3}},"
      "{at: 5s, for: 10s, fault: disk-stall, target: {node: 2}},"
      "{at: 5s, action: command, target: {node: 2}, command: CLUSTER BUMPEPOCH},"
      "{at: 5.1s, fault: kill, target: {shard: [0, 1]}}]\n",
      16, "version: 1\nname: x\ncluster: {shards: 3, config: {cluster-node-timeout: 1s}}\n");
  EXPECT_EQ(run.found["minority_stops"], "");
}

TEST(KeptWritesTest, AReplacedPrimaryThatTakesOverAgainLacksItsSuccessorsWrites) {
  // Node 0 goes on writing after node 3 has, but in another branch of the replication stream.
  DurabilityRun run = RunWithCheckers(
      "workload: {clients: 6, keys: 1, rate: 100, reads: 0%, refresh_every: 100ms}\n"
      "timeline: [{at: 2s, action: failover, mode: takeover, target: {node: 3}},"
      "{at: 2s, for: 800ms, fault: partition, target: {node: 0}},"
      "{at: 2s, for: 4s, fault: partition, between: [{node: 0}, {node: 3}]},"
      "{at: 5s, action: failover, mode: takeover, target: {node: 0}}]\n",
      9);
  EXPECT_GT(run.clients.lost, 100U);
  EXPECT_EQ(run.found["kept_writes"], "");
}

TEST(SyncStatusTest, TwoNodesThatReplicateEachOtherReportNoLink) {
  // Node 6 does not hear that node 7 has become its replica.
  DurabilityRun run =
      RunWithCheckers(std::string(kMixed) +
                          "timeline: [{at: 2s, action: add-node}, {at: 2s, action: add-node},"
                          "{at: 6s, for: 1500ms, fault: partition, mode: bus, target: {node: 6}},"
                          "{at: 6010ms, action: replicate, target: {node: 7}, to: {node: 6}},"
                          "{at: 6100ms, action: replicate, target: {node: 6}, to: {node: 7}}]\n",
                      8);
  EXPECT_EQ(run.found["sync_status"], "");
}

TEST(SyncCommandTest, ANodeThatHasLostItsRecordAndDataNeverServes) {
  // Node 3 is elected without data and record, and cannot ask its sibling.
  const auto run_with = [](const std::string& command) {
    return RunWithCheckers(
        "workload: {clients: 2, keys: 30, rate: 60, server: {sync-replication: yes}}\n"
        "timeline: [{at: 4s, fault: kill, target: {node: 0}},"
        "{at: 4s, for: 300ms, fault: kill, target: {node: 3}, with_sync_conf: false},"
        "{at: 4s, fault: pause, target: {node: 4}},"
        "{at: 8s, action: command, target: {node: 3}, command: CONFIG SET sync-replication no},"
        "{at: 8100ms, action: command, target: {node: 3}, command: " +
            command + "}]\n",
        12,
        "version: 1\nname: x\ncluster: {shards: 3, replicas_per_shard: 2, config: "
        "{cluster-node-timeout: 1s, cluster-replica-validity-factor: 0}}\n");
  };
  DurabilityRun guarded = run_with("PING");
  EXPECT_EQ(guarded.found["linearizable"], "");
  EXPECT_EQ(guarded.strict[Invariant::kLinearizable].exempt(), 0U);
  // The node has learned the record from the witnesses, and refuses this.
  DurabilityRun disabled = run_with("CLUSTER SYNC DISABLE");
  EXPECT_EQ(disabled.found["linearizable"], "");
  EXPECT_EQ(disabled.strict[Invariant::kLinearizable].exempt(), 0U);
}

TEST(SyncCommandTest, ACommandThatChangesNothingLeavesTheNodeIdle) {
  const Scenario scenario = WithClients(
      "rate: 10", 5, "{at: 3s, action: command, target: {node: 0}, command: CLUSTER SYNC DISABLE}");
  RunOptions options;
  options.max_events = 20'000;
  EXPECT_EQ(ExaminedWorld(scenario, options, {}).Run().end, RunEnd::kDuration);
}

// Node 1 takes and claims the slot of the only key while its source, node 0, is paused. Then it
// dies with its `replicas`, and the source gets ACCEPT-LOSS.
DurabilityRun RunWithAcceptedLoss(int shards, const char* replicas, const char* more_items = "") {
  constexpr char kRest[] = R"(
workload:
  {clients: 10, rate: 100, keys: 1, reads: 30%, persistence: none,
   server: {sync-replication: "yes", sync-witnesses: 0, sync-replica-timeout: 3000}}
timeline:
  - {at: 5s, for: 800ms, fault: disk-stall, target: {node: [$0]}}
  - {at: 5010ms, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 2592}
  - {at: 5600ms, for: 1s, fault: pause, target: {node: 0}}
  - {at: 6300ms, fault: kill, target: {node: [1, $0]}}
  - {at: 12s, action: command, command: CLUSTER FAILOVER ACCEPT-LOSS, target: {node: 0}}$1
)";
  const std::string cluster = absl::Substitute(
      "version: 1\nname: lost\ncluster: {shards: $0, replicas_per_shard: 2, config: "
      "{cluster-node-timeout: 2s, cluster-require-full-coverage: \"no\"}}\n",
      shards);
  return RunWithCheckers(absl::Substitute(kRest, replicas, more_items), 25, cluster.c_str());
}

TEST(DurabilityTest, AcceptLossTakesBackSlotsThatALostTargetHasClaimed) {
  const DurabilityRun run = RunWithAcceptedLoss(2, "4, 5");
  EXPECT_THAT(run.found, testing::IsEmpty());
  EXPECT_GT(run.clients.lost, 0U) << "the target has not served";
  EXPECT_LT(run.clients.durability->longest_write_gap, Seconds(7));
}

TEST(DurabilityTest, TheSlotsOfAForgottenTargetStayWhereTheOperatorAssignsThem) {
  const DurabilityRun run = RunWithAcceptedLoss(3, "5, 6", R"(
  - {at: 11s, action: forget, target: {node: [0, 2]}, to: {node: 1}}
  - {at: 14s, action: command, command: CLUSTER ADDSLOTS 2592, target: {node: 2}})");
  EXPECT_LT(run.clients.last_lost, Instant{} + Seconds(7));
  EXPECT_LT(run.clients.durability->longest_write_gap, Seconds(9));
}

TEST(DurabilityTest, TheCommitteeReplacesAPrimaryThatTheVotersHaveForgotten) {
  const DurabilityRun run = RunWithCheckers(
      R"(
workload: {clients: 4, keys: 30, rate: 100, server: {sync-replication: "yes"}}
timeline:
  - {at: 5s, fault: host-loss, target: {node: 0}}
  - {at: 5100ms, action: forget, target: {node: [1, 2]}, to: {node: 0}}
)",
      30,
      "version: 1\nname: forgotten\n"
      "cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 1s}}\n");
  EXPECT_THAT(run.found, testing::IsEmpty());
  EXPECT_GT(run.clients.durability->longest_write_gap, Seconds(5)) << "the voters have elected one";
  EXPECT_LT(run.clients.durability->longest_write_gap, Seconds(8));
}

// The other shard hears the claim of node 3 first, and the two claimants never hear each other.
TEST(DurabilityTest, ATermDecidesBetweenEqualEpochsWhenOneClaimantIsLost) {
  const DurabilityRun run = RunWithCheckers(
      R"(
workload:
  {clients: 4, keys: 30, rate: 100, persistence: aof-always, server: {sync-replication: "yes"}}
timeline:
  - {at: 4990ms, for: 6s, fault: partition, mode: bus, target: {node: 2}}
  - {at: 5s, action: failover, mode: takeover, target: {node: [2, 3]}}
  - {at: 5100ms, fault: host-loss, target: {node: [0, 3]}}
)",
      45,
      "version: 1\nname: tie\n"
      "cluster: {shards: 2, replicas_per_shard: 2, config: {cluster-node-timeout: 2s}}\n");
  EXPECT_THAT(run.found, testing::IsEmpty());
  EXPECT_LT(run.clients.durability->longest_write_gap, Seconds(15));
}

TEST(BusPartitionTest, ReplicationGoesOnWhileGossipStops) {
  const auto longest_gap = [](const std::string& mode) {
    return RunWithCheckers(
               "workload: {keys: 1, rate: 100, reads: 0%, server: {sync-replication: \"yes\"}}\n"
               "timeline: [{at: 3s, for: 3s, fault: partition, target: {node: 3}, mode: " +
               mode + "}]\n")
        .clients.durability->longest_write_gap;
  };
  EXPECT_LT(longest_gap("bus"), Millis(100));
  EXPECT_GT(longest_gap("default"), Millis(900));
}

TEST(MonotonicClockTest, AManualFailoverTimesOutByTheClockOfItsNode) {
  DurabilityRun run = RunWithCheckers(
      std::string(kPlain) +
          "timeline: [{at: 2s, for: 1s, fault: partition, between: [{node: 0}, {node: 3}]},"
          "{at: 2s, action: failover, target: {node: 3}},"
          "{at: 3s, for: 5s, fault: clock-skew, mode: monotonic, drift: -1s, target: {node: 3}}]\n",
      14);
  EXPECT_EQ(run.found["failover_ends"], "");
}

// Node 0 is cut off and replaced, and its lease has to end in time.
std::string LeaseViolations(const std::string& drift) {
  return RunWithCheckers(std::string(kMixed) +
                         "timeline: [{at: 2s, for: 4s, fault: partition, target: {node: 0}},"
                         "{at: 2s, for: 4s, fault: clock-skew, mode: monotonic, target: {node: 0},"
                         " drift: " +
                         drift + "}]\n")
      .found["exclusive_writes"];
}

TEST(MonotonicClockTest, LeasesSurviveOnePercentDriftButNotAStoppedClock) {
  EXPECT_EQ(LeaseViolations("-10ms"), "");
  EXPECT_THAT(LeaseViolations("-1s"), HasSubstr("two primaries have answered"));
}

TEST(MonotonicClockTest, TimersOfBothThreadsResumeAfterTheClockWasStopped) {
  const DurabilityRun run = RunWithCheckers(
      std::string(kMixed) + kByName +
      "timeline: [{at: 1s, for: 2s, fault: clock-skew, mode: monotonic, drift: -1s, target: "
      "{count: 6}}, {at: 4s, action: failover, target: {node: 3}}]\n");
  EXPECT_THAT(run.found, testing::IsEmpty());
}

}  // namespace
}  // namespace gossamer::sim
