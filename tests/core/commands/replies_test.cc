// Replies that the differential test against Valkey 9.1 has found to be easy to get wrong.
#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

using Exchanges = std::initializer_list<std::pair<const char*, const char*>>;

void ExpectExchanges(Exchanges exchanges, CommandRig&& rig = CommandRig()) {
  for (const auto& [line, reply] : exchanges) EXPECT_EQ(rig(line), reply) << line;
}

std::string ReplyBytes(CommandRig* rig, const std::vector<std::string_view>& words) {
  std::string out;
  Run(words, &rig->data, rig, &rig->session, &out);
  return out;
}

TEST(ValkeyReplies, ARefusedExecEndsTheTransaction) {
  ExpectExchanges({
      {"MULTI", "OK"},
      {"SET a 1", "QUEUED"},
      {"EXEC now", "EXECABORT Transaction discarded because of: invalid check condition syntax"},
      {"GET a", "nil"},
  });
}

TEST(ValkeyReplies, ATransactionHasNoLimitOfItsOwn) {
  CommandRig rig;
  rig("MULTI");
  for (int i = 0; i < 70'000; ++i) ASSERT_EQ(rig("INCR a"), "QUEUED");
  EXPECT_EQ(rig.session.transaction.memory_bytes(), 70'000 * (5 + 2 * sizeof(void*)));
  rig("EXEC");
  EXPECT_EQ(rig("GET a"), R"("70000")");
}

TEST(ValkeyReplies, ClientInfoShowsTheTransaction) {
  CommandRig rig;
  rig("WATCH a");
  rig("SET a 1");
  EXPECT_NE(rig("CLIENT INFO").find(" flags=d "), std::string::npos);
  rig("UNWATCH");
  rig("MULTI");
  rig("CLIENT INFO");
  rig("SSUBSCRIBE news");
  const std::string reply = rig("EXEC");
  for (const char* part : {" flags=x ", " multi=2 ", "ERR SSUBSCRIBE isn't allowed"}) {
    EXPECT_NE(reply.find(part), std::string::npos) << reply;
  }
}

TEST(ValkeyReplies, SubscriberCountsAreAnArrayInResp3) {
  CommandRig rig;
  rig.session.protocol = 3;
  EXPECT_EQ(ReplyBytes(&rig, {"PUBSUB", "NUMSUB", "a"}), "*2\r\n$1\r\na\r\n:0\r\n");
  EXPECT_EQ(ReplyBytes(&rig, {"PUBSUB", "SHARDNUMSUB"}), "*0\r\n");
}

TEST(ValkeyReplies, TheTimeoutOfAMoveIsANullArray) {
  CommandRig rig;
  const std::vector<std::string_view> move = {"BRPOPLPUSH", "a", "b", "1"};
  EXPECT_EQ(ReplyBytes(&rig, move), "");
  rig.Advance(Seconds(1));
  rig.session.wait = Session::Wait::kNothing;
  rig.session.resumed = true;
  EXPECT_EQ(ReplyBytes(&rig, move), "*-1\r\n");
  rig("MULTI");
  rig.Run(move);
  EXPECT_EQ(ReplyBytes(&rig, {"EXEC"}), "*1\r\n$-1\r\n");
}

TEST(ValkeyReplies, AMaxLagOfZeroTurnsTheReplicaCheckOff) {
  CommandRig rig;
  rig.data.options.min_replicas = 1;
  EXPECT_TRUE(rig("SET a 1").starts_with("NOREPLICAS"));
  rig.data.options.min_replicas_max_lag_s = 0;
  EXPECT_EQ(rig("SET a 1"), "OK");
}

TEST(ValkeyReplies, AnUnsortedListIsReversedByDesc) {
  ExpectExchanges({
      {"RPUSH l 2 3 1", "3"},
      {"SORT l BY nosort DESC LIMIT 0 2", R"(["1", "3"])"},
      {"SORT l BY nosort BY w* DESC", R"(["1", "3", "2"])"},
  });
}

TEST(ValkeyReplies, RepeatedOptions) {
  ExpectExchanges({
      {"SET a 1 NX NX EXAT 1 EXAT 40000000000", "OK"},
      {"EXPIRETIME a", "40000000000"},
      {"SET a 1 EX 1 PX 1", "ERR syntax error"},
      {"ZADD z 1 m", "1"},
      {"ZUNION 1 z WEIGHTS 2 WEIGHTS 3 WITHSCORES", R"(["m", "3"])"},
      {"ZRANGE z - + BYSCORE BYLEX", "ERR syntax error"},
      {"ZRANGE z 0 0 LIMIT 5 -1", R"(["m"])"},
  });
}

TEST(ValkeyReplies, NumbersAtTheirLimits) {
  ExpectExchanges({
      {"ZADD z -0 a inf b", "2"},
      {"ZSCORE z a", R"("0")"},
      {"ZUNIONSTORE z 1 z WEIGHTS -1", "2"},
      {"ZRANGE z -1e999 1e-999 BYSCORE WITHSCORES", R"(["b", "-inf", "a", "0"])"},
      {"ZCOUNT z \"\" \"\"", "ERR min or max is not a float"},
      {"ZINCRBY z 4611686018427387904 a", R"("4611686018427387904")"},
      {"ZADD z 1e999 c", "ERR value is not a valid float"},
      {"INCRBYFLOAT f 0x1p3", R"("8")"},
      {"INCRBYFLOAT f 1e5000", "ERR value is not a valid float"},
      {"BLPOP l 1e309", "ERR timeout is out of range"},
      {"BITFIELD bits OVERFLOW SAT SET u8 0 -1 GET u8 0", "[0, 255]"},
      {"PEXPIREAT f 9223372036854775807", "1"},
      {"EXPIRETIME f", "9223372036854776"},
      {"XADD x +1-01 f v", R"("1-1")"},
      {"SELECT 4294967296",
       "ERR value is out of range, value must between -2147483648 and 2147483647"},
  });
}

TEST(ValkeyReplies, WhichOfTwoErrorsIsReported) {
  ExpectExchanges({
      {"BLMPOP -1 0 l LEFT", "ERR numkeys should be greater than 0"},
      {"BLMOVE a b UP DOWN 0", "ERR syntax error"},
      {"SSCAN none 0 COUNT -1", R"(["0", []])"},
      {"HEXPIRE h 1 SOON FIELDS 0 f", "ERR Unsupported option SOON"},
      {"EVALSHA short -1", "NOSCRIPT No matching script."},
      {"WAITAOF 1 -1 0", "ERR value is out of range, value must between 0 and 2147483647"},
  });
}

TEST(ValkeyReplies, WhatChangesNothingKeepsAWatch) {
  ExpectExchanges({
      {"RPUSH l a", "1"},
      {"ZADD z 1 a", "1"},
      {"SETBIT b 0 1", "0"},
      {"WATCH l z b", "OK"},
      {"LTRIM l 0 -1", "OK"},
      {"ZINCRBY z 0 a", R"("1")"},
      {"BITFIELD b INCRBY u1 0 2", "[1]"},
      {"MULTI", "OK"},
      {"EXEC", "[]"},
  });
}

TEST(ValkeyReplies, ARefusedCommandUsesUpClientCaching) {
  CommandRig rig;
  rig("CLIENT TRACKING ON OPTIN");
  rig("CLIENT CACHING YES");
  EXPECT_TRUE(rig.session.tracking.caching);
  rig("GET");
  EXPECT_FALSE(rig.session.tracking.caching);
}

TEST(ValkeyReplies, HGetExNeedsWritePermission) {
  ExpectExchanges({
      {"ACL SETUSER reader on nopass +@all %R~*", "OK"},
      {"AUTH reader any", "OK"},
      {"HGETEX h EX 1 FIELDS 1 f", "NOPERM No permissions to access a key"},
  });
}

TEST(ValkeyReplies, EveryReadCountsAHitOrAMiss) {
  for (const char* line : {"EXISTS a", "TTL a", "TYPE a", "GETBIT a 0", "GETDEL a", "SET a 1 GET",
                           "ZUNION 1 a", "SUNIONSTORE b a", "OBJECT ENCODING a"}) {
    CommandRig rig;
    rig(line);
    EXPECT_EQ(rig.data.stats.misses, 1u) << line;
    rig("SET a 1");
    rig(line);
    EXPECT_EQ(rig.data.stats.hits, 1u) << line;
  }
}

}  // namespace
}  // namespace gossamer
