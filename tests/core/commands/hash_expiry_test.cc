#include <gtest/gtest.h>

#include <iterator>
#include <string>

#include "core/commands/dispatch/eviction.h"
#include "core/commands/transfer/aof_replay.h"
#include "core/commands/util/data_digest.h"
#include "core/persistence/rdb_writer.h"
#include "core/persistence/snapshot.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

// Abseil's versions have no common function for this that is not deprecated.
std::string FromHex(const std::string& hex) {
  std::string bytes;
  for (size_t i = 0; i < hex.size(); i += 2) {
    bytes += static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16));
  }
  return bytes;
}

TEST(HashExpiry, RepliesForEachFieldAndLogsThoseThatChanged) {
  CommandRig rig;
  rig("HSET h a 1 b 2 c 3");
  rig.Logged();
  EXPECT_EQ(rig("HEXPIRE h 10 FIELDS 2 a x"), "[1, -2]");
  EXPECT_EQ(rig("HPEXPIRE h 20500 GT FIELDS 2 a b"), "[1, 0]");
  EXPECT_EQ(rig("HTTL h FIELDS 3 a b x"), "[21, -1, -2]");
  EXPECT_EQ(rig("HPERSIST h FIELDS 2 a b"), "[1, -1]");
  EXPECT_EQ(rig("HEXPIREAT h 0 FIELDS 2 c c"), "[2, -2]");
  EXPECT_EQ(rig.Logged(),
            "HPEXPIREAT h 1700000010000 FIELDS 1 a; HPEXPIREAT h 1700000020500 FIELDS 1 a; "
            "HPERSIST h FIELDS 1 a; HDEL h c");
  EXPECT_EQ(rig("HSETEX h FNX FIELDS 2 x 1 a 1"), "0");
  EXPECT_EQ(rig("HEXPIRE h -1 FIELDS 1 a"), "ERR invalid expire time in 'hexpire' command");
  EXPECT_TRUE(rig("HSETEX h FIELDS 1 a 1 b").starts_with("ERR numfields"));
  EXPECT_EQ(rig("HGETEX h PX 0 FIELDS 2 a b"), R"(["1", "2"])");
  EXPECT_EQ(rig("EXISTS h"), "0");
}

TEST(HashExpiry, NoCommandShowsAnExpiredField) {
  CommandRig rig;
  rig("HSETEX h PX 10 FIELDS 4 a 1 b 2 c 3 d 4");
  rig.Advance(Millis(9));
  EXPECT_EQ(rig("HINCRBY h a 1"), "2");
  rig.Advance(Millis(1));
  EXPECT_EQ(rig("HRANDFIELD h"), "nil");
  EXPECT_EQ(rig("HSET h d 5"), "1");
  EXPECT_EQ(rig("HGET h a"), "nil");
  EXPECT_EQ(rig("HGETALL h"), R"(["d", "5"])");
  EXPECT_EQ(rig("HSCAN h 0"), R"(["0", ["d", "5"]])");
  EXPECT_EQ(rig("HRANDFIELD h 3"), R"(["d"])");
  EXPECT_EQ(rig("HRANDFIELD h -2"), R"(["d", "d"])");
  rig("RPUSH l h");
  EXPECT_EQ(rig("SORT l ALPHA GET *->a GET *->d"), R"([nil, "5"])");
}

TEST(HashExpiry, ActiveExpiryFollowsTheKeyAndWorksInSteps) {
  CommandRig rig;
  ExpiryWalk walk;
  for (const char* line : {"HSETEX h PX 20 FIELDS 2 a 1 b 2", "HSETEX h PX 10 FIELDS 1 c 3",
                           "RENAME h i", "MOVE i 1", "SWAPDB 0 1"}) {
    rig(line);
  }
  rig.Logged();
  EXPECT_EQ(ExpireSome(&rig.data, &walk, 2), 0u);
  rig.Advance(Millis(20));
  EXPECT_EQ(ExpireSome(&rig.data, &walk, 2), 2u);
  EXPECT_EQ(ExpireSome(&rig.data, &walk, 2), 1u);
  EXPECT_EQ(rig.Logged(), "HDEL i c a; HDEL i b");
  EXPECT_EQ(rig.data.keys.memory_bytes(), 0u);
}

TEST(HashExpiry, SnapshotsKeepTheTimes) {
  for (const bool as_commands : {false, true}) {
    CommandRig rig;
    CommandRig other;
    rig("HSET h a 1");
    EXPECT_TRUE(Snapshot(&rig.data.keys, {}).Take().starts_with("REDIS0010"));
    rig("HSETEX h PX 10 FIELDS 1 b 2");
    EXPECT_TRUE(Snapshot(&rig.data.keys, {}).Take().starts_with("VALKEY080"));
    ASSERT_TRUE(rig.CopyTo(&other, as_commands, "HPERSIST h FIELDS 1 b").ok());
    EXPECT_EQ(other("HPTTL h FIELDS 2 a b"), "[-1, 10]");
    EXPECT_EQ(other.data.keys.field_schedule({0}).size(), 1u);
  }
}

TEST(HashExpiry, ThePayloadIsThatOfValkey) {
  // Captured from Valkey 9.1.2: HSETEX h PXAT 9999999999999 FIELDS 1 f v, DUMP h.
  const std::string captured = FromHex("160101660176ff9f724e180900005000c3fab5ccc106ab8b");
  CommandRig rig;
  ASSERT_EQ(rig.Run({"RESTORE", "h", "0", captured}), "OK");
  EXPECT_EQ(rig("HPEXPIRETIME h FIELDS 1 f"), "[9999999999999]");
  std::string payload;
  AppendDumpPayload(*rig.data.keys.Find({0}, rig.data.keys.KeyOf("h")), &payload);
  EXPECT_EQ(payload, captured);
}

TEST(HashExpiry, APayloadWithoutFieldsOrWithTwoValuesIsRefused) {
  CommandRig rig;
  rig("HSET h f v");
  // Valkey 9.1.2 dumps the first for the copy of a hash whose fields are all over.
  for (const char* hex : {"0400", "1600", "04010161016204000101630164"}) {
    std::string payload = FromHex(hex);
    AppendPayloadFooter(0, &payload);
    EXPECT_EQ(rig.Run({"RESTORE", "h", "0", payload, "REPLACE"}), "ERR Bad data format") << hex;
  }
  EXPECT_EQ(rig("HEXISTS h f"), "1");
}

TEST(HashExpiry, TheLogMakesTheSameDataAtAnyTime) {
  // A ? stands for a field.
  constexpr const char* kLines[] = {"HSET h ? 1",
                                    "HSETNX h ? 2",
                                    "HINCRBY h ? 1",
                                    "HINCRBYFLOAT h ? 1",
                                    "HDEL h ? ?",
                                    "HGETDEL h FIELDS 1 ?",
                                    "HPEXPIRE h 2 FIELDS 2 ? ?",
                                    "HPEXPIRE h 5 GT FIELDS 2 ? ?",
                                    "HPERSIST h FIELDS 2 ? ?",
                                    "HGETEX h PX 1 FIELDS 2 ? ?",
                                    "HSETEX h PX 0 FIELDS 1 ? 3",
                                    "HSETEX h FNX PX 1 FIELDS 1 ? 4",
                                    "HSETEX h KEEPTTL FIELDS 2 ? 5 ? 6",
                                    "PEXPIRE h 20",
                                    "COPY h i REPLACE"};
  CommandRig rig;
  CommandRig late;
  late.Advance(Seconds(100));
  late.session.from_primary = true;
  AofReplay replay(&late.data, &late);
  Rng rng(1, "test");
  ExpiryWalk walk;
  int64_t read = 0;
  for (int step = 0; step < 3000; ++step) {
    std::string line = kLines[rng.Below(std::size(kLines))];
    for (char& letter : line) letter = letter == '?' ? "ab"[rng.Below(2)] : letter;
    rig(line);
    rig.Advance(Millis(1));
    if (step % 10 == 0) ExpireSome(&rig.data, &walk, 2);
    for (; read < rig.data.log.end(); read += std::ssize(rig.data.log.From(read))) {
      ASSERT_TRUE(replay.Feed(rig.data.log.From(read)).ok());
    }
    ASSERT_EQ(DigestOfAll(late.data.keys), DigestOfAll(rig.data.keys)) << step << " " << line;
    // A primary's session sees what is over.
    rig.session.from_primary = true;
    ASSERT_EQ(late("HPEXPIRETIME h FIELDS 2 a b"), rig("HPEXPIRETIME h FIELDS 2 a b")) << line;
    rig.session.from_primary = false;
  }
}

TEST(HashExpiry, ASnapshotKeepsHashesThatAreFlushedMeanwhile) {
  for (const bool as_commands : {false, true}) {
    CommandRig rig;
    CommandRig copy;
    rig("HSETEX h EX 100 FIELDS 1 f v");
    ASSERT_TRUE(rig.CopyTo(&copy, as_commands, "FLUSHDB").ok());
    EXPECT_EQ(copy("HTTL h FIELDS 1 f"), "[100]");
    EXPECT_TRUE(rig.data.keys.field_schedule({0}).empty());
    EXPECT_EQ(rig.data.keys.memory_bytes(), 0U);
  }
}

}  // namespace
}  // namespace gossamer
