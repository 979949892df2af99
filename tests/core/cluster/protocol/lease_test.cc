// Leases: the holder and the grantor.
#include <gtest/gtest.h>

#include "tests/core/cluster/protocol/lease_fixture.h"

namespace gossamer {
namespace {

TEST(LeaseTest, GrantsFromTheShardAloneRenewTheLease) {
  Shards x(Shards::kPrimary);
  x.Run(Seconds(1), {x.r, x.b, x.d});
  x.c.ClearEffects();
  x.Run(Seconds(60), {x.r, x.b, x.d});
  EXPECT_FALSE(x.c.HasEvent(EventType::kStateChanged));
  EXPECT_GT(x.c.node().lease_end(), x.c.now().mono + Seconds(13));
  for (const MessageRef& ping : x.c.SentTo(x.b, MessageType::kPing)) {
    EXPECT_EQ(ping->header.signal_number(), 0);
  }
}

TEST(LeaseTest, AQuorumStandsInForASilentReplica) {
  Shards x(Shards::kPrimary);
  x.Run(Seconds(1), {x.r, x.b, x.d});
  x.c.ClearEffects();
  x.Run(Seconds(60), {x.b});
  EXPECT_TRUE(x.ok());
  EXPECT_FALSE(x.c.HasEvent(EventType::kStateChanged));
}

TEST(LeaseTest, EndsWithinTheTimeoutOfTheLastAnswer) {
  Shards x(Shards::kPrimary);
  x.Run(Seconds(5), {x.r, x.b, x.d});
  x.Run(Seconds(13), {});
  EXPECT_TRUE(x.ok());
  x.Run(Seconds(2), {});
  EXPECT_FALSE(x.ok());
  EXPECT_EQ(x.c.s().health.reason, StateReason::kNoLease);
}

TEST(LeaseTest, ASyncReplicationTermReplacesTheLease) {
  Shards x(Shards::kPrimary);
  x.Run(Seconds(5), {x.r, x.b, x.d});
  x.c.s().data.sync_term = SyncTerm::kHeld;
  x.Run(Seconds(15), {});
  EXPECT_TRUE(x.ok());
  EXPECT_FALSE(x.leased()) << "the host needs its end as soon as the term is over";
  x.c.s().data.sync_term = SyncTerm::kNone;
  x.Run(Millis(100), {});
  EXPECT_FALSE(x.ok());
}

TEST(LeaseTest, StartsAtTheSendTimeOfTheGrantedRequest) {
  Shards x(Shards::kPrimary);
  x.Run(Millis(100), {});
  const Instant asked = x.c.now().mono;
  const uint8_t request = x.Last(x.r, MessageType::kPing).signal_number();
  x.c.Advance(Seconds(5));
  x.Signal(x.r, MessageType::kPong, signal_bit::kGranted, static_cast<uint8_t>(request + 1));
  EXPECT_FALSE(x.ok());
  x.Signal(x.r, MessageType::kPong, signal_bit::kGranted, request);
  EXPECT_TRUE(x.ok());
  EXPECT_LT(x.c.node().lease_end(), asked + Seconds(15));
}

TEST(LeaseTest, APrimaryWithoutPossibleSuccessorsNeedsNoLease) {
  Shards x(Shards::kVoter);
  x.Run(Seconds(1), {});
  EXPECT_EQ(x.c.node().lease_end(), kNever);
}

TEST(GrantTest, AVoteReportsTheRemainingGrantAndEndsRenewals) {
  Shards x(Shards::kVoter);
  ASSERT_TRUE(x.Grants(x.a));
  x.c.Advance(Seconds(10));
  ASSERT_TRUE(x.AskForVote(x.r, 4));
  EXPECT_EQ(x.Last(x.r, MessageType::kAuthAck).signal_number(), 255 / 3);
  EXPECT_FALSE(x.Grants(x.a));
  x.c.Advance(Seconds(15));
  EXPECT_TRUE(x.Grants(x.a)) << "nobody has won";
}

TEST(GrantTest, AManualFailoverThatFailsCostsNoLease) {
  Shards x(Shards::kVoter);
  ASSERT_TRUE(x.AskForVote(x.r, 4, 0));
  EXPECT_TRUE(x.Grants(x.a));
}

TEST(GrantTest, ARestartedVoterMayHaveGrantedJustBefore) {
  Shards x(Shards::kVoter);
  x.c.s().restarted = x.c.ms() - 5000;
  ASSERT_TRUE(x.AskForVote(x.r, 4));
  EXPECT_EQ(x.Last(x.r, MessageType::kAuthAck).signal_number(), 255 * 2 / 3);
}

TEST(GrantTest, AVoteAfterTakeoverCoversTheOldPrimarysPossibleGrant) {
  Shards x(Shards::kReplica);
  const NodeKey candidate = x.c.AddReplica("s", x.b);
  ASSERT_TRUE(x.c.Command({"FAILOVER", "TAKEOVER"}).ok());
  x.c.Advance(Seconds(5));
  ASSERT_TRUE(x.AskForVote(candidate, 9));
  EXPECT_EQ(x.Last(candidate, MessageType::kAuthAck).signal_number(), 255 * 2 / 3);
}

TEST(GrantTest, OneMemberOfAShardAtATime) {
  Shards x(Shards::kVoter);
  ASSERT_TRUE(x.Grants(x.a));
  const MessageRef stale = x.c.Make(x.a, MessageType::kPing,
                                    [](Message* m) { m->header.mflags[signal_byte::kNumber] = 8; });
  x.c.Deliver(x.r, MessageType::kPing, [](Message* m) {
    m->header.replicaof = kNoKey;
    m->header.config_epoch = m->header.current_epoch = {4};
  });
  EXPECT_FALSE(x.Grants(x.r));
  x.c.DeliverOn(x.c.in_link(x.a), stale);
  EXPECT_FALSE(x.Last(x.a, MessageType::kPong).Signals(signal_bit::kGranted));
  x.c.Advance(Seconds(15));
  EXPECT_TRUE(x.Grants(x.r));
}

void SetTimeout(Shards* x, Duration timeout) {
  ClusterOptions options = x->c.s().options;
  options.node_timeout = timeout;
  x->c.node().OnConfig(x->c.now(), options, &x->c.effects());
}

// Returns the time for which a vote says that the voter's grant lasts.
int64_t LeftByVote(Shards* x) {
  EXPECT_TRUE(x->AskForVote(x->r, 4));
  const Header vote = x->Last(x->r, MessageType::kAuthAck);
  return int64_t{vote.lease_ms} * vote.signal_number() / 255;
}

void AskFor(Shards* x, Duration lease) {
  x->c.Deliver(x->a, MessageType::kPing, [lease](Message* m) {
    m->header.mflags[signal_byte::kNumber] = 7;
    m->header.lease_ms = static_cast<uint32_t>(lease.ms());
  });
}

TEST(GrantTest, LastsAsLongAsTheHolderAskedWhateverTheVotersTimeout) {
  Shards x(Shards::kVoter);
  AskFor(&x, Seconds(60));
  x.c.Advance(Seconds(20));
  EXPECT_EQ(LeftByVote(&x), 40'000);
}

TEST(GrantTest, DoesNotGrowWithTheVotersTimeout) {
  Shards x(Shards::kVoter);
  AskFor(&x, Seconds(15));
  x.c.Advance(Seconds(15));
  SetTimeout(&x, Seconds(60));
  x.Promote(x.r, 4);
  EXPECT_TRUE(x.Grants(x.r));
}

TEST(GrantTest, ShrinksWhenTheHolderAnswersWithAShorterLease) {
  Shards x(Shards::kVoter);
  AskFor(&x, Seconds(60));
  x.c.Advance(Seconds(1));
  x.c.peers().SetPingSent(x.a, x.c.ms());
  x.c.Deliver(x.a, MessageType::kPong, [](Message* m) { m->header.lease_ms = 5000; });
  EXPECT_EQ(LeftByVote(&x), 5000);
}

TEST(GrantTest, OutlastsClusterForgetOfItsHolder) {
  Shards x(Shards::kVoter);
  ASSERT_TRUE(x.Grants(x.a));
  x.Promote(x.r, 4);
  ASSERT_TRUE(x.c.Command({"FORGET", NameOf("a").str()}).ok());
  EXPECT_FALSE(x.Grants(x.r));
  x.c.Advance(Seconds(15));
  EXPECT_TRUE(x.Grants(x.r));
}

TEST(LeaseTest, ALowerTimeoutShortensIt) {
  Shards x(Shards::kPrimary);
  x.Run(Seconds(1), {x.r, x.b, x.d});
  SetTimeout(&x, Seconds(2));
  EXPECT_LT(x.c.node().lease_end(), x.c.now().mono + Seconds(2));
}

TEST(LeaseTest, AVoterWithoutALeaseOfItsOwnDoesNotCount) {
  for (const bool confirmed : {false, true}) {
    Shards x(Shards::kPrimary);
    x.Run(Seconds(1), {});
    x.c.Deliver(x.b, MessageType::kPong, [&](Message* m) {
      m->header.mflags[signal_byte::kBits] |= signal_bit::kGranted;
      m->header.mflags[signal_byte::kNumber] = x.Last(x.b, MessageType::kPing).signal_number();
      m->header.status = confirmed ? 0 : status_bit::kUnconfirmed;
    });
    x.c.EndBatch();
    EXPECT_EQ(x.ok(), confirmed) << "it may have been replaced";
  }
}

}  // namespace
}  // namespace gossamer
