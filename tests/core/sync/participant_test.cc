// What operators do to a shard. random_shard_test.cc covers failovers.
#include "core/sync/participant.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "core/sync/removal.h"
#include "tests/core/sync/participant_fixture.h"

namespace gossamer::sync_replication {
namespace {

using ::testing::HasSubstr;

TEST_F(ParticipantTest, ARecordGrowsToAllCopiesAndSeats) {
  EXPECT_FALSE(b().Enable({}).ok());
  Enable();
  EXPECT_EQ(a().role(), Role::kServing);
  EXPECT_EQ(b().role(), Role::kReplica);
  EXPECT_TRUE(b().in_sync());
  EXPECT_EQ(b().record()->seats.size(), 3U);
}

class ForeignPrimaryTest : public ParticipantTest {
 protected:
  ForeignPrimaryTest() { Enable(); }

  // Returns the witness's record after it has had that view for so long.
  const Record& Watch(const ForeignPrimaries& primaries, Duration time) {
    Participant& witness = nodes_["w"].participant;
    for (const Instant end = now_ + time; now_ < end; Pass(Millis(250)))
      witness.WatchForeignPrimaries(primaries, now_);
    return witness.store().Find("s")->record;
  }
};

TEST_F(ForeignPrimaryTest, AWitnessEndsTheModeForMembersThatAreDown) {
  nodes_["a"].up = nodes_["b"].up = false;
  EXPECT_TRUE(IsAbandoned(Watch({{"s", "v"}}, Seconds(3))));
  nodes_["b"].up = true;
  PassWithPrimary("b", Seconds(1));
  EXPECT_EQ(b().role(), Role::kOff);
  EXPECT_TRUE(IsAbandoned(*b().record()));
}

TEST_F(ForeignPrimaryTest, AReplicaAsksTheSeatsBeforeItReplacesAPrimaryOutsideTheSet) {
  nodes_["a"].up = nodes_["v"].up = nodes_["v"].heard = nodes_["w"].answers = false;
  PassWithPrimary("v", Seconds(7));
  EXPECT_TRUE(b().DefersToPrimary());
  nodes_["w"].answers = true;
  Pass(Seconds(1));
  EXPECT_FALSE(b().DefersToPrimary());
}

TEST_F(ForeignPrimaryTest, AReplicaGivesANewPrimaryOutsideTheSetTimeToAnswer) {
  nodes_["a"].up = nodes_["v"].up = nodes_["v"].heard = false;
  nodes_["w"].suspects = true;
  Elect("v");
  ClusterView view = b().view();
  view.reaches_quorum = false;
  b().SetView(view);
  Pass(Millis(1500));
  EXPECT_EQ(nodes_["b"].takeover, std::nullopt);
  Pass(Seconds(2));
  EXPECT_EQ(nodes_["b"].takeover, true);
}

TEST_F(ForeignPrimaryTest, AWitnessKeepsTheModeWhileItGetsHeartbeats) {
  EXPECT_EQ(Watch({{"s", "v"}}, Seconds(10)).phase, Phase::kOn);
}

TEST_F(ForeignPrimaryTest, AWitnessIgnoresBriefViewsOtherShardsAndCopies) {
  nodes_["a"].up = nodes_["b"].up = false;
  Watch({{"s", "v"}}, Millis(1500));
  Watch({{"t", "v"}}, Seconds(3));
  Watch({{"s", "v"}}, Millis(1500));
  EXPECT_EQ(Watch({{"s", "b"}}, Seconds(3)).phase, Phase::kOn);
}

TEST_F(ForeignPrimaryTest, AWitnessRetriesAfterAFailedSave) {
  nodes_["a"].up = nodes_["b"].up = nodes_["w"].disk_works = false;
  EXPECT_EQ(Watch({{"s", "v"}}, Seconds(3)).phase, Phase::kOn);
  nodes_["w"].disk_works = true;
  EXPECT_TRUE(IsAbandoned(Watch({{"s", "v"}}, Seconds(3))));
}

TEST_F(ForeignPrimaryTest, AReplicaNotifiesTheWitnessOfAPrimaryWithAnEarlierRelease) {
  nodes_["a"].up = false;
  nodes_["v"].answers = false;
  nodes_["v"].failure = Failure::kUnsupported;
  ClusterView view = b().view();
  view.primary = "v";
  view.nodes.insert(view.nodes.end() - 1, {.id = "v", .shard = "s", .primary = true});
  b().SetView(view);
  EXPECT_TRUE(IsAbandoned(Watch({}, Seconds(4))));
  EXPECT_EQ(b().role(), Role::kOff);
  EXPECT_EQ(nodes_["b"].takeover, std::nullopt);
}

TEST_F(ParticipantTest, AcceptLossCreatesNoRecordUnderADuplicateShardId) {
  nodes_["a"].options.enabled = true;
  a().SetView({});
  a().OnLoaded({}, now_);
  nodes_["b"].up = false;
  Elect("a");
  ClusterView view = a().view();
  view.other_owner = "b";
  a().SetView(view);
  Pass(Seconds(1));
  ASSERT_EQ(a().role(), Role::kWaiting);
  EXPECT_THAT(a().AcceptLoss({}).ToString(), HasSubstr("With sync-replication no"));
  nodes_["a"].options.enabled = false;
  Pass(Seconds(1));
  EXPECT_EQ(a().role(), Role::kOff);
}

TEST_F(ParticipantTest, ADroppedMemberThatReturnsAsAnotherServerIsNoLongerKnown) {
  Enable();
  nodes_["b"].up = false;
  PassWithPrimary("a", Seconds(3));
  ASSERT_EQ(a().record()->copies.size(), 1U);
  EXPECT_TRUE(a().facts().IsKnownMember("b"));
  ClusterView view = a().view();
  view.nodes[1].foreign = true;
  a().SetView(view);
  EXPECT_FALSE(a().facts().IsKnownMember("b"));
}

TEST_F(ParticipantTest, EnablingWaitsForAMemberThatMayHaveARecord) {
  nodes_["b"].up = nodes_["b"].heard = false;
  Elect("a");
  ASSERT_TRUE(a().Enable({}).ok());
  Pass(Seconds(3));
  EXPECT_EQ(a().role(), Role::kOff);
  EXPECT_THAT(a().status().missing, HasSubstr("until the member b has answered"));
  const Record old{
      .shard = "s", .term = 3, .primary = "a", .copies = {{"a", 99}}, .seats = {{"a", 99}}};
  ASSERT_TRUE(b().store().Merge(old));
  nodes_["b"].up = nodes_["b"].heard = true;
  Elect("a");
  Pass(Seconds(1));
  EXPECT_EQ(a().role(), Role::kWaiting);
  EXPECT_EQ(*a().record(), old);
}

TEST_F(ParticipantTest, APrimaryThatWasPromotedBeforeTheRecordReachedItKeepsItsData) {
  ASSERT_TRUE(a().Enable({}).ok());
  while (a().record() == nullptr) {
    nodes_["b"].up = a().status().missing.find("member b") != std::string::npos;
    Pass(Millis(10));
  }
  Pass(Seconds(1));
  EXPECT_EQ(a().record()->phase, Phase::kEnabling);
  EXPECT_THAT(a().status().missing, HasSubstr("until the member b has saved the record"));
  nodes_["b"].up = true;
  Elect("b");
  Pass(Seconds(2));
  EXPECT_EQ(b().role(), Role::kOff);
  EXPECT_EQ(a().role(), Role::kOff);
  EXPECT_EQ(nodes_["a"].takeover, std::nullopt);
  EXPECT_EQ(a().record()->primary, "b") << "or a would release the replies that it holds";
  ASSERT_TRUE(b().Enable({}).ok());
  Pass(Seconds(1));
  EXPECT_EQ(b().record()->phase, Phase::kOn);
  EXPECT_TRUE(a().in_sync());
}

TEST_F(ParticipantTest, TheDirectiveTakesEffectAfterAMigrationThatWasUnderWay) {
  nodes_["a"].options.enabled = true;
  a().Step({.busy = true}, now_);
  EXPECT_EQ(a().record(), nullptr);
  Pass(Seconds(1));
  EXPECT_EQ(a().role(), Role::kServing);
}

TEST_F(ParticipantTest, OneMessageCannotUseUpTheTerms) {
  Enable();
  Record last = *a().record();
  last.term = kMaxTerm;
  a().OnRequest({.shard = "s", .record = last}, false, now_);
  a().OnRequest({Request::Kind::kVote, "s", kMaxTerm, "", *a().record()}, false, now_);
  EXPECT_EQ(a().status().term, 1U);
}

TEST_F(ParticipantTest, ALostSeatDoesNotEndTheWaitForASlowVote) {
  Enable();
  ASSERT_TRUE(a().store().Load("format=1 seat=999\nrecords=0\n").ok());
  nodes_["w"].delay = Millis(400);
  PassWithPrimary("b", Seconds(3));
  EXPECT_EQ(b().role(), Role::kServing);
  EXPECT_EQ(b().status().term, 2U);
}

TEST_F(ParticipantTest, ANodeThatOnlyGossipsIsTriedAgainWithoutChangingTheRecord) {
  nodes_["w"].answers = false;
  ASSERT_TRUE(a().Enable({}).ok());
  PassWithPrimary("a", Seconds(5));
  const Record settled = *a().record();
  EXPECT_EQ(NodeList(settled.seats), "a");
  PassWithPrimary("a", Seconds(150));
  EXPECT_EQ(a().record()->version, settled.version);
  nodes_["w"].answers = true;
  PassWithPrimary("a", Seconds(63));
  EXPECT_EQ(a().status().seats_up, 3U);
}

TEST_F(ParticipantTest, AWitnessThatCannotSaveCountsAsDownUntilItCan) {
  Enable();
  nodes_["w"].disk_works = false;
  EXPECT_FALSE(nodes_["w"].participant.store().SetProof({}));
  Pass(Seconds(2));
  EXPECT_THAT(a().status().missing, HasSubstr("no failover. Seats that are down or lost: w"));
  nodes_["w"].disk_works = true;
  Pass(Seconds(2));
  EXPECT_EQ(a().status().missing, "");
}

TEST_F(ParticipantTest, AWitnessThatHasLostItsFileGetsANewSeat) {
  Enable();
  Store& store = nodes_["w"].participant.store();
  ASSERT_TRUE(store.Load("format=1 seat=999\nrecords=0\n").ok());
  PassWithPrimary("a", Seconds(2));
  EXPECT_TRUE(Contains(a().record()->seats, {"w", 999}));
  EXPECT_EQ(a().status().missing, "");
}

TEST_F(ParticipantTest, AShardReportsThatNoReplicaWouldTakeOver) {
  Enable();
  nodes_["b"].may_fail_over = false;
  PassWithPrimary("a", Seconds(1));
  EXPECT_THAT(a().status().missing, HasSubstr("no in-sync replica would take over"));
  EXPECT_EQ(b().status().missing, "");
  nodes_["a"].up = false;
  PassWithPrimary("a", Seconds(1));
  EXPECT_THAT(b().status().missing, HasSubstr("CLUSTER FAILOVER FORCE"));
}

TEST_F(ParticipantTest, AForgottenReplicaThatCannotBeDroppedStopsTheShardVisibly) {
  nodes_["a"].options.min_replicas = 1;
  Enable();
  nodes_["b"].known = false;
  PassWithPrimary("a", Seconds(2));
  EXPECT_EQ(a().leader()->stall(), Leader::Stall::kMinReplicas);
}

TEST_F(ParticipantTest, AcceptLossOnAPrimaryThatServesEndsItsRelease) {
  Enable();
  ReleaseATakenSlot();
  ASSERT_TRUE(a().AcceptLoss({}).ok());
  EXPECT_EQ(a().record()->release, std::nullopt);
  EXPECT_TRUE(a().record()->taken.test(1));
  EXPECT_FALSE(a().record()->taken.test(2)) << "the target may have it in its own record";
}

TEST_F(ParticipantTest, AcceptLossOfTheDataLeavesAReleaseToItsTarget) {
  Enable();
  ReleaseATakenSlot();
  a().GiveUpCopy();
  b().GiveUpCopy();
  Pass(Seconds(1));
  ASSERT_TRUE(a().AcceptLoss({}).ok());
  EXPECT_NE(a().record()->release, std::nullopt);
  EXPECT_EQ(a().record()->taken.count(), 2U);
}

TEST_F(ParticipantTest, ARecordThatMayBeOutdatedClaimsNoSlotsAfterAcceptLoss) {
  Enable();
  ReleaseATakenSlot();
  nodes_["a"].up = nodes_["w"].up = false;
  PassWithPrimary("a", Seconds(7));
  ASSERT_TRUE(b().AcceptLoss({}).ok());
  EXPECT_TRUE(b().record()->taken.empty());
}

TEST_F(ParticipantTest, AForgottenWitnessLosesItsSeatBeforeTheReplica) {
  Enable();
  ASSERT_EQ(NodeList(a().record()->seats), "a b w");
  nodes_["w"].known = false;
  PassWithPrimary("a", Seconds(1));
  EXPECT_EQ(NodeList(a().record()->seats), "a");
  EXPECT_TRUE(a().status().confirmed);
}

class RemovalTest : public ParticipantTest {
 protected:
  std::string Objections(const std::string& node) {
    PassWithPrimary("a", Seconds(2));
    return std::string(CheckRemoval(a().facts(), {.leader = a().leader()}, node).message());
  }
};

TEST_F(RemovalTest, AShardKeepsAReplicaAndThreeSeats) {
  Enable();
  EXPECT_THAT(Objections("b"), HasSubstr("no other replica is in the in-sync set"));
  EXPECT_THAT(Objections("w"), HasSubstr("needs three nodes"));
  EXPECT_THAT(Objections("c"), HasSubstr("Unknown node"));
  nodes_["c"].ids = &ids_;
  members_.insert("c");
  EXPECT_EQ(Objections("b"), "");
  EXPECT_EQ(Objections("w"), "");
  nodes_["a"].options.min_replicas = 2;
  EXPECT_THAT(Objections("b"), HasSubstr("min-sync-replicas"));
}

TEST_F(RemovalTest, OnlyTheLinkOfARunningMemberCountsAsAnotherCopy) {
  const auto may_remove_b = [this](const std::vector<std::string>& links) {
    Elect("a");
    return CheckRemoval(a().facts(), {.online_replicas = links}, "b").ok();
  };
  EXPECT_FALSE(may_remove_b({"b", "forgotten"}));
  members_.insert("w");
  EXPECT_TRUE(may_remove_b({"b", "w"}));
  EXPECT_TRUE(may_remove_b({"", ""}));
  EXPECT_FALSE(may_remove_b({""}));
  nodes_["w"].up = false;
  EXPECT_FALSE(may_remove_b({"b", "w"}));
}

TEST_F(RemovalTest, ADeadNodeMayGoButNotTheRestOfTheMajority) {
  Enable();
  nodes_["b"].up = false;
  EXPECT_EQ(Objections("b"), "");
  EXPECT_THAT(Objections("w"), HasSubstr("no majority without it"));
}

TEST_F(RemovalTest, AShardThatIsDownNeedsItsCopiesAndSeats) {
  Enable();
  nodes_["a"].up = false;
  Elect("a");
  const auto objections = [this](const std::string& node) {
    return std::string(CheckRemoval(b().facts(), {}, node).message());
  };
  EXPECT_THAT(objections("a"), HasSubstr("owns slots"));
  EXPECT_THAT(objections("b"), HasSubstr("in the in-sync set of a"));
  EXPECT_THAT(objections("w"), HasSubstr("committee of a, whose shard is down"));
}

TEST_F(ParticipantTest, ANodeThatIsDownGetsNoSeat) {
  nodes_["w"].up = false;
  ASSERT_TRUE(a().Enable({}).ok());
  Pass(Millis(500));
  for (const Holder& seat : a().record()->seats) EXPECT_NE(seat.node, "w");
  EXPECT_TRUE(a().status().confirmed);
}

TEST_F(ParticipantTest, DisablingNeedsAMajorityAndReachesANodeThatWasDown) {
  Enable();
  nodes_["b"].up = nodes_["w"].up = false;
  ASSERT_TRUE(a().Disable({}).ok());
  Pass(Seconds(3));
  EXPECT_EQ(a().role(), Role::kServing);
  nodes_["w"].up = true;
  Pass(Seconds(1));
  EXPECT_EQ(a().role(), Role::kOff);
  nodes_["b"].up = true;
  Pass(Seconds(2));
  EXPECT_EQ(b().role(), Role::kOff);
  EXPECT_EQ(b().status().copy, 0U);
  Enable();
  EXPECT_EQ(a().status().term, kTermsPerGeneration + 1);
}

TEST_F(ParticipantTest, ADroppedReplicaServesOnlyAfterAcceptLoss) {
  Enable();
  EXPECT_FALSE(b().AcceptLoss({.streaming = true}).ok());
  nodes_["b"].up = false;
  Pass(Seconds(2));
  nodes_["a"].up = false;
  nodes_["b"].up = true;
  Elect("b");
  Pass(Seconds(10));
  EXPECT_EQ(b().role(), Role::kWaiting);
  EXPECT_THAT(b().status().missing, HasSubstr("last complete copies were on: a."));
  ASSERT_TRUE(b().AcceptLoss({}).ok());
  Pass(Seconds(1));
  EXPECT_EQ(b().role(), Role::kServing);
  // The old primary finds the new generation, whatever gossip tells it.
  nodes_["a"].up = true;
  nodes_["b"].up = false;
  Elect("a");
  Pass(Seconds(1));
  EXPECT_EQ(a().role(), Role::kWaiting);
}

TEST_F(ParticipantTest, APrimaryWithoutACopyHasItsReplicaTakeOver) {
  Enable();
  a().GiveUpCopy();
  Pass(Seconds(1));
  EXPECT_EQ(a().role(), Role::kWaiting);
  EXPECT_EQ(nodes_["b"].takeover, false);
}

TEST_F(ParticipantTest, APrimaryThatOnlyGossipsIsReplaced) {
  Enable();
  cuts_ = {"ab", "aw"};
  PassWithPrimary("a", Seconds(4));
  EXPECT_EQ(nodes_["b"].takeover, false);
}

TEST_F(ParticipantTest, APrimaryThatTheCommitteeHearsIsNotReplaced) {
  nodes_["a"].options.replica_timeout_ms = 60'000;
  Enable();
  cuts_ = {"ab"};
  PassWithPrimary("a", Seconds(10));
  EXPECT_EQ(nodes_["b"].takeover, std::nullopt);
}

TEST_F(ParticipantTest, APrimaryThatIsCutOffSavesNoDrop) {
  Enable();
  nodes_["b"].up = nodes_["w"].up = false;
  Pass(Seconds(3));
  EXPECT_EQ(NodeList(a().record()->copies), "a b");
  EXPECT_EQ(a().leader()->stall(), Leader::Stall::kNoMajority);
  nodes_["w"].up = true;
  Pass(Seconds(1));
  EXPECT_EQ(NodeList(a().leader()->confirmed()->copies), "a");
}

TEST_F(ParticipantTest, AcceptLossIsRefusedWhileBetterDataAnswer) {
  Enable();
  EXPECT_THAT(b().AcceptLoss({}).ToString(), HasSubstr("has a primary"));
  a().GiveUpCopy();
  b().GiveUpCopy();
  nodes_["b"].log_end = 2;
  PassWithPrimary("a", Seconds(2));
  EXPECT_THAT(a().status().missing, HasSubstr("ACCEPT-LOSS to b,"));
  EXPECT_THAT(a().AcceptLoss({}).ToString(), HasSubstr("Node b has more recent data"));
  a().OnUnreachable("b", Failure::kLoading);
  EXPECT_TRUE(absl::IsUnavailable(a().AcceptLoss({})));
  a().OnUnreachable("b");
  EXPECT_TRUE(absl::IsUnavailable(a().AcceptLoss({}))) << "gossip says that it runs";
  nodes_["b"].up = false;
  Elect("a");
  EXPECT_TRUE(a().AcceptLoss({}).ok());
}

TEST(DataRankTest, TheSetComesBeforeTheTermAndTheTermBeforeTheOffset) {
  PeerStates peers;
  peers.Set("deposed", {Answer{.copy = 1, .offset = 900, .data_term = 1}});
  peers.Set("successor", {Answer{.copy = 2, .offset = 500, .data_term = 2}});
  EXPECT_FALSE(peers.BetterCopy({}, 0, {.in_sync = true}));
  EXPECT_EQ(peers.BetterCopy({}, 0, {.offset = 400}).value().node, "successor");
  EXPECT_FALSE(peers.BetterCopy({}, 0, {.offset = 600}));
  EXPECT_FALSE(peers.BetterCopy({}, 0, {.term = 2, .offset = 500}));
}

TEST(HintsTest, UnknownOnesAreSkipped) {
  const Answer answer{.data_term = 7, .cut_off = true};
  const Answer parsed = ParseAnswer(AnswerText(answer) + " +future=x").value();
  EXPECT_EQ(parsed.data_term, 7U);
  EXPECT_TRUE(parsed.cut_off && !parsed.serving);
  EXPECT_FALSE(ParseRequest("v1=query about=s in-term=0").ok());
  EXPECT_TRUE(ParseRequest("v2=query about=s in-term=0 +future=1").ok());
  EXPECT_FALSE(ParseRequest("v2=query about=s in-term=0 future=1").ok());
  EXPECT_FALSE(ParseRequest("v2=query about=s in-term=0 +future").ok());
}

// Release 0.6.0 copies no log from a member without this hint.
TEST_F(ParticipantTest, AMemberSaysThatItsLogCanBeCopied) {
  Enable();
  const Answer answer = b().OnRequest({.shard = b().view().shard}, false, b().facts().now);
  EXPECT_TRUE(AnswerText(answer).contains(" +copyable=1"));
}

TEST_F(ParticipantTest, ANodeNoticesThatItsDiskWorksAgain) {
  Enable();
  nodes_["b"].disk_works = false;
  EXPECT_FALSE(b().store().SetProof({}));
  Pass(Seconds(1));
  EXPECT_THAT(b().status().missing, HasSubstr("cannot save"));
  nodes_["b"].disk_works = true;
  Pass(Seconds(1));
  EXPECT_EQ(b().status().missing, "");
}

// The primary a saves a record without b, sends it to `seats`, and loses its data.
class UnconfirmedDropTest : public ParticipantTest {
 protected:
  void DropAndLoseData(const std::vector<std::string>& seats) {
    Enable();
    ASSERT_TRUE(a().Amend([](Record* next) { next->copies.pop_back(); }));
    for (const std::string& seat : seats) {
      nodes_[seat].participant.OnRequest(
          {Request::Kind::kLead, "s", a().record()->term, "", *a().record()}, false, now_);
    }
    a().GiveUpCopy();
    PassWithPrimary("a", Seconds(2));
  }
};

TEST_F(UnconfirmedDropTest, TheDroppedCopyTakesOver) {
  DropAndLoseData({});
  EXPECT_TRUE(nodes_["b"].takeover.has_value());
  PassWithPrimary("b", Seconds(2));
  EXPECT_EQ(b().role(), Role::kServing);
}

TEST_F(UnconfirmedDropTest, NoTakeoverIfAMajorityHasStoredTheDrop) {
  DropAndLoseData({"w"});
  EXPECT_FALSE(b().in_sync());
  PassWithPrimary("b", Seconds(2));
  EXPECT_EQ(b().role(), Role::kWaiting);
}

TEST_F(UnconfirmedDropTest, ASeatThatIsDownDecidesWhenItReturns) {
  DropAndLoseData({});
  nodes_["w"].up = false;
  PassWithPrimary("b", Seconds(2));
  EXPECT_THAT(b().status().missing, HasSubstr("never dropped: w"));
  nodes_["w"].up = true;
  PassWithPrimary("b", Seconds(2));
  EXPECT_EQ(b().role(), Role::kServing);
}

TEST_F(ParticipantTest, AWitnessGivesUpTheSeatsOfRemovedShards) {
  Enable();
  Store& store = nodes_["w"].participant.store();
  const uint64_t seat = store.SeatIn("s");
  Record other = *a().record();
  for (int i = 0; i < 100; ++i) {
    other.shard = "removed" + std::to_string(i);
    store.Prune([](const std::string& shard) { return shard == "s"; });
    ASSERT_TRUE(store.Merge(other));
    EXPECT_LE(store.state().entries.size(), 33U);
    EXPECT_EQ(StateText(store.state()).contains("format=1"), i < 32);
  }
  ASSERT_TRUE(store.Load(StateText(store.state())).ok());
  EXPECT_NE(store.SeatIn("removed0"), seat);
  nodes_["a"].up = false;
  PassWithPrimary("b", Seconds(2));
  EXPECT_EQ(b().role(), Role::kServing);
  EXPECT_EQ(store.SeatIn("s"), seat);
}

TEST_F(ParticipantTest, TheLastReplicaStaysInTheSetWithMinSyncReplicas) {
  nodes_["a"].options.min_replicas = 1;
  Enable();
  nodes_["b"].up = false;
  Pass(Seconds(3));
  EXPECT_EQ(a().record()->copies.size(), 2U);
  EXPECT_EQ(a().leader()->stall(), Leader::Stall::kMinReplicas);
  nodes_["a"].options.min_replicas = 0;
  Pass(Millis(100));
  EXPECT_EQ(a().leader()->confirmed()->copies.size(), 1U);
}

}  // namespace
}  // namespace gossamer::sync_replication
