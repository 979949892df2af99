#include <gtest/gtest.h>

#include <set>
#include <string>

#include "core/commands/dispatch/eviction.h"
#include "core/commands/util/glob.h"
#include "core/persistence/rdb_writer.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

TEST(Expiry, ReachesTheLastDatabaseOfACluster) {
  CommandRig rig({.by_slot = true, .databases = 4, .seed = 1});
  ExpiryWalk walk;
  rig("SELECT 3");
  for (const char* line : {"SET foo 1 PX 1", "SET hello 1 PX 1"}) {
    rig(line);
    rig.Advance(Millis(1));
    EXPECT_EQ(ExpireSome(&rig.data, &walk, 10), 1u);
  }
}

TEST(Keys, RenamedKeysKeepTheirExpiry) {
  CommandRig rig;
  rig("SET a 1 EX 50");
  EXPECT_EQ(rig("RENAME a b"), "OK");
  EXPECT_EQ(rig("TTL b"), "50");
  EXPECT_EQ(rig("RENAME a b"), "ERR no such key");
  EXPECT_EQ(rig("COPY b c"), "1");
  EXPECT_EQ(rig("RENAMENX b c"), "0");
  EXPECT_EQ(rig("COPY b c"), "0");
  EXPECT_EQ(rig("COPY b c REPLACE"), "1");
  EXPECT_EQ(rig("COPY b b"), "ERR source and destination objects are the same");
  EXPECT_EQ(rig("COPY b b DB 3"), "1");
  EXPECT_EQ(rig("MOVE b 3"), "0");
  EXPECT_EQ(rig("MOVE c 3"), "1");
  EXPECT_EQ(rig("SELECT 3"), "OK");
  EXPECT_EQ(rig("TTL c"), "50");
  EXPECT_EQ(rig("DBSIZE"), "2");
  EXPECT_EQ(rig("SWAPDB 0 3"), "OK");
  EXPECT_EQ(rig("KEYS *"), "[\"b\"]");
}

TEST(Keys, ExpiryHasConditions) {
  CommandRig rig;
  rig("SET a 1");
  EXPECT_EQ(rig("EXPIRE a 100 XX"), "0");
  EXPECT_EQ(rig("EXPIRE a 100 GT"), "0");
  EXPECT_EQ(rig("EXPIRE a 100 LT"), "1");
  EXPECT_EQ(rig("EXPIRE a 100 NX"), "0");
  EXPECT_EQ(rig("EXPIRE a 200 GT"), "1");
  EXPECT_EQ(rig("EXPIRE a 300 LT"), "0");
  EXPECT_EQ(rig("EXPIRE a 300 GT LT"), "ERR GT and LT options at the same time are not compatible");
  EXPECT_EQ(rig("PEXPIRETIME a"), "1700000200000");
  EXPECT_EQ(rig("EXPIRE a -1"), "1");
  EXPECT_EQ(rig("TTL a"), "-2");
}

TEST(Keys, ScanMeetsAllKeysWhereverTheyAre) {
  for (const bool by_slot : {false, true}) {
    CommandRig rig({.by_slot = by_slot, .databases = 1, .seed = 3});
    for (int i = 0; i < 3000; ++i) rig("SET key:" + std::to_string(i) + " x");
    rig("SET other x");
    std::set<std::string> found;
    std::string cursor = "0";
    do {
      const std::string reply = rig("SCAN " + cursor + " MATCH key:* COUNT 100");
      cursor = reply.substr(2, reply.find('"', 2) - 2);
      for (size_t at = reply.find("key:"); at != std::string::npos; at = reply.find("key:", at)) {
        const size_t end = reply.find('"', at);
        found.insert(reply.substr(at, end - at));
        at = end;
      }
    } while (cursor != "0");
    EXPECT_EQ(found.size(), 3000u);
    EXPECT_EQ(rig("SCAN x"), "ERR invalid cursor");
    EXPECT_EQ(rig("SCAN 0 COUNT 0"), "ERR syntax error");
    EXPECT_EQ(rig("SCAN 0 TYPE text"), "ERR unknown type name 'text'");
    rig("SADD s a");
    EXPECT_EQ(rig("SSCAN s 0 NOSCORES"), "ERR NOSCORES option can only be used in ZSCAN");
    // Any number is taken.
    EXPECT_EQ(rig("SCAN 18446744073709551615")[0], '[');
    EXPECT_EQ(rig("SCAN 16383")[0], '[');
  }
}

TEST(Keys, ActiveExpiryDeletesExpiredKeys) {
  CommandRig rig;
  for (int i = 0; i < 5000; ++i) {
    rig("SET " + std::to_string(i) + " x" + (i % 2 == 0 ? " EX 5" : ""));
  }
  rig.Advance(Seconds(6));
  ExpiryWalk walk;
  size_t removed = 0;
  for (int i = 0; i < 20; ++i) removed += ExpireSome(&rig.data, &walk, 500);
  EXPECT_EQ(removed, 2500u);
  EXPECT_EQ(rig("DBSIZE"), "2500");
  EXPECT_EQ(rig.data.stats.expired, 2500u);
}

// A replica hides what is over and leaves it to its primary to remove it.
TEST(Keys, ExpirationsArePropagatedAndCounted) {
  CommandRig rig;
  rig("SET a 1");
  rig("SET b 1");
  rig("SET c 1 PX 5");
  rig.Logged();
  EXPECT_EQ(rig("EXPIRE a -1"), "1");
  EXPECT_EQ(rig("GETEX b PXAT 1"), "\"1\"");
  rig.Advance(Millis(5));
  EXPECT_EQ(rig("SCAN 0"), "[\"0\", []]");
  EXPECT_EQ(rig.Logged(), "UNLINK a; UNLINK b; UNLINK c");
  EXPECT_EQ(rig.data.stats.expired, 3u);
}

TEST(Keys, ARestoredKeyNeedsAPossibleExpiry) {
  CommandRig rig;
  rig("SET a 1");
  std::string bytes;
  AppendDumpPayload(*rig.data.keys.Find({0}, rig.data.keys.KeyOf("a")), &bytes);
  EXPECT_EQ(rig.Run({"RESTORE", "b", "9223372036854775807", bytes}),
            "ERR invalid expire time in 'restore' command");
  EXPECT_EQ(rig("EXISTS b"), "0");
}

// The replies of Valkey 9.1.
TEST(Keys, SortSupportsByAndGetPatterns) {
  CommandRig rig;
  rig("RPUSH list 3 1 2 10");
  EXPECT_EQ(rig("SORT list"), R"(["1", "2", "3", "10"])");
  EXPECT_EQ(rig("SORT list ALPHA DESC LIMIT 1 2"), R"(["2", "10"])");
  rig("MSET weight_1 9 weight_2 8 weight_3 7 weight_10 6 name_1 one");
  EXPECT_EQ(rig("SORT list BY weight_* GET # GET name_*"),
            R"(["10", nil, "3", nil, "2", nil, "1", "one"])");
  rig("HSET of_1 rank 5 ");
  EXPECT_EQ(rig("SORT list BY of_*->rank LIMIT 0 3"), R"(["10", "2", "3"])");
  EXPECT_EQ(rig("SORT list BY nosort STORE stored"), "4");
  EXPECT_EQ(rig("LRANGE stored 0 -1"), R"(["3", "1", "2", "10"])");
  rig("RPUSH list x");
  EXPECT_EQ(rig("SORT list"), "ERR One or more scores can't be converted into double");
  EXPECT_EQ(rig("SORT_RO list ALPHA STORE a"), "ERR syntax error");
  rig("SET text a");
  EXPECT_TRUE(rig("SORT text").starts_with("WRONGTYPE"));
}

TEST(Keys, SwapDbReportsWhichIndexIsInvalid) {
  CommandRig rig;
  EXPECT_EQ(rig("SWAPDB a b"), "ERR invalid first DB index");
  EXPECT_EQ(rig("SWAPDB 99 b"), "ERR invalid second DB index");
  EXPECT_EQ(rig("SWAPDB 99 0"), "ERR DB index is out of range");
}

TEST(Keys, AReplicaRemovesNothing) {
  CommandRig rig;
  rig("SET a 1 EX 5");
  rig.Logged();
  rig.data.replica = true;
  rig.Advance(Seconds(6));
  EXPECT_EQ(rig("GET a"), "nil");
  EXPECT_EQ(rig("DBSIZE"), "1");
  EXPECT_EQ(rig.Logged(), "");
  EXPECT_EQ(rig("SET b 1"), "READONLY You can't write against a read only replica.");
  rig.session.from_primary = true;
  EXPECT_EQ(rig("SET b 1"), "OK");
  EXPECT_EQ(rig("PERSIST a"), "1");
  EXPECT_EQ(rig.Logged(), "");
}

TEST(Keys, EvictionKeepsToMaxmemory) {
  using Order = EvictionPolicy::Order;
  for (const Order order :
       {Order::kLeastRecent, Order::kLeastFrequent, Order::kRandom, Order::kSoonestExpiry}) {
    for (const bool only_expiring : {false, true}) {
      CommandRig rig;
      rig.data.options.max_memory = 200'000;
      rig.data.options.eviction = {order, only_expiring || order == Order::kSoonestExpiry};
      for (int i = 0; i < 200; ++i) rig("SET stays:" + std::to_string(i) + " x");
      for (int i = 0; i < 10000; ++i) {
        rig.Advance(Millis(100));
        ASSERT_EQ(rig("SET k" + std::to_string(i) + " 0123456789 EX 5000"), "OK");
      }
      EXPECT_LT(rig.data.keys.memory_bytes(), 201'000u);
      EXPECT_GT(rig.data.stats.evicted, 1000u);
      if (rig.data.options.eviction.only_expiring) {
        EXPECT_EQ(rig("EXISTS stays:0 stays:199"), "2");
      }
    }
  }
  CommandRig rig;
  rig.data.options.max_memory = 10'000;
  std::string reply = "OK";
  for (int i = 0; i < 1000 && reply == "OK"; ++i) reply = rig("SET k" + std::to_string(i) + " x");
  EXPECT_EQ(reply, "OOM command not allowed when used memory > 'maxmemory'.");
  EXPECT_EQ(rig("GET k0"), "\"x\"");
  EXPECT_EQ(rig("DEL k0 k1 k2"), "3");
}

TEST(Keys, ObjectReportsEncodingAndIdleTime) {
  CommandRig rig;
  rig("MSET i 123 e abc m " + std::string(112, 'x') + " r " + std::string(113, 'x'));
  EXPECT_EQ(rig("OBJECT ENCODING m"), "\"embstr\"");
  EXPECT_EQ(rig("OBJECT ENCODING i"), "\"int\"");
  EXPECT_EQ(rig("OBJECT ENCODING e"), "\"embstr\"");
  EXPECT_EQ(rig("OBJECT ENCODING r"), "\"raw\"");
  rig("APPEND e d");
  EXPECT_EQ(rig("OBJECT ENCODING e"), "\"raw\"");
  rig.Advance(Seconds(30));
  EXPECT_EQ(rig("OBJECT IDLETIME e"), "30");
  rig("TOUCH e");
  EXPECT_EQ(rig("OBJECT IDLETIME e"), "0");
  EXPECT_EQ(rig("OBJECT ENCODING none"), "nil");
}

TEST(Glob, MatchesAsValkeyDoes) {
  const struct {
    const char* pattern;
    const char* text;
    bool matches;
  } kCases[] = {
      {"*", "", true},
      {"**", "", false},
      {"h?llo", "hello", true},
      {"h?llo", "hllo", false},
      {"h*o", "hello", true},
      {"h[ae]llo", "hallo", true},
      {"h[ae]llo", "hillo", false},
      {"h[^e]llo", "hallo", true},
      {"h[^e]llo", "hello", false},
      {"h[a-c]", "hb", true},
      {"h[c-a]", "hb", true},
      {"\\*", "*", true},
      {"\\*", "x", false},
      {"a[", "a", false},
      {"*a*b", "xaxxb", true},
      {"*a*b", "xaxxbc", false},
      {"[\\]]", "]", true},
      {"", "", true},
      {"", "a", false},
  };
  for (const auto& [pattern, text, matches] : kCases) {
    EXPECT_EQ(GlobMatches(pattern, text), matches) << pattern << " " << text;
  }
  // It ends soon whatever the pattern is.
  const std::string text(20000, 'a');
  std::string pattern;
  for (int i = 0; i < 30; ++i) pattern += "*a";
  EXPECT_FALSE(GlobMatches(pattern + "b", text));
}

TEST(RenameTest, TakesACollectionAlongWithoutACopy) {
  CommandRig run;
  const Keyspace& keys = run.data.keys;
  run("HSETEX old EX 100 FIELDS 1 f v");
  const Collection* const fields = CollectionOf(*keys.Find({}, keys.KeyOf("old")));
  CommandRig saved;
  ASSERT_TRUE(run.CopyTo(&saved, false, "RENAME old new").ok());
  EXPECT_EQ(saved("KEYS *"), R"(["old"])");
  EXPECT_EQ(CollectionOf(*keys.Find({}, keys.KeyOf("new"))), fields);
  EXPECT_EQ(run("MOVE new 1"), "1");
  EXPECT_EQ(CollectionOf(*keys.Find({1}, keys.KeyOf("new"))), fields);
  EXPECT_TRUE(keys.field_schedule({}).empty());
  EXPECT_EQ(keys.field_schedule({1}).begin()->second, "new");
  run("FLUSHALL");
  EXPECT_EQ(keys.memory_bytes(), 0u);
}

}  // namespace
}  // namespace gossamer
