// Behaviour of the server's node that depends on timing, on the virtual clock.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "core/node/sync/state_keeper.h"
#include "tests/sim/node/node_rig.h"

namespace gossamer::sim {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

const std::string kKey = NodeRig::Key("k");

Instant AtMs(int64_t ms) { return Instant{} + Millis(ms); }

TEST(Node, WaitReturnsWhenTheReplicaHasTheWrite) {
  NodeRig rig;
  rig.scenario.replication.lag = Millis(300);
  const auto early = rig.Send(Seconds(2), 0, {{"SET", kKey, "1"}, {"WAIT", "1", "100"}});
  const auto waited = rig.Send(Seconds(4), 0, {{"SET", kKey, "2"}, {"WAIT", "1", "0"}});
  const auto before = rig.Send(Millis(4200), 3, {{"READONLY"}, {"GET", kKey}});
  const auto after = rig.Send(Millis(4320), 3, {{"READONLY"}, {"GET", kKey}});
  rig.Run();
  EXPECT_EQ(early->text, "0");
  EXPECT_EQ(waited->text, "1");
  EXPECT_GT(waited->at, AtMs(4300));
  EXPECT_LT(waited->at, AtMs(4320));
  EXPECT_EQ(before->text, "1");
  EXPECT_EQ(after->text, "2");
}

TEST(Node, AReplicaWritesItsAppendOnlyFileBeforeItAcknowledges) {
  NodeRig rig;
  rig.scenario.workload->persistence = WorkloadSpec::Persistence::kAofAlways;
  rig.scenario.workload->reads = {1'000'000};
  // So the replica reads the write and the request for an acknowledgement at once.
  TimelineItem stall = Lasting(Fault(FaultKind::kStall, Seconds(2), {3}), Millis(100));
  stall.mode = "data";
  rig.scenario.timeline = {stall,
                           Lasting(Fault(FaultKind::kDiskStall, Seconds(2), {3}), Millis(600))};
  const auto waited = rig.Send(Millis(2001), 0, {{"SET", kKey, "1"}, {"WAIT", "1", "0"}});
  rig.Run();
  EXPECT_EQ(waited->text, "1");
  EXPECT_GE(waited->at, AtMs(2600));
}

// With the old boot ID, a file that was cut in this boot would pass for the result of a power cut.
TEST(Node, TheProofOfASyncedCopyNamesThePresentBoot) {
  NodeRig rig;
  rig.scenario.workload->persistence = WorkloadSpec::Persistence::kAofAlways;
  rig.scenario.workload->server["sync-replication"] = "yes";
  rig.scenario.timeline = {Lasting(Fault(FaultKind::kHostLoss, Seconds(3), {3}), Millis(200))};
  rig.scenario.duration = Seconds(10);
  std::string text;
  rig.At(Seconds(9), [&] {
    const auto files = rig.machines().files(3).Copy(/*synced_only=*/true);
    const std::string path = server::SyncConfPath(rig.machines().process(3)->config());
    text.resize(files->SizeOf(path).value_or(0));
    ASSERT_TRUE(files->Open(path, Storage::Mode::kRead).value()->Read(text).ok());
  });
  rig.Run();
  EXPECT_THAT(text, testing::HasSubstr(" durability=synced boot=1 "));
}

TEST(Node, APrimaryThatReturnsWithoutItsSyncConfIsReplacedByItsReplica) {
  for (const bool with_sync_conf : {true, false}) {
    NodeRig rig;
    rig.scenario.workload->persistence = WorkloadSpec::Persistence::kAofAlways;
    rig.scenario.workload->server["sync-replication"] = "yes";
    rig.scenario.timeline = {Lasting(Fault(FaultKind::kKill, Seconds(4), {0}), Millis(100))};
    rig.scenario.timeline[0].pod.with_sync_conf = with_sync_conf;
    rig.scenario.duration = Seconds(15);
    rig.Send(Seconds(3), 0, {{"SET", kKey, "kept"}});
    const auto read = rig.Send(Seconds(14), with_sync_conf ? 0 : 3, {{"GET", kKey}});
    rig.Run();
    EXPECT_EQ(read->text, "kept") << with_sync_conf << "\n" << rig.log;
  }
}

TEST(Node, ABusyDataThreadCostsAFailoverOnlyBeyondTheStallTimeoutOrInValkey) {
  const auto failovers = [](const std::string& rules, const std::string& seconds) {
    NodeRig rig;
    rig.scenario.rules = rules;
    rig.scenario.duration = Seconds(25);
    rig.Send(Seconds(2), 0, {{"DEBUG", "SLEEP", seconds}});
    rig.Run();
    return rig.seen.Count(EventType::kElectionWon);
  };
  EXPECT_EQ(failovers("gossamer", "8"), 0u);
  EXPECT_EQ(failovers("gossamer", "15"), 1u);
  EXPECT_EQ(failovers("valkey-9.1", "8"), 1u);
}

TEST(Node, AShutdownWaitsForAReplicaThatIsBehind) {
  const auto lost = [](FaultKind fault) {
    NodeRig rig;
    rig.scenario.replication.lag = Millis(500);
    rig.scenario.workload->rate = 200;
    rig.scenario.workload->reads = {0};
    rig.scenario.timeline = {Fault(fault, Seconds(5), {0})};
    const ClientResult seen = rig.Run();
    EXPECT_TRUE(seen.broken_promises.empty());
    return seen.lost;
  };
  EXPECT_GT(lost(FaultKind::kKill), 20u);
  EXPECT_EQ(lost(FaultKind::kShutdown), 0u);
}

TEST(Node, AManualFailoverLosesNoWriteHoweverFarTheReplicaIsBehind) {
  NodeRig rig;
  rig.scenario.replication.lag = Millis(500);
  rig.scenario.workload->rate = 500;
  rig.scenario.workload->reads = {0};
  rig.scenario.timeline = {Action(ActionKind::kFailover, Seconds(5), {3})};
  rig.scenario.duration = Seconds(8);
  const ClientResult seen = rig.Run();
  EXPECT_EQ(rig.seen.Count(EventType::kElectionWon), 1u);
  EXPECT_EQ(seen.lost, 0u);
  EXPECT_THAT(rig.log, HasSubstr("3: Partial resynchronization request from node-0:0 accepted"));
}

TEST(Node, AFullSyncUnderWritesEndsWithEqualDataHoweverItIsSent) {
  for (const std::string diskless : {"yes", "no"}) {
    NodeRig rig;
    WorkloadSpec& clients = *rig.scenario.workload;
    clients.rate = 1;
    clients.reads = {1'000'000};
    clients.socket_buffer_bytes = 512;
    clients.persistence = WorkloadSpec::Persistence::kNone;
    clients.server = {{"repl-diskless-sync", diskless}, {"rdb-key-save-delay", "5000"}};
    rig.scenario.timeline = {Action(ActionKind::kRestart, Seconds(3), {3})};
    for (int i = 0; i < 800; ++i) {
      rig.Send(Millis(10 * i), 0, {{"RPUSH", NodeRig::Key(std::to_string(i % 300)), "x"}});
    }
    const auto primary = rig.Send(Seconds(15), 0, {{"DEBUG", "DIGEST"}});
    const auto replica = rig.Send(Seconds(15), 3, {{"DEBUG", "DIGEST"}});
    const auto size = rig.Send(Seconds(15), 3, {{"DBSIZE"}});
    rig.Run();
    EXPECT_THAT(rig.log, HasSubstr("asks for a full synchronization")) << diskless;
    EXPECT_EQ(size->text, "300") << diskless;
    EXPECT_EQ(primary->text, replica->text) << diskless;
  }
}

// The link is reset again and again, each time a little later in the handshake or the sync.
TEST(Node, AReplicaRecoversFromALinkThatIsCutAtAnyPointOfASync) {
  for (int64_t after_us = 0; after_us < 12'000; after_us += 400) {
    NodeRig rig;
    rig.scenario.duration = Seconds(6);
    rig.scenario.workload->socket_buffer_bytes = 64;
    rig.scenario.workload->reads = {1'000'000};
    rig.scenario.workload->persistence = WorkloadSpec::Persistence::kNone;
    rig.scenario.timeline = {Action(ActionKind::kRestart, Seconds(2), {3})};
    rig.Send(Seconds(1), 0, {{"SET", kKey, std::string(300, 'v')}});
    rig.At(Seconds(2) + Micros(after_us), [&rig] {
      rig.machines().streams().Reset([](uint32_t a, uint32_t b) { return a == 3 && b == 0; });
    });
    const auto length = rig.Send(Seconds(5), 3, {{"READONLY"}, {"STRLEN", kKey}});
    rig.Run();
    EXPECT_EQ(length->text, "300") << after_us;
  }
}

TEST(Node, AReplicaThatDoesNotReadIsDisconnectedAtItsLimit) {
  NodeRig rig;
  rig.scenario.workload->server = {{"client-output-buffer-limit", "replica 1mb 0 0"},
                                   {"repl-backlog-size", "1mb"}};
  rig.scenario.workload->socket_buffer_bytes = 1 << 16;
  rig.scenario.timeline = {Lasting(Fault(FaultKind::kPause, Seconds(1), {3}), Seconds(5))};
  for (int i = 0; i < 12; ++i) rig.Send(Seconds(2), 0, {{"SET", kKey, std::string(1 << 19, 'v')}});
  const auto length = rig.Send(Seconds(15), 3, {{"READONLY"}, {"STRLEN", kKey}});
  rig.Run();
  EXPECT_THAT(rig.log, HasSubstr("overcoming of output buffer limits"));
  EXPECT_EQ(length->text, "524288");
}

TEST(Node, AReplicaThatStopsReadingLeavesASharedSnapshotToTheOther) {
  NodeRig rig;
  rig.scenario.replicas_per_shard = 2;
  rig.scenario.duration = Seconds(15);
  rig.scenario.workload->server = {{"save", ""},
                                   {"repl-timeout", "8"},
                                   {"repl-diskless-sync-delay", "2"},
                                   {"rdbcompression", "no"}};
  rig.scenario.workload->socket_buffer_bytes = 1 << 16;
  rig.scenario.timeline = {Fault(FaultKind::kKill, Seconds(1), {3, 4}),
                           Action(ActionKind::kRestart, Seconds(2), {3, 4}),
                           Fault(FaultKind::kPause, Seconds(3), {3})};
  for (int i = 0; i < 30; ++i) {
    rig.Send(Millis(1100), 0, {{"SET", kKey + std::to_string(i), std::string(1 << 19, 'v')}});
  }
  const auto before = rig.Send(Seconds(6), 4, {{"INFO", "replication"}});
  const auto after = rig.Send(Seconds(11), 4, {{"INFO", "replication"}});
  rig.Run();
  EXPECT_THAT(before->text, HasSubstr("master_sync_in_progress:1"));
  EXPECT_THAT(after->text, HasSubstr("master_link_status:up"));
  EXPECT_THAT(rig.log, Not(HasSubstr("4: Connection with primary lost")));
}

TEST(Node, ABlockedClientIsRedirectedWhenItsPrimaryStepsDown) {
  NodeRig rig;
  rig.scenario.timeline = {Action(ActionKind::kFailover, Seconds(3), {3})};
  const auto served = rig.Send(Seconds(1), 0, {{"BLPOP", kKey, "0"}});
  const auto moved = rig.Send(Millis(1500), 0, {{"BLPOP", kKey, "0"}});
  rig.Send(Seconds(2), 0, {{"RPUSH", kKey, "x"}});
  rig.Run();
  EXPECT_EQ(served->text, kKey + " x");
  EXPECT_THAT(moved->text, StartsWith("MOVED"));
}

TEST(Node, MessagesReachSubscribersOfOtherNodes) {
  NodeRig rig;
  std::string received;
  SocketPtr socket;
  rig.At(Seconds(1), [&] {
    socket = rig.machines().streams().ConnectAtOnce(4, 4);
    for (std::string_view left = "SUBSCRIBE news\r\n"; !left.empty();) {
      left.remove_prefix(socket->Write(left, rig.world().now()));
    }
  });
  rig.Send(Seconds(2), 0, {{"PUBLISH", "news", "hello"}});
  rig.At(Seconds(3), [&] {
    received = socket->input();
    socket = nullptr;
  });
  rig.Run();
  EXPECT_THAT(received, HasSubstr("hello"));
}

TimelineItem MigrateToNode1(int64_t slots) {
  TimelineItem item = Action(ActionKind::kMigrateSlots, Seconds(3), {0});
  item.to.emplace().nodes = {1};
  for (int64_t slot = 0; slot < slots; ++slot) item.slots.push_back(slot);
  return item;
}

TEST(Node, ReshardingTakesTimeAndKeepsEveryWrite) {
  for (const auto persistence :
       {WorkloadSpec::Persistence::kDumps, WorkloadSpec::Persistence::kAofAlways}) {
    NodeRig rig;
    rig.scenario.workload->rate = 2000;
    rig.scenario.workload->reads = {0};
    rig.scenario.workload->persistence = persistence;
    rig.scenario.workload->socket_buffer_bytes = 1000;
    rig.scenario.fsync = Millis(1);
    rig.scenario.duration = Seconds(10);
    rig.scenario.timeline = {MigrateToNode1(100)};
    std::vector<NodeIndex> owners;
    for (const Duration at : {Millis(3100), Millis(9900)}) {
      rig.At(at, [&] {
        owners.push_back(
            rig.world().IndexOf(rig.world().node(NodeIndex{1})->state().slots.owner(99)));
      });
    }
    const ClientResult seen = rig.Run();
    EXPECT_THAT(owners, testing::ElementsAre(NodeIndex{0}, NodeIndex{1}));
    EXPECT_EQ(seen.lost, 0u);
    EXPECT_GT(seen.redirected, 0u);
  }
}

TEST(Node, AMigrateThatTimesOutLeavesTheKeyAtBothEnds) {
  NodeRig rig;
  rig.scenario.config["cluster-node-timeout"] = "15000";
  rig.scenario.timeline = {Lasting(Fault(FaultKind::kPause, Seconds(2), {1}), Seconds(2))};
  rig.At(Seconds(1), [&rig] {
    const World& world = rig.world();
    const auto id = [&world](uint32_t node) { return world.info(NodeIndex{node}).name.str(); };
    rig.machines().bus()->Command(1, {{"SETSLOT", "3300", "IMPORTING", id(0)}}, {});
  });
  const auto migrated = rig.Send(
      Millis(2500), 0, {{"SET", kKey, "1"}, {"MIGRATE", "10.0.0.2", "6379", kKey, "0", "500"}});
  const auto source = rig.Send(Seconds(5), 0, {{"GET", kKey}});
  const auto target = rig.Send(Seconds(5), 1, {{"ASKING"}, {"GET", kKey}});
  rig.Run();
  EXPECT_THAT(migrated->text, StartsWith("IOERR"));
  EXPECT_GT(migrated->at, AtMs(3000));
  EXPECT_EQ(source->text, "1");
  EXPECT_EQ(target->text, "1");
}

TEST(Node, AnAtomicMigrationMovesSlotsWithTheirKeys) {
  NodeRig rig;
  const std::string target = World(rig.scenario, {}, {}).info(NodeIndex{1}).name.str();
  rig.Send(Seconds(1), 0, {{"SET", kKey, "1"}});
  rig.Send(Seconds(2), 0,
           {{"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "3300", "3300", "NODE", target}});
  const auto source = rig.Send(Seconds(5), 0, {{"GET", kKey}});
  const auto replica = rig.Send(Seconds(5), 4, {{"READONLY"}, {"GET", kKey}});
  rig.Run();
  EXPECT_THAT(source->text, StartsWith("MOVED 3300"));
  EXPECT_EQ(replica->text, "1");
}

}  // namespace
}  // namespace gossamer::sim
