#include "core/sync/leader.h"

#include <gtest/gtest.h>

#include <utility>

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

TEST_F(LeaderDeathTest, RefusesASecondOpenProposal) {
  Record next = leader_.record();
  next.seats.push_back({"b", 2});
  leader_.Propose(next);
  ASSERT_TRUE(leader_.open());
  EXPECT_DEATH(leader_.Propose(next), "CHECK failed");
}

}  // namespace
}  // namespace gossamer::sync_replication
