#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <string>

#include "core/commands/dispatch/data_orders.h"
#include "core/commands/dispatch/eviction.h"
#include "core/slots/key_slot.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

// A cluster in which this node, number 0, owns the slots below 10000.
std::shared_ptr<Routing> Cluster() {
  auto routing = std::make_shared<Routing>();
  routing->in_cluster = true;
  routing->myself = 0;
  routing->places = {{"h0:1", "h0:1"}, {"h1:2", "[h1]:2"}};
  routing->owner.assign(kSlots, 0);
  std::fill(routing->owner.begin() + 10000, routing->owner.end(), uint16_t{1});
  return routing;
}

struct ClusterRig : CommandRig {
  ClusterRig() : CommandRig({.by_slot = true, .databases = 1, .seed = 1}) { Route(Cluster()); }
  void Route(std::shared_ptr<Routing> routing) { data.routing = std::move(routing); }
};

TEST(Dispatch, SendsClientsToTheOwner) {
  ClusterRig rig;
  EXPECT_EQ(rig("SET foo 1"), "MOVED 12182 h1:2");
  EXPECT_EQ(rig("SET hello 1"), "OK");
  EXPECT_EQ(rig("MGET hello foo"), "CROSSSLOT Keys in request don't hash to the same slot");
  EXPECT_EQ(rig("HGET foo a"), "MOVED 12182 h1:2");
  EXPECT_EQ(rig("SORT hello LIMIT 0 1 STORE foo DESC"),
            "CROSSSLOT Keys in request don't hash to the same slot");
  EXPECT_EQ(rig("HGET hello a"),
            "WRONGTYPE Operation against a key holding the wrong kind of value");
  EXPECT_EQ(rig("MODULE UNLOAD hello"), "ERR 'module|unload' is not supported by this build");
  rig.session.ipv6 = true;
  EXPECT_EQ(rig("GET foo"), "MOVED 12182 [h1]:2");
  auto routing = Cluster();
  routing->owner[866] = Routing::kNobody;
  rig.Route(routing);
  EXPECT_EQ(rig("GET hello"), "CLUSTERDOWN Hash slot not served");
  routing = Cluster();
  routing->ok = false;
  rig.Route(routing);
  EXPECT_EQ(rig("GET hello"), "CLUSTERDOWN The cluster is down");
  routing->allow_reads_when_down = true;
  EXPECT_EQ(rig("GET hello"), "\"1\"");
  EXPECT_EQ(rig("SET hello 1"), "CLUSTERDOWN The cluster is down and only accepts read commands");
}

TEST(Dispatch, MigratingSlotsAreServedByTheNodeWithTheKeys) {
  ClusterRig rig;
  rig("MSET {hello}1 1 {hello}2 2");
  auto routing = Cluster();
  routing->migrating[866] = 1;
  routing->importing[12182] = 1;
  rig.Route(routing);
  EXPECT_EQ(rig("MGET {hello}1 {hello}2"), R"(["1", "2"])");
  EXPECT_EQ(rig("MGET {hello}1 {hello}3"),
            "TRYAGAIN Multiple keys request during rehashing of slot");
  EXPECT_EQ(rig("GET {hello}3"), "ASK 866 h1:2");
  EXPECT_EQ(rig("SET foo 1"), "MOVED 12182 h1:2");
  EXPECT_EQ(rig("ASKING"), "OK");
  EXPECT_EQ(rig("SET foo 1"), "OK");
  EXPECT_EQ(rig("GET foo"), "MOVED 12182 h1:2");
}

TEST(Dispatch, KeysOfAnOpenSlotAreLookedForInTheirDatabases) {
  CommandRig rig({.by_slot = true, .databases = 2, .seed = 1});
  rig("SET hello 1");
  auto routing = Cluster();
  routing->migrating[866] = 1;
  rig.data.routing = routing;
  EXPECT_TRUE(rig("MOVE hello 1").starts_with("TRYAGAIN"));
  EXPECT_TRUE(rig("COPY hello hello DB 1").starts_with("TRYAGAIN"));
  for (const char* line : {"MULTI", "GET hello", "SELECT 1", "SET hello 2"}) rig(line);
  EXPECT_TRUE(rig("EXEC").starts_with("TRYAGAIN"));
  for (const char* line : {"SELECT 1", "MULTI", "SELECT 0", "GET hello"}) rig(line);
  EXPECT_EQ(rig("EXEC"), R"([OK, "1"])");
}

TEST(Dispatch, AReplicaServesReadsAfterReadonly) {
  ClusterRig rig;
  auto routing = Cluster();
  routing->myself = 2;
  routing->my_primary = 1;
  rig.Route(routing);
  rig.data.replica = true;
  EXPECT_EQ(rig("GET foo"), "MOVED 12182 h1:2");
  EXPECT_EQ(rig("READONLY"), "OK");
  EXPECT_EQ(rig("GET foo"), "nil");
  EXPECT_EQ(rig("SET foo 1"), "MOVED 12182 h1:2");
  EXPECT_EQ(rig("GET hello"), "MOVED 866 h0:1");
  rig.data.complete = false;
  EXPECT_EQ(rig("GET foo"), "MASTERDOWN This replica does not have the data of its primary");
}

TEST(Dispatch, TheConditionsOfExecAreRoutedWithItsCommands) {
  ClusterRig rig;
  const auto exec = [&rig](std::string_view command, const std::string& conditions) {
    rig("MULTI");
    rig(command);
    return rig("EXEC " + conditions);
  };
  EXPECT_EQ(exec("SET hello 1", "NX {hello}lock"), "[OK]");
  EXPECT_THAT(exec("SET hello 2", "NX foo"), testing::StartsWith("CROSSSLOT"));
  EXPECT_EQ(exec("PING", "NX foo"), "MOVED 12182 h1:2");
  EXPECT_EQ(rig("EXEC NX foo"), "ERR EXEC without MULTI");
  EXPECT_EQ(rig("GET hello"), "\"1\"");
}

TEST(Dispatch, ATransactionRunsAsOneOrNotAtAll) {
  CommandRig rig;
  EXPECT_EQ(rig("MULTI"), "OK");
  EXPECT_EQ(rig("SET a 1"), "QUEUED");
  EXPECT_EQ(rig("INCR a"), "QUEUED");
  EXPECT_EQ(rig("GET a"), "QUEUED");
  EXPECT_EQ(rig("EXEC"), "[OK, 2, \"2\"]");
  EXPECT_EQ(rig.Logged(), "MULTI; SET a 1; INCR a; EXEC");
  // A single command needs no transaction where it is repeated.
  rig("MULTI");
  rig("GET a");
  rig("SET b 1");
  rig("EXEC");
  EXPECT_EQ(rig.Logged(), "SET b 1");
  rig("MULTI");
  EXPECT_EQ(rig("NOSUCH"), "ERR unknown command 'NOSUCH', with args beginning with: ");
  EXPECT_EQ(rig("SET a 5"), "QUEUED");
  EXPECT_EQ(rig("EXEC"), "EXECABORT Transaction discarded because of previous errors.");
  EXPECT_EQ(rig("GET a"), "\"2\"");
  rig("MULTI");
  EXPECT_EQ(rig("MULTI"), "ERR Command 'multi' not allowed inside a transaction");
  EXPECT_EQ(rig("DISCARD"), "OK");
  rig("MULTI");
  EXPECT_EQ(rig("WAIT 1 0"), "QUEUED");
  EXPECT_EQ(rig("EXEC"), "[0]");
}

TEST(Dispatch, FlushAndSwapTriggerWatchOnlyForExistingKeys) {
  CommandRig rig;
  rig("SET a 1");
  for (const char* const change : {"FLUSHALL", "SWAPDB 0 1"}) {
    for (const char* const key : {"a", "none"}) {
      rig("SET a 1");
      rig(std::string("WATCH ") + key);
      rig(change);
      rig("MULTI");
      rig("PING");
      EXPECT_EQ(rig("EXEC"), key[0] == 'a' ? "nil" : "[PONG]") << change << key;
    }
  }
}

TEST(Dispatch, OutOfRangeTimeoutsAreRejected) {
  CommandRig rig;
  for (const char* const command : {"WAIT 1 ", "CLIENT PAUSE "}) {
    const std::string text = command;
    EXPECT_EQ(rig(text + "9223372036854775807"), "ERR timeout is out of range");
    EXPECT_EQ(rig(text + "-1"), "ERR timeout is negative");
  }
}

TEST(Dispatch, WhatIsPublishedWaitsWhileWritesArePaused) {
  CommandRig rig;
  rig("CLIENT PAUSE 1000 WRITE");
  rig("PUBLISH channel message");
  EXPECT_EQ(rig.session.wait, Session::Wait::kWrites);
  EXPECT_EQ(rig.Logged(), "");
  rig.session.wait = Session::Wait::kNothing;
  rig("MULTI");
  rig("PUBLISH channel message");
  EXPECT_EQ(rig("EXEC"), "");
  EXPECT_EQ(rig.session.wait, Session::Wait::kWrites);
  rig.session.wait = Session::Wait::kNothing;
  rig.Advance(Seconds(1));
  EXPECT_EQ(rig("EXEC"), "[0]");
}

TEST(Dispatch, ClientListFilters) {
  CommandRig rig;
  rig.session.id = 7;
  rig.session.address = "10.0.0.1:5";
  rig("CLIENT SETNAME one");
  const auto chosen = [&rig](const std::string& filters) {
    const std::string reply = rig("CLIENT LIST " + filters);
    return reply.starts_with("ERR")                  ? reply
           : reply.find("id=7") == std::string::npos ? "no"
                                                     : "yes";
  };
  for (const char* filters :
       {"ID 3 7", "NAME one", "NOT-NAME two", "IP 10.0.0.1", "ADDR 10.0.0.1:5", "FLAGS N",
        "NOT-FLAGS b TYPE normal", "DB 0", "NOT-DB 1", "NOT-ID 1 2", "USER default"}) {
    EXPECT_EQ(chosen(filters), "yes") << filters;
  }
  for (const char* filters : {"ID 3", "NAME two", "NOT-NAME one", "NOT-IP 10.0.0.1", "FLAGS b",
                              "TYPE replica", "DB 1", "NOT-ID 7", "IDLE 5", "CAPA r"}) {
    EXPECT_EQ(chosen(filters), "no") << filters;
  }
  EXPECT_EQ(chosen("ID x"), "ERR syntax error");
  EXPECT_EQ(chosen("ID 0"), "ERR client-id should be greater than 0");
  EXPECT_EQ(chosen("MAXAGE -1"), "ERR maxage should be greater than 0");
  EXPECT_EQ(chosen("NOT-FLAGS ?"), "ERR Unknown flags found in the NOT-FLAGS filter: ?");
  EXPECT_EQ(chosen("DB 16"), "ERR DB number should be between 0 and 15");
}

TEST(Dispatch, ASlotCanBeEmptied) {
  ClusterRig rig;
  rig.data.log.Activate();
  rig("SET {hello}1 1");
  rig("SADD {hello}2 1");
  rig("SET bar 1");
  rig.Logged();
  EXPECT_EQ(rig("CLUSTER FLUSHSLOT"),
            "ERR wrong number of arguments for 'cluster|flushslot' command");
  EXPECT_EQ(rig("CLUSTER FLUSHSLOT 866 NOW"), "ERR syntax error");
  EXPECT_EQ(rig("CLUSTER FLUSHSLOT 16384"), "ERR Invalid or out of range slot");
  EXPECT_EQ(rig("CLUSTER FLUSHSLOT 866 SYNC"), "OK");
  EXPECT_EQ(rig("DBSIZE"), "1");
  EXPECT_EQ(rig("GET bar"), "\"1\"");
  // Replicas of any release understand that.
  EXPECT_EQ(rig.Logged().find("FLUSHSLOT"), std::string::npos);
}

TEST(Dispatch, ATransactionGoesOnWhenItsNodeBecomesAReplica) {
  CommandRig rig;
  rig.data.log.Activate();
  rig("MULTI");
  rig("SET a 1");
  rig("PING");
  rig("SET b 1");
  rig.replicates = true;
  rig("REPLICAOF 10.0.0.2 6379");
  rig("SET c 1");
  EXPECT_EQ(rig("EXEC"), "[OK, PONG, OK, REPLICATION, OK]");
  EXPECT_EQ(rig.Logged(), "");
  EXPECT_EQ(rig("SET d 1"), "READONLY You can't write against a read only replica.");
}

TEST(Dispatch, MonitorsSeeTransactionsInOrderAndNoSecrets) {
  CommandRig rig;
  rig.data.monitored = true;
  const auto seen = [&rig](std::string_view word) { return rig.monitored.find(word); };
  rig("MULTI");
  rig("SET a 1");
  rig("EXEC");
  EXPECT_LT(seen("\"SET\""), seen("\"EXEC\""));
  rig("RPUSH list x");
  rig.monitored.clear();
  rig("BLPOP list 0");
  rig("MIGRATE 127.0.0.1 1 key 0 5 AUTH hidden KEYS auth shown");
  rig("MIGRATE 127.0.0.1 1 key 0 5 AUTH2 user hidden");
  EXPECT_EQ(seen("lpop"), std::string::npos);
  EXPECT_EQ(seen("hidden"), std::string::npos);
  EXPECT_NE(seen("shown"), std::string::npos);
}

TEST(Dispatch, ErrorsAreCountedByKind) {
  CommandRig rig;
  rig("SET a 1");
  rig("LPUSH a 1");
  rig("NOSUCH");
  rig("GET");
  using Kinds = std::map<std::string, uint64_t>;
  EXPECT_EQ(rig.data.stats.errors_by_kind, (Kinds{{"ERR", 2}, {"WRONGTYPE", 1}}));
}

TEST(Dispatch, AReplicaWithoutItsPrimaryServesOldDataOnlyIfToldSo) {
  const std::string refusal =
      "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
  CommandRig rig;
  rig.data.replica = true;
  EXPECT_EQ(rig("GET a"), "nil");
  rig("MULTI");
  rig("GET a");
  rig.data.options.replica_serves_stale_data = false;
  EXPECT_EQ(rig("EXEC"), "EXECABORT Transaction discarded because of: " + refusal);
  EXPECT_EQ(rig("GET a"), refusal);
  EXPECT_EQ(rig("INFO"), "INFO");
  rig.data.primary.state = "connected";
  EXPECT_EQ(rig("GET a"), "nil");
}

TEST(Dispatch, AReplicaRedirectsClientsWithCapaRedirect) {
  CommandRig rig;
  rig.data.replica = true;
  rig.data.primary = {"10.0.0.2", 6379};
  EXPECT_EQ(rig("GET a"), "nil");
  EXPECT_EQ(rig("CLIENT CAPA redirect"), "OK");
  EXPECT_EQ(rig("GET a"), "REDIRECT 10.0.0.2:6379");
  EXPECT_EQ(rig("SET a 1"), "REDIRECT 10.0.0.2:6379");
  EXPECT_EQ(rig("PING"), "PONG");
}

TEST(Dispatch, ImportModeKeepsExpiredKeysForTheSource) {
  CommandRig rig;
  EXPECT_EQ(rig("CLIENT IMPORT-SOURCE ON"), "ERR Server is not in import mode");
  EXPECT_EQ(rig("CLIENT IMPORT-SOURCE OFF"), "OK");
  rig.data.options.import_mode = true;
  rig("SET a 1 PX 1");
  rig("SET b 1");
  EXPECT_EQ(rig("EXPIREAT b -1"), "1");
  rig.Advance(Millis(2));
  EXPECT_EQ(rig("GET a"), "nil");
  EXPECT_EQ(rig("DBSIZE"), "2");
  EXPECT_EQ(rig("CLIENT IMPORT-SOURCE ON"), "OK");
  EXPECT_EQ(rig("GET a"), "\"1\"");
  EXPECT_EQ(rig("TTL a"), "0");
  EXPECT_EQ(rig("INCR a"), "2");
  EXPECT_EQ(rig("SCAN 0 MATCH a COUNT 10"), "[\"0\", [\"a\"]]");
  EXPECT_EQ(rig("RESET"), "RESET");
  EXPECT_EQ(rig("KEYS *"), "[]");
  // A write of others needs the place.
  EXPECT_EQ(rig("INCR a"), "1");
  rig.data.options.import_mode = false;
  EXPECT_EQ(rig("GET b"), "nil");
  EXPECT_EQ(rig("DBSIZE"), "1");
}

TEST(Dispatch, AnAlreadyExpiredKeyDoesNotTriggerWatch) {
  for (const bool stale_here : {false, true}) {
    CommandRig rig;
    rig("SET x 1 PX 1");
    rig("SELECT 1");
    if (stale_here) rig("SET x 2 PX 1");
    rig.Advance(Millis(2));
    rig("WATCH x");
    rig("SWAPDB 0 1");
    rig("MULTI");
    rig("PING");
    EXPECT_EQ(rig("EXEC"), "[PONG]") << stale_here;
    rig("SET x 3 PX 1");
    rig("WATCH x");
    rig.Advance(Millis(2));
    rig("MULTI");
    rig("PING");
    EXPECT_EQ(rig("EXEC"), "nil") << stale_here;
  }
}

TEST(Dispatch, ATransactionEndsWhenTheStateDoesNotAllowIt) {
  CommandRig rig;
  rig("SET b 1");
  rig("MULTI");
  rig("SET a 1");
  rig.data.options.max_memory = 1;
  rig.data.options.eviction.order = EvictionPolicy::Order::kNone;
  EXPECT_EQ(rig("EXEC"),
            "EXECABORT Transaction discarded because of: OOM command not allowed when used memory "
            "> 'maxmemory'.");
  EXPECT_EQ(rig("EXEC"), "ERR EXEC without MULTI");
}

TEST(Dispatch, MessagesToThePublisherFollowItsReply) {
  CommandRig rig;
  rig("HELLO 3");
  rig("SUBSCRIBE a");
  EXPECT_EQ(rig("PUBLISH a b"), "1 and more");
  rig("MULTI");
  rig("PUBLISH a b");
  rig("ECHO c");
  EXPECT_EQ(rig("EXEC"), "[1, \"c\"] and more");
}

TEST(Dispatch, PausedWritesWait) {
  CommandRig rig;
  EXPECT_EQ(rig("CLIENT PAUSE 1000 WRITE"), "OK");
  EXPECT_EQ(rig("SET a 1"), "");
  EXPECT_EQ(rig.session.wait, Session::Wait::kWrites);
  rig.session.wait = Session::Wait::kNothing;
  EXPECT_EQ(rig("GET a"), "nil");
  rig("MULTI");
  EXPECT_EQ(rig("SET a 1"), "QUEUED");
  EXPECT_EQ(rig("EXEC"), "");
  rig.session.wait = Session::Wait::kNothing;
  rig.Advance(Seconds(1));
  EXPECT_EQ(rig("EXEC"), "[OK]");
}

TEST(Dispatch, CommandsRequireAuthentication) {
  CommandRig rig;
  rig.data.users.SetDefaultPassword("secret");
  EXPECT_EQ(rig("GET a"), "NOAUTH Authentication required.");
  EXPECT_EQ(rig("NOSUCH"), "NOAUTH Authentication required.");
  EXPECT_EQ(rig("AUTH secre"), "WRONGPASS invalid username-password pair or user is disabled.");
  EXPECT_EQ(rig("AUTH secretsecret"),
            "WRONGPASS invalid username-password pair or user is disabled.");
  EXPECT_EQ(rig("AUTH default secret"), "OK");
  EXPECT_EQ(rig("GET a"), "nil");
}

TEST(Dispatch, ClientsGetLoadingErrorsDuringALoad) {
  CommandRig rig;
  rig.data.loading = true;
  EXPECT_EQ(rig("GET a"), "LOADING Valkey is loading the dataset in memory");
  EXPECT_EQ(rig("PING"), "LOADING Valkey is loading the dataset in memory");
  EXPECT_EQ(rig("INFO"), "INFO");
}

TEST(Dispatch, WritesAreRefusedWhileRdbSavesFail) {
  CommandRig rig;
  rig.data.options.writes_need_dumps = true;
  EXPECT_EQ(rig("SET a 1"), "OK");
  rig.data.save.last_ok = false;
  EXPECT_TRUE(rig("SET a 2").starts_with("MISCONF "));
  EXPECT_EQ(rig("GET a"), "\"1\"");
  rig.data.options.writes_need_dumps = false;
  EXPECT_EQ(rig("SET a 2"), "OK");
}

TEST(Dispatch, MonitorsSeeWhatRuns) {
  CommandRig rig;
  rig.session.address = "127.0.0.1:5";
  rig("GET unseen");
  EXPECT_EQ(rig("MONITOR"), "OK");
  rig.data.now.wall = {1'700'000'000'000'042};
  rig.Run({"SET", "a\n", "\"b\""});
  rig("CONFIG GET port");
  const std::string begin = "+1700000000.000042 [0 127.0.0.1:5] ";
  EXPECT_EQ(rig.monitored, begin + R"("SET" "a\n" "\"b\"")" + "\r\n");
  rig.monitored.clear();
  rig("AUTH x y");
  EXPECT_EQ(rig.monitored, begin + R"x("AUTH" "(redacted)" "(redacted)")x" + "\r\n");
  rig.monitored.clear();
  rig("HELLO 3 auth x y setname z");
  EXPECT_EQ(rig.monitored,
            begin + R"x("HELLO" "3" "auth" "(redacted)" "(redacted)" "setname" "z")x" + "\r\n");
  rig("RESET");
  EXPECT_FALSE(rig.session.monitor);
}

TEST(Dispatch, InvalidRequestsGetSpecificErrors) {
  CommandRig rig;
  EXPECT_EQ(rig("GET"), "ERR wrong number of arguments for 'get' command");
  EXPECT_EQ(rig("CLIENT NOSUCH"), "ERR unknown subcommand 'NOSUCH'. Try CLIENT HELP.");
  EXPECT_EQ(rig("CLIENT SETNAME"), "ERR wrong number of arguments for 'client|setname' command");
  EXPECT_EQ(rig("SELECT 16"), "ERR DB index is out of range");
  EXPECT_EQ(rig("CLUSTER INFO"), "ERR This instance has cluster support disabled");
  EXPECT_FALSE(rig.session.closing);
  EXPECT_EQ(rig("POST /"), "");
  EXPECT_TRUE(rig.session.closing);
}

TEST(Cluster, TheSlotMapReplyIsCachedAcrossClients) {
  ClusterRig rig;
  for (int i = 0; i < 9; ++i) EXPECT_EQ(rig("CLUSTER SLOTS"), "OK");
  EXPECT_EQ(rig.cluster_commands, 1);
  rig("HELLO 3");
  rig("CLUSTER SLOTS");
  EXPECT_EQ(rig.cluster_commands, 2);
  rig("CLUSTER FORGET x");
  rig("CLUSTER SLOTS");
  EXPECT_EQ(rig.cluster_commands, 4);
  rig.data.routing = std::make_shared<Routing>(*rig.data.routing);
  rig("CLUSTER SLOTS");
  rig.Advance(Millis(100));
  rig("CLUSTER SLOTS");
  EXPECT_EQ(rig.cluster_commands, 6);
  // What differs between two questions is asked each time.
  rig("CLUSTER INFO");
  rig("CLUSTER INFO");
  EXPECT_EQ(rig.cluster_commands, 8);
}

TEST(Cluster, ATransactionIsRoutedAsAWholeWhenItRuns) {
  ClusterRig rig;
  for (const char* line : {"MULTI", "SET hello 1", "SET bar 1"}) rig(line);
  EXPECT_EQ(rig("EXEC"), "CROSSSLOT Keys in request don't hash to the same slot");
  auto routing = Cluster();
  rig.Route(routing);
  for (const char* line : {"SET hello 1", "MULTI", "DEL hello", "SET hello 2"}) rig(line);
  routing->migrating[866] = 1;
  EXPECT_EQ(rig("EXEC"), "[1, OK]");
  for (const char* line : {"MULTI", "SET hello 3"}) rig(line);
  routing->owner[866] = 1;
  EXPECT_EQ(rig("EXEC"), "MOVED 866 h1:2");
  EXPECT_EQ(rig("EXEC"), "ERR EXEC without MULTI");
}

TEST(Cluster, AReplicaServesChannelsUntilTheirSlotLeaves) {
  ClusterRig rig;
  auto routing = Cluster();
  routing->primary = false;
  routing->my_primary = 1;
  routing->migrating[12182] = 0;
  Reroute(routing, &rig.data, &rig);
  rig("READONLY");
  EXPECT_EQ(rig("GET foo"), "ASK 12182 h0:1");
  rig("READWRITE");
  EXPECT_EQ(rig("SSUBSCRIBE foo"), "[\"ssubscribe\", \"foo\", 1]");
  Reroute(Cluster(), &rig.data, &rig);
  EXPECT_EQ(rig.pushed[rig.session.id], "*3\r\n$12\r\nsunsubscribe\r\n$3\r\nfoo\r\n:0\r\n");
  EXPECT_EQ(rig.session.name_bytes, 0u);
}

TEST(Cluster, SortLooksUpKeysOfItsOwnSlot) {
  ClusterRig rig;
  rig("RPUSH hello a b");
  rig("MSET {hello}a 2 {hello}b 1");
  EXPECT_EQ(rig("SORT hello BY {hello}*"), "[\"b\", \"a\"]");
  EXPECT_TRUE(rig("SORT hello BY {bar}*").starts_with("ERR BY option"));
}

TEST(Cluster, OpenSlotsAreParsedUpToTheFirstMalformedItem) {
  const std::string id(kNameLength, 'a');
  const std::string text = "7<" + id + ",9>" + id + ",";
  for (size_t cut = 0; cut <= text.size(); ++cut) {
    EXPECT_EQ(ReadOpenSlots(text.substr(0, cut)).size(), 2 * cut / text.size());
  }
  EXPECT_TRUE(ReadOpenSlots(text)[0].importing);
  EXPECT_EQ(ReadOpenSlots(text)[1].node_id, id);
  EXPECT_TRUE(ReadOpenSlots("16384<" + id + ",").empty());
}

TEST(Dispatch, AWritableReplicaExpiresItsOwnKeysAndLogsNothing) {
  CommandRig rig;
  rig("SET theirs 1 PX 5");
  rig.Logged();
  rig.data.replica = true;
  rig.data.options.replica_read_only = false;
  EXPECT_EQ(rig("SET a 5 PX 5"), "OK");
  rig("SET b 5 PX 5");
  rig.Advance(Millis(10));
  EXPECT_EQ(rig("INCR a"), "1");
  ExpiryWalk walk;
  EXPECT_EQ(ExpireSome(&rig.data, &walk, 100), 1u);
  EXPECT_EQ(rig("DBSIZE"), "2");
  EXPECT_EQ(rig.Logged(), "");
}

TEST(Dispatch, ExpiryInvalidatesDespiteNoLoop) {
  CommandRig rig;
  for (const char* line : {"HELLO 3", "CLIENT TRACKING ON NOLOOP", "SET a 1 PX 5", "GET a"})
    rig(line);
  rig.Advance(Millis(10));
  std::string out;
  const std::vector<std::string_view> words = {"EXISTS", "a"};
  gossamer::Run(words, &rig.data, &rig, &rig.session, &out);
  EXPECT_EQ(out, ":0\r\n>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\na\r\n");
}

TEST(Dispatch, NothingIsEvictedWhileWritesArePaused) {
  CommandRig rig;
  rig("SET a 1");
  rig("CLIENT PAUSE 10 WRITE");
  rig.data.options.max_memory = 1;
  rig.data.options.eviction.order = EvictionPolicy::Order::kRandom;
  EXPECT_EQ(rig("DBSIZE"), "1");
  rig.Advance(Millis(10));
  EXPECT_EQ(rig("DBSIZE"), "0");
}

// A reply of CLUSTERSCAN: `["cursor", ["key", ...]]`.
std::string CursorOfReply(const std::string& reply) {
  const size_t begin = reply.find('"') + 1;
  return reply.substr(begin, reply.find('"', begin) - begin);
}

TEST(Cluster, AScanGoesFromNodeToNode) {
  ClusterRig rig;
  size_t stored = 0;
  for (int i = 0; i < 500; ++i) stored += rig("SET k" + std::to_string(i) + " 1") == "OK" ? 1 : 0;
  EXPECT_GT(stored, 250u);
  std::string cursor = "0-{06S}-0";
  std::set<std::string> found;
  int replies = 0;
  for (; !cursor.starts_with("0-{") || replies == 0; ++replies) {
    const std::string reply = rig("CLUSTERSCAN " + cursor + " COUNT 7");
    for (size_t at = reply.find("\"k"); at != std::string::npos; at = reply.find("\"k", at + 1)) {
      found.insert(reply.substr(at, reply.find('"', at + 1) - at));
    }
    cursor = CursorOfReply(reply);
  }
  EXPECT_EQ(found.size(), stored);
  EXPECT_GT(replies, 30);
  EXPECT_EQ(KeySlot(cursor), 10000) << "where the other node's slots begin";
  EXPECT_EQ(rig("CLUSTERSCAN " + cursor), "MOVED 10000 h1:2");
}

TEST(Cluster, AScanOfOneSlotEndsWithIt) {
  ClusterRig rig;
  rig("MSET {hello}1 1 {hello}2 2");
  rig("SET k1 1");
  EXPECT_EQ(rig("CLUSTERSCAN 0-{hello}-0 SLOT 866 MATCH *1"), R"(["0", ["{hello}1"]])");
  EXPECT_EQ(rig("CLUSTERSCAN 0-{hello}-0 MATCH {hello}2*"), R"(["0", ["{hello}2"]])");
  EXPECT_EQ(rig("CLUSTERSCAN 0-{hello}-0 SLOT 5"), "ERR Cursor slot mismatch with SLOT argument");
  EXPECT_EQ(rig("CLUSTERSCAN 0-{hello}-0 SLOT 16384"), "ERR Invalid or out of range slot");
  EXPECT_EQ(rig("CLUSTERSCAN 0-{hello}-x"), "ERR Invalid cursor");
  EXPECT_EQ(rig("CLUSTERSCAN 0-{hello}-0 COUNT 0"), "ERR syntax error");
}

TEST(Cluster, KeysOfSlotsAreCountedAndListed) {
  ClusterRig rig;
  rig("MSET {hello}1 1 {hello}2 2 {hello}3 3");
  rig("CLUSTER COUNTKEYSINSLOT 866");
  ASSERT_EQ(rig.counted.size(), 1u);
  EXPECT_EQ(rig.counted[0].keys, 3u);
  const std::string two = rig("CLUSTER GETKEYSINSLOT 866 2");
  EXPECT_EQ(std::count(two.begin(), two.end(), ','), 1);
  EXPECT_EQ(rig("CLUSTER GETKEYSINSLOT 1 2"), "[]");
}

TEST(Cluster, SetSlotWaitsForReplicas) {
  ClusterRig rig;
  rig.data.log.Activate();
  ConnectedReplica& replica = rig.data.followers.emplace_back();
  replica.online = true;
  replica.version = 0x90100;
  const std::vector<std::string_view> words = {"CLUSTER", "SETSLOT", "5", "STABLE"};
  rig.Run(words);
  EXPECT_EQ(rig.session.wait, Session::Wait::kCopies);
  EXPECT_EQ(rig.cluster_commands, 1) << "it is only checked";
  const auto resume = [&] {
    rig.session.wait = Session::Wait::kNothing;
    rig.session.resumed = true;
    return rig.Run(words);
  };
  EXPECT_EQ(resume(), "NOREPLICAS Not enough good replicas to write.");
  replica.acknowledged = rig.data.log.end();
  EXPECT_EQ(resume(), "OK");
  // Whoever became a replica meanwhile waits for nobody, and nor does the client's next command.
  rig.data.replica = true;
  EXPECT_EQ(resume(), "OK");
  EXPECT_FALSE(rig.session.resumed);
}

TEST(Dispatch, APauseCannotBeWeakenedAndStopsPropagation) {
  CommandRig rig;
  rig("SET a 1 PX 1");
  rig.Logged();
  rig("CLIENT PAUSE 1000 WRITE");
  rig.Advance(Millis(2));
  rig("RANDOMKEY");
  EXPECT_TRUE(rig(R"x(EVAL_RO "redis.call('publish', 'c', 'm')" 0)x").starts_with("ERR Write"));
  EXPECT_EQ(rig.Logged(), "");
  for (const char* line : {"MULTI", "CLIENT PAUSE 1 ALL", "CLIENT PAUSE 1 WRITE", "EXEC"})
    rig(line);
  EXPECT_TRUE(rig.data.pauses.HoldReads(rig.data.now.mono + Millis(500)));
}

TEST(Dispatch, AReplicaOutsideOfAClusterServesReadersButNoStaleData) {
  CommandRig rig;
  rig.data.replica = true;
  rig("CLIENT CAPA redirect");
  EXPECT_TRUE(rig("GET a").starts_with("REDIRECT"));
  EXPECT_EQ(rig("READONLY"), "OK");
  EXPECT_EQ(rig("GET a"), "nil");
  rig.data.options.replica_serves_stale_data = false;
  EXPECT_TRUE(rig.Run({"EVAL", "#!lua flags=allow-stale,no-writes\nredis.call('get', 'a')", "0"})
                  .starts_with("ERR Can not execute"));
}

TEST(Dispatch, AtTheStartOnlyKeysOfOtherNodesSlotsAreDropped) {
  CommandRig rig({.by_slot = true, .databases = 1, .seed = 1});
  for (const char* key : {"hello", "foo", "a", "x"}) rig(std::string("SET ") + key + " 1");
  rig.Logged();
  const std::shared_ptr<Routing> routing = Cluster();
  routing->importing[KeySlot("a")] = 1;
  routing->owner[KeySlot("x")] = Routing::kNobody;
  rig.data.routing = routing;
  EXPECT_EQ(DropForeignSlots(&rig.data), 1U);
  EXPECT_EQ(rig.Logged(), "UNLINK foo");
  EXPECT_EQ(rig("DBSIZE"), "3");
}

}  // namespace
}  // namespace gossamer
