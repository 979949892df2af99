#include "core/sync/roles/leader.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace gossamer::sync_replication {
namespace {

// The leader "a" has the only copy and the only seat, and its first record is confirmed.
class LeaderTest : public testing::Test {
 protected:
  LeaderTest() { leader_.OnSaved(); }

  const Holder self_{"a", 1};
  const Options options_{};
  BugSet bugs_;
  Leader leader_{{.shard = "s", .term = 1, .primary = "a", .copies = {self_}, .seats = {self_}},
                 {self_, self_},
                 options_,
                 bugs_,
                 Instant{}};
};
using LeaderDeathTest = LeaderTest;

TEST_F(LeaderTest, AddingOneSeatAndOneCopyKeepsTheInvariants) {
  EXPECT_EQ(leader_.CheckInvariants(), "");
  Record next = leader_.record();
  next.seats.push_back({"b", 2});
  next.copies.push_back({"b", 3});
  leader_.Propose(std::move(next));
  EXPECT_EQ(leader_.CheckInvariants(), "");
}

TEST_F(LeaderTest, DetectsAChangeOfTwoSeats) {
  Record next = leader_.record();
  next.seats.insert(next.seats.end(), {{"b", 2}, {"c", 3}});
  leader_.Propose(std::move(next));
  EXPECT_EQ(leader_.CheckInvariants(), "the proposal changes more than one seat");
}

TEST_F(LeaderTest, DetectsACopyThatIsNotAwaited) {
  bugs_.Add(Bug::kSyncAwaitJoiner);
  Record next = leader_.record();
  next.copies.push_back({"b", 3});
  leader_.Propose(std::move(next));
  EXPECT_EQ(leader_.CheckInvariants(), "the leader does not wait for an in-sync copy");
}

TEST_F(LeaderTest, AnAbandonedRequestDoesNotMakeANodeSilent) {
  ClusterView view;
  view.node_timeout = Seconds(3);
  view.nodes.emplace_back().id = "b";
  leader_.OnAsked("b");
  leader_.ForgetSilent(view, /*contacts=*/{}, Seconds(60));
  leader_.Advance(view, {}, /*may_grow=*/false, Instant{} + Seconds(10));
  EXPECT_FALSE(leader_.IsSilent("b", view.node_timeout));
}

// The replica "b" is in the set. The node timeout is 1 s, and the replica timeout 5 s.
class LaggingReplicaTest : public testing::Test {
 protected:
  LaggingReplicaTest() {
    view_.node_timeout = Seconds(1);
    view_.nodes.emplace_back().id = "b";
    leader_.OnSaved();
  }

  // Writes one byte per `period`, and returns whether the leader then wants to drop the replica.
  bool DropsAfter(Duration time, Duration lag, Duration period = Millis(100)) {
    for (const int64_t end_ms = now_ms_ + time.ms(); now_ms_ < end_ms; now_ms_ += 100) {
      const std::vector<ReplicaProgress> replicas = {
          {.copy = 2, .acknowledged = (now_ms_ - lag.ms()) / period.ms()}};
      DataView data;
      data.log_end = now_ms_ / period.ms();
      data.replicas = replicas;
      leader_.Advance(view_, data, /*may_grow=*/true, Instant{} + Millis(now_ms_));
    }
    return leader_.NextCopies().has_value();
  }

  const Holder self_{"a", 1};
  Options options_{.replica_timeout_ms = 5000};
  const BugSet bugs_{};
  ClusterView view_;
  int64_t now_ms_ = 0;
  Leader leader_{
      {.shard = "s", .term = 1, .primary = "a", .copies = {self_, {"b", 2}}, .seats = {self_}},
      {self_, self_},
      options_,
      bugs_,
      Instant{}};
};

TEST_F(LaggingReplicaTest, ToleratesALagBelowTheNodeTimeout) {
  EXPECT_FALSE(DropsAfter(Seconds(20), Millis(900)));
}

TEST_F(LaggingReplicaTest, ToleratesALongerLagOnlyForTheReplicaTimeout) {
  EXPECT_FALSE(DropsAfter(Millis(4900), Millis(1200)));
  EXPECT_TRUE(DropsAfter(Millis(400), Millis(1200)));
  EXPECT_FALSE(DropsAfter(Seconds(2), Millis(500)));
}

TEST_F(LaggingReplicaTest, CatchingUpBetweenLateAcknowledgementsIsNoRecovery) {
  EXPECT_TRUE(DropsAfter(Seconds(20), Millis(1200), /*period=*/Seconds(2)));
}

TEST_F(LaggingReplicaTest, TheLagCountsFromTheWriteAndNotFromThePreviousAcknowledgement) {
  EXPECT_TRUE(DropsAfter(Seconds(10), Millis(1200), /*period=*/Millis(800)));
}

TEST_F(LaggingReplicaTest, AReplicaThatMayNotBeDroppedRecoversByCatchingUp) {
  options_.min_replicas = 1;
  EXPECT_FALSE(DropsAfter(Seconds(6), Seconds(7)));
  EXPECT_EQ(leader_.stall(), Leader::Stall::kMinReplicas);
  EXPECT_FALSE(DropsAfter(Millis(100), Duration{}));
  EXPECT_EQ(leader_.stall(), Leader::Stall::kNone);
}

TEST_F(LeaderDeathTest, RefusesALogThatShrinksInItsTerm) {
  leader_.Advance({}, {.log_end = 10, .own_offset = 10}, /*may_grow=*/false, {});
  ASSERT_EQ(leader_.committed(), 10);
  EXPECT_DEATH(leader_.Advance({}, {.log_end = 9}, false, {}), "CHECK failed: data.log_end >=");
}

TEST_F(LeaderDeathTest, RefusesASecondOpenProposal) {
  Record next = leader_.record();
  next.seats.push_back({"b", 2});
  leader_.Propose(next);
  ASSERT_TRUE(leader_.open());
  EXPECT_DEATH(leader_.Propose(next), "CHECK failed");
}

}  // namespace
}  // namespace gossamer::sync_replication
