// CLUSTER EXPLAIN.
#include "core/cluster/command/explanation.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/core/cluster/protocol/lease_fixture.h"

namespace gossamer {
namespace {

std::string Explained(Shards* x, NodeKey about = kNoKey) {
  return Explanation(x->c.s(), x->c.now().mono, about,
                     [x](NodeKey node) { return x->c.Label(node); });
}

TEST(ExplanationTest, SaysWhatAQuorumLacks) {
  Shards x(Shards::kReplica);
  x.c.Silence(x.a, Seconds(12));
  x.EndLink(x.a, LinkError::kRefused);
  x.c.s().reports.Add(x.a, x.b, x.c.ms());
  EXPECT_EQ(Explained(&x),
            "This node is m, a replica of a.\n"
            "  Its cluster state is ok. It reaches 3 of 3 voting primaries; a quorum is 2.\n"
            "  No failover: its primary is not FAIL.\n"
            "a is a primary with 5461 slots.\n"
            "  Its last message arrived 12.0 s ago; its machine refuses connections.\n"
            "  A ping has been unanswered for 12.0 s, and the node is suspected in 3.0 s.\n"
            "  Reported by b.\n"
            "  FAIL lacks 1 of 2 reports; no report from d.\n"
            "Peers that are neither silent nor reported: 2 of 3.\n");
}

TEST(ExplanationTest, SaysWhyNoFailoverStarts) {
  Shards x(Shards::kReplica);
  x.c.s().data.data_fresh = {kLongAgo};
  x.HearOfFail(x.a);
  x.HearOfFail(x.b);
  EXPECT_NE(Explained(&x).find("No failover: its data is too old"), std::string::npos);
  EXPECT_NE(Explained(&x).find("CLUSTER FAILOVER TAKEOVER does"), std::string::npos);
  EXPECT_TRUE(Explained(&x, x.b).ends_with("No failover: it has no replica.\n"));
}

TEST(ExplanationTest, WarnsBeforeAnEmptyReplicaIsPromoted) {
  Shards x(Shards::kReplica);
  x.c.s().data = {};
  x.HearOfFail(x.a);
  EXPECT_NE(Explained(&x).find("it has not synced since it started"), std::string::npos);
  EXPECT_NE(Explained(&x).find("It has no keys of this shard"), std::string::npos);
  x.c.s().data.has_keys = true;
  x.c.s().data.repl_offset = 1;
  EXPECT_NE(Explained(&x).find("The writes that it lacks are then lost"), std::string::npos);
}

TEST(ExplanationTest, SuggestsATakeoverOnlyWithoutAQuorum) {
  Shards x(Shards::kReplica);
  x.c.peers().SetFlags(x.a, flag::kPfail);
  EXPECT_EQ(Explained(&x).find("TAKEOVER"), std::string::npos);
  x.c.peers().SetFlags(x.b, flag::kPfail);
  EXPECT_NE(Explained(&x).find("TAKEOVER promotes it"), std::string::npos);
}

TEST(ExplanationTest, CountsTheVotes) {
  Shards x(Shards::kReplica);
  x.HearOfFail(x.a);
  x.Signal(x.b, MessageType::kAuthAck, 0);
  EXPECT_NE(Explained(&x).find("in epoch 4, and has 1 of 2."), std::string::npos);
}

TEST(ExplanationTest, TheCommandTakesOneKnownNode) {
  Shards x(Shards::kVoter);
  EXPECT_TRUE(x.c.Command({"EXPLAIN"}).text.starts_with("This node is m0000000 ("));
  EXPECT_TRUE(x.c.Command({"explain", NameOf("r").str()}).text.starts_with("r0000000 ("));
  EXPECT_EQ(x.c.Command({"EXPLAIN", "x"}).text, "ERR Unknown node x");
  EXPECT_FALSE(x.c.Command({"EXPLAIN", "x", "y"}).ok());
}

}  // namespace
}  // namespace gossamer
