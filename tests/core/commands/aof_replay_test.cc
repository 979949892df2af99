#include "core/commands/transfer/aof_replay.h"

#include <string>

#include "gtest/gtest.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

std::string Encoded(const std::vector<std::string>& words) {
  std::string out = "*" + std::to_string(words.size()) + "\r\n";
  for (const std::string& word : words) {
    out += "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n";
  }
  return out;
}

TEST(AofReplay, RunsCommandsInWhateverPiecesTheyCome) {
  const std::string file = Encoded({"SELECT", "3"}) + "#TS:1700000000\r\n" +
                           Encoded({"SET", "a", std::string(1000, 'x')}) +
                           Encoded({"RPUSH", "l", "1", "2"}) + Encoded({"PING"});
  for (const size_t piece : {size_t{1}, size_t{7}, file.size()}) {
    CommandRig rig;
    AofReplay replay(&rig.data, &rig);
    for (size_t at = 0; at < file.size(); at += piece) {
      ASSERT_TRUE(replay.Feed(std::string_view(file).substr(at, piece)).ok());
    }
    EXPECT_EQ(replay.whole_bytes(), file.size());
    EXPECT_EQ(rig("SELECT 3"), "OK");
    EXPECT_EQ(rig("STRLEN a"), "1000");
    EXPECT_EQ(rig("LRANGE l 0 -1"), R"(["1", "2"])");
    // They are told to nobody.
    EXPECT_EQ(rig.Logged(), "");
  }
}

TEST(AofReplay, ReportsTheLengthOfTheValidPrefix) {
  const std::string good = Encoded({"SET", "a", "1"});
  const std::string open = Encoded({"MULTI"}) + Encoded({"INCR", "a"});
  CommandRig rig;
  AofReplay replay(&rig.data, &rig);
  ASSERT_TRUE(replay.Feed(good + open + "*3\r\n$3\r\nSE").ok());
  EXPECT_EQ(replay.whole_bytes(), good.size());
  EXPECT_EQ(rig("GET a"), "\"1\"");
  ASSERT_TRUE(replay.Feed("T\r\n$1\r\nb\r\n$1\r\n2\r\n" + Encoded({"EXEC"})).ok());
  EXPECT_EQ(rig("MGET a b"), R"(["2", "2"])");
}

TEST(AofReplay, ChecksumsShowEveryFlippedBitOfAValueAndContinueAfterATornWrite) {
  const std::string set = Encoded({"SET", "a", "balance=1000"});
  const LogTerm term{std::string(40, 'a'), 7, std::string(40, 'b')};
  const std::string batch = "#SHARD:" + LogTermText(term) + "\r\n" + set;
  AofChecksum written{.on = true};
  written.Add(batch);
  const std::string file = batch + written.SumText() + "\r\n";
  written.Add(written.SumText() + "\r\n");
  for (size_t bit = 0; bit < size_t{8} * 12; ++bit) {
    std::string flipped = file;
    char& byte = flipped[file.find("balance") + bit / 8];
    byte = static_cast<char>(byte ^ (1 << (bit % 8)));
    CommandRig rig;
    AofReplay replay(&rig.data, &rig);
    ASSERT_TRUE(replay.Feed(flipped).ok());
    EXPECT_EQ(replay.wrong_checksum_at(), file.find("#SUM")) << bit;
  }
  CommandRig rig;
  AofReplay replay(&rig.data, &rig);
  ASSERT_TRUE(replay.Feed(file + Encoded({"MULTI"}) + set.substr(0, 9)).ok());
  EXPECT_EQ(replay.wrong_checksum_at(), std::nullopt);
  EXPECT_EQ(replay.log_term(), term);
  EXPECT_EQ(replay.checksum().crc, written.crc);
  AofReplay of_other_term(&rig.data, &rig);
  ASSERT_TRUE(of_other_term.Feed(std::string(file).replace(file.find(":7:"), 3, ":9:")).ok());
  EXPECT_EQ(of_other_term.wrong_checksum_at(), file.find("#SUM"));
}

TEST(AofReplay, KeepsTheEndOfTheStreamSinceItsLastGap) {
  const std::string set = Encoded({"SET", "a", "1"});
  CommandRig rig;
  AofReplay replay(&rig.data, &rig);
  ASSERT_TRUE(replay.Feed("#REPL:0::\r\n" + set + "#TS:1\r\n#REPL:27\r\n" + set).ok());
  EXPECT_EQ(replay.stream_tail(), set + set);
  ASSERT_TRUE(replay.Feed("#REPL:100\r\n" + set + Encoded({"MULTI"}) + set).ok());
  EXPECT_EQ(replay.stream_tail(), set);
}

TEST(AofReplay, RestoresTheGetAckThatTheFileLeavesOut) {
  const std::string set = Encoded({"SET", "a", "1"});
  CommandRig rig;
  AofReplay replay(&rig.data, &rig);
  ASSERT_TRUE(replay.Feed("#REPL:0::\r\n" + set + "#GETACK\r\n#REPL:64\r\n").ok());
  EXPECT_EQ(replay.stream_tail(), set + Encoded({"REPLCONF", "GETACK", "*"}));
}

TEST(AofReplay, KeepsALongTailOnlyWhileItIsUncommitted) {
  const std::string big = Encoded({"SET", "a", std::string(kAofTailBytes, 'v')});
  const std::string set = Encoded({"SET", "a", "1"});
  CommandRig rig;
  AofReplay replay(&rig.data, &rig);
  const std::string annotation = "#UNCOMMITTED:" + std::to_string(set.size() + big.size()) + "\r\n";
  ASSERT_TRUE(replay.Feed("#REPL:0::\r\n" + set + annotation + big).ok());
  EXPECT_TRUE(replay.stream_tail() == set + big);
  ASSERT_TRUE(replay.Feed(set + big + set).ok());
  EXPECT_EQ(replay.stream_tail().size(), set.size());
}

TEST(AofReplay, ASelectAtTheEndIsNotCounted) {
  const std::string set = Encoded({"SET", "a", "1"});
  CommandRig rig;
  AofReplay replay(&rig.data, &rig);
  ASSERT_TRUE(replay.Feed("#REPL:0::\r\n" + set + Encoded({"SELECT", "3"})).ok());
  EXPECT_EQ(replay.stream_position(), StoredPosition{27});
  EXPECT_EQ(replay.stream_tail(), set);
  EXPECT_EQ(replay.database(), DatabaseId{3});
}

TEST(AofReplay, CountsTheReplicationOffsetFromTheLastAnnotation) {
  const std::string set = Encoded({"SET", "a", "1"});
  const std::string id(40, 'a');
  CommandRig rig;
  AofReplay replay(&rig.data, &rig);
  ASSERT_TRUE(replay.Feed(set).ok());
  EXPECT_EQ(replay.stream_position(), std::nullopt);
  ASSERT_TRUE(replay.Feed("#REPL:100:" + id + ":\r\n" + set + "#TS:1\r\n" + set).ok());
  EXPECT_EQ(replay.stream_position(), (StoredPosition{100 + 2 * std::ssize(set), id}));
  ASSERT_TRUE(replay.Feed("#REPL:500\r\n" + Encoded({"MULTI"}) + set).ok());
  EXPECT_EQ(replay.stream_position(), (StoredPosition{500, id}));
}

TEST(AofReplay, KeepsExpiredKeysForLaterCommands) {
  CommandRig rig;
  AofReplay replay(&rig.data, &rig);
  ASSERT_TRUE(
      replay.Feed(Encoded({"SET", "a", "1", "PXAT", "5000"}) + Encoded({"PERSIST", "a"})).ok());
  EXPECT_EQ(rig("GET a"), "\"1\"");
}

TEST(AofReplay, NamesWhatCannotBeRead) {
  const std::string good = Encoded({"SET", "a", "1"});
  CommandRig rig;
  AofReplay first(&rig.data, &rig);
  EXPECT_EQ(first.Feed(good + "*1\r\nbad").message(), "byte 27: no command: expected '$', got 'b'");
  AofReplay second(&rig.data, &rig);
  EXPECT_EQ(second.Feed(good + Encoded({"NONSENSE"})).message(),
            "byte 27: unknown command 'NONSENSE'");
}

TEST(AofReplay, TransactionsHaveNoLimit) {
  std::string file = Encoded({"MULTI"});
  for (int i = 0; i < 70'000; ++i) file += Encoded({"INCR", "a"});
  CommandRig rig;
  AofReplay replay(&rig.data, &rig);
  ASSERT_TRUE(replay.Feed(file + Encoded({"EXEC"})).ok());
  EXPECT_EQ(rig("GET a"), "\"70000\"");
}

TEST(AofReplay, CountsWritesThatFailAndRefusesAMissingDatabase) {
  CommandRig rig;
  rig.data.options.max_bulk_bytes = 10;
  AofReplay replay(&rig.data, &rig);
  ASSERT_TRUE(replay.Feed(Encoded({"SETRANGE", "a", "100", "x"}) + Encoded({"INCR", "a"})).ok());
  EXPECT_EQ(rig("STRLEN a"), "101");
  EXPECT_EQ(replay.failures(), 1U);
  EXPECT_TRUE(replay.first_failure().starts_with("incr: ERR"));
  EXPECT_NE(replay.Feed(Encoded({"SELECT", "16"})).message().find("selects a database"),
            std::string::npos);
}

TEST(AofReplay, AScriptMayCatchASyntaxError) {
  CommandRig rig;
  AofReplay replay(&rig.data, &rig);
  EXPECT_TRUE(replay.Feed(Encoded({"EVAL", "redis.pcall('SET', 'a', 1, 'wrong')", "0"})).ok());
}

}  // namespace
}  // namespace gossamer
