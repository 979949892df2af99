#include "core/replication/stored_position.h"

#include <gtest/gtest.h>

#include <string>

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

TEST(StoredPositionTest, ReadsWhatItWritesAndNothingElse) {
  const StoredPosition position{42, IdOfDigit('a'), IdOfDigit('b')};
  EXPECT_EQ(ParsePosition(PositionText(position)), position);
  EXPECT_EQ(ParsePosition(PositionText({})), StoredPosition{});
  EXPECT_EQ(ParsePosition("50", position), (StoredPosition{50, position.id, position.former_id}));
  for (const char* text : {"", "50", "50:", "-1::", "1:xyz:", "1:::", "9223372036854775807::"}) {
    EXPECT_EQ(ParsePosition(text), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace gossamer
