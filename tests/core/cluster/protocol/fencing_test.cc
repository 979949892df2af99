// Binding votes: the voter, the candidate and the fenced primary.
#include "core/cluster/protocol/elections/fencing.h"

#include <gtest/gtest.h>

#include <string>

#include "core/cluster/command/explanation.h"
#include "core/cluster/protocol/data_check.h"
#include "tests/core/cluster/protocol/lease_fixture.h"

namespace gossamer {
namespace {

ClusterSetup WithFences() {
  ClusterSetup setup;
  setup.peers_use_fences = true;
  return setup;
}

struct Bound : Shards {
  explicit Bound(Me me) : Shards(me, WithFences()) {}

  Fences FenceOf(NodeKey candidate, uint64_t epoch) {
    return Fences({{.shard = Fingerprint(c.facts(candidate).shard_id),
                    .candidate = Fingerprint(c.peers().name(candidate)),
                    .epoch = {epoch}}});
  }
  Header VoteFor(NodeKey candidate, uint64_t epoch) {
    c.Deliver(candidate, MessageType::kAuthRequest, [&](Message* m) {
      m->header.current_epoch = {epoch};
      m->header.mflags[0] |= mflag::kForceAck;
      m->header.mflags[signal_byte::kBits] |= signal_bit::kAutomatic;
      m->header.status |= status_bit::kCandidate;
    });
    c.EndBatch();
    c.FinishSaves();
    return Last(candidate, MessageType::kAuthAck);
  }
  void GetVote(NodeKey voter, const Fences& fences = {}) {
    c.Deliver(voter, MessageType::kAuthAck, [&](Message* m) { m->header.fences = fences; });
    c.EndBatch();
    c.FinishSaves();
  }
  void GetGrant(NodeKey voter, const Fences& fences = {}) {
    c.Deliver(voter, MessageType::kPong, [&](Message* m) {
      m->header.mflags[signal_byte::kBits] |= signal_bit::kGranted;
      m->header.mflags[signal_byte::kNumber] = Last(voter, MessageType::kPing).signal_number();
      m->header.fences = fences;
    });
    c.EndBatch();
  }
  void Win() {
    HearOfFail(a);
    Run(Seconds(1), {b, d});
    GetVote(b);
    GetVote(d);
    ASSERT_TRUE(c.s().i_am_voting());
  }
  void Follow(NodeKey node, NodeKey primary, Epoch epoch) {
    c.Deliver(node, MessageType::kPing, [&](Message* m) {
      m->header.replicaof = primary;
      m->header.config_epoch = epoch;
    });
    c.EndBatch();
  }
  NodesConf Saved() { return ParseNodesConf(c.node().SerializeState(c.now())).value(); }
};

TEST(FencingTest, AVoteBindsUntilTheCandidateWithdraws) {
  Bound x(Shards::kVoter);
  EXPECT_EQ(x.VoteFor(x.r, 4).fences, x.FenceOf(x.r, 4));
  x.Run(Seconds(100), {x.a, x.d});
  EXPECT_EQ(x.Saved().leases.fences, x.FenceOf(x.r, 4));
  x.c.Deliver(x.r, MessageType::kPing, [](Message* m) { m->header.current_epoch = {3}; });
  x.c.Deliver(x.r, MessageType::kPing,
              [](Message* m) { m->header.status |= status_bit::kCandidate; });
  EXPECT_FALSE(x.Grants(x.a));
  x.c.Deliver(x.r, MessageType::kPing);
  EXPECT_TRUE(x.Grants(x.a));
}

TEST(FencingTest, AWinnerThatWasReplacedDoesNotReleaseItsPredecessor) {
  Bound x(Shards::kVoter);
  const NodeKey sibling = x.c.AddReplica("s", x.a);
  x.VoteFor(x.r, 4);
  x.Follow(x.r, sibling, {5});
  EXPECT_FALSE(x.Grants(x.a));
}

TEST(FencingTest, ACandidateThatIsResetWithdrawsUnlessItHadWon) {
  for (const uint64_t epoch : {0, 4}) {
    Bound x(Shards::kVoter);
    x.VoteFor(x.r, 4);
    x.c.Deliver(x.r, MessageType::kPong, [&](Message* m) {
      m->header.replicaof = kNoKey;
      m->header.slots = x.c.tables().pool.slot_sets().empty();
      m->header.config_epoch = {epoch};
    });
    EXPECT_EQ(x.Grants(x.a), epoch == 0);
  }
}

TEST(FencingTest, AFenceIsDeletedOnlyWhenTheWholeShardFollows) {
  Bound x(Shards::kVoter);
  x.Promote(x.r, 4);
  x.Run(Seconds(60), {x.r, x.d});
  EXPECT_EQ(x.Saved().leases.fences, x.FenceOf(x.r, 4));
  x.Follow(x.a, x.r, {4});
  x.c.peers().ClearFlags(x.a, flag::kPfail);
  x.c.peers().ClearPing(x.a);
  x.Run(Seconds(6), {x.r, x.d});
  EXPECT_TRUE(x.Saved().leases.fences.empty());
}

TEST(FencingTest, AFenceWithAnImplausibleEpochIsIgnored) {
  Bound x(Shards::kVoter);
  x.GetVote(x.d, x.FenceOf(x.r, UINT64_MAX));
  EXPECT_TRUE(x.Grants(x.a));
}

TEST(FencingTest, NodesWithoutFencesAreSentNone) {
  Bound x(Shards::kVoter);
  x.VoteFor(x.r, 4);
  x.c.Deliver(x.d, MessageType::kPing);
  EXPECT_FALSE(x.Last(x.d, MessageType::kPong).fences.empty());
  x.c.Deliver(x.d, MessageType::kPing, [](Message* m) { m->header.status = 0; });
  EXPECT_TRUE(x.Last(x.d, MessageType::kPong).fences.empty());
  EXPECT_FALSE(VotesBind(x.c.s()));
}

TEST(FencingTest, OneGrantCanVoidAnEarlierOne) {
  for (const bool fenced : {false, true}) {
    Bound x(Shards::kPrimary);
    x.c.peers().SetKnowsLeases(x.c.AddPrimary("e", {{16383, 16383}}), true);
    const NodeKey candidate = x.c.AddReplica("s", x.b);
    x.Run(Millis(100), {});
    x.GetGrant(x.b);
    x.GetGrant(x.d, fenced ? x.FenceOf(candidate, 4) : Fences());
    EXPECT_EQ(x.leased(), !fenced);
  }
}

TEST(CandidacyTest, TheWinnerIsAVoterAtOnceAndInheritsFences) {
  Bound x(Shards::kReplica);
  const NodeKey rival = x.c.AddReplica("s", x.d);
  x.HearOfFail(x.a);
  x.GetVote(x.a);
  x.GetVote(x.b, x.FenceOf(rival, 3));
  EXPECT_TRUE(x.Grants(x.b));
  EXPECT_FALSE(x.Grants(x.d));
  x.Run(Millis(200), {x.b});
  EXPECT_TRUE(x.leased());
}

TEST(CandidacyTest, TheVoteOfAFencedVoterCountsOnlyWhenItsCandidateHasWithdrawn) {
  Bound x(Shards::kReplica);
  const NodeKey rival = x.c.AddReplica("s", x.b);
  x.HearOfFail(x.a);
  x.GetVote(x.b);
  x.GetVote(x.d, x.FenceOf(rival, 3));
  EXPECT_TRUE(x.c.s().i_am_replica());
  EXPECT_TRUE(x.Last(rival, MessageType::kPing).HasStatus(status_bit::kBlocked));
  x.Signal(rival, MessageType::kPong, 0);
  EXPECT_TRUE(x.c.s().i_am_voting());
}

TEST(CandidacyTest, ACandidateThatHasWithdrawnCountsNoLateVote) {
  Bound x(Shards::kReplica);
  x.HearOfFail(x.a);
  x.c.Deliver(x.b, MessageType::kPing,
              [](Message* m) { m->header.status |= status_bit::kBlocked; });
  EXPECT_FALSE(x.Last(x.b, MessageType::kPong).HasStatus(status_bit::kCandidate));
  x.GetVote(x.b);
  x.GetVote(x.d);
  EXPECT_TRUE(x.c.s().i_am_replica());
}

TEST(CandidacyTest, ALostVoteIsRequestedAgainOnlyWhenAQuorumAnswers) {
  Bound x(Shards::kReplica);
  x.HearOfFail(x.a);
  x.Run(Seconds(5), {x.b});
  EXPECT_EQ(x.c.Events(EventType::kElectionStarted).size(), 1u);
  x.Run(Millis(300), {x.b, x.d});
  EXPECT_EQ(x.c.Events(EventType::kElectionStarted).size(), 2u);
}

TEST(CandidacyTest, APlannedFailoverPausesNoClientWhileNoQuorumResponds) {
  Bound x(Shards::kReplica);
  for (const NodeKey voter : {x.b, x.d}) x.c.Silence(voter, Seconds(3));
  ASSERT_TRUE(x.c.Command({"FAILOVER"}).ok());
  x.Run(Seconds(1), {x.a});
  EXPECT_TRUE(x.c.Sends(MessageType::kMfStart).empty());
  x.Signal(x.b, MessageType::kPong, 0);
  x.Run(Seconds(1), {x.a, x.b});
  EXPECT_EQ(x.c.Sends(MessageType::kMfStart).size(), 1u);
}

TEST(CandidacyTest, AHandoverRequestsNoVotesBeforeAQuorumHasAnswered) {
  Bound x(Shards::kReplica);
  x.c.Advance(Millis(100));
  x.Signal(x.a, MessageType::kPing, signal_bit::kTakeOver);
  x.Run(Seconds(1), {x.a});
  EXPECT_FALSE(x.c.HasEvent(EventType::kElectionStarted));
  x.Signal(x.b, MessageType::kPong, 0);
  EXPECT_TRUE(x.c.HasEvent(EventType::kElectionStarted));
}

TEST(CandidacyTest, TheWaitIsSavedUntilItEnds) {
  Bound x(Shards::kReplica);
  ASSERT_TRUE(x.Grants(x.a));
  x.Win();
  EXPECT_EQ(x.Saved().leases.wait_ms, 14'000);
  x.c.ClearEffects();
  x.Run(Millis(14'100), {x.b, x.d});
  EXPECT_FALSE(x.c.All<Persist>().empty());
  EXPECT_EQ(x.Saved().leases.wait_ms, 0);
}

TEST(CandidacyTest, TheDemotionOfAPrimaryThatWasWaitingItselfDoesNotEndTheWait) {
  Bound x(Shards::kReplica);
  const NodeKey sibling = x.c.AddReplica("s", x.a);
  x.c.peers().SetKnowsLeases(sibling, true);
  x.c.Deliver(sibling, MessageType::kPing, [](Message* m) {
    m->header.replicaof = kNoKey;
    m->header.config_epoch = m->header.current_epoch = {4};
    m->header.status |= status_bit::kUnconfirmed;
  });
  x.a = sibling;
  x.Win();
  x.Follow(sibling, x.r, x.c.facts(x.r).config_epoch);
  x.Run(Seconds(13), {x.b, x.d});
  EXPECT_FALSE(x.leased());
  x.Run(Seconds(2), {x.b, x.d});
  EXPECT_TRUE(x.leased());
}

TEST(ReelectionTest, NeedsAQuorumWithoutItsOwnVote) {
  Bound x(Shards::kPrimary);
  x.VoteFor(x.r, 4);
  x.Run(Seconds(2), {x.b, x.d});
  ASSERT_TRUE(x.c.HasEvent(EventType::kReelectionStarted));
  x.GetVote(x.b);
  EXPECT_FALSE(x.leased());
  EXPECT_EQ(x.c.facts(x.a).config_epoch, Epoch{1});
  x.GetVote(x.d);
  x.Run(Millis(300), {x.b});
  EXPECT_EQ(x.c.facts(x.a).config_epoch, Epoch{5});
  EXPECT_TRUE(x.leased());
}

TEST(ReelectionTest, ARestartedVoterReportsAGrantThatASilentRivalMayHold) {
  for (const bool silent : {false, true}) {
    Bound x(Shards::kVoter);
    x.c.s().restarted = x.c.ms();
    x.c.Advance(Millis(100));
    if (!silent) x.c.Deliver(x.r, MessageType::kPing);
    const Header vote = x.VoteFor(x.a, 5);
    EXPECT_EQ(vote.signal_number(), silent ? 254 : 0);
  }
}

TEST(ReelectionTest, AStandstillIsReportedExplainedAndEndedByTakeover) {
  Bound x(Shards::kPrimary);
  EXPECT_FALSE(x.c.Command({"FAILOVER", "TAKEOVER"}).ok());
  x.VoteFor(x.r, 4);
  x.Run(Seconds(60), {x.b});
  EXPECT_FALSE(x.leased());
  EXPECT_FALSE(x.c.HasEvent(EventType::kReelectionStarted));
  EXPECT_EQ(x.c.Events(EventType::kStandstill).size(), 1u);
  const std::string text =
      Explanation(x.c.s(), x.c.now().mono, kNoKey, [&](NodeKey node) { return x.c.Label(node); });
  EXPECT_NE(text.find("It is fenced: r may have won epoch 4."), std::string::npos) << text;
  EXPECT_TRUE(x.c.Command({"FAILOVER", "TAKEOVER"}).ok());
  x.Run(Seconds(60), {x.b});
  EXPECT_TRUE(x.leased());
}

TEST(ReelectionTest, TheTimeOfADataCheckIsNoStandstill) {
  Bound x(Shards::kPrimary);
  x.VoteFor(x.r, 4);
  x.c.s().data.loaded = LoadedData::kAtOffset;
  x.c.s().options.data_check_timeout = Seconds(30);
  Turn t = x.c.turn();
  PrepareDataCheck(t);
  while (x.c.s().data_check) x.Run(Millis(100), {x.b, x.d});
  x.Run(Millis(200), {x.b, x.d});
  x.GetVote(x.b);
  x.GetVote(x.d);
  EXPECT_TRUE(x.c.HasEvent(EventType::kReelected));
  EXPECT_FALSE(x.c.HasEvent(EventType::kStandstill));
}

TEST(FencingTest, ALongerGrantBlocksOnlyASuccessorThatIsNotServing) {
  Bound x(Shards::kVoter);
  x.c.Deliver(x.a, MessageType::kPing, [](Message* m) {
    m->header.mflags[signal_byte::kNumber] = 1;
    m->header.lease_ms = 60'000;
  });
  x.Promote(x.r, 4);
  x.c.Deliver(x.r, MessageType::kPing, [](Message* m) {
    m->header.mflags[signal_byte::kNumber] = 1;
    m->header.status |= status_bit::kUnconfirmed;
  });
  EXPECT_FALSE(x.Last(x.r, MessageType::kPong).Signals(signal_bit::kGranted));
  EXPECT_TRUE(x.Grants(x.r));
  EXPECT_FALSE(x.Grants(x.a));
}

TEST(CandidacyTest, AReplicaWithoutFencesGetsNoHandoverAfterAZoneLoss) {
  for (const bool zone_lost : {false, true}) {
    Bound x(Shards::kPrimary);
    x.c.Silence(x.c.AddReplica("s", x.a), Seconds(3));
    if (zone_lost) x.c.Silence(x.d, Seconds(3));
    for (const MessageType type : {MessageType::kPing, MessageType::kMfStart}) {
      x.c.Deliver(x.r, type, [](Message* m) { m->header.status = 0; });
    }
    EXPECT_EQ(x.c.s().manual_failover.active(), !zone_lost);
  }
}

TEST(SavedLeasesTest, NodesConfKeepsThemAndRejectsDamage) {
  Bound x(Shards::kPrimary);
  const std::string plain = x.c.node().SerializeState(x.c.now());
  NodesConf conf = x.Saved();
  conf.leases = {Fences({{1, 2, {3}, true}, {UINT64_MAX, 5, {6}, false}}),
                 700,
                 true,
                 {9},
                 {{1, NameOf("b")}, {16383, NameOf("d")}}};
  conf.absent_replicas = {NameOf("r")};
  EXPECT_EQ(ParseNodesConf(WriteNodesConf(conf, {})).value(), conf);
  for (const char* bad : {"fences 1:2", "fences 1:2:3:x", "fences 1:g:3", "fences 1:2:3,",
                          "leaseWaitMs -1", "provisional 2", "withdrawnEpoch x", "pendingImports 1",
                          "pendingImports 1:b", "absentReplica r"}) {
    EXPECT_FALSE(ParseNodesConf(plain + "vars " + bad + "\n").ok()) << bad;
  }
}

}  // namespace
}  // namespace gossamer
