#include "core/resp/client_session.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace gossamer::resp {
namespace {

class ClientSessionTest : public testing::Test {
 protected:
  void Send(const std::vector<std::string>& arguments) {
    session_.Send(arguments, [this, name = arguments.back()](const Reply* reply) {
      replies_ += name + "=" + (reply == nullptr ? "none" : reply->text) + " ";
    });
  }
  void Receive(const std::string& bytes) {
    session_.Feed(bytes);
    while (session_.DispatchReply()) {
    }
  }

  ClientSession session_;
  std::string replies_;
};

TEST_F(ClientSessionTest, KeepsTheOutputUntilItIsWritten) {
  Send({"GET", "a"});
  session_.ConsumeOutput(4);
  Send({"PING"});
  EXPECT_EQ(session_.output(), "$3\r\nGET\r\n$1\r\na\r\n*1\r\n$4\r\nPING\r\n");
}

TEST_F(ClientSessionTest, MatchesSplitRepliesToPipelinedCommands) {
  for (const char* key : {"a", "b", "c"}) Send({"GET", key});
  Receive("+1\r\n$1\r");
  EXPECT_EQ(replies_, "a=1 ");
  Receive("\n2\r\n");
  session_.FailUnanswered();
  EXPECT_EQ(replies_, "a=1 b=2 c=none ");
  EXPECT_EQ(session_.unanswered(), 0U);
  EXPECT_EQ(session_.error(), "");
}

TEST_F(ClientSessionTest, AReplyWithoutACommandIsAFinalError) {
  Receive("+1\r\n");
  EXPECT_EQ(session_.error(), "a reply without a command");
  Send({"GET", "a"});
  Receive("+2\r\n");
  EXPECT_EQ(replies_, "");
}

TEST_F(ClientSessionTest, AnErrorWithoutACommandIsQuoted) {
  Receive("-ERR max number of clients reached\r\n");
  EXPECT_EQ(session_.error(), "a reply without a command: -ERR max number of clients reached");
}

TEST_F(ClientSessionTest, InvalidRespIsAnError) {
  Send({"GET", "a"});
  Receive("HTTP/1.1 400\r\n");
  EXPECT_NE(session_.error(), "");
  EXPECT_EQ(session_.unanswered(), 1U);
}

}  // namespace
}  // namespace gossamer::resp
