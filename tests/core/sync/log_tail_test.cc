#include "core/sync/roles/log_tail.h"

#include <gtest/gtest.h>

#include <string>

#include "core/base/hash.h"

namespace gossamer::sync_replication {
namespace {

class LogTailTest : public ::testing::Test {
 protected:
  LogTailTest() { tail_.SetLogEnd(7, 100); }
  Request Next() const {
    Request request;
    tail_.AddHints(&request);
    return request;
  }

  LogTail tail_;
};

TEST_F(LogTailTest, OverlappingPiecesAreReturnedOnceAndOnlyAtTheEndOfALog) {
  const Request first = Next();
  EXPECT_EQ(tail_.OnAnswer("b", first, {.tail_end = 106, .tail = "abcd"}), "");
  EXPECT_TRUE(tail_.Wants("b"));
  const Request second = Next();
  EXPECT_EQ(tail_.OnAnswer("c", first, {.tail_end = 102, .tail = "ab"}), "ab");
  tail_.SetLogEnd(7, 102);
  EXPECT_EQ(tail_.OnAnswer("b", second, {.tail_end = 106, .tail = "ef"}), "cdef");
  EXPECT_FALSE(tail_.Wants("b") || tail_.Wants("c"));
}

TEST_F(LogTailTest, AnAnswerWithoutBytesOrForAnotherStreamEndsTheWait) {
  const Request request = Next();
  EXPECT_EQ(tail_.OnAnswer("b", request, {}), "");
  EXPECT_EQ(tail_.OnAnswer("c", request, {.tail_end = 200}), "");
  tail_.SetLogEnd(8, 100);
  EXPECT_EQ(tail_.OnAnswer("d", request, {.tail_end = 101, .tail = "a"}), "");
  EXPECT_FALSE(tail_.Wants("b") || tail_.Wants("c") || tail_.Wants("d"));
}

TEST_F(LogTailTest, ALaterStreamReplacesWhatHasArrivedOfTheOwnOne) {
  const std::string id(40, 'a');
  const Request first = Next();
  EXPECT_EQ(tail_.OnAnswer("b", first, {.tail_end = 106, .tail = "xx"}), "");
  EXPECT_EQ(tail_.OnAnswer("c", first, {.later_id = id}), "");
  EXPECT_EQ(tail_.OnAnswer("d", first, {.later_id = id}), "");
  EXPECT_TRUE(tail_.Wants("c") && tail_.Wants("d"));
  const Request second = Next();
  EXPECT_EQ(second.tail_stream, HashText(id));
  EXPECT_EQ(second.tail_from, 100u);
  EXPECT_EQ(tail_.OnAnswer("d", second, {.later_id = std::string(40, 'b')}), "");
  EXPECT_FALSE(tail_.Wants("d")) << "the stream changes only once";
  EXPECT_EQ(tail_.OnAnswer("c", second, {.tail_end = 103, .tail = "abc"}), "abc");
  EXPECT_EQ(tail_.later_id(), id);
}

TEST_F(LogTailTest, ALaterStreamIsIgnoredIfTheLogHasGrownSinceTheRequest) {
  const Request request = Next();
  tail_.SetLogEnd(7, 102);
  EXPECT_EQ(tail_.OnAnswer("b", request, {.later_id = std::string(40, 'a')}), "");
  EXPECT_EQ(Next().tail_stream, 7u);
}

TEST(LogTailTextTest, AnyBytesFitInALine) {
  const Answer answer{.tail_end = 9, .tail = std::string("a \r\n\0\xff", 6)};
  EXPECT_EQ(ParseAnswer(AnswerText(answer)).value().tail, answer.tail);
  EXPECT_FALSE(ParseAnswer(AnswerText({}) + " +tail=*").ok());
  EXPECT_EQ(ParseAnswer(AnswerText({.later_id = "abc"})).value().later_id, "abc");
}

}  // namespace
}  // namespace gossamer::sync_replication
