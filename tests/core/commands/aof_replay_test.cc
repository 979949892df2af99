#include "core/commands/transfer/aof_replay.h"

#include <algorithm>
#include <optional>
#include <string>

#include "core/base/crc64.h"
#include "core/persistence/aof_checksum.h"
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

std::string Batches(const std::vector<std::string>& batches) {
  std::string file;
  uint64_t crc = 0;
  for (const std::string& batch : batches) {
    crc = Crc64(crc, batch);
    file += BatchHeader(batch.size(), crc) + batch;
  }
  return file;
}

// A file of two batches, which set the key to 1 and then to 3.
class AofBatchTest : public testing::Test {
 protected:
  absl::Status Load(std::string_view file, size_t piece = SIZE_MAX) {
    rig_("DEL a");
    replay_.emplace(&rig_.data, &rig_);
    absl::Status fed;
    for (; !file.empty() && fed.ok(); file.remove_prefix(std::min(piece, file.size())))
      fed = replay_->Feed(file.substr(0, piece));
    return fed;
  }
  // The data and whole_bytes are those of the batches that end before that byte.
  void ExpectDataBefore(size_t byte) {
    const size_t first_bytes = Batches({first_}).size();
    EXPECT_EQ(rig_("GET a"), byte < first_bytes ? "nil" : "\"1\"") << byte;
    EXPECT_EQ(replay_->whole_bytes(), byte < first_bytes ? 0 : first_bytes) << byte;
  }

  const std::string first_ = Encoded({"SET", "a", "1"});
  const std::string second_ = Encoded({"INCR", "a"}) + "#TS:1\r\n" + Encoded({"INCR", "a"});
  const std::string file_ = Batches({first_, second_});
  CommandRig rig_;
  std::optional<AofReplay> replay_;
};

TEST_F(AofBatchTest, LoadsInAnyPieces) {
  for (size_t piece = 1; piece <= file_.size(); ++piece) {
    ASSERT_TRUE(Load(file_, piece).ok());
    EXPECT_EQ(rig_("GET a"), "\"3\"");
    EXPECT_EQ(replay_->whole_bytes(), file_.size());
    EXPECT_FALSE(replay_->has_unchecked_writes());
  }
}

TEST_F(AofBatchTest, EveryFlippedBitIsDamageAndRunsNoCommandOfItsBatch) {
  for (size_t bit = 0; bit < 8 * file_.size(); ++bit) {
    std::string file = file_;
    file[bit / 8] = static_cast<char>(file[bit / 8] ^ (1 << (bit % 8)));
    EXPECT_TRUE(absl::IsDataLoss(Load(file, bit % 2 == 0 ? SIZE_MAX : 5))) << bit;
    ExpectDataBefore(bit / 8);
  }
}

TEST_F(AofBatchTest, EveryCutIsATornWriteAlsoIfZerosFollow) {
  for (size_t bytes = 0; bytes < file_.size(); ++bytes) {
    for (const size_t zeros : {0U, 3U, 100'000U}) {
      EXPECT_TRUE(Load(file_.substr(0, bytes) + std::string(zeros, '\0'), 4096).ok()) << bytes;
      ExpectDataBefore(bytes);
    }
  }
}

TEST_F(AofBatchTest, ZerosBeforeOtherBytesAndAMissingBatchAreDamage) {
  const size_t first_bytes = Batches({first_}).size();
  EXPECT_TRUE(
      absl::IsDataLoss(Load(std::string(file_).replace(0, first_bytes, first_bytes, '\0'))));
  EXPECT_TRUE(absl::IsDataLoss(Load(file_.substr(first_bytes))));
  ExpectDataBefore(0);
}

TEST_F(AofBatchTest, CommandsOfAnotherProgramRunButAreKnownAsUnchecked) {
  ASSERT_TRUE(Load(file_ + "#TS:2\r\n" + Encoded({"INCR", "a"}), 1).ok());
  EXPECT_EQ(rig_("GET a"), "\"4\"");
  EXPECT_TRUE(replay_->has_unchecked_writes());
}

TEST_F(AofBatchTest, AnIntactBatchWithAnUnknownCommandIsNoDamage) {
  EXPECT_TRUE(absl::IsInvalidArgument(Load(Batches({Encoded({"NONSENSE"})}))));
}

TEST_F(AofBatchTest, TheChecksumsOfRelease060AreVerified) {
  const LogTerm term{std::string(40, 'a'), 7, std::string(40, 'b')};
  const std::string batch = "#SHARD:" + LogTermText(term) + "\r\n" + first_;
  const std::string file = batch + SumText(Crc64(0, batch)) + "\r\n";
  ASSERT_TRUE(Load(file + Encoded({"MULTI"})).ok());
  EXPECT_EQ(replay_->log_term(), term);
  EXPECT_FALSE(replay_->has_unchecked_writes());
  EXPECT_TRUE(absl::IsDataLoss(Load(std::string(file).replace(batch.size() - 3, 1, "9"))));
  EXPECT_EQ(replay_->doubtful_from(), 0U);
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

TEST(AofReplay, VerifiesAndExtendsTheChecksumOfTheHistory) {
  const auto comment = [](const HistoryChecksum& one) {
    return "#HISTORY:" + HistoryText(one) + "\r\n";
  };
  const HistoryChecksum start{0, 7, 123};
  HistoryChecksum end = start;
  end.Append(Encoded({"SET", "a", "1"}));
  for (const std::string value : {"1", "2", ""}) {
    CommandRig rig;
    AofReplay replay(&rig.data, &rig, start);
    ASSERT_TRUE(replay
                    .Feed(comment(start) + "#HISTORY:\r\n" + Encoded({"SELECT", "0"}) +
                          comment(start) + "#REPL:7::\r\n" + Encoded({"SET", "a", value}))
                    .ok());
    EXPECT_EQ(replay.whole_history() == end, value == "1");
    EXPECT_FALSE(replay.contradicts_history());
    ASSERT_TRUE(replay.Feed(comment(end)).ok());
    EXPECT_EQ(replay.contradicts_history(), value != "1");
  }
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

TEST(AofReplay, ASelectAtTheEndOfABatchIsTheStreams) {
  CommandRig rig;
  AofReplay replay(&rig.data, &rig);
  const std::string select = Encoded({"SELECT", "0"});
  ASSERT_TRUE(replay.Feed(Batches({"#REPL:7::\r\n" + select})).ok());
  EXPECT_EQ(replay.stream_position(), StoredPosition{7 + std::ssize(select)});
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
