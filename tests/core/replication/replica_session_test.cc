#include "core/replication/replica_session.h"

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "gtest/gtest.h"

namespace gossamer {
namespace {

const std::string kId(40, 'a');
const std::string kMark = "0123456789012345678901234567890123456789";

// Everything up to the answer to PSYNC.
constexpr char kGreeting[] = "+PONG\r\n+OK\r\n+OK\r\n-ERR unknown\r\n\n\n";

struct Talk {
  explicit Talk(const ReplicaSession::Options& options = {}) : session(options) {}
  absl::Status Say(std::string_view bytes, size_t piece = 1000) {
    for (size_t at = 0; at < bytes.size(); at += piece) {
      absl::Status taken = session.Feed(bytes.substr(at, piece), &out);
      if (!taken.ok()) return taken;
    }
    return absl::OkStatus();
  }
  ReplicaSession session;
  std::string out;
};

TEST(ReplicaSession, AFullSyncInPiecesOfAnySize) {
  for (const size_t piece : {1, 3, 17, 1000}) {
    Talk talk({.listening_port = 7000});
    EXPECT_EQ(talk.session.Hello(), "*1\r\n$4\r\nPING\r\n");
    ASSERT_EQ(talk.Say(kGreeting, piece), absl::OkStatus());
    EXPECT_EQ(talk.out,
              "*3\r\n$8\r\nREPLCONF\r\n$14\r\nlistening-port\r\n$4\r\n7000\r\n"
              "*7\r\n$8\r\nREPLCONF\r\n$4\r\ncapa\r\n$3\r\neof\r\n$4\r\ncapa\r\n$6\r\npsync2\r\n"
              "$4\r\ncapa\r\n$13\r\nexpiring-sets\r\n"
              "*3\r\n$8\r\nREPLCONF\r\n$7\r\nversion\r\n$5\r\n9.2.0\r\n"
              "*3\r\n$5\r\nPSYNC\r\n$1\r\n?\r\n$2\r\n-1\r\n");
    ASSERT_EQ(talk.Say("+FULLRESYNC " + kId + " 100\r\n\n", piece), absl::OkStatus());
    EXPECT_TRUE(talk.session.receiving_payload());
    talk.out.clear();
    ASSERT_EQ(talk.Say("$5\r\nREDIS", piece), absl::OkStatus());
    EXPECT_TRUE(talk.session.streaming());
    ASSERT_EQ(
        talk.Say("*1\r\n$4\r\nPING\r\n*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n", piece),
        absl::OkStatus());
    EXPECT_EQ(talk.session.position().id, kId);
    EXPECT_EQ(talk.session.position().offset, 100 + 14 + 37);
    EXPECT_EQ(talk.out,
              "*3\r\n$8\r\nREPLCONF\r\n$3\r\nACK\r\n$3\r\n100\r\n"
              "*3\r\n$8\r\nREPLCONF\r\n$3\r\nACK\r\n$3\r\n151\r\n");
  }
}

TEST(ReplicaSession, AMarkEndsAPayloadOfUnknownLength) {
  const std::string said = std::string(kGreeting) + "+FULLRESYNC " + kId + " 0\r\n$EOF:" + kMark +
                           "\r\n" + kMark.substr(0, 39) + "REDIS0010" + kMark;
  for (const size_t piece : {1, 7, 39, 40, 41, 1000}) {
    Talk talk;
    ASSERT_EQ(talk.Say(said, piece), absl::OkStatus());
    EXPECT_TRUE(talk.session.streaming()) << piece;
  }
}

TEST(ReplicaSession, GoesOnWhereItWas) {
  Talk talk({.position = {kId, 41}});
  ASSERT_EQ(talk.Say(kGreeting), absl::OkStatus());
  EXPECT_NE(talk.out.find("PSYNC\r\n$40\r\n" + kId + "\r\n$2\r\n42\r\n"), std::string::npos);
  ASSERT_EQ(talk.Say("+CONTINUE " + std::string(40, 'b') + "\r\n*1\r\n$4\r\nPING\r\n"),
            absl::OkStatus());
  EXPECT_TRUE(talk.session.streaming());
  EXPECT_EQ(talk.session.position().id, std::string(40, 'b'));
  EXPECT_EQ(talk.session.position().offset, 41 + 14);
}

TEST(ReplicaSession, TakesOverWhenItsPrimaryShutsDown) {
  const std::string me(40, 'c');
  const auto request = [](const std::string& id) {
    return "*5\r\n$7\r\nCLUSTER\r\n$8\r\nFAILOVER\r\n$5\r\nFORCE\r\n$9\r\nREPLICAID\r\n$40\r\n" +
           id + "\r\n";
  };
  Talk talk({.position = {kId, 41}, .node_id = me});
  // An older primary refuses what it does not know.
  ASSERT_EQ(talk.Say("+PONG\r\n+OK\r\n+OK\r\n-ERR Unrecognized\r\n-ERR Unrecognized\r\n"),
            absl::OkStatus());
  EXPECT_NE(talk.out.find("SET-CLUSTER-NODE-ID\r\n$40\r\n" + me), std::string::npos);
  ASSERT_EQ(talk.Say("+CONTINUE\r\n" + request(std::string(40, 'd')), 7), absl::OkStatus());
  EXPECT_FALSE(talk.session.TakeFailoverRequest()) << "another replica was meant";
  ASSERT_EQ(talk.Say(request(me), 7), absl::OkStatus());
  EXPECT_TRUE(talk.session.TakeFailoverRequest());
  EXPECT_FALSE(talk.session.TakeFailoverRequest());
  Talk without_data({.position = {kId, 41}});
  ASSERT_EQ(without_data.Say(std::string(kGreeting) + "+CONTINUE\r\n" + request(me)),
            absl::OkStatus());
  EXPECT_FALSE(without_data.session.TakeFailoverRequest());
}

TEST(ReplicaSession, Authenticates) {
  Talk talk({.user = "", .password = "secret"});
  ASSERT_EQ(talk.Say("-NOAUTH Authentication required.\r\n"), absl::OkStatus());
  EXPECT_EQ(talk.out, "*2\r\n$4\r\nAUTH\r\n$6\r\nsecret\r\n");
  EXPECT_EQ(talk.Say("-WRONGPASS no\r\n").message(), "Unable to AUTH to PRIMARY: -WRONGPASS no");
}

TEST(ReplicaSession, WhatMakesNoSenseEndsIt) {
  const std::string full = "+FULLRESYNC " + kId + " 1\r\n";
  for (const std::string& bytes :
       {std::string("-ERR go away\r\n"), std::string(5000, 'x'),
        kGreeting + std::string("+FULLRESYNC x 1\r\n"),
        kGreeting + std::string("+FULLRESYNC " + kId + "\r\n"),
        kGreeting + std::string("+FULLRESYNC " + kId + " -1\r\n"),
        kGreeting + std::string("+FULLRESYNC " + kId + " 9223372036854775807\r\n"),
        kGreeting + std::string("+CONTINUE\r\n"), kGreeting + std::string("-NOMASTERLINK\r\n"),
        kGreeting + full + "$-1\r\n", kGreeting + full + "$EOF:short\r\n",
        kGreeting + full + "+OK\r\n", kGreeting + full + "$1\r\nR*1\r\n!"}) {
    Talk talk;
    EXPECT_NE(talk.Say(bytes).message(), "") << bytes.substr(0, 60);
  }
}

}  // namespace
}  // namespace gossamer
