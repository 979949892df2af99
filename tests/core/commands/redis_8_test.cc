// The files here are those of Redis 8.8, and the propagated commands those of Redis 8.12.
#include <fstream>
#include <string>
#include <vector>

#include "core/base/quoted_words.h"
#include "core/commands/table/families.h"
#include "core/commands/transfer/aof_replay.h"
#include "core/commands/transfer/primary_stream.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

TEST(Redis8, StreamsAndFieldExpiryAreLoaded) {
  CommandRig rig;
  ASSERT_EQ(LoadCorpusFile("redis_8_8", &rig), "");
  for (const std::string key : {"small", "large"}) {
    EXPECT_EQ(rig("HMGET " + key + " a b c"), R"(["1", "x", "y"])");
    EXPECT_EQ(rig("HPEXPIRETIME " + key + " FIELDS 3 a b c"), "[4000000000000, 4000000000005, -1]");
  }
  EXPECT_EQ(rig("XLEN plain"), "1");
  EXPECT_EQ(rig("XPENDING jobs g"), R"([2, "1-0", "2-0", [["c", "2"]]])");
}

TEST(Redis8, ReleasedEntriesStayPendingAndProducersAreSkipped) {
  CommandRig released;
  ASSERT_EQ(LoadCorpusFile("redis_8_8_xnack", &released), "");
  EXPECT_EQ(released("XPENDING jobs g"), R"([1, "1-0", "1-0", [["", "1"]]])");
  EXPECT_EQ(released("XAUTOCLAIM jobs g c 60000 0 JUSTID"), R"(["0-0", ["1-0"], []])");
  CommandRig produced;
  ASSERT_EQ(LoadCorpusFile("redis_8_8_idmp", &produced), "");
  EXPECT_EQ(produced("XLEN jobs"), "1");
}

TEST(Redis8, AnArrayIsRefusedByName) {
  CommandRig rig;
  EXPECT_THAT(LoadCorpusFile("redis_8_8_array", &rig),
              testing::StartsWith("key 'jobs' is a Redis array"));
}

TEST(Redis8, ItsWritesAreReplayedButNotOfferedToClients) {
  CommandRig rig;
  for (int i = 1; i <= 9; ++i) rig("XADD s " + std::to_string(i) + " f v");
  rig("XGROUP CREATE s g 0");
  rig("XREADGROUP GROUP g c COUNT 7 STREAMS s >");
  rig("XACK s g 6");
  PrimaryStream link(&rig.data, &rig, "");
  for (const std::string write :
       {"XDELEX s IDS 1 1 DELREF", "XDELEX s IDS 2 2 9 ACKED", "XACKDEL s g IDS 2 2 8 ACKED",
        "XTRIM s MAXLEN 6 KEEPREF", "XTRIM s MINID 5 DELREF", "XADD s ACKED MAXLEN 0 10 f v",
        "HSETEX h FIELDS 2 a 1 b 2 PXAT 4000000000000",
        "HPEXPIREAT h 4000000000005 FIELDS 1 b GT"}) {
    EXPECT_THAT(rig(write), testing::StartsWith("ERR"));
    std::string out;
    ASSERT_EQ(link.OnCommands(write + "\r\n", &out), absl::OkStatus());
  }
  EXPECT_EQ(rig("XPENDING s g"), R"([3, "3-0", "7-0", [["c", "3"]]])");
  EXPECT_EQ(rig("XDEL s 5 7 8 9 10"), "5");
  EXPECT_EQ(rig("XLEN s"), "0");
  EXPECT_EQ(rig("HPEXPIRETIME h FIELDS 2 a b"), "[4000000000000, 4000000000005]");
}

TEST(Redis8, ACapturedStreamGivesTheDataOfRedis) {
  CommandRig replica;
  CommandRig restarted;
  PrimaryStream link(&replica.data, &replica, "");
  AofReplay replay(&restarted.data, &restarted);
  std::ifstream file("tests/core/commands/redis_8_12_writes.txt");
  std::string read;
  int compared = 0;
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with('?')) read = line.substr(2);
    if (line.starts_with('+')) {
      std::vector<std::string> words;
      SplitQuotedWords(line.substr(2), &words);
      std::string bytes;
      ReplyWriter writer(2, &bytes);
      writer.Array(words.size());
      for (const std::string& word : words) writer.Bulk(word);
      std::string out;
      ASSERT_EQ(link.OnCommands(bytes, &out), absl::OkStatus()) << line;
      ASSERT_EQ(replay.Feed(bytes), absl::OkStatus()) << line;
    }
    if (!line.starts_with('=')) continue;
    EXPECT_EQ(replica(read), line.substr(2)) << read;
    EXPECT_EQ(restarted(read), line.substr(2)) << read;
    ++compared;
  }
  EXPECT_GT(compared, 20);
}

TEST(Redis8, ClientsCannotUseItsAdditions) {
  CommandRig rig;
  for (const RedisWrite& write : RedisWrites()) {
    const std::string name(write.row.name);
    EXPECT_THAT(rig(name + " k"),
                testing::StartsWith(name == "delex" ? "ERR wrong number" : "ERR unknown command"));
  }
  for (const char* write :
       {"SET k v IFDNE 0000000000000000", "BITOP ONE k a b", "ZUNIONSTORE k 1 a AGGREGATE COUNT"}) {
    EXPECT_EQ(rig(write), "ERR syntax error");
  }
}

TEST(Redis8, ReleasedEntriesCanBeClaimedAtOnce) {
  CommandRig rig;
  for (int i = 1; i <= 5; ++i) rig("XADD s " + std::to_string(i) + " f v");
  rig("XGROUP CREATE s g 0");
  rig("XREADGROUP GROUP g c COUNT 4 STREAMS s >");
  std::string out;
  ASSERT_EQ(PrimaryStream(&rig.data, &rig, "")
                .OnCommands("XNACK s g SILENT IDS 2 1 5\r\nXNACK s g FATAL IDS 1 2\r\n"
                            "XNACK s g FATAL RETRYCOUNT 7 IDS 2 5 6 FORCE\r\n",
                            &out),
            absl::OkStatus());
  EXPECT_EQ(rig("XPENDING s g IDLE 1 - + 9"),
            R"([["1-0", "", 1700000000000, 0], ["2-0", "", 1700000000000, 9223372036854775807], )"
            R"(["5-0", "", 1700000000000, 7]])");
  EXPECT_EQ(rig("XAUTOCLAIM s g d 60000 0 JUSTID"), R"(["0-0", ["1-0", "2-0", "5-0"], []])");
}

TEST(Redis8, TheEndOfASlotMigrationIsReplayed) {
  CommandRig rig({.by_slot = true, .databases = 1, .seed = 3});
  auto routing = std::make_shared<Routing>(*rig.data.routing);
  // The slots are 866, 5061 and 12182.
  rig("MSET hello 1 bar 2 foo 3");
  routing->in_cluster = true;
  rig.data.routing = routing;
  EXPECT_THAT(rig("TRIMSLOTS RANGES 1 0 16383"), testing::StartsWith("ERR unknown command"));
  std::string out;
  ASSERT_EQ(PrimaryStream(&rig.data, &rig, "")
                .OnCommands("TRIMSLOTS RANGES 2 0 866 12182 12182\r\n", &out),
            absl::OkStatus());
  EXPECT_EQ(rig("KEYS *"), R"(["bar"])");
  ASSERT_EQ(PrimaryStream(&rig.data, &rig, "").OnCommands("SFLUSH 1 2 5000 5061 ASYNC\r\n", &out),
            absl::OkStatus());
  EXPECT_EQ(rig("DBSIZE"), "0");
}

TEST(Redis8, WritesWithoutACounterpartAreRefusedByName) {
  for (const std::string& write :
       {WireCommand({"ARSET", "jobs", "0", "v"}), WireCommand({"BLESS", "SET", "jobs", "NO-EVICT"}),
        WireCommand({"LMOVEM", "jobs", "b", "LEFT", "MIDDLE"}),
        WireCommand({"BITOP", "NAND", "jobs", "a", "b"})}) {
    for (const std::string& bytes :
         {write, WireCommand({"MULTI"}) + write + WireCommand({"EXEC"})}) {
      CommandRig rig;
      rig.data.options.eviction.order = EvictionPolicy::Order::kRandom;
      std::string out;
      EXPECT_THAT(AofReplay(&rig.data, &rig).Feed(bytes).ToString(), testing::HasSubstr("jobs"));
      EXPECT_THAT(PrimaryStream(&rig.data, &rig, "").OnCommands(bytes, &out).ToString(),
                  testing::HasSubstr("jobs"));
    }
  }
}

}  // namespace
}  // namespace gossamer
