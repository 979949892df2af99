// Leases: the holder, the grantor, the successor.
#include <gtest/gtest.h>

#include "tests/core/cluster/protocol/lease_fixture.h"

namespace gossamer {
namespace {

TEST(LeaseTest, TheShardAloneKeepsItUp) {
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

TEST(LeaseTest, CountsFromTheRequestThatTheAnswerNames) {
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

TEST(LeaseTest, APrimaryWithoutHeirsNeedsNone) {
  Shards x(Shards::kVoter);
  x.Run(Seconds(1), {});
  EXPECT_EQ(x.c.node().lease_end(), kNever);
}

TEST(GrantTest, AVoteTellsWhatIsLeftAndEndsRenewals) {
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

TEST(GrantTest, SoMayTheVoterWhosePlaceAnOperatorGaveIt) {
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

void WinWith(Shards* x, uint8_t grant_left) {
  x->HearOfFail(x->a);
  x->Signal(x->b, MessageType::kAuthAck, 0);
  x->Signal(x->d, MessageType::kAuthAck, 0, grant_left);
  x->c.FinishSaves();
  ASSERT_TRUE(x->c.s().i_am_voting());
}

TEST(SuccessorTest, ServesAtOnceWhenNoGrantIsLeft) {
  Shards x(Shards::kReplica);
  WinWith(&x, 0);
  EXPECT_TRUE(x.ok());
}

TEST(SuccessorTest, GrantsNothingToAPredecessorThatStillClaimsItsSlots) {
  for (const bool with_another_slot : {false, true}) {
    Shards x(Shards::kReplica);
    WinWith(&x, 0);
    if (with_another_slot) x.c.GiveSlots(x.a, {{5461, 5461}});
    const Epoch mine = x.c.facts(x.r).config_epoch;
    x.c.Deliver(x.a, MessageType::kPing, [&](Message* m) {
      m->header.slots = x.c.tables().pool.slot_sets().Intern(SlotsOf({{0, 5461}}));
      m->header.config_epoch = {mine.value - (with_another_slot ? 1 : 0)};
      m->header.mflags[signal_byte::kNumber] = 7;
    });
    x.c.EndBatch();
    const Header answer = x.Last(x.a, MessageType::kPong);
    EXPECT_FALSE(answer.Signals(signal_bit::kGranted)) << with_another_slot;
    EXPECT_EQ(answer.signal_number(), 7);
  }
}

TEST(SuccessorTest, WaitsForTheGrantOfAVoter) {
  Shards x(Shards::kReplica);
  WinWith(&x, 255 / 3);
  x.Run(Millis(4900), {x.b, x.d});
  EXPECT_FALSE(x.ok());
  x.Run(Millis(200), {x.b, x.d});
  EXPECT_TRUE(x.ok());
}

TEST(SuccessorTest, WaitsForItsOwnGrantUntilThePredecessorFollows) {
  Shards x(Shards::kReplica);
  ASSERT_TRUE(x.Grants(x.a));
  WinWith(&x, 0);
  EXPECT_FALSE(x.ok());
  x.c.Deliver(x.a, MessageType::kPing, [&](Message* m) {
    m->header.replicaof = x.r;
    m->header.config_epoch = x.c.facts(x.r).config_epoch;
  });
  x.c.EndBatch();
  EXPECT_TRUE(x.ok());
}

TEST(SuccessorTest, WaitsForTheFirstLeaseOfAPrimaryThatItHasJustBegunToFollow) {
  Shards x(Shards::kReplica);
  const NodeKey sibling = x.c.AddReplica("s", x.a);
  x.c.peers().SetKnowsLeases(sibling, true);
  x.c.Deliver(sibling, MessageType::kPing, [&](Message* m) {
    m->header.replicaof = kNoKey;
    m->header.slots = x.c.facts(x.a).slots;
    m->header.config_epoch = m->header.current_epoch = {4};
  });
  x.c.EndBatch();
  ASSERT_EQ(x.c.s().my_primary(), sibling);
  x.a = sibling;
  WinWith(&x, 0);
  x.Run(Seconds(14), {x.b, x.d});
  EXPECT_FALSE(x.ok());
  x.Run(Seconds(2), {x.b, x.d});
  EXPECT_TRUE(x.ok());
}

TEST(SuccessorTest, AVoterThatGrantsNothingYetKnowsOfItAllTheSame) {
  Shards x(Shards::kReplica);
  WinWith(&x, 0);
  x.Run(Millis(100), {x.b});
  x.Signal(x.d, MessageType::kPong, 0, x.Last(x.d, MessageType::kPing).signal_number());
  x.Run(Seconds(30), {x.b});
  EXPECT_TRUE(x.ok());
}

TEST(SuccessorTest, DoesNotCountItselfWhileThatVotersOldGrantMayLast) {
  Shards x(Shards::kReplica);
  WinWith(&x, 0);
  x.Run(Seconds(5), {x.b});
  x.Signal(x.d, MessageType::kPong, 0, x.Last(x.d, MessageType::kPing).signal_number());
  x.Run(Seconds(14), {x.b});
  EXPECT_FALSE(x.ok()) << "a may have a lease of its own and d's";
  x.Run(Seconds(2), {x.b});
  EXPECT_TRUE(x.ok());
}

TEST(SuccessorTest, ItsVotesAnswerForWhatItsPredecessorMayHaveGranted) {
  Shards x(Shards::kReplica);
  const NodeKey candidate = x.c.AddReplica("s", x.b);
  WinWith(&x, 0);
  x.c.Advance(Seconds(5));
  ASSERT_TRUE(x.AskForVote(candidate, 9));
  EXPECT_EQ(x.Last(candidate, MessageType::kAuthAck).signal_number(), 255 * 2 / 3);
}

TEST(SuccessorTest, AfterARestartItMayStillHaveAPredecessor) {
  Shards x(Shards::kPrimary);
  x.c.Deliver(x.r, MessageType::kPing, [&](Message* m) {
    m->header.replicaof = kNoKey;
    m->header.config_epoch = {};
  });
  x.c.s().restarted = x.c.ms();
  x.Run(Seconds(14), {x.b});
  EXPECT_FALSE(x.ok());
  x.Run(Seconds(2), {x.b});
  EXPECT_TRUE(x.ok());
}

TEST(SuccessorTest, DoesNotCountItselfUntilAQuorumKnowsOfIt) {
  Shards x(Shards::kReplica);
  WinWith(&x, 0);
  x.Run(Seconds(15), {x.b});
  EXPECT_FALSE(x.ok()) << "a and d could make a quorum, too";
}

}  // namespace
}  // namespace gossamer
