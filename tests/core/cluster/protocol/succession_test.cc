// Leases when a primary is replaced: the successor, and the primary of a manual failover.
// The peers here have no fences, as in a rolling upgrade; fencing_test.cc has those that do.
#include "core/cluster/protocol/succession.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "tests/core/cluster/protocol/lease_fixture.h"

namespace gossamer {
namespace {

void WinWith(Shards* x, uint8_t grant_left) {
  x->HearOfFail(x->a);
  x->Signal(x->b, MessageType::kAuthAck, 0);
  x->Signal(x->d, MessageType::kAuthAck, 0, grant_left);
  x->c.FinishSaves();
  ASSERT_TRUE(x->c.s().i_am_voting());
}

TEST(SuccessorTest, ServesAfterOneRoundTripWhenNoGrantIsLeft) {
  Shards x(Shards::kReplica);
  WinWith(&x, 0);
  x.c.EndBatch();
  for (const NodeKey voter : {x.b, x.d}) {
    x.Signal(voter, MessageType::kPong, signal_bit::kGranted,
             x.Last(voter, MessageType::kPing).signal_number());
  }
  EXPECT_TRUE(x.leased());
  EXPECT_TRUE(x.ok());
}

TEST(SuccessorTest, ItsFirstLeaseDoesNotEndThePauseOfTheNextFailover) {
  Shards x(Shards::kReplica);
  WinWith(&x, 0);
  x.c.EndBatch();
  x.c.s().leases.clients_wait_until = x.c.turn().ms + 1000;
  x.c.Deliver(x.c.AddReplica("next", x.c.me()), MessageType::kMfStart);
  ASSERT_TRUE(x.c.s().manual_failover.active());
  for (const NodeKey voter : {x.b, x.d}) {
    x.Signal(voter, MessageType::kPong, signal_bit::kGranted,
             x.Last(voter, MessageType::kPing).signal_number());
  }
  EXPECT_TRUE(x.leased());
  EXPECT_TRUE(x.c.All<Unpause>().empty());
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
  x.Run(Millis(100), {x.b});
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

TEST(SuccessorTest, AnAnswerWithoutAGrantStillConfirmsThePromotion) {
  Shards x(Shards::kReplica);
  WinWith(&x, 0);
  x.Run(Millis(100), {x.b});
  x.Signal(x.d, MessageType::kPong, 0, x.Last(x.d, MessageType::kPing).signal_number());
  x.Run(Seconds(30), {x.b});
  EXPECT_TRUE(x.ok());
}

TEST(SuccessorTest, DoesNotCountItselfWhileAVotersOldGrantMayLast) {
  Shards x(Shards::kReplica);
  WinWith(&x, 0);
  x.Run(Seconds(5), {x.b});
  x.Signal(x.d, MessageType::kPong, 0, x.Last(x.d, MessageType::kPing).signal_number());
  x.Run(Seconds(14), {x.b});
  EXPECT_FALSE(x.ok()) << "a may have a lease of its own and d's";
  x.Run(Seconds(2), {x.b});
  EXPECT_TRUE(x.ok());
}

TEST(SuccessorTest, ItsVotesCoverItsPredecessorsPossibleGrants) {
  Shards x(Shards::kReplica);
  const NodeKey candidate = x.c.AddReplica("s", x.b);
  WinWith(&x, 0);
  x.c.Advance(Seconds(5));
  ASSERT_TRUE(x.AskForVote(candidate, 9));
  EXPECT_EQ(x.Last(candidate, MessageType::kAuthAck).signal_number(), 255 * 2 / 3);
}

// The member starts from a nodes.conf in which r is another primary of its shard.
void RestartBesidePrimary(Shards* x, const SavedLeases& saved = {}) {
  x->c.Deliver(x->r, MessageType::kPing, [](Message* m) {
    m->header.replicaof = kNoKey;
    m->header.config_epoch = {};
  });
  x->c.s().restarted = x->c.ms();
  x->c.s().leases.needed = true;
  Turn t = x->c.turn();
  RestoreSuccession(t, saved);
}

TEST(SuccessorTest, StaysProvisionalAfterARestart) {
  Shards x(Shards::kPrimary);
  RestartBesidePrimary(&x, {.fences = {}, .provisional = true});
  x.Run(Seconds(20), {x.b});
  EXPECT_FALSE(x.Grants(x.b));
  EXPECT_FALSE(x.ok()) << "r and d could make a quorum, too";
}

TEST(SuccessorTest, DoesNotCountItselfUntilAQuorumKnowsOfIt) {
  Shards x(Shards::kReplica);
  WinWith(&x, 0);
  x.Run(Seconds(15), {x.b});
  EXPECT_FALSE(x.ok()) << "a and d could make a quorum, too";
}

TEST(SuccessorTest, WaitsForAPredecessorThatItHasForgotten) {
  Shards x(Shards::kReplica);
  WinWith(&x, 255 / 3);
  ASSERT_TRUE(x.c.Command({"FORGET", NameOf("a").str()}).ok());
  x.Run(Millis(4900), {x.b, x.d});
  EXPECT_FALSE(x.ok());
  x.Run(Millis(200), {x.b, x.d});
  EXPECT_TRUE(x.ok());
}

TEST(SuccessorTest, AfterARestartAQuorumDoesNotShortenTheWait) {
  Shards x(Shards::kPrimary);
  RestartBesidePrimary(&x);
  x.Run(Seconds(14), {x.b, x.d});
  EXPECT_FALSE(x.ok()) << "its own grant to r is not on disk";
  x.Run(Seconds(2), {x.b, x.d});
  EXPECT_TRUE(x.ok());
}

TEST(SuccessorTest, GrantsNothingToOtherShardsUntilAQuorumKnowsOfIt) {
  Shards x(Shards::kReplica);
  WinWith(&x, 0);
  x.Run(Millis(200), {x.b});
  EXPECT_FALSE(x.Grants(x.b));
  x.Run(Millis(200), {x.b, x.d});
  EXPECT_TRUE(x.Grants(x.b));
}

TEST(SuccessorTest, VotesAloneGiveNoLease) {
  Shards x(Shards::kReplica);
  WinWith(&x, 0);
  EXPECT_FALSE(x.leased()) << "the voters may have elected a sibling since";
}

TEST(SuccessorTest, AReplicaThatItsPrimaryMayNotKnowIsNotElected) {
  Shards x(Shards::kReplica);
  x.c.s().data.has_keys = false;
  ASSERT_TRUE(x.c.Command({"REPLICATE", NameOf("b").str()}).ok());
  x.HearOfFail(x.b);
  x.Run(Seconds(2), {x.a, x.d});
  EXPECT_FALSE(x.c.HasEvent(EventType::kElectionStarted));
  ASSERT_TRUE(x.Grants(x.b));
  x.Run(Seconds(2), {x.a, x.d});
  EXPECT_TRUE(x.c.HasEvent(EventType::kElectionStarted));
}

// The member has won a plain CLUSTER FAILOVER, and has a grant from both other voters.
void WinPlainFailover(Shards* x) {
  ASSERT_TRUE(x->Grants(x->a));
  ASSERT_TRUE(x->c.Command({"FAILOVER"}).ok());
  x->c.Deliver(x->a, MessageType::kPing, [](Message* m) {
    m->header.mflags[0] |= mflag::kPaused;
    m->header.repl_offset = 100;
  });
  x->Run(Millis(100), {});
  x->Signal(x->b, MessageType::kAuthAck, 0);
  x->Signal(x->d, MessageType::kAuthAck, 0);
  ASSERT_TRUE(x->c.s().i_am_voting());
  x->Run(Millis(300), {x->b, x->d});
}

TEST(PlainFailoverTest, TheSuccessorHoldsItsClientsUntilTheOldPrimaryFollows) {
  Shards x(Shards::kReplica);
  WinPlainFailover(&x);
  EXPECT_FALSE(x.leased());
  EXPECT_EQ(x.c.All<PauseWrites>().size(), 1u);
  EXPECT_TRUE(x.c.All<Unpause>().empty());
  x.c.Deliver(x.a, MessageType::kPing, [&](Message* m) {
    m->header.replicaof = x.r;
    m->header.config_epoch = x.c.facts(x.r).config_epoch;
  });
  x.c.EndBatch();
  EXPECT_TRUE(x.leased());
  EXPECT_EQ(x.c.All<Unpause>().size(), 1u);
}

TEST(PlainFailoverTest, APrimaryThatIsCutOffStaysPausedUntilItsLeaseEnds) {
  Shards x(Shards::kPrimary);
  x.Run(Seconds(1), {x.r, x.b, x.d});
  x.Signal(x.r, MessageType::kMfStart, 0);
  EXPECT_GT(x.c.All<PauseWrites>().at(0).until, x.c.node().lease_end());
  x.Run(Seconds(13), {});
  EXPECT_TRUE(x.c.All<Unpause>().empty());
  x.Run(Seconds(3), {});
  EXPECT_EQ(x.c.All<Unpause>().size(), 1u);
  EXPECT_FALSE(x.leased());
}

TEST(PlainFailoverTest, APrimaryResumesWhenItsReplicaHasNotWon) {
  Shards x(Shards::kPrimary);
  x.Run(Seconds(1), {x.r, x.b, x.d});
  x.Signal(x.r, MessageType::kMfStart, 0);
  x.Run(Millis(5500), {x.r, x.b, x.d});
  EXPECT_EQ(x.c.All<Unpause>().size(), 1u);
  EXPECT_EQ(x.c.facts(x.a).config_epoch, Epoch{1});
}

TEST(PlainFailoverTest, WithoutItsReplicaItResumesInAnEpochThatTheReplicaCannotHaveWon) {
  Shards x(Shards::kPrimary);
  x.Run(Seconds(1), {x.r, x.b, x.d});
  x.Signal(x.r, MessageType::kMfStart, 0);
  ASSERT_TRUE(x.AskForVote(x.r, 4, signal_bit::kPlanned));
  x.Run(Seconds(6), {x.b, x.d});
  EXPECT_EQ(x.c.All<Unpause>().size(), 1u);
  EXPECT_EQ(x.c.facts(x.a).config_epoch, Epoch{5});
}

TEST(PlainFailoverTest, RedisHearsOfTheSuccessorBeforeItHearsOfTheDemotion) {
  Shards x(Shards::kPrimary);
  x.c.peers().SetKnowsLeases(x.b, false);
  x.Promote(x.r, 4);
  x.c.FinishSaves();
  const std::vector<Send> sends = x.c.All<Send>();
  const auto first = std::ranges::find(sends, x.c.out_link(x.b), &Send::link);
  ASSERT_NE(first, sends.end());
  EXPECT_EQ(first->message->type, MessageType::kUpdate);
  EXPECT_TRUE(x.c.SentTo(x.d, MessageType::kUpdate).empty());
}

}  // namespace
}  // namespace gossamer
