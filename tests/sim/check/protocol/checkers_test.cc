// Every checker is fed a sequence that keeps its rule, and one that breaks it.

#include "sim/check/protocol/checkers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/protocol/quality/false_fail.h"
#include "sim/check/protocol/safety/bounded_tables.h"
#include "sim/check/protocol/safety/durable_vote.h"
#include "sim/check/protocol/safety/epoch_owner.h"
#include "sim/check/protocol/safety/epochs_monotonic.h"
#include "sim/check/protocol/safety/minority_stops.h"
#include "sim/check/protocol/safety/one_owner.h"
#include "sim/check/protocol/safety/quorum_win.h"
#include "sim/check/protocol/safety/replication_tree.h"
#include "sim/check/protocol/safety/saved_state.h"
#include "sim/check/protocol/safety/vote_once.h"
#include "sim/model/network/link_faults.h"
#include "tests/sim/check/protocol/checker_bench.h"
#include "tests/sim/check/protocol/fake_cluster.h"

namespace gossamer::sim {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

TEST(CheckersTest, EachRecordsIntoTheVerdictOfAnInvariantOfItsOwn) {
  const Checkers checkers;
  std::set<Invariant> seen;
  for (const auto& checker : checkers.all()) {
    const InvariantVerdict& verdict = checker->verdict();
    EXPECT_EQ(&verdict, &checkers.verdicts()[verdict.invariant]) << verdict.name();
    EXPECT_TRUE(seen.insert(verdict.invariant).second) << verdict.name();
  }
}

TEST(VoteOnceTest, TakesOneVotePerEpoch) {
  Bench<VoteOnce> bench;
  bench.Vote(1, 1, 3, 7, 7);
  bench.Vote(2, 1, 4, 8, 8);
  bench.Vote(2, 2, 3, 8, 8);
  bench.Request(3, 1, 2, 8, 8);
  EXPECT_THAT(bench.checker.violations(), IsEmpty());
}

TEST(VoteOnceTest, RefusesASecondVoteInOneEpoch) {
  Bench<VoteOnce> bench;
  bench.Vote(1, 1, 3, 7, 7);
  bench.Vote(2, 1, 4, 7, 7);
  EXPECT_EQ(bench.first(), "node 1 voted twice in epoch 7: for node 3 and for node 4");
  EXPECT_EQ(bench.checker.violations()[0].at, AtSecond(2));
  EXPECT_EQ(bench.checker.violations()[0].node, 1U);
}

TEST(VoteOnceTest, RemembersAcrossARestartWithItsDisk) {
  Bench<VoteOnce> bench;
  bench.Vote(1, 1, 3, 7, 7);
  bench.checker.OnRestart(AtSecond(2), NodeIndex{1}, true);
  bench.Vote(3, 1, 4, 7, 7);
  EXPECT_EQ(bench.checker.violation_count(), 1u);
}

TEST(VoteOnceTest, TakesABlankRestartForAnotherVoter) {
  Bench<VoteOnce> bench;
  bench.Vote(1, 1, 3, 7, 7);
  bench.checker.OnRestart(AtSecond(2), NodeIndex{1}, false);
  bench.Vote(3, 1, 4, 7, 7);
  EXPECT_EQ(bench.checker.violation_count(), 0u);
}

TEST(VoteOnceTest, RefusesAVoteInAnOlderEpoch) {
  Bench<VoteOnce> bench;
  bench.Vote(1, 1, 3, 7, 7);
  bench.Vote(2, 1, 4, 6, 7);
  EXPECT_THAT(bench.first(), HasSubstr("in epoch 6 after it had voted in epoch 7"));
}

TEST(QuorumWinTest, TakesTwoOfThree) {
  Bench<QuorumWin> bench;
  bench.Event(1, 1, EventType::kVoteGranted, 3, 7);
  bench.Event(1, 2, EventType::kVoteGranted, 3, 7);
  bench.Event(2, 3, EventType::kElectionWon, 0, 7, 2);
  EXPECT_THAT(bench.checker.violations(), IsEmpty());
}

TEST(QuorumWinTest, RefusesOneVoterCountedTwice) {
  Bench<QuorumWin> bench;
  bench.Event(1, 1, EventType::kVoteGranted, 3, 7);
  bench.Event(1, 1, EventType::kVoteGranted, 3, 7);
  bench.Event(2, 3, EventType::kElectionWon, 0, 7, 2);
  EXPECT_EQ(bench.first(),
            "node 3 won epoch 7 with the votes of 1 distinct voters (it counted 2), needed 2 of 3");
}

TEST(QuorumWinTest, RefusesVotesOfAnotherEpochOrForAnother) {
  Bench<QuorumWin> bench;
  bench.Event(1, 1, EventType::kVoteGranted, 3, 6);
  bench.Event(1, 2, EventType::kVoteGranted, 4, 7);
  bench.Event(2, 3, EventType::kElectionWon, 0, 7, 2);
  EXPECT_THAT(bench.first(), HasSubstr("0 distinct voters"));
}

TEST(QuorumWinTest, RefusesAWinnerThatCountedTooFew) {
  Bench<QuorumWin> bench;
  bench.Event(1, 1, EventType::kVoteGranted, 3, 7);
  bench.Event(1, 2, EventType::kVoteGranted, 3, 7);
  bench.Event(2, 3, EventType::kElectionWon, 0, 7, 1);
  EXPECT_THAT(bench.first(), HasSubstr("received 1 votes"));
}

TEST(EpochOwnerTest, TakesOneWinnerPerEpoch) {
  Bench<EpochOwner> bench;
  bench.Event(1, 3, EventType::kElectionWon, 0, 7, 2);
  bench.Event(2, 3, EventType::kElectionWon, 0, 7, 2);
  bench.Event(3, 5, EventType::kElectionWon, 1, 8, 2);
  EXPECT_THAT(bench.checker.violations(), IsEmpty());
}

TEST(EpochOwnerTest, RefusesTwo) {
  Bench<EpochOwner> bench;
  bench.Event(1, 3, EventType::kElectionWon, 0, 7, 2);
  bench.Event(2, 5, EventType::kElectionWon, 1, 7, 2);
  EXPECT_EQ(bench.first(), "node 5 won epoch 7, which node 3 had won at 1.000 s");
}

// Primary 2 votes in one election, and node 7, which replaces it, in the other.
TEST(EpochOwnerTest, TakesTwoWhenAVoterWasReplacedBetween) {
  for (const uint32_t voter : {2u, 7u}) {
    Bench<EpochOwner> bench;
    bench.Event(1, 1, EventType::kVoteGranted, 3, 7);
    bench.Event(1, 2, EventType::kVoteGranted, 3, 7);
    bench.Event(1, 3, EventType::kElectionWon, 0, 7, 2);
    bench.Event(2, 0, EventType::kVoteGranted, 5, 7);
    bench.Event(2, voter, EventType::kVoteGranted, 5, 7);
    bench.Event(2, 5, EventType::kElectionWon, 1, 7, 2);
    EXPECT_EQ(bench.checker.violation_count(), voter == 2 ? 1u : 0u);
  }
}

TEST(DurableVoteTest, TakesWhatIsOnDisk) {
  Bench<DurableVote> bench;
  bench.Vote(1, 1, 3, 7, 7);
  bench.Request(1, 3, 1, 7, 8);
  EXPECT_THAT(bench.checker.violations(), IsEmpty());
}

TEST(DurableVoteTest, RefusesAVoteAheadOfTheDisk) {
  Bench<DurableVote> bench;
  bench.Vote(1, 1, 3, 7, 6);
  EXPECT_EQ(bench.first(),
            "node 1 sent its vote in epoch 7 to node 3 while its disk held lastVoteEpoch 6");
}

TEST(DurableVoteTest, RefusesARequestAheadOfTheDisk) {
  Bench<DurableVote> bench;
  bench.Request(1, 3, 1, 7, 6);
  EXPECT_EQ(bench.first(),
            "node 3 asked node 1 for a vote in epoch 7 while its disk held currentEpoch 6");
}

TEST(EpochsMonotonicTest, TakesRisingEpochs) {
  Bench<EpochsMonotonic> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.cluster->at(1).current = Epoch{101};
  bench.cluster->at(1).last_vote = Epoch{101};
  bench.Event(2, 1, EventType::kVoteGranted, 3, 101);
  bench.cluster->FailOver(0, 0, 3, 101);
  bench.checker.OnSecond(AtSecond(3));
  EXPECT_THAT(bench.checker.violations(), IsEmpty());
}

TEST(EpochsMonotonicTest, RefusesEachThatFalls) {
  Bench<EpochsMonotonic> bench;
  bench.cluster->at(1).last_vote = Epoch{99};
  bench.checker.OnSecond(AtSecond(1));
  bench.cluster->at(1).current = Epoch{98};
  bench.Event(2, 1, EventType::kCurrentEpochChanged, 1, 98);
  EXPECT_EQ(bench.first(), "node 1's currentEpoch fell from 100 to 98");
  bench.cluster->at(1).last_vote = Epoch{98};
  bench.checker.OnSecond(AtSecond(3));
  bench.cluster->peers(2).EditFacts(bench.cluster->key(2),
                                    [](PeerFacts* facts) { facts->config_epoch = Epoch{1}; });
  bench.checker.OnSecond(AtSecond(4));
  ASSERT_EQ(bench.checker.violation_count(), 3u);
  EXPECT_EQ(bench.checker.violations()[1].text, "node 1's lastVoteEpoch fell from 99 to 98");
  EXPECT_EQ(bench.checker.violations()[2].text, "node 2's configEpoch fell from 3 to 1");
}

TEST(EpochsMonotonicTest, RefusesALeap) {
  Bench<EpochsMonotonic> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.cluster->at(1).current = Epoch{100 + (uint64_t{1} << 33)};
  bench.checker.OnSecond(AtSecond(2));
  EXPECT_EQ(bench.first(), "");
  bench.cluster->at(1).current = Epoch{uint64_t{1} << 50};
  bench.checker.OnSecond(AtSecond(3));
  EXPECT_THAT(bench.first(), HasSubstr("node 1's currentEpoch jumped from"));
}

TEST(EpochsMonotonicTest, LetsAReplicaCarryAnyConfigEpoch) {
  Bench<EpochsMonotonic> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.cluster->MakeReplica(2, 2, 7);
  bench.cluster->peers(2).EditFacts(bench.cluster->key(2),
                                    [](PeerFacts* facts) { facts->config_epoch = Epoch{0}; });
  bench.checker.OnSecond(AtSecond(2));
  EXPECT_THAT(bench.checker.violations(), IsEmpty());
}

TEST(EpochsMonotonicTest, LetsARestartForgetWhatWasNotWritten) {
  Bench<EpochsMonotonic> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.Vote(2, 1, 3, 90, 90);
  bench.cluster->at(1).current = Epoch{95};
  bench.cluster->at(1).last_vote = Epoch{90};
  bench.checker.OnRestart(AtSecond(3), NodeIndex{1}, true);
  EXPECT_THAT(bench.checker.violations(), IsEmpty());
}

TEST(EpochsMonotonicTest, RefusesARestartThatForgetsWhatWasWritten) {
  Bench<EpochsMonotonic> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.Vote(2, 1, 3, 100, 100);
  bench.checker.OnRestart(AtSecond(3), NodeIndex{1}, true);
  EXPECT_EQ(bench.first(), "node 1's lastVoteEpoch fell from 100 to 0");
}

TEST(EpochsMonotonicTest, LetsAPrimaryWithoutSlotsClaimNothing) {
  Bench<EpochsMonotonic> bench;
  bench.checker.OnSecond(AtSecond(1));
  const auto set = [&](SlotSetRef slots, uint64_t epoch) {
    bench.cluster->peers(1).EditFacts(bench.cluster->key(1), [&](PeerFacts* facts) {
      facts->slots = slots;
      facts->config_epoch = Epoch{epoch};
    });
  };
  set(bench.cluster->pool().slot_sets().empty(), 0);
  bench.checker.OnSecond(AtSecond(2));
  EXPECT_EQ(bench.checker.violation_count(), 0u);
  set(bench.cluster->SlotsOfShard(1), 1);
  bench.checker.OnSecond(AtSecond(3));
  EXPECT_EQ(bench.first(), "node 1's configEpoch fell from 2 to 1");
}

TEST(EpochsMonotonicTest, StartsOverAfterResetHardAndWithoutDisk) {
  Bench<EpochsMonotonic> bench;
  bench.checker.OnSecond(AtSecond(1));
  TimelineItem reset;
  reset.is_fault = false;
  reset.action = ActionKind::kReset;
  reset.mode = "hard";
  bench.cluster->at(1).current = Epoch{0};
  bench.Incident(2, reset, {NodeIndex{1}});
  bench.checker.OnSecond(AtSecond(2));
  bench.Vote(3, 2, 3, 100, 100);
  bench.cluster->at(2).current = Epoch{0};
  bench.checker.OnRestart(AtSecond(4), NodeIndex{2}, false);
  EXPECT_THAT(bench.checker.violations(), IsEmpty());
  reset.mode = "soft";
  bench.cluster->at(0).current = Epoch{0};
  bench.Incident(5, reset, {NodeIndex{0}});
  bench.checker.OnSecond(AtSecond(5));
  EXPECT_EQ(bench.checker.violation_count(), 1u);
}

TEST(ReplicationTreeTest, TakesAFormedClusterAndAPassingSubReplica) {
  Bench<ReplicationTree> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.cluster->MakeReplica(5, 0, 3);
  bench.cluster->FailOver(5, 0, 3, 101);
  bench.Event(2, 5, EventType::kRoleChanged, 0);
  bench.checker.OnSecond(AtSecond(2));
  bench.checker.OnEnd(AtSecond(3));
  EXPECT_THAT(bench.checker.violations(), IsEmpty());
}

// Until the claim of node 3 arrives, which was promoted.
TEST(ReplicationTreeTest, TakesACircleThatDoesNotLast) {
  Bench<ReplicationTree> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.cluster->MakeReplica(5, 0, 3);
  bench.Event(2, 5, EventType::kRoleChanged, 0);
  for (int64_t second = 2; second <= 16; ++second) bench.checker.OnSecond(AtSecond(second));
  bench.cluster->FailOver(5, 0, 3, 101);
  for (int64_t second = 17; second <= 40; ++second) bench.checker.OnSecond(AtSecond(second));
  bench.checker.OnEnd(AtSecond(41));
  EXPECT_THAT(bench.checker.violations(), IsEmpty());
}

TEST(ReplicationTreeTest, RefusesACircleOnce) {
  Bench<ReplicationTree> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.cluster->MakeReplica(5, 0, 3);
  bench.Event(2, 5, EventType::kRoleChanged, 0);
  for (int64_t second = 2; second <= 17; ++second) bench.checker.OnSecond(AtSecond(second));
  ASSERT_EQ(bench.checker.violation_count(), 1u);
  EXPECT_THAT(bench.first(), HasSubstr("in the view of node 5 replication forms a cycle: "));
  EXPECT_THAT(bench.first(), HasSubstr("node 0"));
  EXPECT_THAT(bench.first(), HasSubstr("node 3"));
  bench.cluster->peers(5).SetFlags(bench.cluster->key(1), flag::kPfail);
  bench.checker.OnEnd(AtSecond(18));
  EXPECT_EQ(bench.checker.violation_count(), 1u);
}

// A node timeout is 15 s. The first fault hits nobody, so it excuses nothing.
TEST(ReplicationTreeTest, CountsACircleFromTheEndOfAFault) {
  Bench<ReplicationTree> bench;
  const TimelineItem delay = Fault(FaultKind::kDelay);
  bench.Incident(1, delay, {}, 0);
  bench.Incident(1, delay, {NodeIndex{0}}, 1);
  bench.cluster->MakeReplica(5, 0, 3);
  bench.Event(2, 5, EventType::kRoleChanged, 0);
  for (int64_t second = 2; second <= 29; ++second) bench.checker.OnSecond(AtSecond(second));
  bench.IncidentEnd(30, delay, {NodeIndex{0}}, 1);
  for (int64_t second = 30; second <= 44; ++second) bench.checker.OnSecond(AtSecond(second));
  EXPECT_EQ(bench.first(), "");
  bench.checker.OnSecond(AtSecond(45));
  EXPECT_NE(bench.first(), "");
}

TEST(ReplicationTreeTest, WaitsForAMemberThatStandsStillOnlyWhereOldRolesAreBelieved) {
  for (const bool believes : {false, true}) {
    Bench<ReplicationTree> bench;
    bench.cluster->at(5).believes_old_roles = believes;
    bench.cluster->at(3).live = false;
    bench.cluster->MakeReplica(5, 0, 3);
    bench.Event(2, 5, EventType::kRoleChanged, 0);
    for (int64_t second = 2; second <= 30; ++second) bench.checker.OnSecond(AtSecond(second));
    EXPECT_EQ(bench.checker.violation_count(), believes ? 0u : 1u);
    bench.cluster->at(3).live = true;
    for (int64_t second = 31; second <= 45; ++second) bench.checker.OnSecond(AtSecond(second));
    EXPECT_EQ(bench.checker.violation_count(), 1u);
  }
}

TEST(ReplicationTreeTest, RefusesLongChains) {
  Bench<ReplicationTree> bench;
  bench.checker.OnSecond(AtSecond(1));
  // 3 -> 4 -> 5 -> 6 -> 7 -> 2.
  for (const auto& [replica, primary] :
       std::vector<std::pair<uint32_t, uint32_t>>{{3, 4}, {4, 5}, {5, 6}, {6, 7}}) {
    bench.cluster->MakeReplica(0, replica, primary);
  }
  bench.Event(2, 0, EventType::kRoleChanged, 3);
  bench.checker.OnSecond(AtSecond(2));
  EXPECT_EQ(bench.first(),
            "in the view of node 0 replication chains too far: node 3 -> node 4 -> node 5 -> "
            "node 6 -> node 7 -> node 2");
}

TEST(ReplicationTreeTest, FindsWithoutAnyEventWhatChanged) {
  Bench<ReplicationTree> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.cluster->MakeReplica(5, 0, 3);
  for (int64_t second = 2; second <= 31; ++second) bench.checker.OnSecond(AtSecond(second));
  EXPECT_EQ(bench.checker.violation_count(), 1u);
}

TEST(FalseFailTest, TakesFailOnTheDead) {
  Bench<FalseFail> bench;
  bench.cluster->at(0).live = false;
  bench.Event(50, 1, EventType::kFailSet, 0);
  EXPECT_EQ(bench.checker.violation_count(), 0u);
}

TEST(FalseFailTest, CountsFailOnTheLive) {
  Bench<FalseFail> bench;
  bench.Event(50, 1, EventType::kFailSet, 0);
  bench.Event(51, 2, EventType::kFailSet, 0);
  EXPECT_EQ(bench.checker.violation_count(), 2u);
  EXPECT_EQ(bench.first(), "node 1 set FAIL on node 0, which is live (by quorum)");
}

TEST(FalseFailTest, ExcusesWhoIsCutOffOrJustBack) {
  Bench<FalseFail> bench;
  const TimelineItem partition = Fault(FaultKind::kPartition);
  bench.Incident(10, partition, {NodeIndex{0}, NodeIndex{5}});
  bench.Event(50, 1, EventType::kFailSet, 0);  // one voter of three is cut off
  EXPECT_EQ(bench.checker.violation_count(), 0u);
  bench.Event(50, 0, EventType::kFailSet, 1);  // the majority is not
  EXPECT_EQ(bench.checker.violation_count(), 1u);
  bench.IncidentEnd(60, partition, {NodeIndex{0}, NodeIndex{5}});
  bench.Event(74, 1, EventType::kFailSet, 0);
  EXPECT_EQ(bench.checker.violation_count(), 1u);
  bench.Event(75, 1, EventType::kFailSet, 0);
  EXPECT_EQ(bench.checker.violation_count(), 2u);
  bench.checker.OnRestart(AtSecond(80), NodeIndex{0}, true);
  bench.Event(90, 1, EventType::kFailSet, 0);
  EXPECT_EQ(bench.checker.violation_count(), 2u);
}

std::shared_ptr<const LinkFault> CutOf(std::vector<uint16_t> side) {
  LinkFault fault;
  fault.side = std::move(side);
  return std::make_shared<const LinkFault>(std::move(fault));
}

TEST(FalseFailTest, ACutBetweenTwoThatReachTheOthersExcusesNobody) {
  Bench<FalseFail> bench;
  const TimelineItem partition = Fault(FaultKind::kPartition);
  Incident pair = bench.MakeIncident(partition, {NodeIndex{0}, NodeIndex{1}}, 0);
  pair.cut = CutOf({1, 2, 0, 0, 0, 0, 0, 0, 0});
  bench.checker.OnIncident(AtSecond(10), pair);
  bench.Event(50, 2, EventType::kFailSet, 0);
  EXPECT_EQ(bench.checker.violation_count(), 1u);
}

TEST(FalseFailTest, CutsAddUp) {
  Bench<FalseFail> bench;
  // Of three voters node 0 reaches one after the first cut, and only itself after the second.
  const TimelineItem partition = Fault(FaultKind::kPartition);
  Incident first = bench.MakeIncident(partition, {NodeIndex{0}, NodeIndex{1}}, 0);
  first.cut = CutOf({1, 2, 0, 0, 0, 0, 0, 0, 0});
  Incident second = bench.MakeIncident(partition, {NodeIndex{0}, NodeIndex{2}}, 1);
  second.cut = CutOf({1, 0, 2, 0, 0, 0, 0, 0, 0});
  bench.checker.OnIncident(AtSecond(10), first);
  bench.checker.OnIncident(AtSecond(20), second);
  bench.Event(50, 1, EventType::kFailSet, 0);
  EXPECT_EQ(bench.checker.violation_count(), 0u);
  bench.Event(50, 0, EventType::kFailSet, 1);
  EXPECT_EQ(bench.checker.violation_count(), 1u) << "node 1 reaches node 2";
  bench.checker.OnIncidentEnd(AtSecond(60), second);
  bench.Event(76, 1, EventType::kFailSet, 0);
  EXPECT_EQ(bench.checker.violation_count(), 2u);
}

TEST(FalseFailTest, DoesNotExcuseSlowNodes) {
  Bench<FalseFail> bench;
  bench.Incident(10, Fault(FaultKind::kSlow), {NodeIndex{0}});
  bench.Event(50, 1, EventType::kFailSet, 0);
  EXPECT_EQ(bench.checker.violation_count(), 1u);
}

TEST(FalseFailTest, DoesNotExcuseABlackholeOfOldConnections) {
  Bench<FalseFail> bench;
  bench.Incident(10, Fault(FaultKind::kBlackhole), {NodeIndex{0}});
  bench.Event(50, 1, EventType::kFailSet, 0);
  EXPECT_EQ(bench.checker.violation_count(), 1u);
}

TEST(CheckerTest, KeepsTheFirstBreachesAndCountsAll) {
  Bench<VoteOnce> bench;
  for (int64_t i = 0; i < 50; ++i) bench.Vote(i, 1, 3, 7, 7);
  EXPECT_EQ(bench.checker.violation_count(), 49u);
  EXPECT_EQ(bench.checker.violations().size(), InvariantVerdict::kKept);
}

// Two primaries serve slot 0: node 3 was promoted, and node 0 does not believe it.
class OneOwnerTest : public ::testing::Test {
 protected:
  void Promote() {
    for (const uint32_t observer : {3u, 4u}) bench_.cluster->FailOver(observer, 0, 3, 10);
    bench_.Event(20, 3, EventType::kPromoted, 0, 10);
  }
  void Seconds(int64_t from, int64_t to) {
    for (int64_t second = from; second <= to; ++second) bench_.checker.OnSecond(AtSecond(second));
  }

  Bench<OneOwner> bench_;
};

TEST_F(OneOwnerTest, GivesTheOldOneATimeoutToHearOfIt) {
  Seconds(1, 20);
  Promote();
  Seconds(21, 36);
  EXPECT_EQ(bench_.first(), "");
  Seconds(37, 38);
  EXPECT_THAT(bench_.first(), HasSubstr("node 0 and node 3 both serve slot 0"));
}

TEST_F(OneOwnerTest, DoesNotAddUpTheConflictsOfTwoShards) {
  Promote();
  Seconds(21, 30);
  bench_.cluster->FailOver(5, 1, 5, 11);
  bench_.cluster->FailOver(0, 0, 3, 10);
  Seconds(31, 47);
  EXPECT_EQ(bench_.first(), "");
  Seconds(48, 48);
  EXPECT_THAT(bench_.first(), HasSubstr("node 1 and node 5 both serve"));
}

TEST_F(OneOwnerTest, TimesEachSlotOfAPairSeparately) {
  const auto claim_also = [this](int64_t second, const std::vector<Slot>& slots) {
    SlotSet own = bench_.cluster->SlotsOfShard(1)->set();
    for (const Slot slot : slots) own.set(slot);
    bench_.cluster->peers(1).EditFacts(bench_.cluster->key(1), [&](PeerFacts* facts) {
      facts->slots = bench_.cluster->pool().slot_sets().Intern(own);
    });
    bench_.Event(second, 1, EventType::kSlotsChanged, 0, 10);
    Seconds(second, second);
  };
  for (Slot slot = 1; slot <= 40; ++slot) claim_also(slot, {slot});
  EXPECT_EQ(bench_.first(), "") << "a resharding: no slot has two owners for more than a second";
  for (Slot slot = 41; slot <= 57; ++slot) claim_also(slot, {slot, 100});
  EXPECT_EQ(bench_.first(), "");
  claim_also(58, {58, 100});
  EXPECT_THAT(bench_.first(), HasSubstr("node 0 and node 1 both serve slot 100 since 41"));
}

TEST_F(OneOwnerTest, WaitsForTheEndOfAPartition) {
  const TimelineItem partition = Fault(FaultKind::kPartition);
  bench_.Incident(10, partition, {NodeIndex{0}});
  Promote();
  Seconds(21, 100);
  bench_.IncidentEnd(100, partition, {NodeIndex{0}});
  Seconds(101, 116);
  EXPECT_EQ(bench_.first(), "");
  Seconds(117, 118);
  EXPECT_NE(bench_.first(), "");
}

TEST_F(OneOwnerTest, LeavesOutThoseWhoDoNotKnowEachOther) {
  Promote();
  bench_.cluster->peers(0).Remove(bench_.cluster->key(3));
  Seconds(21, 100);
  EXPECT_EQ(bench_.first(), "");
}

TEST_F(OneOwnerTest, LeavesOutThoseWhoHaveGivenEachOtherUp) {
  Promote();
  bench_.cluster->peers(0).SetFlags(bench_.cluster->key(3), flag::kPfail);
  bench_.cluster->peers(3).SetFlags(bench_.cluster->key(0), flag::kFail);
  Seconds(21, 100);
  EXPECT_EQ(bench_.first(), "");
  bench_.cluster->peers(3).ClearFlags(bench_.cluster->key(0), flag::kFail);
  bench_.Event(101, 3, EventType::kFailCleared, 0, 10);
  Seconds(101, 120);
  EXPECT_NE(bench_.first(), "") << "one hears the other";
}

TEST(MinorityStopsTest, FindsAPrimaryThatServesAloneForTooLong) {
  Bench<MinorityStops> bench;
  for (const uint32_t dead : {1u, 2u}) bench.cluster->at(dead).live = false;
  for (int64_t second = 1; second <= 32; ++second) bench.checker.OnSecond(AtSecond(second));
  EXPECT_EQ(bench.first(), "") << "2 T and a second have not passed";
  bench.checker.OnSecond(AtSecond(33));
  EXPECT_THAT(bench.first(),
              HasSubstr("node 0 has served for 32 s without reaching a majority of 3"));
}

TEST(MinorityStopsTest, IsContentWhenItStopsOrIsNoMinority) {
  Bench<MinorityStops> bench;
  bench.cluster->at(1).live = false;
  for (int64_t second = 1; second <= 100; ++second) bench.checker.OnSecond(AtSecond(second));
  bench.cluster->at(2).live = false;
  bench.cluster->at(0).ok = false;
  for (int64_t second = 101; second <= 200; ++second) bench.checker.OnSecond(AtSecond(second));
  EXPECT_EQ(bench.first(), "");
}

TEST(MinorityStopsTest, LeavesOutWhoHearsThatTheOthersAreWell) {
  const TimelineItem partition = Fault(FaultKind::kPartition);
  for (const bool bridge : {true, false}) {
    Bench<MinorityStops> bench;
    Incident cut = bench.MakeIncident(partition, {NodeIndex{0}}, 0);
    // The replica 3 reaches either everybody or only its primary.
    cut.cut = CutOf({1, 2, 2, static_cast<uint16_t>(bridge ? 0 : 1), 2, 2, 2, 2, 2});
    bench.checker.OnIncident(AtSecond(1), cut);
    for (int64_t second = 2; second <= 100; ++second) bench.checker.OnSecond(AtSecond(second));
    EXPECT_EQ(bench.first().empty(), bridge) << bench.first();
  }
}

TEST(MinorityStopsTest, CountsFromTheMomentAtWhichNobodyHearsTheOthers) {
  const TimelineItem partition = Fault(FaultKind::kPartition);
  Bench<MinorityStops> bench;
  Incident cut = bench.MakeIncident(partition, {NodeIndex{0}}, 0);
  cut.cut = CutOf({1, 2, 2, 0, 2, 2, 2, 2, 2});
  bench.checker.OnIncident(AtSecond(1), cut);
  for (int64_t second = 2; second <= 30; ++second) bench.checker.OnSecond(AtSecond(second));
  bench.cluster->at(3).live = false;
  bench.checker.OnProcess(AtSecond(30), NodeIndex{3}, ProcessChange::kPaused);
  for (int64_t second = 31; second <= 61; ++second) bench.checker.OnSecond(AtSecond(second));
  EXPECT_EQ(bench.first(), "");
  bench.checker.OnSecond(AtSecond(62));
  EXPECT_THAT(bench.first(), HasSubstr("node 0 has served for 32 s"));
}

TEST(MinorityStopsTest, SeesAMajorityThatLastsLessThanASecond) {
  Bench<MinorityStops> bench;
  for (const uint32_t dead : {1u, 2u}) bench.cluster->at(dead).live = false;
  for (int64_t second = 1; second <= 30; ++second) bench.checker.OnSecond(AtSecond(second));
  bench.checker.OnProcess(AtSecond(30) + Millis(100), NodeIndex{1}, ProcessChange::kResumed);
  bench.checker.OnProcess(AtSecond(30) + Millis(900), NodeIndex{1}, ProcessChange::kPaused);
  for (int64_t second = 31; second <= 61; ++second) bench.checker.OnSecond(AtSecond(second));
  EXPECT_EQ(bench.first(), "");
  bench.checker.OnSecond(AtSecond(62));
  EXPECT_THAT(bench.first(), HasSubstr("node 0 has served for 31 s"));
}

TEST(SavedStateTest, FindsAStateThatReadsBackAsAnother) {
  Bench<SavedState> bench;
  NodesConf conf;
  conf.nodes.resize(1);
  conf.nodes[0].name = *NodeName::Parse(std::string(40, 'a'));
  conf.nodes[0].flags = flag::kMyself | flag::kPrimary;
  conf.nodes[0].connected = true;
  conf.nodes[0].config_epoch = Epoch{7};
  conf.current_epoch = Epoch{7};
  bench.cluster->at(3).conf = conf;
  bench.Event(20, 3, EventType::kPromoted, 0, 7);
  EXPECT_EQ(bench.first(), "");
  bench.cluster->at(3).conf->current_epoch = Epoch{3};
  bench.Event(21, 3, EventType::kBecameReplica, 0);
  EXPECT_EQ(bench.first(), "") << "a reader raises the current epoch to that of the claims";
  bench.cluster->at(3).conf->nodes[0].ping_sent_ms = -5;
  bench.Event(22, 3, EventType::kBecameReplica, 0);
  EXPECT_THAT(bench.first(), HasSubstr("node 3's nodes.conf"));
}

TEST(BoundedTablesTest, FindsATableThatGrows) {
  Bench<BoundedTables> bench;
  bench.checker.OnSecond(AtSecond(1));
  EXPECT_EQ(bench.first(), "");
  PeerFacts facts;
  facts.slots = bench.cluster->pool().slot_sets().empty();
  for (int i = 0; i < 30; ++i) {
    const NodeName name = *NodeName::Parse(std::string(38, 'b') + std::to_string(10 + i));
    bench.cluster->peers(4).Add(bench.cluster->pool().names().Intern(name), facts, 0, 0);
  }
  bench.checker.OnSecond(AtSecond(2));
  EXPECT_EQ(bench.first(), "node 4 knows 39 nodes in a cluster of 9");
}

}  // namespace
}  // namespace gossamer::sim
