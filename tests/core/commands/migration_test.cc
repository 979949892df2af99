#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/bus/codec.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/commands/dispatch/eviction.h"
#include "core/commands/dispatch/slot_import.h"
#include "core/commands/transfer/aof_replay.h"
#include "core/commands/util/data_digest.h"
#include "core/commands/util/secrets.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/core/commands/migration_rig.h"

namespace gossamer {
namespace {

// Most of these leave other data if they run twice, or without the key that they read.
std::string DrawMigrationWrite(Rng* rng) {
  constexpr std::string_view kForms[] = {"INCR n@",
                                         "APPEND n@ 1",
                                         "RENAME n@ n@",
                                         "DEL n@ n@ n@",
                                         "MOVE n@ 1",
                                         "COPY n@ n@ DB 0 REPLACE",
                                         "PEXPIRE n@ #",
                                         "RPUSH l@ # #",
                                         "LMOVE l@ l@ LEFT RIGHT",
                                         "SADD s@ # #",
                                         "SPOP s@",
                                         "SUNIONSTORE s@ s@ s@",
                                         "ZINCRBY z@ 1 #",
                                         "HINCRBY h@ f 1",
                                         "HPEXPIRE h@ #0 FIELDS 1 f",
                                         "XADD x@ * f #",
                                         "XGROUP CREATE x@ g# 0",
                                         "SELECT 0",
                                         "SELECT 1"};
  const std::string tag = "{" + std::to_string(rng->Below(3)) + "}";
  std::string line;
  for (const char c : kForms[rng->Below(std::size(kForms))]) {
    if (c == '@') line += tag;
    line += c == '@' || c == '#' ? std::to_string(rng->Below(12)) : std::string(1, c);
  }
  return line;
}

TEST(Migration, TheTargetHasTheSameDataWhateverChangesMeanwhile) {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    MigrationRig rig;
    Rng rng(seed, "writes");
    for (int i = 0; i < 1000; ++i) rig.source(DrawMigrationWrite(&rng));
    rig.Begin();
    while (rig.source.latest().state < MigrationState::kPaused) {
      for (int i = 0; i < 10; ++i) rig.source(DrawMigrationWrite(&rng));
      rig.source.Advance(Millis(1));
      rig.Step(1);
    }
    rig.Settle();
    ASSERT_EQ(rig.target.state(), "success") << rig.target.latest().message;
    ASSERT_EQ(DigestOfAll(rig.target.data.keys), DigestOfAll(rig.source.data.keys)) << seed;
  }
}

TEST(Migration, CopiesEachKeyOnceFromAnIndexThatGrowsAndShrinks) {
  MigrationRig rig;
  for (int i = 0; i < 500; ++i) rig.source("RPUSH {a}" + std::to_string(i) + " x");
  rig.Begin();
  for (int round = 0; rig.source.latest().state < MigrationState::kPaused; ++round) {
    for (int i = 0; i < 4000; ++i) {
      rig.source((round % 2 == 0 ? "INCR {a}n" : "DEL {a}n") + std::to_string(i));
    }
    rig.Step(50);
  }
  EXPECT_EQ(DigestOfAll(rig.target.data.keys), DigestOfAll(rig.source.data.keys));
}

TEST(Migration, AReplicaTracksAWithdrawnImportAgain) {
  MigrationNode replica(1);
  replica.data.replica = replica.session.from_primary = true;
  const std::string name = " NAME " + MigrationNode::Id(2);
  const std::string establish =
      "CLUSTER SYNCSLOTS ESTABLISH SOURCE " + MigrationNode::Id(0) + name + " SLOTSRANGE 7 8";
  replica(establish);
  replica("CLUSTER SYNCSLOTS FINISH STATE success" + name);
  EXPECT_THAT(replica.data.migrations.PendingImports(), testing::IsEmpty());
  replica("CLUSTER SYNCSLOTS CAPA STATE withdrawn" + name + " SLOTSRANGE 7 8");
  EXPECT_THAT(replica.data.migrations.PendingImports(), testing::SizeIs(1));
  replica("CLUSTER SYNCSLOTS FINISH STATE failed" + name);
  EXPECT_EQ(replica.state(), "failed");
}

// A promoted replica with one key of an import whose claim never came.
struct UnclaimedImport {
  static constexpr Slot kSlotOfA = 15495;

  UnclaimedImport() {
    routing->owner[0] = routing->myself;
    node.data.routing = routing;
    node.known.link = 1;
    node.data.replica = node.session.from_primary = true;
    const std::string name = " NAME " + MigrationNode::Id(2);
    node("CLUSTER SYNCSLOTS ESTABLISH SOURCE " + MigrationNode::Id(0) + name +
         " SLOTSRANGE 15495 15495");
    node("SET {a}1 x");
    node("CLUSTER SYNCSLOTS FINISH STATE success" + name);
    node.data.replica = node.session.from_primary = false;
  }

  std::string KeysAfter(Duration time, bool heard, bool claimed) {
    node.Advance(time);
    if (heard) node.known.heard_ms = node.data.now.mono.us / 1000;
    node.known.claimed = {};
    if (claimed) node.known.claimed.set(kSlotOfA);
    StepImports(&node.data, &node);
    return node("DBSIZE");
  }

  MigrationNode node{1};
  std::shared_ptr<Routing> routing = std::make_shared<Routing>(*node.data.routing);
};

TEST(Migration, ASuccessorDeletesImportedKeysOnceItHearsTheSourceClaimTheirSlot) {
  UnclaimedImport x;
  EXPECT_EQ(x.KeysAfter(Seconds(5), true, true), "1") << "the source may still get the claim";
  EXPECT_EQ(x.KeysAfter(Seconds(20), false, true), "1");
  EXPECT_EQ(x.KeysAfter(Seconds(1), true, false), "1");
  EXPECT_EQ(x.KeysAfter(Seconds(1), true, true), "0");
}

TEST(Migration, ASuccessorKeepsImportedKeysIfTheSourceMayHaveRestarted) {
  UnclaimedImport x;
  x.node.known.link = 2;
  EXPECT_EQ(x.KeysAfter(Seconds(60), true, true), "1");
}

TEST(Migration, AKeyByKeyImportFirstDeletesTheKeysOfAnUnclaimedImport) {
  UnclaimedImport x;
  auto importing = std::make_shared<Routing>(*x.routing);
  importing->importing[UnclaimedImport::kSlotOfA] = 0;
  Reroute(importing, &x.node.data, &x.node);
  EXPECT_EQ(x.node("DBSIZE"), "0");
}

TEST(Migration, TheHostMaySaveThoseKeysBeforeTheSlotIsOpened) {
  UnclaimedImport x;
  x.node("CLUSTER SETSLOT 15495 IMPORTING " + MigrationNode::Id(0));
  EXPECT_THAT(x.node.discards, testing::ElementsAre(DiscardReason::kNone));
}

TEST(Migration, ARefusedSetSlotDeletesNoKeys) {
  UnclaimedImport x;
  x.node.refuses = true;
  EXPECT_EQ(x.node("CLUSTER SETSLOT 15495 IMPORTING " + MigrationNode::Id(0)), "ERR refused");
  EXPECT_EQ(x.node("DBSIZE"), "1");
}

// A second ESTABLISH would abort a Valkey replica.
TEST(Migration, AWithdrawalIsReplicatedAsACommandThatValkeyIgnores) {
  MigrationRig rig;
  rig.source("SET {a}1 x");
  rig.Begin();
  rig.Settle();
  ASSERT_EQ(rig.target.state(), "success");
  DataState& data = rig.target.data;
  auto claimed = std::make_shared<Routing>(*data.routing);
  Routing withdrawn = *claimed;
  claimed->unsaved = rig.target.latest().slots;
  claimed->unsaved->ForEach([&](Slot slot) {
    claimed->owner[slot] = claimed->myself;
    withdrawn.owner[slot] = Routing::kNobody;
  });
  withdrawn.save_overdue = true;
  data.routing = claimed;
  data.log.Activate();
  const int64_t before = data.log.end();
  ReopenWithdrawnImports(withdrawn, &data);
  EXPECT_EQ(rig.target.state(), "cleaning-up");
  EXPECT_THAT(data.log.Copy(before, SIZE_MAX), testing::HasSubstr("SYNCSLOTS\r\n$4\r\nCAPA"));
  // The append-only file has to keep it.
  EXPECT_FALSE(IsForReplicasAlone(std::vector<std::string_view>{"CLUSTER", "SYNCSLOTS", "CAPA"}));
}

TEST(Migration, AcceptsTheTrailingNulThatValkeyCliSends) {
  MigrationNode node(0);
  EXPECT_EQ(node(R"(CLUSTER MIGRATESLOTS "SLOTSRANGE\x00" 1 2 NODE )" + MigrationNode::Id(1)),
            "OK");
}

// The slot of {a} has arrived, and the source has not paused.
struct HalfMigrated : testing::Test, MigrationRig {
  void SetUp() override {
    source("SET {a}1 x PX 10");
    source("HSETEX {a}2 PX 10 FIELDS 1 f v");
    source("SET b 1");
    source.data.migrations.options().prevents_pause = true;
    Begin("15495 15495");
    Settle();
    source.data.migrations.options().prevents_pause = false;
    ASSERT_EQ(target.data.keys.size(), 2u);
  }

  void ExpectRolledBack(const std::string& why) {
    StepImports(&target.data, &target);
    EXPECT_EQ(target.state(), "failed");
    EXPECT_THAT(target.latest().message, testing::HasSubstr(why));
    EXPECT_EQ(target.data.keys.size(), 0u);
    EXPECT_EQ(target.cluster_commands, 0);
    EXPECT_THAT(target.Logged(), testing::ContainsRegex("UNLINK.*FINISH.*STATE failed"));
  }
};

TEST_F(HalfMigrated, FailsIfTheTargetCannotWriteItsAppendOnlyFile) {
  target.data.aof.on = true;
  target.data.aof.error = "No space left on device";
  ExpectRolledBack("cannot write its append-only file");
}

TEST_F(HalfMigrated, KeysAreNeitherShownNorRemoved) {
  EXPECT_EQ(target("DBSIZE"), "0");
  EXPECT_EQ(target("KEYS *"), "[]");
  EXPECT_EQ(target("SCAN 0"), R"(["0", []])");
  EXPECT_EQ(target("RANDOMKEY"), "nil");
  target.Advance(Seconds(1));
  ExpiryWalk walk;
  EXPECT_EQ(ExpireSome(&target.data, &walk, 100), 0u);
  target.data.options.max_memory = 1;
  target.data.options.eviction.order = EvictionPolicy::Order::kRandom;
  EXPECT_FALSE(MakeRoom(&target.data));
  EXPECT_EQ(target.data.keys.size(), 2u);
  source("SET {a}3 x");
  Step(1);
  ExpectRolledBack("OOM");
}

TEST_F(HalfMigrated, SnapshotsRecordTheImportAndTheLoaderDeletesItsKeys) {
  for (const bool as_commands : {false, true}) {
    MigrationNode heir(1);
    ASSERT_TRUE(target.CopyTo(&heir, as_commands).ok());
    EXPECT_EQ(heir.data.keys.size(), 2u);
    EXPECT_EQ(heir("DBSIZE"), "0");
    const uint64_t changes = heir.data.stats.changes;
    StepImports(&heir.data, &heir);
    EXPECT_EQ(heir.data.keys.size(), 0u);
    EXPECT_EQ(heir.data.stats.changes - changes, 2u) << "the RDB file still has the keys";
  }
}

TEST_F(HalfMigrated, ASuccessorThatOwnsTheSlotsKeepsTheKeys) {
  MigrationNode heir(1);
  ASSERT_TRUE(target.CopyTo(&heir, false).ok());
  heir.SeeOwner(1);
  StepImports(&heir.data, &heir);
  EXPECT_EQ(heir("DBSIZE"), "2");
}

TEST_F(HalfMigrated, TheSourceMayWriteNothingElse) {
  ToTarget("SET b 1\r\nSET {a}3 1\r\n");
  ExpectRolledBack("expected a write to the slots");
}

TEST_F(HalfMigrated, EndsWhenAThirdNodeHasTheSlots) {
  source.SeeOwner(2);
  target.SeeOwner(2);
  Step(1);
  EXPECT_EQ(source.state(), "failed");
  ExpectRolledBack("no longer owned");
}

TEST_F(HalfMigrated, ALateGrantRollsTheImportBack) {
  Step(1);
  target.Advance(Seconds(5));
  Step(1);
  ExpectRolledBack("not granted in time");
  EXPECT_TRUE(source.data.writes_paused());
  source.Advance(Seconds(10));
  Step(1);
  EXPECT_TRUE(source.data.writes_paused()) << "a claim may wait behind a long command";
  source.Advance(Seconds(1));
  Step(1);
  EXPECT_EQ(source("INCR b"), "2");
}

TEST_F(HalfMigrated, ACommandThatRunsAnotherGetsItsReply) {
  const size_t keys = target.data.keys.size();
  ToTarget("ZADD {a}z 1 m\r\nBZPOPMIN {a}z 0\r\n");
  EXPECT_EQ(target.data.keys.size(), keys);
}

TEST_F(HalfMigrated, OnlyTheClaimEndsThePauseAfterAGrant) {
  Settle();
  EXPECT_EQ(source("CLIENT UNPAUSE"), "OK");
  EXPECT_EQ(source("CLUSTER CANCELSLOTMIGRATIONS"), "OK");
  slot_export->OnLost("reset");
  Step(1);
  EXPECT_TRUE(source.data.writes_paused());
  source.SeeOwner(1);
  Step(1);
  EXPECT_EQ(source.state(), "success");
  EXPECT_FALSE(source.data.writes_paused());
}

TEST_F(HalfMigrated, ReadsOfItsSlotsWaitFromTheGrantOn) {
  const auto waits = [this](const std::string& line) {
    source(line);
    return std::exchange(source.session.wait, {}) == Session::Wait::kWrites;
  };
  EXPECT_FALSE(waits("GET {a}1"));
  Settle();
  ASSERT_EQ(source.state(), "failover-granted");
  EXPECT_TRUE(waits("GET {a}1"));
  EXPECT_FALSE(waits("GET b"));
  EXPECT_FALSE(waits("MULTI"));
  EXPECT_FALSE(waits("GET {a}1"));
  EXPECT_TRUE(waits("EXEC"));
}

TEST_F(HalfMigrated, TheTargetWaitsForItsReplicasAndForTheEpochOfTheSource) {
  target.data.followers.emplace_back().online = true;
  source.known.config_epoch = 7;
  Settle();
  EXPECT_EQ(source.state(), "failover-paused");
  target.data.followers[0].acknowledged = target.data.log.end();
  Settle();
  EXPECT_EQ(target.state(), "failover-granted");
  target.known.config_epoch = 7;
  Settle();
  EXPECT_EQ(target.state(), "success");
}

TEST_F(HalfMigrated, FailsWhenTooManyChangesAreBuffered) {
  source.data.migrations.options().most_unsent_bytes = 100;
  source("SET {a}1 " + std::string(100, 'x'));
  Step(1);
  EXPECT_EQ(source.state(), "failed");
  EndSession(&target.data, &link);
  ExpectRolledBack("Connection lost");
}

TEST(Migration, TheCommandMayNameItsOwnCredentials) {
  MigrationNode source(0);
  source.data.migrations.options().password = "configured";
  const std::string command = "CLUSTER MIGRATESLOTS SLOTSRANGE 0 0 NODE " + MigrationNode::Id(1);
  EXPECT_EQ(source(command + " AUTH user"), "ERR syntax error");
  EXPECT_EQ(source(command + " AUTH user secret SLOTSRANGE 1 1 NODE " + MigrationNode::Id(2)),
            "OK");
  std::vector<std::string> sent;
  for (const SlotMigrations::Ref& one : std::vector(source.data.migrations.under_way())) {
    SlotExport slot_export(one, &source.data, &source);
    slot_export.OnConnected();
    sent.emplace_back(slot_export.unsent());
    EXPECT_THAT(one->credentials, testing::IsEmpty());
  }
  EXPECT_THAT(sent, testing::ElementsAre(WireCommand({"AUTH", "user", "secret"}),
                                         WireCommand({"AUTH", "configured"})));
  const std::vector<std::string_view> words = {"cluster", "migrateslots", "auth", "u", "p", "x"};
  EXPECT_THAT(WithoutSecrets(words), testing::ElementsAre("cluster", "migrateslots", "auth",
                                                          "(redacted)", "(redacted)", "x"));
}

TEST(ClusterReplica, RedirectsCommandsWithoutKeysIfTheClientAsks) {
  MigrationNode replica(1);
  auto routing = std::make_shared<Routing>(*replica.data.routing);
  routing->my_primary = 0;
  replica.data.routing = routing;
  replica.data.replica = true;
  EXPECT_EQ(replica("DBSIZE"), "0");
  replica("CLIENT CAPA redirect");
  EXPECT_EQ(replica("DBSIZE"), "REDIRECT a:1");
  EXPECT_EQ(replica("FLUSHALL"), "REDIRECT a:1");
  EXPECT_EQ(replica("GET a"), "MOVED 15495 a:1");
  EXPECT_EQ(replica("PING"), "PONG");
  for (const char* line : {"READONLY", "MULTI", "DBSIZE", "READWRITE"}) replica(line);
  EXPECT_EQ(replica("EXEC"), "[0, OK]");
  replica("READONLY");
  EXPECT_TRUE(replica("FLUSHALL").starts_with("READONLY"));
}

TEST(ClusterSetSlot, ATransactionSendsItToReplicasWithoutWaiting) {
  MigrationNode node(0);
  node.data.log.Activate();
  ConnectedReplica& replica = node.data.followers.emplace_back();
  replica.online = true;
  replica.version = 0x90200;
  const auto transaction = [&node] {
    for (const char* line : {"MULTI", "CLUSTER SETSLOT 5 STABLE"}) node(line);
    return node("EXEC");
  };
  EXPECT_EQ(transaction(), "[OK]");
  EXPECT_THAT(node.Logged(), testing::HasSubstr("CLUSTER SETSLOT 5 STABLE"));
  node("CLIENT PAUSE 1000 WRITE");
  EXPECT_THAT(transaction(), testing::StartsWith("[TRYAGAIN"));
  EXPECT_EQ(node.Logged(), "");
}

TEST(ClusterExec, AFailedTransactionIsAbortedWhereverItsConditionsAre) {
  MigrationNode node(1);
  node("MULTI");
  EXPECT_EQ(node("SET a 1"), "MOVED 15495 a:1");
  EXPECT_THAT(node("EXEC IFEQ a 1"), testing::StartsWith("EXECABORT"));
}

TEST(ClusterScan, ItsCursorIsNotTrackedAsAKey) {
  MigrationNode node(0);
  node("CLIENT TRACKING ON");
  node("CLUSTERSCAN 0-{06S}-0");
  node("GET a");
  EXPECT_EQ(node.data.tracking.known_keys(), 1U);
}

TEST(ClusterPublish, RefusesAMessageThatOtherNodesWouldNotRead) {
  MigrationNode node(0);
  // The bytes are never read, so they take no memory.
  const auto bytes = std::make_unique_for_overwrite<char[]>(kMaxFrameBytes);
  const std::string_view half(bytes.get(), kMaxFrameBytes / 2);
  EXPECT_EQ(node.Run({"PUBLISH", half, half}),
            "ERR Publish message is too large for the cluster bus");
  EXPECT_EQ(node.published, "");
}

}  // namespace

}  // namespace gossamer
