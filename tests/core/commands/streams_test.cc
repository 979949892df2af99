#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>

#include "core/commands/types/stream_reads.h"
#include "core/persistence/rdb_writer.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

// Stream s has 1-0 to 6-0 in blocks of two; ann of group g has read the first four.
void FillStream(CommandRig& rig) {
  rig.data.options.stream_block_entries = 2;
  for (int i = 1; i <= 6; ++i) rig("XADD s " + std::to_string(i) + (i == 4 ? " g 1 h 2" : " f v"));
  rig("XGROUP CREATE s g 0");
  rig("XREADGROUP GROUP g ann COUNT 4 STREAMS s >");
  rig.Logged();
}

std::string StreamState(CommandRig& rig, const std::string& key = "s") {
  const std::string facts = rig("XINFO STREAM " + key);
  return facts.substr(facts.find("last-generated-id")) + rig("XRANGE " + key + " - +") +
         rig("XINFO GROUPS " + key) + rig("XPENDING " + key + " g - + 100");
}

TEST(Streams, IdsRiseWhateverTheClockDoes) {
  CommandRig rig;
  EXPECT_EQ(rig("XADD s * f v"), R"("1700000000000-0")");
  rig.Advance(Seconds(-5));
  EXPECT_EQ(rig("XADD s * f v"), R"("1700000000000-1")");
  EXPECT_EQ(rig.Logged(), "XADD s 1700000000000-0 f v; XADD s 1700000000000-1 f v");
  rig("XSETID s 1700000000000-18446744073709551615 ENTRIESADDED 9223372036854775807");
  EXPECT_TRUE(rig("XADD s 1700000000000-* f v").ends_with("top item"));
  EXPECT_EQ(rig("XADD s * f v"), R"("1700000000001-0")");
  rig("XADD s 18446744073709551615-18446744073709551615 f v");
  EXPECT_TRUE(rig("XADD s * f v").starts_with("ERR The stream has exhausted"));
}

TEST(Streams, CommandsArePropagatedByTheirEffects) {
  CommandRig rig;
  FillStream(rig);
  EXPECT_EQ(rig("XTRIM s MAXLEN ~ 3"), "2");
  EXPECT_EQ(rig.Logged(), "XTRIM s MAXLEN = 4");
  rig.Advance(Millis(9));
  EXPECT_EQ(rig("XCLAIM s g bob 10 3"), "[]");
  EXPECT_EQ(rig.Logged(), "XGROUP CREATECONSUMER s g bob");
  rig.Advance(Millis(1));
  EXPECT_EQ(rig("XAUTOCLAIM s g bob 10 2 COUNT 2 JUSTID"), R"(["4-0", ["3-0"], ["2-0"]])");
  const std::string claim = "XCLAIM s g bob 0 3-0 TIME 1700000000010 RETRYCOUNT ";
  EXPECT_EQ(rig.Logged(), "MULTI; XACK s g 2-0; " + claim + "1 FORCE JUSTID LASTID 4-0; EXEC");
  rig("XREADGROUP GROUP g bob STREAMS s 0");
  EXPECT_EQ(rig.Logged(), claim + "2 FORCE JUSTID LASTID 4-0");
  rig("XREADGROUP GROUP g bob NOACK STREAMS s >");
  EXPECT_EQ(rig("XREADGROUP GROUP g bob STREAMS s >"), "nil");
  EXPECT_EQ(rig.Logged(), "XGROUP SETID s g 6-0 ENTRIESREAD 6");
}

TEST(Streams, TheLagIsUnknownWhileADeletedEntryLiesAhead) {
  CommandRig rig;
  FillStream(rig);
  EXPECT_TRUE(rig("XINFO GROUPS s").ends_with(R"(4, "lag", 2]])"));
  rig("XDEL s 5");
  EXPECT_TRUE(rig("XINFO GROUPS s").ends_with(R"(4, "lag", nil]])"));
  rig("XREADGROUP GROUP g ann STREAMS s >");
  EXPECT_TRUE(rig("XINFO GROUPS s").ends_with(R"(6, "lag", 0]])"));
}

TEST(Streams, SnapshotsAreConsistentWithDeletedPendingEntries) {
  for (const bool as_commands : {false, true}) {
    for (const char* removal : {"PING", "XDEL s 1 3", "XTRIM s MINID 3", "XTRIM s MAXLEN 0"}) {
      CommandRig rig;
      CommandRig other;
      FillStream(rig);
      rig("XGROUP CREATECONSUMER s g idle");
      rig(removal);
      const std::string before = StreamState(rig);
      ASSERT_TRUE(rig.CopyTo(&other, as_commands, "XACK s g 2").ok());
      EXPECT_EQ(StreamState(other), before) << removal;
    }
  }
}

TEST(Streams, ACopyHasGroupsOfItsOwn) {
  CommandRig rig;
  FillStream(rig);
  const std::string before = StreamState(rig);
  rig("COPY s t");
  EXPECT_EQ(rig("XGROUP DELCONSUMER s g ann"), "4");
  EXPECT_EQ(StreamState(rig, "t"), before);
}

TEST(Streams, ADamagedPayloadIsRefusedOrMakesASoundStream) {
  CommandRig rig;
  FillStream(rig);
  std::string payload;
  AppendDumpPayload(*rig.data.keys.Find({0}, rig.data.keys.KeyOf("s")), &payload);
  payload.resize(payload.size() - 10);
  size_t refused = 0;
  for (size_t bit = 8; bit < 8 * payload.size(); ++bit) {
    std::string damaged = payload;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << bit % 8));
    AppendPayloadFooter(0, &damaged);
    if (rig.Run({"RESTORE", "t", "0", damaged, "REPLACE"}) != "OK") {
      ++refused;
      continue;
    }
    rig("XINFO STREAM t FULL");
    rig("XREADGROUP GROUP g ann STREAMS t t 0 >");
    rig("XAUTOCLAIM t g bob 0 0");
    EXPECT_EQ(rig("XTRIM t MINID 18446744073709551615"), "6") << bit;
  }
  EXPECT_GT(refused, 4 * payload.size());
}

TEST(Streams, MemoryIsSmallCountedAndGivenBack) {
  CommandRig rig;
  rig("XGROUP CREATE s g 0 MKSTREAM");
  for (int i = 0; i < 2000; ++i) rig("XADD s * sensor 1234 temperature 19.8");
  const uint64_t entries = rig.data.keys.memory_bytes();
  EXPECT_GT(entries, 2000u * 8);
  EXPECT_LT(entries, 2000u * 14);
  rig("XREADGROUP GROUP g ann STREAMS s >");
  EXPECT_GT(rig.data.keys.memory_bytes(), entries + 2000 * sizeof(StreamId));
  rig("XGROUP DELCONSUMER s g ann");
  EXPECT_EQ(rig.data.keys.memory_bytes(), entries);
  rig("DEL s");
  EXPECT_TRUE(rig.data.keys.FreeSome(1000));
  EXPECT_FALSE(rig.data.keys.FreeSome(1000));
  EXPECT_EQ(rig.data.keys.memory_bytes(), 0u);
}

TEST(Streams, OnlyChangesEndAWatch) {
  CommandRig rig;
  FillStream(rig);
  const auto after = [&rig](const char* line) {
    for (const char* command : {"WATCH s", line, "MULTI"}) rig(command);
    return rig("EXEC");
  };
  EXPECT_EQ(after("XREADGROUP GROUP g ann STREAMS s >"), "nil");
  EXPECT_EQ(after("XREADGROUP GROUP g ann STREAMS s >"), "[]");
  EXPECT_EQ(after("XDEL s 9"), "[]");
  EXPECT_EQ(after("XDEL s 1"), "nil");
}

TEST(Streams, NoMoreConsumersWakeThanThereAreEntries) {
  CommandRig rig;
  rig("XGROUP CREATE s g $ MKSTREAM");
  EXPECT_EQ(rig("XREADGROUP GROUP g ann BLOCK 0 STREAMS s >"), "");
  const Session waiting = std::exchange(rig.session, {});
  EXPECT_FALSE(HasStreamNews(rig.data, waiting));
  rig("XADD s 1 f v");
  EXPECT_TRUE(HasStreamNews(rig.data, waiting));
  rig("XREADGROUP GROUP g bob STREAMS s >");
  EXPECT_FALSE(HasStreamNews(rig.data, waiting));
}

TEST(Streams, AFailedBlockingReadLeavesNoStateBehind) {
  CommandRig rig;
  FillStream(rig);
  EXPECT_EQ(rig("XREAD BLOCK 0 STREAMS t $"), "");
  rig.session.wait = Session::Wait::kNothing;
  rig.session.resumed = rig.data.loading = true;
  EXPECT_TRUE(rig("XREAD BLOCK 0 STREAMS t $").starts_with("LOADING"));
  rig.data.loading = false;
  EXPECT_EQ(rig("XREAD STREAMS s s $ $"), "nil");
}

}  // namespace
}  // namespace gossamer
