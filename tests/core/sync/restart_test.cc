// How restarted members compare their logs, in case files were shortened or restored.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>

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

}  // namespace
}  // namespace gossamer::sync_replication
