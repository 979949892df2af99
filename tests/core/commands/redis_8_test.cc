// The files and the propagated commands here are those of Redis 8.8.
#include <string>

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
       {"XDELEX s DELREF IDS 1 1", "XDELEX s IDS 2 2 9 ACKED", "XACKDEL s g ACKED IDS 2 2 8",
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
}

TEST(Redis8, WritesWithoutACounterpartAreRefusedByName) {
  for (const std::string& write : {WireCommand({"XADD", "jobs", "IDMP", "p", "q", "1-0", "f", "v"}),
                                   WireCommand({"XNACK", "jobs", "g", "FAIL", "IDS", "1", "1"}),
                                   WireCommand({"BITOP", "DIFF", "jobs", "a", "b"})}) {
    for (const std::string& bytes :
         {write, WireCommand({"MULTI"}) + write + WireCommand({"EXEC"})}) {
      CommandRig rig;
      std::string out;
      EXPECT_THAT(AofReplay(&rig.data, &rig).Feed(bytes).ToString(), testing::HasSubstr("jobs"));
      EXPECT_THAT(PrimaryStream(&rig.data, &rig, "").OnCommands(bytes, &out).ToString(),
                  testing::HasSubstr("jobs"));
    }
  }
}

}  // namespace
}  // namespace gossamer
