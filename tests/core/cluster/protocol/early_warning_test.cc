// Early warning: refusals, alarms, suspicions that are told, and the pace of pings.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "tests/core/cluster/protocol/lease_fixture.h"

namespace gossamer {
namespace {

TEST(EarlyWarningTest, OnlyARefusalStartsTheTimeout) {
  Shards x(Shards::kVoter);
  x.EndLink(x.a, LinkError::kRefused);
  x.EndLink(x.d, LinkError::kReset);
  EXPECT_TRUE(x.c.peers().PingPending(x.a));
  EXPECT_FALSE(x.c.peers().PingPending(x.d));
  x.c.Deliver(x.a, MessageType::kPing);
  EXPECT_FALSE(x.c.peers().Refuses(x.a));
}

TEST(EarlyWarningTest, DeadNodeTimeoutAppliesOnlyToRefusedConnections) {
  ClusterSetup setup;
  setup.options.dead_node_timeout = Seconds(2);
  Shards x(Shards::kVoter, setup);
  x.EndLink(x.a, LinkError::kRefused);
  x.c.Silence(x.d, Seconds(5));
  x.Run(Millis(2200), {});
  EXPECT_TRUE(x.c.peers().Has(x.a, flag::kPfail));
  EXPECT_FALSE(x.c.peers().Has(x.d, flag::kPfail));
}

TEST(EarlyWarningTest, AReplicaRaisesOneAlarmForASilence) {
  Shards x(Shards::kReplica);
  x.c.peers().SetKnowsLeases(x.d, false);
  ASSERT_TRUE(x.Grants(x.a));
  x.Run(Seconds(2), {});
  EXPECT_TRUE(x.c.SentTo(x.b, MessageType::kPong).empty());
  x.Run(Seconds(4), {});
  ASSERT_EQ(x.c.SentTo(x.b, MessageType::kPong).size(), 1u);
  EXPECT_TRUE(x.Last(x.b, MessageType::kPong).Signals(signal_bit::kAlarm));
  EXPECT_TRUE(x.c.SentTo(x.d, MessageType::kPong).empty());
}

TEST(EarlyWarningTest, NoAlarmAboutAPrimaryWithoutLease) {
  Shards x(Shards::kReplica);
  x.Run(Seconds(6), {});
  EXPECT_TRUE(x.c.SentTo(x.b, MessageType::kPong).empty());
}

TEST(EarlyWarningTest, AnAlarmDoesNotShortenTheNodeTimeout) {
  Shards x(Shards::kVoter);
  x.Signal(x.r, MessageType::kPong, signal_bit::kAlarm);
  x.Run(Seconds(15), {x.r, x.d});
  EXPECT_FALSE(x.c.peers().Has(x.a, flag::kPfail));
  x.Run(Millis(100), {});
  EXPECT_TRUE(x.c.peers().Has(x.a, flag::kPfail));
}

TEST(EarlyWarningTest, TheShardIsNotifiedWhenPfailIsSetAndCleared) {
  Shards x(Shards::kVoter);
  x.c.Silence(x.a, Seconds(16));
  x.Run(Millis(100), {});
  x.c.Link(x.a);
  x.c.Deliver(x.a, MessageType::kPong);
  std::vector<bool> suspected;
  for (const MessageRef& notice : x.c.SentTo(x.r, MessageType::kPong)) {
    for (const GossipEntry& entry : std::get<Heartbeat>(notice->body).gossip) {
      EXPECT_EQ(entry.node, x.a);
      suspected.push_back((entry.flags & flag::kPfail) != 0);
    }
  }
  EXPECT_EQ(suspected, (std::vector<bool>{true, false}));
}

TEST(EarlyWarningTest, APrimaryWithoutLeasesTriggersItOnlyByRefusingConnections) {
  for (const bool refuses : {false, true}) {
    Shards x(Shards::kVoter);
    x.c.peers().SetKnowsLeases(x.a, false);
    x.c.Silence(x.a, Seconds(16));
    if (refuses) x.EndLink(x.a, LinkError::kRefused);
    x.Run(Seconds(30), {x.r, x.d});
    EXPECT_EQ(x.c.SentTo(x.r, MessageType::kPong).size(), refuses ? 1u : 0u);
    const bool polled = std::ranges::any_of(
        x.c.SentTo(x.d, MessageType::kPing),
        [](const MessageRef& ping) { return ping->header.Signals(signal_bit::kBrief); });
    EXPECT_EQ(polled, refuses);
  }
}

TEST(EarlyWarningTest, ASuspicionFromBeforeARestartIsNotPassedOn) {
  Shards x(Shards::kVoter);
  x.c.s().restarted = x.c.ms();
  x.c.peers().SetFlags(x.a, flag::kPfail);
  const auto reported = [&] {
    x.c.Deliver(x.d, MessageType::kPing);
    const MessageRef pong = x.c.SentTo(x.d, MessageType::kPong).back();
    return std::ranges::any_of(std::get<Heartbeat>(pong->body).gossip,
                               [&](const GossipEntry& entry) { return entry.node == x.a; });
  };
  x.Run(Seconds(14), {x.d, x.r});
  EXPECT_FALSE(reported());
  x.Run(Seconds(2), {x.d, x.r});
  EXPECT_TRUE(reported());
}

TEST(EarlyWarningTest, FailIsDelayedIfAReplicaWithoutLeasesWouldSplitVotes) {
  Shards x(Shards::kVoter);
  x.c.peers().SetKnowsLeases(x.r, false);
  x.c.AddReplica("s", x.d);
  x.c.peers().SetFlags(x.a, flag::kPfail);
  x.HearOfFail(x.d);
  x.c.Deliver(x.d, MessageType::kPing, [&](Message* m) {
    std::get<Heartbeat>(m->body).gossip.push_back({x.a, flag::kPrimary | flag::kPfail, 0});
  });
  EXPECT_FALSE(x.c.peers().Has(x.a, flag::kFail));
  x.Run(Millis(200), {});
  EXPECT_TRUE(x.c.peers().Has(x.a, flag::kFail));
}

TEST(PingPaceTest, PingsAreSpreadOverCronsUnlessANodeLacksLeases) {
  for (const bool all_new : {true, false}) {
    Cluster c;
    c.GiveSlots(c.me(), {{0, 16383}});
    for (int i = 100; i < 200; ++i) {
      const NodeKey node = c.AddPrimary("n" + std::to_string(i));
      c.peers().SetKnowsLeases(node, all_new || i > 100);
      c.peers().SetPong(node, c.ms() - 8200);
    }
    c.Tick();
    EXPECT_EQ(c.Sends(MessageType::kPing).size(), all_new ? 3u : 100u);
    c.Run(Seconds(2));
    EXPECT_EQ(c.Sends(MessageType::kPing).size(), 100u);
  }
}

}  // namespace
}  // namespace gossamer
