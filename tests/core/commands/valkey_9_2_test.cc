// The data commands that Valkey 9.2 has added, and the cases that its release notes list as fixed.
#include <string>
#include <string_view>
#include <utility>

#include "core/commands/dispatch/eviction.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

// Each step is a command, its reply, and what it adds to the log.
struct LoggedStep {
  std::string_view command;
  std::string_view reply;
  std::string_view logged = "";
};

void ExpectSteps(CommandRig* rig, std::initializer_list<LoggedStep> steps) {
  rig->Logged();
  for (const LoggedStep& step : steps) {
    EXPECT_EQ((*rig)(step.command), step.reply) << step.command;
    EXPECT_EQ(rig->Logged(), step.logged) << step.command;
  }
}

std::string RunTransaction(CommandRig* rig, std::string_view command, std::string_view exec) {
  (*rig)("MULTI");
  (*rig)(command);
  return (*rig)(exec);
}

// The entries are 1-0 to 5-0. The group g has read four of them, and h two.
void FillStreamOfTwoGroups(CommandRig* rig) {
  for (int i = 1; i <= 5; ++i) (*rig)("XADD s " + std::to_string(i) + " f v");
  for (const char* line : {"XGROUP CREATE s g 0", "XREADGROUP GROUP g c COUNT 4 STREAMS s >",
                           "XGROUP CREATE s h 0", "XREADGROUP GROUP h c COUNT 2 STREAMS s >"}) {
    (*rig)(line);
  }
}

TEST(Valkey92, ConditionalWritesAreLoggedWithoutTheirConditions) {
  CommandRig rig;
  rig("RPUSH list a");
  ExpectSteps(&rig, {{"SET k get IFNE x", "OK", "SET k get"},
                     {"SET k b IFNE get", "nil"},
                     {"SET k b IFEQ get GET", "\"get\"", "SET k b"},
                     {"SET k c IFNE x EX 1", "OK", "SET k c PXAT 1700000001000"},
                     {"SET k d IFNE x KEEPTTL", "OK", "SET k d PXAT 1700000001000"},
                     {"SET k e IFNE x IFNE y", "ERR syntax error"},
                     {"SET list e IFNE x", kWrongType},
                     {"DELEX k IFEQ x", "0"},
                     {"DELEX k IFNE d", "0"},
                     {"DELEX k NX d", "ERR syntax error"},
                     {"DELEX k IFNE x", "1", "DEL k"},
                     {"DELEX k IFNE x", "0"},
                     {"DELEX list IFNE x", kWrongType}});
}

TEST(Valkey92, IncrexKeepsAnIntegerWithinItsBounds) {
  CommandRig rig;
  ExpectSteps(&rig,
              {{"INCREX n XX", "[0, 0]"},
               {"INCREX n EX 10 ENX", "[1, 1]", "SET n 1 PXAT 1700000010000"},
               {"INCREX n EX 99 ENX", "[2, 1]", "SET n 2 KEEPTTL"},
               {"INCREX n NX", "[2, 0]"},
               {"INCREX n BYINT 9 UBOUND 5", "[2, 0]"},
               {"INCREX n BYINT 9 UBOUND 5 SATURATE PERSIST", "[5, 3]", "SET n 5"},
               {"INCREX n BYINT 9223372036854775807", "[5, 0]"},
               {"INCREX n BYINT 9223372036854775807 SATURATE",
                "[9223372036854775807, 9223372036854775802]", "SET n 9223372036854775807 KEEPTTL"},
               {"INCREX n BYINT 0 UBOUND -5 SATURATE", "ERR applied increment would overflow"},
               {"INCREX n LBOUND 2 UBOUND 1", "ERR LBOUND can't be greater than UBOUND"},
               {"INCREX n ENX", "ERR ENX flag requires an expiration"},
               {"INCREX n EX 1 EX 1", "ERR syntax error"},
               {"INCREX n BYINT -7 PXAT 1", "[9223372036854775800, -7]", "UNLINK n"}});
}

TEST(Valkey92, IncrexAddsDecimals) {
  CommandRig rig;
  ExpectSteps(&rig, {{"INCREX n BYFLOAT 9.5 UBOUND 10", R"(["9.5", "9.5"])", "SET n 9.5 KEEPTTL"},
                     {"INCREX n BYFLOAT 0.6 UBOUND 10", R"(["9.5", "0"])"},
                     {"INCREX n BYFLOAT -20 LBOUND -9.75 UBOUND inf SATURATE",
                      R"(["-9.75", "-19.25"])", "SET n -9.75 KEEPTTL"},
                     {"INCREX n BYFLOAT inf", "ERR BYFLOAT increment cannot be Infinity"},
                     {"INCREX n BYFLOAT 1 LBOUND inf", "ERR LBOUND can't be greater than UBOUND"},
                     {"INCREX n", kNotInteger}});
}

TEST(Valkey92, MoveReplaceIsLoggedAsADeletionAndAMove) {
  CommandRig rig;
  for (const char* line : {"SELECT 1", "RPUSH k old", "SELECT 0", "SET k new EX 5"}) rig(line);
  ExpectSteps(&rig, {{"MOVE k 1", "0"},
                     {"MOVE k 1 FORCE", "ERR syntax error"},
                     {"MOVE k 1 REPLACE", "1", "MULTI; SELECT 1; UNLINK k; MOVE k 1; EXEC"},
                     {"SELECT 1", "OK"},
                     {"GET k", "\"new\""},
                     {"TTL k", "5"},
                     {"MOVE k 2 REPLACE", "1", "SELECT 1; MOVE k 2"}});
}

TEST(Valkey92, ExecRunsOnlyIfAllConditionsHold) {
  CommandRig rig;
  rig("SET a 1");
  rig("RPUSH list x");
  rig("SET gone 1 PX 1");
  rig.Advance(Millis(2));
  for (const char* exec : {"EXEC IFEQ a 2", "EXEC IFNE a 1", "EXEC NX a", "EXEC XX list XX gone",
                           "EXEC IFEQ gone 1"}) {
    EXPECT_EQ(RunTransaction(&rig, "INCR n", exec), "nil") << exec;
  }
  const std::string discarded = "EXECABORT Transaction discarded because of: ";
  EXPECT_EQ(RunTransaction(&rig, "INCR n", "EXEC NX a XX"),
            discarded + "invalid check condition syntax");
  EXPECT_EQ(RunTransaction(&rig, "INCR n", "EXEC IFNE list x"),
            discarded + std::string(kWrongType));
  EXPECT_EQ(RunTransaction(&rig, "INCR n", "EXEC IFEQ a 1 IFNE gone 1 NX n XX list"), "[1]");
}

TEST(Valkey92, OnlyTheConditionsOfExecNeedKeysAndTheFirstDatabase) {
  CommandRig rig;
  rig("ACL SETUSER u on nopass +@all %R~a %W~b db=1");
  ASSERT_EQ(rig("AUTH u any"), "OK");
  EXPECT_THAT(RunTransaction(&rig, "SELECT 1", "EXEC NX a"), testing::HasSubstr("NOPERM"));
  EXPECT_EQ(RunTransaction(&rig, "SELECT 1", "EXEC"), "[OK]");
  EXPECT_EQ(RunTransaction(&rig, "PING", "EXEC NX a"), "[PONG]");
  EXPECT_THAT(RunTransaction(&rig, "PING", "EXEC NX b"), testing::HasSubstr("NOPERM"));
}

TEST(Valkey92, StreamDeletionsAreLoggedAsXackAndXdel) {
  CommandRig rig;
  FillStreamOfTwoGroups(&rig);
  ExpectSteps(&rig, {{"XDELEX s ACKED IDS 3 1 5 9", "[2, 2, -1]"},
                     {"XACKDEL s g ACKED IDS 3 1 3 5", "[2, 2, -1]", "XACK s g 1-0 3-0"},
                     {"XACKDEL s h ACKED IDS 1 1", "[1]", "MULTI; XACK s h 1-0; XDEL s 1-0; EXEC"},
                     {"XDELEX s IDS 2 4 4", "[1, -1]", "XDEL s 4-0"},
                     {"XACKDEL s g KEEPREF IDS 1 4", "[1]", "XACK s g 4-0"},
                     {"XDELEX s DELREF IDS 1 2", "[1]",
                      "MULTI; XACK s g 2-0; XACK s h 2-0; XDEL s 2-0; EXEC"},
                     {"XACKDEL s none IDS 2 3 5", "[-1, -1]"},
                     {"XDELEX s IDS 0 3", "ERR Number of IDs must be a positive integer"},
                     {"XDELEX s IDS 2 3", "ERR syntax error"},
                     {"XLEN s", "2"}});
}

TEST(Valkey92, XxTellsAMissingKeyFromAnEmptyResult) {
  CommandRig rig;
  rig("SADD set a");
  rig("ZADD z 1 a");
  ExpectSteps(&rig, {{"SISMEMBER set b XX", "0"},
                     {"SISMEMBER none b XX", "-1"},
                     {"SISMEMBER set b NX", "ERR syntax error"},
                     {"ZRANGEBYSCORE z 5 6 XX", "[]"},
                     {"ZRANGE none 0 -1 XX", "nil"},
                     {"ZRANGESTORE to z 0 -1 XX", "ERR syntax error"}});
}

TEST(Valkey92, TheLagLeavesOutTrimmedEntries) {
  CommandRig rig;
  FillStreamOfTwoGroups(&rig);
  rig("XGROUP DESTROY s g");
  for (const auto& [length, lag] : {std::pair{"4", "3"}, {"2", "2"}, {"0", "0"}}) {
    rig(std::string("XTRIM s MAXLEN ") + length);
    EXPECT_THAT(rig("XINFO GROUPS s"), testing::EndsWith(std::string("\"lag\", ") + lag + "]]"));
  }
}

TEST(Valkey92, ChangesOfConsumerGroupsAbortATransaction) {
  for (const char* change :
       {"XGROUP CREATE s new 0", "XGROUP SETID s g 0", "XGROUP CREATECONSUMER s g d",
        "XGROUP DELCONSUMER s g c", "XGROUP DESTROY s g", "XSETID s 9", "XACK s g 1",
        "XREADGROUP GROUP g c STREAMS s >", "XCLAIM s g c 0 1", "XAUTOCLAIM s g c 0 0",
        "XACKDEL s g ACKED IDS 1 1"}) {
    CommandRig rig;
    FillStreamOfTwoGroups(&rig);
    rig("WATCH s");
    for (const char* none : {"XACK s g 5", "XCLAIM s g c 9 1", "XDELEX s ACKED IDS 1 1"}) rig(none);
    EXPECT_EQ(RunTransaction(&rig, "PING", "EXEC"), "[PONG]");
    rig("WATCH s");
    rig(change);
    EXPECT_EQ(RunTransaction(&rig, "PING", "EXEC"), "nil") << change;
  }
}

TEST(Valkey92, APrimaryCanRestoreAPendingEntryThatWasDeleted) {
  CommandRig rig;
  FillStreamOfTwoGroups(&rig);
  rig("XDEL s 4");
  const std::string claim = "XCLAIM s h d 0 4 TIME 1 RETRYCOUNT 3 JUSTID FORCE";
  EXPECT_EQ(rig(claim), "[]");
  rig.session.from_primary = true;
  rig(claim);
  EXPECT_EQ(rig("XPENDING s h 4 4 1"), R"([["4-0", "d", 1699999999999, 3]])");
  // For an entry that is pending, the same command says that it no longer is.
  rig(claim);
  EXPECT_EQ(rig("XPENDING s h 4 4 1"), "[]");
}

TEST(Valkey92, TheLogHasNoRepeatedOrSpentOptions) {
  CommandRig rig;
  rig.data.options.stream_block_entries = 2;
  FillStreamOfTwoGroups(&rig);
  ExpectSteps(&rig,
              {{"XTRIM s LIMIT 1 MAXLEN ~ 1 LIMIT 2", "2", "XTRIM s MAXLEN = 3"},
               {"XADD s MINID ~ 6 LIMIT 2 6 limit 1", "\"6-0\"", "XADD s MINID = 5-0 6-0 limit 1"},
               {"MSETEX 1 k v EX 1 EX 2", "1", "SET k v PXAT 1700000002000"},
               {"HSETEX fields EX 1 EX 2 FIELDS 1 f v", "1",
                "HSETEX fields PXAT 1700000002000 FIELDS 1 f v"},
               {"HSETEX h FIELDS 4611686018427387905 f v",
                "ERR numfields should be greater than 0 and match the provided number of "
                "fields"},
               {"BITFIELD bits OVERFLOW FAIL SET u2 8 9", "[nil]",
                "BITFIELD bits OVERFLOW FAIL SET u2 8 9"}});
}

TEST(Valkey92, ExpiredFieldsLeaveAReplicaOnlyByActiveExpiry) {
  CommandRig rig;
  rig("HSET h a 1 b 2 c 3");
  rig("HPEXPIRE h 1 FIELDS 1 a");
  rig.Advance(Millis(2));
  ExpectSteps(&rig,
              {{"HPERSIST h FIELDS 1 a", "[-2]"},
               {"HPEXPIRE h 5 FIELDS 2 a b", "[-2, 1]", "HPEXPIREAT h 1700000000007 FIELDS 1 b"},
               {"HDEL h a b", "1", "HDEL h b"},
               {"COPY h copy", "1", "COPY h copy"}});
  const uint64_t changes = rig.data.stats.changes;
  ExpiryWalk walk;
  ExpireSome(&rig.data, &walk, 100);
  EXPECT_EQ(rig.Logged(), "HDEL copy a; HDEL h a");
  EXPECT_EQ(rig.data.stats.changes, changes + 2);
}

TEST(Valkey92, ScoresAndTheirBounds) {
  CommandRig rig;
  EXPECT_EQ(rig("ZADD z 0x10 a -0x1.8p1 b 0 c inf d"), "4");
  EXPECT_EQ(rig("ZRANGEBYSCORE z ' -3' (0x11 WITHSCORES"), R"(["b", "-3", "c", "0", "a", "16"])");
  EXPECT_EQ(rig("ZCOUNT z ( 1"), "ERR min or max is not a float");
  EXPECT_EQ(rig("ZREMRANGEBYSCORE z '' ''"), "ERR min or max is not a float");
  rig("ZADD zero -0 " + std::string(100, 'x'));
  EXPECT_EQ(rig("ZSCORE zero " + std::string(100, 'x')), "\"0\"");
  rig("ZADD one 5 d");
  EXPECT_EQ(rig("ZINTER 2 one z WEIGHTS 1 0 WITHSCORES"), R"(["d", "5"])");
  rig.session.from_primary = true;
  EXPECT_EQ(rig("ZREMRANGEBYSCORE z '' ''"), "1");
}

TEST(Valkey92, ARangeOfNamesWithDifferentScoresIsTheFirstRun) {
  CommandRig rig;
  rig("ZADD z 1 b 2 d 3 x 4 c 5 a 6 e");
  EXPECT_EQ(rig("ZRANGEBYLEX z [c [f"), R"(["d"])");
  EXPECT_EQ(rig("ZRANGEBYLEX z [c [f LIMIT 2 2"), R"(["c", "a"])");
  EXPECT_EQ(rig("ZREVRANGEBYLEX z [f [c"), R"(["e"])");
  EXPECT_EQ(rig("ZLEXCOUNT z [w +"), "0");
  EXPECT_EQ(rig("ZREMRANGEBYLEX z - [d"), "2");
}

TEST(Valkey92, APolygonAroundAPoleFindsItsMembers) {
  CommandRig rig;
  rig("GEOADD g 0 15 in 0 40 out");
  EXPECT_EQ(rig("GEOSEARCH g BYPOLYGON 4 -90 10 90 10 90 20 -90 20"), R"(["in"])");
}

}  // namespace
}  // namespace gossamer
