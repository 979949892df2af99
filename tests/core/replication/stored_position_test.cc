#include "core/replication/stored_position.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

namespace gossamer {
namespace {

std::string IdOfDigit(char digit) { return std::string(40, digit); }

TEST(StoredPositionTest, AForkCountsFromItsFirstWrite) {
  ReplicationLog log(IdOfDigit('a'));
  EXPECT_EQ(PositionOf(log), StoredPosition{});
  log.Activate();
  log.Append("12345");
  log.Fork(IdOfDigit('b'));
  EXPECT_TRUE(IsAhead(PositionOf(log), IdOfDigit('a'), 100));
  log.Append("6");
  EXPECT_FALSE(IsAhead(PositionOf(log), IdOfDigit('a'), 100));
  EXPECT_FALSE(IsAhead(PositionOf(log), IdOfDigit('b'), 6));
  EXPECT_TRUE(IsAhead(PositionOf(log), IdOfDigit('b'), 7));
  EXPECT_TRUE(IsAhead(PositionOf(log), IdOfDigit('c'), 7)) << "a stream that descends from it";
}

TEST(StoredPositionTest, AReplayedIdNamesItsStreamButIsAnotherId) {
  const std::string replayed = IdAfterReplay(IdOfDigit('a'), IdOfDigit('f'));
  EXPECT_NE(replayed, IdOfDigit('a'));
  EXPECT_TRUE(IsOnOlderStream({1, IdOfDigit('b'), replayed}, IdOfDigit('a')));
  EXPECT_TRUE(IsOnOlderStream({1, IdOfDigit('b'), IdOfDigit('a')}, replayed));
  EXPECT_FALSE(IsOnOlderStream({1, IdOfDigit('b')}, replayed));
}

TEST(StoredPositionTest, RecognizesTheStreamsOfLaterRestarts) {
  // The counter wraps around.
  const StoredPosition copy{1, IdOfDigit('f')};
  const std::string first = IdAfterRestart(copy.id, IdOfDigit('1'));
  const std::string second = IdAfterRestart(first, IdOfDigit('2'));
  EXPECT_TRUE(IsOfLaterRestart(copy, first));
  EXPECT_TRUE(IsOfLaterRestart(copy, IdAfterReplay(second, IdOfDigit('3'))));
  EXPECT_FALSE(IsOfLaterRestart(copy, copy.id));
  EXPECT_FALSE(IsOfLaterRestart({1, second}, first));
  EXPECT_FALSE(IsOfLaterRestart(copy, IdInHistoryOf(first, IdOfDigit('4'))));
  EXPECT_FALSE(IsOfLaterRestart({}, first));
  EXPECT_FALSE(IsOfLaterRestart(copy, "?"));
}

TEST(StoredPositionTest, ReadsWhatItWritesAndNothingElse) {
  const StoredPosition position{42, IdOfDigit('a'), IdOfDigit('b')};
  EXPECT_EQ(ParsePosition(PositionText(position)), position);
  EXPECT_EQ(ParsePosition(PositionText({})), StoredPosition{});
  EXPECT_EQ(ParsePosition("50", position), (StoredPosition{50, position.id, position.former_id}));
  for (const char* text : {"", "50", "50:", "-1::", "1:xyz:", "1:::", "9223372036854775807::"}) {
    EXPECT_EQ(ParsePosition(text), std::nullopt) << text;
  }
}

TEST(StoredPositionTest, AFileIsCompleteUntilTheNextWrite) {
  ReplicationLog log(IdOfDigit('a'));
  log.Activate();
  const auto complete = [&log](const StoredPosition& stored) {
    return HasAllWrites(stored, {PositionOf(log), log.last_write_end()});
  };
  const StoredPosition empty = PositionOf(log);
  log.Append(0, std::vector<std::string_view>{"SET", "k", "1"});
  const StoredPosition saved = PositionOf(log);
  log.AppendPlain({"PING"});
  log.AppendPlain({"REPLCONF", "GETACK", "*"});
  EXPECT_TRUE(complete(saved));
  EXPECT_FALSE(complete(empty));
  EXPECT_FALSE(complete({saved.offset, IdOfDigit('b')}));
  log.Append(0, std::vector<std::string_view>{"SET", "k", "2"});
  EXPECT_FALSE(complete(saved));
  log.AppendPlain({"PING"});
  EXPECT_FALSE(complete(saved));
}

}  // namespace
}  // namespace gossamer
