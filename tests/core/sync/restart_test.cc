// How restarted members compare their logs, in case files were shortened or restored.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "tests/core/sync/participant_fixture.h"

namespace gossamer::sync_replication {
namespace {

TEST_F(ParticipantTest, APrimaryThatFindsALaterRecordOfItsOwnGivesUpItsCopy) {
  Enable();
  ASSERT_TRUE(a().store().SetProof({Durability::kSynced}));
  Record later = *a().record();
  ++later.term;
  a().OnLoaded({.append_only = true}, now_);
  ASSERT_TRUE(a().in_sync());
  a().OnRequest({.shard = "s", .record = later}, false, now_);
  EXPECT_FALSE(a().in_sync());
}

// The witness has the record of a, and then gets one of b that has the same term and version.
class RivalTest : public ParticipantTest {
 protected:
  RivalTest() {
    Enable();
    rival_ = *a().record();
    rival_.primary = "b";
  }
  Answer AskWitness(const Request& request) {
    return nodes_["w"].participant.OnRequest(request, false, now_);
  }
  Request Heartbeat(uint64_t committed) {
    Request request = a().Ask("w", now_ + Seconds(1)).value().request;
    request.committed = committed;
    return ParseRequest(RequestText(request)).value();
  }

  Record rival_;
};

TEST_F(RivalTest, TheCommittedOffsetOfOnePrimaryIsNotReportedToTheOther) {
  ASSERT_EQ(AskWitness(Heartbeat(19)).committed, 19U);
  EXPECT_EQ(AskWitness({.shard = "s", .record = rival_}).committed, 0U);
  EXPECT_EQ(AskWitness({Request::Kind::kLead, "s", rival_.term, "", rival_}).committed, 0U);
}

TEST_F(RivalTest, HeartbeatsOfTheLoserCommitNothingAndAreAnsweredWithTheRecord) {
  AskWitness({Request::Kind::kLead, "s", rival_.term, "", rival_});
  Request heartbeat = Heartbeat(19);
  ASSERT_EQ(heartbeat.record, std::nullopt);
  EXPECT_EQ(AskWitness(heartbeat).newer_record, rival_);
  heartbeat.record = *a().record();
  AskWitness(heartbeat);
  EXPECT_EQ(AskWitness({.shard = "s", .record = rival_}).committed, 0U);
}

std::string SourceOf(const Participant& candidate) {
  return candidate.log_copy() == nullptr ? "" : candidate.log_copy()->source;
}

// All members restart. The test says how long their logs are, and which one has no proof.
class RestartTest : public ParticipantTest {
 protected:
  void Restart(const std::map<std::string, int64_t>& log_ends, const std::string& unproven = "") {
    Enable();
    // This ends the term, and makes them forget each other's answers.
    Elect("b");
    for (const auto& [id, log_end] : log_ends) {
      TestNode& node = nodes_[id];
      node.host = "host";
      node.log_end = log_end;
      node.log_term = {"s", 1, "a"};
      ASSERT_TRUE(node.participant.store().SetProof({Durability::kSynced}));
      node.participant.Step({.log_end = log_end, .log_term = &node.log_term}, now_);
      node.participant.OnLoaded({.append_only = id != unproven}, now_);
    }
    Elect("a");
  }
  void LoseStateFile(const std::string& id) {
    ASSERT_TRUE(nodes_[id].participant.store().Load("format=1 seat=999\nrecords=0\n").ok());
  }
  void ExpectThatACopies(const std::string& source) {
    PassWithPrimary("a", Seconds(5));
    EXPECT_EQ(a().role(), Role::kWaiting);
    EXPECT_EQ(SourceOf(a()), source);
    EXPECT_THAT(a().status().missing, ::testing::HasSubstr("more recent data of " + source));
    nodes_["a"].log_end = nodes_[source].log_end;
    PassWithPrimary("a", Seconds(1));
    EXPECT_EQ(SourceOf(a()), "");
    EXPECT_EQ(a().role(), Role::kServing);
  }
};

TEST_F(RestartTest, ACandidateCopiesALongerLogAndOffersItsOwnerTheShard) {
  Restart({{"a", 1}, {"b", 2}});
  ExpectThatACopies("b");
  EXPECT_EQ(nodes_["b"].takeover, false);
}

TEST_F(RestartTest, ACandidateCopiesAMemberThatDoesNotFailOver) {
  nodes_["b"].may_fail_over = false;
  Restart({{"a", 1}, {"b", 2}});
  ExpectThatACopies("b");
}

TEST_F(RestartTest, ACandidateCopiesASlowMemberWithoutARecord) {
  Restart({{"a", 1}, {"b", 2}}, "b");
  LoseStateFile("b");
  nodes_["b"].delay = Millis(400);
  ExpectThatACopies("b");
}

TEST_F(RestartTest, ACandidateCopiesAMemberThatCannotSaveTheRecord) {
  Restart({{"a", 1}, {"b", 2}}, "b");
  LoseStateFile("b");
  nodes_["b"].disk_works = false;
  ExpectThatACopies("b");
}

// Two that are behind would otherwise hand the shard back and forth, and end each other's copy.
TEST_F(RestartTest, AReplicaThatIsBehindTooLetsThePrimaryFinishItsCopy) {
  members_.insert("w");
  Elect("a");
  nodes_["w"].may_fail_over = false;
  Restart({{"a", 1}, {"b", 2}, {"w", 3}});
  ExpectThatACopies("w");
  EXPECT_EQ(nodes_["b"].takeover, std::nullopt);
}

TEST_F(RestartTest, AReplicaTakesOverFromAPrimaryWithoutProofAndCopiesItsLog) {
  Restart({{"a", 2}, {"b", 1}}, "a");
  PassWithPrimary("a", Seconds(2));
  EXPECT_EQ(a().role(), Role::kWaiting);
  EXPECT_EQ(nodes_["b"].takeover, false);
  PassWithPrimary("b", Seconds(2));
  EXPECT_EQ(SourceOf(b()), "a");
}

TEST_F(RestartTest, TheWaitForASecondMemberBeginsAgainIfTheSourceStops) {
  nodes_["a"].options.restarts_alone = true;
  Restart({{"a", 1}, {"b", 2}});
  PassWithPrimary("a", Seconds(20));
  nodes_["b"].up = false;
  PassWithPrimary("a", Seconds(14));
  EXPECT_EQ(a().role(), Role::kWaiting);
  EXPECT_EQ(SourceOf(a()), "");
  PassWithPrimary("a", Seconds(2));
  EXPECT_EQ(a().role(), Role::kServing);
}

TEST_F(RestartTest, ACandidateKeepsWaitingAndNamesOnlyTheOtherMember) {
  Restart({{"a", 1}, {"b", 1}});
  nodes_["b"].up = false;
  PassWithPrimary("a", Seconds(60));
  EXPECT_THAT(a().status().missing, ::testing::HasSubstr("confirms its data: b (host:0). If"));
}

TEST_F(RestartTest, AMemberWhoseAddressHasAnotherNodeIsStillAwaited) {
  Restart({{"a", 1}, {"b", 2}});
  nodes_["b"].up = false;
  nodes_["b"].host = "";
  PassWithPrimary("a", Seconds(60));
  EXPECT_EQ(a().role(), Role::kWaiting);
}

TEST_F(RestartTest, APrimaryThatWasAloneInTheSetWaitsForTheDroppedMember) {
  Enable();
  nodes_["b"].up = false;
  PassWithPrimary("a", Seconds(5));
  ASSERT_EQ(a().record()->copies.size(), 1U);
  Elect("b");
  ASSERT_TRUE(a().store().SetProof({Durability::kSynced}));
  a().Step({}, now_);
  a().OnLoaded({.append_only = true}, now_);
  PassWithPrimary("a", Seconds(60));
  EXPECT_EQ(a().role(), Role::kWaiting);
  EXPECT_THAT(a().status().missing, ::testing::HasSubstr("confirms its data: b"));
  nodes_["b"].up = true;
  PassWithPrimary("a", Seconds(3));
  EXPECT_EQ(a().role(), Role::kServing);
}

TEST_F(RestartTest, ASiblingThatIsStillInTheOldTermIsNoSecondMember) {
  members_.insert("w");
  Elect("a");
  Restart({{"a", 1}, {"b", 1}, {"w", 1}});
  nodes_["a"].up = false;
  nodes_["w"].disk_works = false;
  PassWithPrimary("b", Seconds(1));
  ASSERT_NE(b().facts().peers.AnswerOf("w"), nullptr);
  EXPECT_TRUE(b().facts().AwaitsSecondMember());
  nodes_["w"].disk_works = true;
  PassWithPrimary("b", Seconds(3));
  EXPECT_EQ(b().role(), Role::kServing);
}

TEST_F(RestartTest, AReplicaCountsAsRestartedUntilItHasReachedItsPrimarysOffset) {
  Restart({{"a", 9}, {"b", 1}});
  PassWithPrimary("a", Millis(200));
  ASSERT_NE(a().leader(), nullptr);
  EXPECT_TRUE(b().facts().data.streaming);
  EXPECT_TRUE(b().status().restarted);
  EXPECT_FALSE(b().has_caught_up());
  nodes_["a"].log_end = 20;
  PassWithPrimary("a", Seconds(2));
  nodes_["b"].log_end = 9;
  PassWithPrimary("a", Millis(100));
  EXPECT_TRUE(b().has_caught_up());
  EXPECT_FALSE(b().status().restarted);
}

TEST_F(RestartTest, AcceptLossRanksAMemberThatHasNoRecord) {
  Restart({{"a", 1}, {"b", 2}}, "b");
  a().GiveUpCopy();
  LoseStateFile("b");
  nodes_["b"].disk_works = false;
  PassWithPrimary("a", Seconds(1));
  EXPECT_THAT(a().AcceptLoss({}).ToString(), ::testing::HasSubstr("(host:0) has more recent data"));
}

TEST(TermFileTest, TheFileOfAnEarlierReleaseGivesTheTermOfALogThatReachesItsOffset) {
  const std::string id(40, 'c');
  const std::string text = "of=s term=3 offset=50 joined=64:" + id + ":\n";
  EXPECT_EQ(ParseTermFile(text, 50).value(), (LogTerm{"s", 3, "", {64, id}}));
  EXPECT_EQ(ParseTermFile(text, 49).value().term, 0U);
  EXPECT_EQ(ParseTermFile("of=s term=3 offset=50\n", 50).value(), (LogTerm{"s", 3}));
  EXPECT_FALSE(ParseTermFile("of=s", 50).ok());
}

}  // namespace
}  // namespace gossamer::sync_replication
