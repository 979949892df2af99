// How restarted members compare their logs, in case files were shortened or restored.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>

#include "tests/core/sync/participant_fixture.h"

namespace gossamer::sync_replication {
namespace {

TEST_F(ParticipantTest, ARestartedPrimaryYieldsToACopyThatIsAhead) {
  Enable();
  ASSERT_TRUE(a().store().SetProof({Durability::kSynced}));
  Elect("b");
  a().Step({}, now_);
  Elect("a");
  a().OnLoaded({.append_only = true}, now_);
  nodes_["b"].log_end = 2;
  b().Step({.log_end = 2}, now_);
  Pass(Seconds(3));
  EXPECT_EQ(a().role(), Role::kWaiting);
  EXPECT_EQ(nodes_["b"].takeover, false);
}

// Two that are behind would otherwise hand the shard back and forth before the third has its turn.
TEST_F(ParticipantTest, ARestartedReplicaLeavesTheTakeoverToACopyThatIsAhead) {
  members_.insert("w");
  Elect("a");
  Enable();
  ASSERT_EQ(NodeList(a().record()->copies), "a b w");
  Elect("b");
  a().Step({}, now_);
  Elect("a");
  nodes_["w"].log_end = 2;
  Turn("w");
  for (auto& [id, node] : nodes_) {
    ASSERT_TRUE(node.participant.store().SetProof({Durability::kSynced}));
    node.participant.OnLoaded({.append_only = true}, now_);
  }
  Pass(Seconds(3));
  EXPECT_EQ(nodes_["b"].takeover, std::nullopt);
  EXPECT_EQ(nodes_["w"].takeover, false);
}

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

// The in-sync replica b restarts with its proof, and the primary a without.
class SponsorTest : public ParticipantTest {
 protected:
  Role RoleAfterRestart(int64_t log_end, uint64_t stream_term) {
    Enable();
    EXPECT_TRUE(b().store().SetProof({Durability::kSynced}));
    nodes_["a"].log_end = log_end;
    nodes_["a"].stream_term = stream_term;
    nodes_["b"].log_end = 5;
    Pass(Millis(10));
    a().OnLoaded({}, now_);
    b().OnLoaded({.append_only = true}, now_);
    PassWithPrimary("a", Seconds(2));
    return a().role();
  }
};

TEST_F(SponsorTest, AMemberWithMoreDataWinsATerm) {
  EXPECT_EQ(RoleAfterRestart(6, 1), Role::kServing);
}

TEST_F(SponsorTest, AMemberWithLessDataWinsNoTerm) {
  EXPECT_EQ(RoleAfterRestart(4, 1), Role::kWaiting);
  EXPECT_TRUE(nodes_["b"].takeover.has_value());
}

TEST_F(SponsorTest, AMemberWithDataOfAnUnknownStreamWinsNoTerm) {
  EXPECT_EQ(RoleAfterRestart(6, 0), Role::kWaiting);
  EXPECT_TRUE(nodes_["b"].takeover.has_value());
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

constexpr uint64_t kStream = 7;

// One member of the pair restarts with its proof but a shortened log. The other has all writes,
// but no proof, and does not know the term of its data.
class ShortenedLogTest : public ParticipantTest {
 protected:
  ShortenedLogTest() { Enable(); }

  void Restart(const std::string& shortened, const std::string& complete) {
    for (const std::string& id : members_) nodes_[id].stream = kStream;
    nodes_[complete].log_end = 2;
    ASSERT_TRUE(nodes_[shortened].participant.store().SetProof({Durability::kSynced}));
    // This ends the term, and makes them forget each other's answers.
    Elect("b");
    for (const std::string& id : members_) {
      nodes_[id].participant.Step({.log_end = nodes_[id].log_end, .stream = kStream}, now_);
      nodes_[id].participant.OnLoaded({.append_only = id == shortened}, now_);
    }
    Elect("a");
  }
  void LoseStateFile(const std::string& id) {
    ASSERT_TRUE(nodes_[id].participant.store().Load("format=1 seat=999\nrecords=0\n").ok());
  }
  void KeepTermFile(const std::string& id) {
    nodes_[id].stream_term = 1;
    nodes_[id].last_joined = {1, kStream};
  }
  void ExpectOnlyBCanLead() {
    PassWithPrimary("a", Seconds(5));
    EXPECT_EQ(a().status().term, 1U);
    EXPECT_THAT(a().status().missing, ::testing::HasSubstr("has to take over: b"));
    nodes_["b"].disk_works = true;
    PassWithPrimary("b", Seconds(5));
    EXPECT_EQ(b().role(), Role::kServing);
  }
};

TEST_F(ShortenedLogTest, TheFirstAnswerOfAMemberWithoutARecordShowsThatItIsAhead) {
  Restart("a", "b");
  LoseStateFile("b");
  const Answer answer = b().OnRequest({.shard = "s", .record = *a().record()}, false, now_);
  EXPECT_EQ(answer.offset, 2);
  EXPECT_EQ(answer.stream, kStream);
  EXPECT_FALSE(answer.no_failover);
}

TEST_F(ShortenedLogTest, APrimaryYieldsToAMemberWithoutARecordThatIsSlowerThanTheWitness) {
  Restart("a", "b");
  LoseStateFile("b");
  nodes_["b"].delay = Millis(400);
  ExpectOnlyBCanLead();
}

TEST_F(ShortenedLogTest, APrimaryWaitsForTheDataOfAMemberWithAnEarlierRelease) {
  Restart("a", "b");
  LoseStateFile("b");
  const Question question{{.shard = "s", .record = *a().record()}, now_};
  b().OnRequest(question.request, false, now_);
  a().OnAnswer("b", question, {.seat = 999, .term = 1, .eligible = true});
  nodes_["b"].delay = Millis(400);
  ExpectOnlyBCanLead();
}

TEST_F(ShortenedLogTest, APrimaryYieldsToAMemberThatCannotSaveTheRecord) {
  KeepTermFile("a");
  Restart("a", "b");
  LoseStateFile("b");
  nodes_["b"].disk_works = false;
  ExpectOnlyBCanLead();
}

TEST_F(ShortenedLogTest, APrimaryRecognizesItsStreamOnAMemberThatDoesNotFailOver) {
  KeepTermFile("a");
  nodes_["b"].may_fail_over = false;
  Restart("a", "b");
  ExpectOnlyBCanLead();
}

TEST_F(ShortenedLogTest, APrimaryThatHasLostAllWritesOfItsTermRecognizesItsStream) {
  KeepTermFile("a");
  Restart("a", "b");
  nodes_["a"].stream = kStream - 1;
  nodes_["a"].stream_term = 0;
  ExpectOnlyBCanLead();
}

// That member would find no sponsor, so the shard would stay down.
TEST_F(ShortenedLogTest, APrimaryDoesNotYieldToAMemberThatCannotLearnTheTermOfItsStream) {
  KeepTermFile("a");
  Restart("a", "b");
  nodes_["a"].stream = kStream - 1;
  Turn("a");
  const Question question{{.shard = "s", .record = *a().record()}, now_};
  Answer answer = b().OnRequest(question.request, false, now_);
  a().OnAnswer("b", question, ParseAnswer(AnswerText(answer)).value());
  EXPECT_EQ(MayLead(a().facts()).obstacle, Obstacle::kMemberAhead);
  answer.seeks_term = false;
  a().OnAnswer("b", question, answer);
  EXPECT_TRUE(MayLead(a().facts()).ok());
}

// The member may only have unacknowledged writes of the previous primary.
TEST_F(ShortenedLogTest, AnEarlierStreamIsNoReasonToWaitForAnOperator) {
  KeepTermFile("a");
  nodes_["a"].last_joined.stream = kStream + 1;
  nodes_["b"].may_fail_over = false;
  Restart("a", "b");
  PassWithPrimary("a", Seconds(1));
  EXPECT_EQ(a().role(), Role::kServing);
}

TEST_F(ShortenedLogTest, APrimaryYieldsToAMemberThatHasNotReachedTheSeatsYet) {
  Restart("a", "b");
  one_way_cuts_ = {"ba", "bw"};
  b().OnUnreachable("a");
  b().OnUnreachable("w");
  PassWithPrimary("a", Seconds(1));
  one_way_cuts_.clear();
  ExpectOnlyBCanLead();
}

TEST_F(ShortenedLogTest, AMemberThatStaysCutOffDelaysThePrimaryOnlyBriefly) {
  Restart("a", "b");
  one_way_cuts_ = {"ba", "bw"};
  PassWithPrimary("a", kReconnectTime + Millis(500));
  EXPECT_EQ(a().role(), Role::kServing);
}

TEST_F(ShortenedLogTest, AReplicaYieldsToItsPrimaryThatWouldNotFailOver) {
  nodes_["a"].may_fail_over = nodes_["a"].options.eligible = false;
  Restart("b", "a");
  one_way_cuts_ = {"ab", "aw"};
  PassWithPrimary("a", Seconds(1));
  one_way_cuts_.clear();
  nodes_["b"].delay = Millis(400);
  PassWithPrimary("a", Seconds(3));
  EXPECT_EQ(nodes_["b"].takeover, std::nullopt);
  EXPECT_EQ(a().role(), Role::kServing);
}

TEST_F(ShortenedLogTest, AcceptLossRanksAMemberThatHasNoRecord) {
  Restart("a", "b");
  a().GiveUpCopy();
  LoseStateFile("b");
  nodes_["b"].disk_works = false;
  PassWithPrimary("a", Seconds(1));
  EXPECT_THAT(a().AcceptLoss({}).ToString(), ::testing::HasSubstr("Node b has more recent data"));
}

}  // namespace
}  // namespace gossamer::sync_replication
