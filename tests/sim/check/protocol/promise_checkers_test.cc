// The checkers of what failovers, operators and clients are promised: each is fed a sequence that
// keeps its rule, and one that breaks it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "core/cluster/state/state.h"
#include "sim/check/protocol/liveness/one_primary.h"
#include "sim/check/protocol/safety/failover_ends.h"
#include "sim/check/protocol/safety/fit_replica.h"
#include "sim/check/protocol/safety/forgotten_stay.h"
#include "sim/check/protocol/safety/lost_writes.h"
#include "sim/check/protocol/safety/one_writer.h"
#include "sim/check/protocol/safety/quorum_fail.h"
#include "sim/check/protocol/safety/quorum_win.h"
#include "sim/check/protocol/safety/shard_settles.h"
#include "tests/sim/check/protocol/checker_bench.h"

namespace gossamer::sim {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

TimelineItem Action(ActionKind kind) {
  TimelineItem item;
  item.is_fault = false;
  item.action = kind;
  return item;
}

TEST(QuorumFailTest, AcceptsReportsFromTwoOfThreePrimaries) {
  Bench<QuorumFail> bench;
  bench.Event(20, 1, EventType::kPfailSet, 0);
  bench.Event(21, 2, EventType::kPfailSet, 0);
  bench.Event(22, 2, EventType::kFailSet, 0);
  EXPECT_EQ(bench.first(), "");
}

TEST(QuorumFailTest, RejectsASingleReportAndIgnoresReplicas) {
  Bench<QuorumFail> bench;
  bench.Event(20, 3, EventType::kPfailSet, 0);
  bench.Event(21, 2, EventType::kPfailSet, 0);
  bench.Event(22, 2, EventType::kFailSet, 0);
  EXPECT_EQ(bench.first(),
            "node 2 declared node 0 FAIL when 1 of 3 primaries had suspected it, not 2");
}

TEST(QuorumFailTest, AFailureReportIsValidForALimitedTime) {
  for (const int64_t later : {40, 50}) {
    Bench<QuorumFail> bench;
    bench.Event(20, 1, EventType::kPfailSet, 0);
    bench.Event(25, 1, EventType::kPfailCleared, 0);
    bench.Event(25 + later, 2, EventType::kPfailSet, 0);
    bench.Event(25 + later, 2, EventType::kFailSet, 0);
    EXPECT_EQ(bench.checker.violation_count(), later == 40 ? 0u : 1u) << "T is 15 s";
  }
}

TEST(QuorumFailTest, AReplicaWithALongerTimeoutKeepsReportsLonger) {
  Bench<QuorumFail> bench;
  bench.cluster->at(4).options.node_timeout = Seconds(60);
  bench.Event(20, 1, EventType::kPfailSet, 0);
  bench.Event(25, 1, EventType::kPfailCleared, 0);
  bench.Event(75, 2, EventType::kPfailSet, 0);
  bench.Event(75, 4, EventType::kFailSet, 0);
  EXPECT_EQ(bench.first(), "");
}

TEST(QuorumFailTest, ASuspicionFromNodesConfExpires) {
  const auto violations = [](int64_t restart_s, int64_t fail_s) {
    Bench<QuorumFail> bench;
    bench.Event(20, 1, EventType::kPfailSet, 0);
    bench.Event(20, 2, EventType::kPfailSet, 0);
    bench.checker.OnSecond(AtSecond(20));
    bench.checker.OnRestart(AtSecond(restart_s), NodeIndex{1}, /*with_disk=*/true);
    bench.Event(fail_s, 1, EventType::kFailSet, 0);
    return bench.checker.violation_count();
  };
  EXPECT_EQ(violations(30, 30), 0u);
  EXPECT_EQ(violations(80, 80), 1u);
  EXPECT_EQ(violations(80, 96), 0u) << "T is 15 s";
}

TEST(QuorumFailTest, AFormerVoterCountsOnlyIfItSuspectedTheNodeAsAVoter) {
  for (const bool as_voter : {true, false}) {
    Bench<QuorumFail> bench;
    bench.checker.OnSecond(AtSecond(20));
    if (as_voter) bench.Event(20, 1, EventType::kPfailSet, 0);
    bench.cluster->FailOver(1, 1, 4, 101);
    bench.cluster->peers(1).ReplaceFlags(bench.cluster->key(1), flag::kMyself | flag::kReplica);
    bench.Event(25, 1, EventType::kPfailSet, 0);
    bench.Event(26, 2, EventType::kFailSet, 0);
    EXPECT_EQ(bench.checker.violation_count(), as_voter ? 0u : 1u);
  }
}

TEST(QuorumFailTest, TakesTheWordOfWhoVotedForAMoment) {
  Bench<QuorumFail> bench;
  bench.Event(20, 5, EventType::kPfailSet, 0);
  bench.cluster->FailOver(5, 1, 5, 101);
  bench.Event(21, 5, EventType::kPromoted, 1);
  bench.cluster->at(5).runs = false;
  bench.Event(22, 2, EventType::kPfailSet, 0);
  bench.Event(22, 2, EventType::kFailSet, 0);
  EXPECT_EQ(bench.first(), "");
}

TEST(QuorumFailTest, ExemptsOnlyTheReceiverOfARecentCorruptedMessage) {
  for (const uint32_t receiver : {1u, 2u}) {
    for (const int64_t until : {21, 22}) {
      Bench<QuorumFail> bench;
      bench.cluster->AddHazard({Hazard::kCorruptMessage, receiver, AtSecond(10), AtSecond(until)});
      bench.Event(22, 2, EventType::kFailSet, 0);
      const bool exempt = receiver == 2 && until == 22;
      EXPECT_EQ(bench.checker.verdict().exempt(), exempt ? 1u : 0u);
      EXPECT_EQ(bench.checker.violation_count(), exempt ? 0u : 1u);
    }
  }
}

TEST(QuorumWinTest, ANodeWithOtherRulesMayMiscountVotesButNeedsAQuorumOfThem) {
  Bench<QuorumWin> bench;
  bench.cluster->at(3).other_rules = true;
  bench.Event(20, 1, EventType::kVoteGranted, 3, 101);
  bench.Event(20, 3, EventType::kElectionWon, 0, 101, 2);
  EXPECT_EQ(bench.checker.verdict().exemptions, (Exemptions{{"node with other rules", 1}}));
  EXPECT_EQ(bench.first(), "");
  bench.Event(20, 3, EventType::kElectionWon, 0, 101, 1);
  EXPECT_EQ(bench.checker.violation_count(), 1u);
}

// Node 3 replaces node 0 at second 20. The lease of node 0 lasts until `lease_end_s`.
void ReplaceNodeZero(Bench<OneWriter>* bench, int64_t lease_end_s) {
  bench->cluster->at(0).lease_end = AtSecond(lease_end_s);
  bench->cluster->FailOver(3, 0, 3, 101);
  bench->Event(20, 3, EventType::kPromoted, 0);
}

TEST(OneWriterTest, JudgesEveryFailoverButAForcedOne) {
  using Mode = ManualFailoverMode;
  for (const Mode mode : {Mode::kDefault, Mode::kForce, Mode::kTakeover}) {
    Bench<OneWriter> bench;
    bench.Event(19, 3, EventType::kManualFailoverStarted, 0, 0, static_cast<int64_t>(mode));
    if (mode != Mode::kTakeover) bench.Event(19, 3, EventType::kElectionStarted, 0, 101, 1);
    ReplaceNodeZero(&bench, 21);
    const bool judged = mode == Mode::kDefault;
    EXPECT_EQ(bench.first().starts_with("node 3 serves 5461 slots for which node 0"), judged);
    EXPECT_EQ(bench.checker.verdict().judged, judged ? 1u : 0u);
    EXPECT_EQ(bench.checker.verdict().exempt(), judged ? 0u : 1u);
  }
}

TEST(OneWriterTest, NoticesAReplacedPrimaryThatServesAgain) {
  Bench<OneWriter> bench;
  ReplaceNodeZero(&bench, 20);
  bench.cluster->FailOver(3, 3, 0, 102);
  bench.cluster->MakeReplica(3, 3, 0);
  bench.Event(30, 3, EventType::kBecameReplica, 0);
  bench.checker.OnSecond(AtSecond(31));
  EXPECT_EQ(bench.first(), "");
  bench.cluster->at(0).lease_end = AtSecond(50);
  bench.checker.OnSecond(AtSecond(32));
  EXPECT_THAT(bench.first(), HasSubstr("node 0 serves 5461 slots again without an election"));
}

TEST(OneWriterTest, AReelectedPrimaryMayServeOnlyAfterItsSuccessorHasStopped) {
  for (const int64_t successor_until_s : {25, 40}) {
    Bench<OneWriter> bench;
    ReplaceNodeZero(&bench, 20);
    bench.cluster->at(3).lease_end = AtSecond(successor_until_s);
    bench.cluster->at(0).lease_end = AtSecond(50);
    bench.cluster->peers(0).EditFacts(bench.cluster->key(0),
                                      [](PeerFacts* facts) { facts->config_epoch = {102}; });
    bench.Event(30, 0, EventType::kReelected, 0, 102);
    EXPECT_EQ(bench.first().empty(), successor_until_s == 25) << bench.first();
  }
}

TEST(OneWriterTest, ExcusesALeaseOfOtherVotersUntilItCanHaveRunOut) {
  for (const int64_t changed_s : {1, 10}) {
    Bench<OneWriter> bench;
    for (const uint32_t node : {0u, 3u}) bench.cluster->MakeReplica(node, 2, 1);
    bench.Event(changed_s, 0, EventType::kSlotsChanged, 2);
    ReplaceNodeZero(&bench, 100);
    EXPECT_EQ(bench.first().empty(), changed_s == 10);
    EXPECT_EQ(bench.checker.verdict().exempt(), changed_s == 10 ? 1u : 0u);
  }
}

TEST(FailoverEndsTest, GivesAManualFailoverItsTimeout) {
  Bench<FailoverEnds> bench;
  bench.cluster->at(0).failing_over = true;
  bench.Event(20, 0, EventType::kManualFailoverStarted, 0);
  bench.checker.OnSecond(AtSecond(27));
  EXPECT_EQ(bench.first(), "");
  bench.checker.OnSecond(AtSecond(28));
  EXPECT_THAT(bench.first(), HasSubstr("node 0 is still in a manual failover"));
}

TEST(FitReplicaTest, RejectsAnElectionDespiteReplicaNoFailover) {
  Bench<FitReplica> bench;
  bench.Event(20, 3, EventType::kElectionStarted, 0);
  bench.cluster->at(3).options.replica_no_failover = true;
  bench.Event(20, 3, EventType::kElectionStarted, 0, 7, /*value=*/1);
  EXPECT_EQ(bench.first(), "") << "an operator may order it";
  bench.Event(20, 3, EventType::kElectionStarted, 0);
  EXPECT_EQ(bench.first(), "node 3 starts an election despite cluster-replica-no-failover");
}

TEST(FitReplicaTest, RefusesOldData) {
  Bench<FitReplica> bench;
  bench.cluster->at(3).options.replica_validity_factor = 1;
  bench.cluster->at(3).in_sync = true;
  bench.checker.OnSecond(AtSecond(20));
  bench.Event(99, 3, EventType::kElectionStarted, 0);
  EXPECT_EQ(bench.first(), "") << "it has synced since the last full second";
  bench.cluster->at(3).in_sync = false;
  bench.Event(70, 3, EventType::kElectionStarted, 0);
  EXPECT_EQ(bench.first(), "") << "2 T, 10 s and 10 s";
  bench.Event(71, 3, EventType::kElectionStarted, 0);
  EXPECT_EQ(bench.first(), "node 3 starts an election with data that is 51 s old");
}

TEST(FitReplicaTest, AllowsForAMomentInSyncWithANewPrimary) {
  for (const bool live : {true, false}) {
    Bench<FitReplica> bench;
    bench.cluster->at(3).options.replica_validity_factor = 1;
    bench.cluster->at(3).in_sync = true;
    bench.checker.OnSecond(AtSecond(20));
    bench.cluster->at(3).in_sync = false;
    bench.cluster->at(0).live = live;
    bench.Event(60, 3, EventType::kBecameReplica, 0);
    bench.Event(80, 3, EventType::kElectionStarted, 0);
    EXPECT_EQ(bench.first().empty(), live);
  }
}

TEST(LostWritesTest, AllowsLosingWritesSinceTheLastSync) {
  Bench<LostWritesBound> bench;
  bench.cluster->at(3).in_sync = true;
  bench.checker.OnSecond(AtSecond(20));
  bench.checker.OnProcess(AtSecond(25), NodeIndex{0}, ProcessChange::kKilled);
  bench.checker.OnWritesLost(AtSecond(60), {NodeIndex{0}, NodeIndex{3}, 7, Seconds(7)});
  EXPECT_EQ(bench.first(), "");
  bench.checker.OnWritesLost(AtSecond(60), {NodeIndex{0}, NodeIndex{3}, 8, Seconds(8)});
  EXPECT_EQ(bench.first(),
            "node 3 serves without 8000 ms of writes to node 0, and was at most 7000 ms behind it");
}

TEST(ForgottenStayTest, RejectsANodeThatGossipBringsBackTooSoon) {
  const TimelineItem forget = Action(ActionKind::kForget);
  for (const int64_t second : {78, 79}) {
    Bench<ForgottenStay> bench;
    bench.Event(20, 1, EventType::kNodeRemoved, 8);
    bench.Incident(20, forget, {NodeIndex{1}});
    const auto added = [&](int64_t at, NodeKey introducer) {
      bench.checker.OnEvent(
          AtSecond(at), NodeIndex{1},
          {.type = EventType::kNodeAdded, .subject = bench.cluster->key(8), .other = introducer});
    };
    added(25, kNoKey);
    EXPECT_EQ(bench.first(), "") << "an operator may think better of it";
    added(second, bench.cluster->key(2));
    EXPECT_EQ(
        bench.first(),
        second == 79 ? "" : "node 1 knows node 8 again, which it was told to forget at 20.000 s");
  }
}

TEST(ShardSettlesTest, RefusesTheEleventhElectionWithinT) {
  Bench<ShardSettles> bench;
  for (int64_t i = 0; i < 10; ++i) bench.Event(20, 3, EventType::kElectionWon, 0);
  bench.Event(26, 5, EventType::kElectionWon, 1);
  EXPECT_EQ(bench.first(), "");
  bench.Event(27, 4, EventType::kElectionWon, 3);
  EXPECT_EQ(bench.first(), "shard 0 has had 11 elections won within 15000 ms");
}

TEST(ShardSettlesTest, ExemptsOnlyElectionsInWhichANodeWithOtherRulesTookPart) {
  for (const uint32_t candidate : {3u, 5u}) {
    Bench<ShardSettles> bench;
    bench.cluster->at(2).other_rules = true;
    bench.Event(20, 2, EventType::kVoteGranted, candidate);
    for (int64_t i = 0; i < 11; ++i) bench.Event(20, 3, EventType::kElectionWon, 0);
    EXPECT_EQ(bench.checker.violation_count(), candidate == 3 ? 0u : 1u);
  }
}

TEST(OnePrimaryTest, RejectsALastingSecondPrimaryWithoutSlots) {
  Bench<OnePrimary> bench;
  for (uint32_t i = 0; i < 3; ++i) {
    bench.cluster->peers(i).EditFacts(bench.cluster->key(i), [&](PeerFacts* facts) {
      facts->shard_id = *ShardId::Parse(std::string(39, 'c') + std::to_string(i == 2 ? 1 : i));
    });
  }
  const TimelineItem kill = Fault(FaultKind::kKill);
  bench.Incident(20, kill, {NodeIndex{0}});
  bench.checker.OnEnd(AtSecond(120));
  EXPECT_EQ(bench.first(), "") << "both serve slots";
  bench.cluster->peers(2).EditFacts(bench.cluster->key(2), [&](PeerFacts* facts) {
    facts->slots = bench.cluster->pool().slot_sets().empty();
  });
  bench.checker.OnEnd(AtSecond(100));
  EXPECT_THAT(bench.checker.violations(), IsEmpty()) << "6 T have not passed";
  bench.checker.OnEnd(AtSecond(110));
  EXPECT_EQ(bench.first(), "node 1 and node 2 are both primaries of one shard");
}

}  // namespace
}  // namespace gossamer::sim
