#include "core/commands/transfer/primary_stream.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/commands/dispatch/data_orders.h"
#include "core/commands/dispatch/dump_loader.h"
#include "core/persistence/rdb_writer.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

TEST(PrimaryStreamTest, ANewLinkBringsATransactionThatTheOldOneCut) {
  const std::string history = "MULTI\r\nINCR a\r\nINCR b\r\nEXEC\r\nINCR a\r\n";
  for (size_t cut = 0; cut < history.size(); ++cut) {
    CommandRig replica;
    std::string answers;
    PrimaryStream old_link(&replica.data, &replica, "");
    ASSERT_TRUE(old_link.OnCommands(history.substr(0, cut), &answers).ok());
    PrimaryStream link(&replica.data, &replica, "");
    link.OnContinue(replica.data.log.id());
    ASSERT_TRUE(link.OnCommands(history.substr(static_cast<size_t>(link.offset())), &answers).ok());
    EXPECT_EQ(replica("MGET a b"), R"(["2", "1"])") << cut;
    EXPECT_EQ(replica.data.log.From(0), history);
  }
}

TEST(PrimaryStreamTest, StopsBeforeWhatItCannotApply) {
  const std::string good = "SET a text\r\n";
  for (const std::string bad :
       {"NOSUCH a\r\n", "INCR a\r\n", "SET a\r\n", "SELECT 99\r\n", "MULTI\r\nNOSUCH a\r\nEXEC\r\n",
        "MULTI\r\nSET b 1\r\nLPUSH a 1\r\nEXEC\r\n", "FUNCTION DELETE missing\r\n",
        "REPLICAOF NO ONE\r\n", "MULTI\r\nCLIENT KILL TYPE primary\r\nEXEC\r\n",
        "EVALSHA 0123456789012345678901234567890123456789 0\r\n"}) {
    SCOPED_TRACE(bad);
    CommandRig replica;
    replica.data.replica = true;
    PrimaryStream link(&replica.data, &replica, "");
    std::string answers;
    EXPECT_FALSE(link.OnCommands(good + bad + "REPLCONF GETACK *\r\n", &answers).ok());
    EXPECT_EQ(answers, "");
    EXPECT_EQ(link.offset(), std::ssize(good));
    EXPECT_FALSE(replica.data.electable());
    EXPECT_EQ(link.TakeProblem(), replica.data.primary.error);
    EXPECT_TRUE(replica("GET a").starts_with("MASTERDOWN"));
    // An operator can still promote it. Its siblings then need a full sync.
    const std::string old_id = replica.data.log.id();
    replica.data.replica = false;
    replica.data.save.changes_saved = replica.data.stats.changes;
    TakeOver(std::string(40, 'b'), &replica.data);
    EXPECT_GT(replica.data.stats.changes, replica.data.save.changes_saved);
    EXPECT_EQ(replica("GET a"), "\"text\"");
    EXPECT_FALSE(replica.data.log.CanContinue(old_id, std::ssize(good)));
  }
}

TEST(PrimaryStreamTest, APromotionForgetsHowLongTheLastFullSyncTook) {
  CommandRig replica;
  replica.data.primary.last_full_sync_ms = 7;
  TakeOver(std::string(40, 'b'), &replica.data);
  EXPECT_EQ(replica.data.primary.last_full_sync_ms, -1);
}

TEST(PrimaryStreamTest, ASynchronousReplicaAcknowledgesNothingUntilItsLogHasTheTerm) {
  CommandRig replica;
  replica.data.commit.followed_term = 2;
  replica.data.log_term.term = 1;
  PrimaryStream link(&replica.data, &replica, "");
  std::string answers;
  ASSERT_TRUE(link.OnCommands("SET a 1\r\n", &answers).ok());
  EXPECT_EQ(link.offset(), 0);
  replica.data.log_term.term = 2;
  EXPECT_EQ(link.offset(), 9);
}

TEST(PrimaryStreamTest, ACandidateTakesOnlyASnapshotWithTheReportedPosition) {
  const std::string id(40, 'c');
  for (const auto& [term, offset, taken] :
       {std::tuple(3U, 50, true), {2U, 90, false}, {3U, 49, false}}) {
    CommandRig replica;
    replica("SET own 1");
    replica.data.commit.copied_position = {3, 50};
    RdbWriter writer({});
    writer.BeginAs(rdb::kWrittenVersion);
    writer.Aux(kShardField, LogTermText({id, term, id}));
    writer.End();
    PrimaryStream link(&replica.data, &replica, "");
    ASSERT_TRUE(link.OnDumpBegin({id, offset}).ok());
    ASSERT_TRUE(link.OnDump(writer.Take()).ok());
    EXPECT_EQ(link.OnDumpEnd().ok(), taken);
    EXPECT_EQ(replica("EXISTS own"), taken ? "0" : "1");
    EXPECT_TRUE(replica.data.electable());
  }
}

TEST(DumpLoaderTest, AnOffsetOutsideTheRangeOfALogIsNoPosition) {
  const std::string id(40, 'c');
  for (const int64_t offset : {int64_t{-5}, int64_t{0}, kLargestOffset, kLargestOffset + 1}) {
    CommandRig node;
    DumpLoader loader(&node.data, &node.data.keys, /*for_replica=*/false);
    loader.OnAux("repl-id", id);
    loader.OnAux("repl-offset", std::to_string(offset));
    const bool valid = offset == 0 || offset == kLargestOffset;
    EXPECT_EQ(loader.stored_position(), valid ? (StoredPosition{offset, id}) : StoredPosition{});
  }
}

TEST(PrimaryStreamTest, AWritableReplicaMayDifferFromItsPrimary) {
  CommandRig replica;
  replica.data.options.replica_read_only = false;
  PrimaryStream link(&replica.data, &replica, "");
  std::string answers;
  EXPECT_TRUE(link.OnCommands("SET a text\r\nINCR a\r\n", &answers).ok());
  EXPECT_TRUE(link.TakeFailure().starts_with("incr: ERR"));
  EXPECT_FALSE(link.OnCommands("SELECT 99\r\n", &answers).ok());
}

TEST(PrimaryStreamTest, KeepsItsDataWhenASnapshotCannotBeLoaded) {
  CommandRig replica;
  replica("SET own 1");
  replica.data.aof.on = true;
  replica.data.aof.synced = 1000;
  PrimaryStream link(&replica.data, &replica, "");
  const ReplicationPosition position = {std::string(40, 'c'), 5};
  ASSERT_TRUE(link.OnDumpBegin(position).ok());
  EXPECT_FALSE(link.OnDump("REDIS0013\x07\x06module").ok());
  EXPECT_FALSE(replica.data.electable());
  EXPECT_EQ(replica("KEYS *"), "[\"own\"]");

  ASSERT_TRUE(link.OnDumpBegin(position).ok());
  ASSERT_TRUE(link.OnDump("REDIS0010\xff" + std::string(8, '\0')).ok());
  ASSERT_TRUE(link.OnDumpEnd().ok());
  EXPECT_TRUE(replica.data.electable());
  // What the append-only file had of the old data must not confirm a WAITAOF.
  EXPECT_EQ(link.synced(), std::nullopt);
}

TEST(PrimaryStreamTest, AFullSyncAtTheSameOffsetDropsTheBacklog) {
  CommandRig replica;
  ReplicationLog& log = replica.data.log;
  log.Activate();
  replica("SET k discarded");
  const std::string id(40, 'c');
  PrimaryStream link(&replica.data, &replica, "");
  ASSERT_TRUE(link.OnDumpBegin({id, log.end()}).ok());
  ASSERT_TRUE(link.OnDump("REDIS0010\xff" + std::string(8, '\0')).ok());
  ASSERT_TRUE(link.OnDumpEnd().ok());
  EXPECT_FALSE(log.CanContinue(id, 0));
  EXPECT_TRUE(log.CanContinue(id, log.end()));
}

TEST(PrimaryStreamTest, ASnapshotAfterAPromotionNamesTheDatabaseOfTheFormerStream) {
  CommandRig node;
  node.data.replica = true;
  PrimaryStream link(&node.data, &node, "");
  link.OnContinue(node.data.log.id());
  std::string answers;
  ASSERT_TRUE(link.OnCommands("SELECT 3\r\nSET k v\r\n", &answers).ok());
  node.data.replica = false;
  TakeOver(std::string(40, 'b'), &node.data);
  using Fact = std::pair<std::string, std::string>;
  EXPECT_EQ(HistoryFacts(node.data).front(), Fact("repl-stream-db", "3"));
  node("SET k w");
  EXPECT_EQ(HistoryFacts(node.data).front(), Fact("repl-stream-db", "0"));
}

TEST(PrimaryStreamTest, LimitsForClientsDropNoWrite) {
  CommandRig replica;
  replica.data.options.max_bulk_bytes = 10;
  EXPECT_TRUE(replica("SETBIT b 800 1").starts_with("ERR"));
  replica.data.options.max_memory = 1;
  PrimaryStream link(&replica.data, &replica, "");
  std::string answers;
  ASSERT_TRUE(link.OnCommands("SETRANGE a 100 x\r\nAPPEND a y\r\nSETBIT b 800 1\r\n"
                              "BITFIELD c SET u8 #100 1\r\n",
                              &answers)
                  .ok());
  EXPECT_EQ(replica("STRLEN a") + replica("STRLEN b") + replica("STRLEN c"), "102101101");
  // The start of an argument above the default limit of 512 MiB.
  EXPECT_TRUE(link.OnCommands("*3\r\n$3\r\nSET\r\n$1\r\nd\r\n$600000000\r\n", &answers).ok());
}

TEST(PrimaryStreamTest, TheCachedCountOfAHyperLogLogIsReplicated) {
  CommandRig primary;
  primary("PFADD h a b c");
  EXPECT_EQ(primary("PFCOUNT h"), "3");
  CommandRig replica;
  PrimaryStream link(&replica.data, &replica, "");
  std::string answers;
  ASSERT_TRUE(link.OnCommands(primary.data.log.From(0), &answers).ok());
  EXPECT_EQ(replica("GET h"), primary("GET h"));
}

TEST(PrimaryStreamTest, ObeysCommandsThatClientsMayNotCall) {
  CommandRig replica({.by_slot = false}, {{"lpop", ""},
                                          {"select", ""},
                                          {"multi", ""},
                                          {"exec", ""},
                                          {"publish", ""},
                                          {"function", ""}});
  PrimaryStream link(&replica.data, &replica, "");
  std::string answers;
  ASSERT_TRUE(link.OnCommands("SELECT 0\r\nRPUSH l a b c\r\nLPOP l\r\nMULTI\r\nLPOP l\r\nEXEC\r\n",
                              &answers)
                  .ok());
  EXPECT_EQ(replica("LRANGE l 0 -1"), R"(["c"])");
  EXPECT_TRUE(link.OnCommands("PUBLISH a b\r\nFUNCTION FLUSH\r\n", &answers).ok());
}

// This is node 0. Node 1 is its primary, and node 2 another shard. Returns how many keys go.
uint64_t RouteKeys(CommandRig* rig, uint16_t primary, const std::vector<std::string>& foreign) {
  auto routing = std::make_shared<Routing>();
  routing->in_cluster = true;
  routing->myself = 0;
  routing->primary = primary == 0;
  routing->my_primary = primary == 0 ? Routing::kNobody : primary;
  routing->places.resize(3);
  routing->owner.assign(kSlots, primary);
  for (const std::string& key : foreign) routing->owner[rig->data.keys.KeyOf(key).slot] = 2;
  Reroute(routing, &rig->data, rig);
  return DropDepartedSlots(&rig->data);
}

TEST(PrimaryStreamTest, APromotedReplicaDropsOnlyKeysOfSlotsThatHaveLeft) {
  CommandRig rig({.by_slot = true, .databases = 1, .seed = 1});
  RouteKeys(&rig, 1, {"arrives"});
  PrimaryStream link(&rig.data, &rig, "");
  std::string out;
  ASSERT_TRUE(link.OnCommands("SET own 1\r\nSET left 1\r\nSET returns 1\r\n", &out).ok());
  EXPECT_EQ(RouteKeys(&rig, 1, {"arrives", "left", "returns"}), 0U);
  ASSERT_TRUE(link.OnCommands("DEL returns\r\nSET returns 2\r\nSET arrives 1\r\n", &out).ok());
  EXPECT_EQ(RouteKeys(&rig, 0, {"arrives", "left", "returns"}), 1U);
  EXPECT_EQ(rig("KEYS left"), "[]");
  EXPECT_EQ(rig("DBSIZE"), "3");
}

TEST(PrimaryStreamTest, APromotedReplicaDropsASlotThatLeftDuringItsFullSync) {
  CommandRig rig({.by_slot = true, .databases = 1, .seed = 1});
  RouteKeys(&rig, 1, {});
  PrimaryStream link(&rig.data, &rig, "");
  ASSERT_TRUE(link.OnDumpBegin({std::string(40, 'c'), 5}).ok());
  RouteKeys(&rig, 1, {"left"});
  const std::string string_type(1, '\0');
  const std::string keys = string_type + "\x04left\x01v" + string_type + "\x03own\x01v";
  ASSERT_TRUE(link.OnDump("REDIS0010" + keys + "\xff" + std::string(8, '\0')).ok());
  ASSERT_TRUE(link.OnDumpEnd().ok());
  EXPECT_EQ(RouteKeys(&rig, 0, {"left"}), 1U);
  EXPECT_EQ(rig("KEYS *"), "[\"own\"]");
}

TEST(FirstSyncTest, AnEmptyReplicaServesNoReadButObeysOperators) {
  CommandRig r;
  r.data.replica = true;
  EXPECT_EQ(r("GET key"), "nil");
  r.data.primary.state = "sync";
  for (const char* read : {"GET key", "PING", "DBSIZE"})
    EXPECT_TRUE(r(read).starts_with("LOADING"));
  EXPECT_EQ(r("REPLICAOF NO ONE"), "REPLICATION");
}

}  // namespace
}  // namespace gossamer
