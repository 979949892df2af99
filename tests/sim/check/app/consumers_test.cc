#include "sim/check/app/consumers.h"

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/check/app/connection_recorder.h"
#include "sim/check/app/recovery.h"

namespace gossamer::sim::app {
namespace {

using ::testing::HasSubstr;
using State = ApplicationState;

constexpr int kFaultS = 10;
constexpr int kEndS = 40;

std::string Array(const std::vector<std::string>& texts) {
  std::string bytes = absl::StrCat("*", texts.size(), "\r\n");
  for (const std::string& text : texts)
    absl::StrAppend(&bytes, "$", text.size(), "\r\n", text, "\r\n");
  return bytes;
}

// A producer on node 1 sends a message each second. Node 0, the consumer's, stops for a moment.
class ConsumersTest : public testing::Test {
 protected:
  ConsumersTest() { log_.started = Instant{}; }

  ConnectionRecorder* Connect(uint32_t node) {
    connections_.emplace_back(&context_, "address", now_).OnEstablished(node);
    return &connections_.back();
  }
  void Call(ConnectionRecorder* on, std::string_view command, std::string_view reply) {
    on->OnWritten(std::string(command) + "\r\n", now_);
    on->OnRead(reply, now_);
  }
  void Subscribe(const std::string& command, const std::string& name) {
    Call(consumer_, command + " " + name, Array({command, name, "1"}));
    now_ = now_ + Millis(1);
  }
  template <class Consume>
  void ProduceUntil(int second, std::string_view command, Consume consume) {
    for (; now_ < Instant{} + Seconds(second); now_ = now_ + Seconds(1)) {
      Call(producer_, command, ":1\r\n");
      consume();
    }
  }
  void Publish(int until_s, const std::vector<std::string>& message = {}) {
    ProduceUntil(until_s, "PUBLISH news 1", [&] {
      if (!message.empty()) consumer_->OnRead(Array(message), now_);
    });
  }
  void Break() {
    consumer_->OnEndedByPeer(now_);
    consumer_->OnClosed(now_);
    now_ = now_ + Millis(1);
    consumer_ = Connect(0);
  }
  CopyVerdict Judge() { return JudgeRecovery({&log_, 1}, service_).front(); }

  const std::vector<std::string> message_ = {"message", "news", "1"};
  Instant now_;
  CopyLog log_;
  RecorderContext context_{.log = &log_};
  std::deque<ConnectionRecorder> connections_;
  ConnectionRecorder* producer_ = Connect(1);
  ConnectionRecorder* consumer_ = Connect(0);
  ServiceTimes service_{.end = Instant{} + Seconds(kEndS),
                        .down = {},
                        .disturbances = {Instant{} + Seconds(kFaultS)},
                        .shard_of_slot = std::vector<int32_t>(kSlots, 0),
                        .hit_shards = {},
                        .down_shards = {},
                        .gone_at = {Instant{} + Seconds(kFaultS), Instant{-1}},
                        .grace = Seconds(10),
                        .shard_of_node = {0, 0}};
};

TEST_F(ConsumersTest, ASubscriberThatDoesNotReturnHasStopped) {
  Subscribe("subscribe", "news");
  Publish(kFaultS, message_);
  Break();
  Publish(kEndS);
  EXPECT_THAT(Judge().problem,
              HasSubstr("the channel 'news' has had no message since 9.001 s, and has missed 30"));
  EXPECT_EQ(Judge().state, State::kStuck);
}

TEST_F(ConsumersTest, OneThatReturnsHasMissedSome) {
  Subscribe("psubscribe", "n*");
  const std::vector<std::string> message = {"pmessage", "n*", "news", "1"};
  Publish(kFaultS, message);
  Break();
  Publish(kFaultS + 4);
  Subscribe("psubscribe", "n*");
  Publish(kEndS, message);
  const CopyVerdict verdict = Judge();
  EXPECT_LE(verdict.state, State::kRecovered) << verdict.problem;
  ASSERT_EQ(verdict.consumers.size(), 1U);
  EXPECT_EQ(verdict.consumers[0].missed, 4U);
  EXPECT_FALSE(verdict.consumers[0].stopped);
}

TEST_F(ConsumersTest, OnlyTheApplicationsOwnUnsubscribeIsNoFailure) {
  Subscribe("subscribe", "news");
  service_.gone_at[0] = Instant{-1};
  Publish(kFaultS, message_);
  consumer_->OnRead(Array({"unsubscribe", "news", "0"}), now_);
  Publish(kEndS);
  EXPECT_EQ(Judge().state, State::kStuck);
  log_.sources[0].subscriptions[0].end = Subscription::End::kUnsubscribed;
  EXPECT_LE(Judge().state, State::kRecovered) << Judge().problem;
}

TEST_F(ConsumersTest, AChannelWithoutMessagesIsNotMissed) {
  Subscribe("subscribe", "news");
  Publish(kFaultS, message_);
  Break();
  Subscribe("subscribe", "news");
  ProduceUntil(kEndS, "PUBLISH other 1", [] {});
  EXPECT_LE(Judge().state, State::kRecovered) << Judge().problem;
}

TEST_F(ConsumersTest, AnotherGroupDoesNotHideOneThatHasStopped) {
  const auto read = [this](const std::string& group) {
    Call(consumer_, "XREADGROUP GROUP " + group + " c STREAMS s >", Array({"s", "id", "f", "v"}));
  };
  ProduceUntil(kFaultS, "XADD s * f v", [&] {
    read("mail");
    read("billing");
  });
  Break();
  ProduceUntil(kEndS, "XADD s * f v", [&] { read("mail"); });
  EXPECT_THAT(Judge().problem, HasSubstr("the group 'billing' of the stream 's' has not been "
                                         "consumed since 9.000 s, and has got 30 messages"));
}

TEST_F(ConsumersTest, AConsumerMayDieOfTheErrorOfAnotherConnection) {
  ConnectionRecorder* const intact = Connect(1);
  ProduceUntil(kFaultS, "RPUSH q 1", [&] { Call(intact, "LPOP q", "$1\r\n1\r\n"); });
  Break();
  ProduceUntil(kEndS, "RPUSH q 1", [] {});
  EXPECT_THAT(Judge().problem, HasSubstr("a consumer stops; the queue 'q'"));
}

TEST_F(ConsumersTest, OneThatEndsLaterIsUndecided) {
  ProduceUntil(20, "RPUSH q 1", [this] { Call(producer_, "LPOP q", "$1\r\n1\r\n"); });
  ProduceUntil(kEndS, "RPUSH q 1", [] {});
  EXPECT_THAT(Judge().problem, HasSubstr("a consumer stops, perhaps on purpose"));
}

TEST_F(ConsumersTest, RemovalsConsumeAKeyIfTheyKeepUp) {
  ProduceUntil(kFaultS, "ZADD q 1 a", [this] {
    Call(consumer_, "ZREM q a", ":1\r\n");
    Call(producer_, "SADD index a b c", ":3\r\n");
    Call(consumer_, "SREM index a", ":1\r\n");
  });
  Break();
  ProduceUntil(kEndS, "ZADD q 1 a", [this] { Call(producer_, "SADD index a b c", ":3\r\n"); });
  ASSERT_EQ(Judge().consumers.size(), 1U);
  EXPECT_THAT(Judge().problem, HasSubstr("a consumer stops; the queue 'q'"));
}

TEST_F(ConsumersTest, AReaderThatBeginsAtTheEndAgainSkipsEntries) {
  const auto read = [this](const std::string& id) {
    Call(consumer_, "XREAD STREAMS s " + id, Array({"s", "id", "f", "v"}));
  };
  ProduceUntil(kFaultS, "XADD s * f v", [&] { read("1"); });
  Break();
  ProduceUntil(kFaultS + 4, "XADD s * f v", [] {});
  read("$");
  now_ = now_ + Millis(1);
  ProduceUntil(kEndS, "XADD s * f v", [&] { read("1"); });
  ASSERT_EQ(Judge().consumers.size(), 1U);
  EXPECT_EQ(Judge().consumers[0].missed, 4U);
}

TEST_F(ConsumersTest, TheMessagesOfAScriptCannotBeCounted) {
  const auto receive = [this] { consumer_->OnRead(Array(message_), now_); };
  Subscribe("subscribe", "news");
  ProduceUntil(kFaultS, "EVAL script 1 k", receive);
  Break();
  Subscribe("subscribe", "news");
  ProduceUntil(kEndS, "EVAL script 1 k", receive);
  EXPECT_TRUE(Judge().may_miss_more);
}

TEST_F(ConsumersTest, AConsumerThatEndsBeforeTheFaultIsNoFailure) {
  ProduceUntil(5, "RPUSH q 1", [this] { Call(consumer_, "LPOP q", "$1\r\n1\r\n"); });
  ProduceUntil(kFaultS, "RPUSH q 1", [] {});
  Break();
  ProduceUntil(kEndS, "RPUSH q 1", [] {});
  EXPECT_NE(Judge().state, State::kStuck) << Judge().problem;
  EXPECT_TRUE(Judge().consumers.empty());
}

}  // namespace
}  // namespace gossamer::sim::app
