#include "sim/check/app/connection_recorder.h"

#include <string>
#include <string_view>
#include <vector>

#include "core/slots/key_slot.h"
#include "gtest/gtest.h"

namespace gossamer::sim::app {
namespace {

using Result = SentCommand::Result;

// Each test runs with whole writes, and byte by byte.
class ConnectionRecorderTest : public testing::TestWithParam<size_t> {
 protected:
  void Write(std::string_view bytes) {
    for (size_t at = 0; at < bytes.size(); at += GetParam())
      recorder_.OnWritten(bytes.substr(at, GetParam()), Instant{1});
  }
  void Read(std::string_view bytes) {
    for (size_t at = 0; at < bytes.size(); at += GetParam())
      recorder_.OnRead(bytes.substr(at, GetParam()), Instant{2});
  }
  std::vector<Result> Results() const {
    std::vector<Result> results;
    for (const SentCommand& command : log_.commands) results.push_back(command.result);
    return results;
  }

  CopyLog log_;
  RecorderContext context_{.log = &log_};
  ConnectionRecorder recorder_{&context_, "10.0.0.1:6379", Instant{}};
};

INSTANTIATE_TEST_SUITE_P(Pieces, ConnectionRecorderTest, testing::Values(1, 1 << 30));

TEST_P(ConnectionRecorderTest, PairsAPipelineAndFindsItsKeys) {
  Write("PING\r\n*2\r\n$3\r\nget\r\n$1\r\na\r\nEVAL s 1 b\r\nXREAD STREAMS c 0\r\nJSON.GET d\r\n");
  Read("+PONG\r\n$4\r\n-a\r\n\r\n-MOVED 1 x\r\n-LOADING wait\r\n");
  EXPECT_EQ(Results(),
            (std::vector{Result::kOk, Result::kRedirected, Result::kError, Result::kUnanswered}));
  for (size_t i = 0; i < 4; ++i)
    EXPECT_EQ(log_.commands[i].slot, KeySlot(std::string(1, static_cast<char>('a' + i))));
  EXPECT_EQ(log_.errors[log_.commands[2].error].last_text, "LOADING wait");
}

TEST_P(ConnectionRecorderTest, SkipsEveryTypeOfResp3) {
  Write("HELLO 3\r\nHGETALL a\r\nGET a\r\nGET a\r\nGET a\r\n");
  Read("%2\r\n+a\r\n~2\r\n#t\r\n,1.5\r\n=5\r\ntxt:b\r\n(12\r\n");
  Read(">2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\na\r\n%0\r\n");
  Read("|1\r\n+ttl\r\n*1\r\n-inner\r\n_\r\n*2\r\n-ERR nested\r\n$-1\r\n!7\r\nOOM now\r\n");
  EXPECT_EQ(Results(), (std::vector{Result::kOk, Result::kOk, Result::kOk, Result::kError}));
  ASSERT_EQ(log_.errors.size(), 1U);
  EXPECT_EQ(log_.errors[0].code, "OOM");
}

TEST_P(ConnectionRecorderTest, ALargeReplyIsOne) {
  Write("GET a\r\nGET a\r\n");
  Read("$5000000\r\n" + std::string(5'000'000, '-') + "\r\n");
  EXPECT_EQ(Results(), (std::vector{Result::kOk, Result::kUnanswered}));
}

TEST_P(ConnectionRecorderTest, ATransactionIsItsExec) {
  Write("MULTI\r\nBLPOP a 0\r\nPING\r\nEXEC\r\nMULTI\r\nSET b 1\r\nDISCARD\r\n");
  Read("+OK\r\n+QUEUED\r\n+QUEUED\r\n");
  ASSERT_EQ(Results(), std::vector{Result::kUnanswered});
  EXPECT_EQ(log_.commands[0].slot, KeySlot("a"));
  EXPECT_FALSE(log_.commands[0].blocks);
  Read("*2\r\n*-1\r\n+PONG\r\n");
  EXPECT_EQ(Results(), std::vector{Result::kOk});
}

TEST_P(ConnectionRecorderTest, MessagesOfASubscriptionAnswerNothing) {
  Write("SUBSCRIBE x y\r\nUNSUBSCRIBE\r\nGET a\r\n");
  for (const std::string kind : {"subscribe", "subscribe", "message", "unsubscribe", "unsubscribe"})
    Read("*3\r\n$" + std::to_string(kind.size()) + "\r\n" + kind + "\r\n$1\r\nx\r\n:1\r\n");
  ASSERT_EQ(Results(), (std::vector{Result::kUnanswered, Result::kOk}));
  EXPECT_EQ(log_.commands[1].name, "message");
  Read("$-1\r\n");
  EXPECT_EQ(log_.commands[0].result, Result::kOk);
}

TEST_P(ConnectionRecorderTest, AReplyThatLooksLikeAMessageIsOneOnlyInASubscription) {
  const std::string array = "*2\r\n$7\r\nmessage\r\n$1\r\nx\r\n";
  Write("SUBSCRIBE x\r\nUNSUBSCRIBE x\r\nLRANGE a 0 1\r\n");
  Read("*3\r\n+subscribe\r\n+x\r\n:1\r\n*3\r\n+unsubscribe\r\n+x\r\n:0\r\n" + array);
  Write("HELLO 3\r\nSUBSCRIBE x\r\nLRANGE a 0 1\r\n");
  Read("%0\r\n>3\r\n+subscribe\r\n+x\r\n:1\r\n" + array);
  EXPECT_EQ(Results(), std::vector(2, Result::kOk));
}

TEST_P(ConnectionRecorderTest, ATransactionFailsWithTheErrorOfItsCommand) {
  Write("MULTI\r\nSET a 1\r\nEXEC\r\nMULTI\r\nSET a 2\r\nEXEC\r\nMULTI\r\nSET a 2\r\nEXEC\r\n");
  Read("+OK\r\n-CLUSTERDOWN\r\n-EXECABORT\r\n+OK\r\n-MOVED 1 x\r\n-EXECABORT\r\n");
  Read("+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n");
  EXPECT_EQ(Results(), (std::vector{Result::kError, Result::kRedirected, Result::kOk}));
  EXPECT_EQ(log_.errors[log_.commands[0].error].code, "CLUSTERDOWN");
  EXPECT_FALSE(log_.commands[0].retried);
  EXPECT_TRUE(log_.commands[1].retried);
}

TEST_P(ConnectionRecorderTest, XreadBlocksOnlyIfAskedTo) {
  Write("XREAD STREAMS a 0\r\nXREAD BLOCK 0 STREAMS a 0\r\nBRPOP a 1\r\n");
  EXPECT_FALSE(log_.commands[0].blocks);
  EXPECT_TRUE(log_.commands[1].blocks);
  EXPECT_TRUE(log_.commands[2].blocks);
}

TEST_P(ConnectionRecorderTest, RecognizesARetryOnAnotherConnection) {
  Write("SET a 1\r\nSET a 2\r\n");
  recorder_.OnClosed(Instant{3});
  ConnectionRecorder other(&context_, "10.0.0.2:6379", Instant{3});
  other.OnWritten("SET a 2\r\n", Instant{4});
  other.OnRead("+OK\r\n", Instant{5});
  EXPECT_EQ(Results(), (std::vector{Result::kDropped, Result::kDropped, Result::kOk}));
  EXPECT_FALSE(log_.commands[0].retried);
  EXPECT_TRUE(log_.commands[1].retried);
}

TEST_P(ConnectionRecorderTest, CommandsWithoutRepliesDoNotHang) {
  Write("GET a\r\nCLIENT REPLY OFF\r\nSET a 1\r\n");
  ASSERT_EQ(Results(), std::vector{Result::kRedirected});
  EXPECT_TRUE(log_.commands[0].retried);
}

TEST_P(ConnectionRecorderTest, ARedirectionIsFollowedWhateverTheNextNodeReplies) {
  Write("GET a\r\nGET b\r\nGET a\r\n");
  Read("-MOVED 1 x\r\n-MOVED 2 x\r\n-WRONGTYPE\r\n");
  EXPECT_TRUE(log_.commands[0].retried);
  EXPECT_FALSE(log_.commands[1].retried);
}

TEST_P(ConnectionRecorderTest, EvalRepeatsEvalsha) {
  Write("EVALSHA hash 1 a\r\nEVALSHA hash 1 b\r\nEVAL script 1 a\r\n");
  Read("-NOSCRIPT\r\n-NOSCRIPT\r\n:1\r\n");
  EXPECT_TRUE(log_.commands[0].retried);
  EXPECT_FALSE(log_.commands[1].retried);
}

TEST_P(ConnectionRecorderTest, FindsTheTimeoutOfABlockingCommand) {
  Write("BLPOP a b 1.5\r\nBLMPOP 2 1 a LEFT\r\nXREAD BLOCK 300 STREAMS a 0\r\nBLPOP a 0\r\n");
  std::vector<uint32_t> limits_ms;
  for (const SentCommand& command : log_.commands) limits_ms.push_back(command.block_limit_ms);
  EXPECT_EQ(limits_ms, (std::vector<uint32_t>{1500, 2000, 300, 0}));
}

}  // namespace
}  // namespace gossamer::sim::app
