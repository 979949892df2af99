// Refused votes. SOURCE: core/cluster/FAILOVER.md, "Refused votes".
#include <gtest/gtest.h>

#include <cstdint>
#include <string_view>
#include <variant>
#include <vector>

#include "core/cluster/state/consistency.h"
#include "tests/core/cluster/cluster_fixture.h"

namespace gossamer {
namespace {

// Returns what a voter that has voted in epoch 6 answers to requests in `epoch`.
std::vector<VoteNack> NacksOfVoter(std::string_view rules, uint16_t flags, uint64_t epoch) {
  Cluster c(rules);
  const NodeKey r = c.AddReplica("r", c.AddPrimary("a", {{0, 8191}}, 3));
  c.GiveSlots(c.me(), {{8192, 16383}});
  c.SettleHealth();
  c.s().current_epoch = c.s().last_vote_epoch = c.s().vote_log.floor = {6};
  c.Deliver(r, MessageType::kAuthRequest, [&](Message* m) {
    m->header.current_epoch = {epoch};
    m->header.flags = flag::kReplica | flags;
    m->header.mflags[signal_byte::kBits] = 0;
  });
  std::vector<VoteNack> nacks;
  for (const MessageRef& sent : c.SentTo(r, MessageType::kAuthNack))
    nacks.push_back(std::get<VoteNack>(sent->body));
  return nacks;
}

TEST(NacksTest, AVoterNamesTheRequestAndItsReason) {
  for (const std::string_view rules : {"valkey-9.2", "gossamer"}) {
    for (const VoteNack nack :
         {VoteNack{{5}, NackReason::kOldEpoch}, VoteNack{{6}, NackReason::kAlreadyVoted},
          VoteNack{{7}, NackReason::kPrimaryUp}}) {
      EXPECT_EQ(NacksOfVoter(rules, flag::kVoteNacks, nack.epoch.value), std::vector{nack})
          << rules;
    }
    EXPECT_TRUE(NacksOfVoter(rules, 0, 6).empty()) << "the candidate does not read them";
  }
  EXPECT_TRUE(NacksOfVoter("valkey-9.1", flag::kVoteNacks, 6).empty());
}

// This node is the only replica of the failed "a", and has asked "b", "d", "e" and "f" for votes.
// The quorum is 3.
class RefusedCandidateTest : public testing::TestWithParam<std::string_view> {
 protected:
  RefusedCandidateTest() : c(GetParam()) {
    const NodeKey a = c.AddPrimary("a", {{0, 3999}}, 3);
    b = c.AddPrimary("b", {{4000, 7999}}, 1);
    d = c.AddPrimary("d", {{8000, 11999}}, 2);
    e = c.AddPrimary("e", {{12000, 14000}}, 4);
    c.peers().SetFlags(c.AddPrimary("f", {{14001, 16383}}, 5), flag::kVoteNacks);
    c.MakeMeReplicaOf(a);
    c.SettleHealth();
    c.Deliver(b, MessageType::kFail, [a](Message* m) { m->body = Fail{a}; });
    c.EndBatch();
    first = c.s().election.epoch;
  }
  ~RefusedCandidateTest() override { EXPECT_EQ(CheckConsistency(c.s()), ""); }

  void Nack(NodeKey voter, Epoch epoch, NackReason reason = NackReason::kAlreadyVoted) {
    c.Deliver(voter, MessageType::kAuthNack,
              [&](Message* m) { m->body = VoteNack{epoch, reason}; });
    c.EndBatch();
  }
  size_t elections() const { return c.Events(EventType::kElectionStarted).size(); }

  Cluster c;
  NodeKey b, d, e;
  Epoch first;
};

TEST_P(RefusedCandidateTest, AsksAgainAsSoonAsNoQuorumIsLeft) {
  ASSERT_EQ(elections(), 1u);
  EXPECT_NE(c.SentTo(b, MessageType::kAuthRequest).at(0)->header.flags & flag::kVoteNacks, 0);
  Nack(b, first);
  Nack(b, first);
  EXPECT_EQ(elections(), 1u);
  Nack(d, first, NackReason::kStaleConfig);
  EXPECT_EQ(elections(), 2u);
  EXPECT_GT(c.s().election.epoch, first);
}

TEST_P(RefusedCandidateTest, IgnoresWhatANewEpochCannotChange) {
  for (const NodeKey voter : {b, d, e}) Nack(voter, first, NackReason::kPrimaryUp);
  for (const NodeKey voter : {b, d, e}) Nack(voter, first, NackReason{200});
  EXPECT_EQ(elections(), 1u);
}

TEST_P(RefusedCandidateTest, IgnoresRefusalsOfAnotherEpochAndOfThoseThatVoted) {
  c.Deliver(d, MessageType::kAuthAck, [this](Message* m) { m->header.current_epoch = first; });
  Nack(b, first);
  Nack(d, first);
  Nack(e, {first.value - 1}, NackReason::kOldEpoch);
  EXPECT_EQ(elections(), 1u);
}

TEST_P(RefusedCandidateTest, CountsAVoterOnceThatRefusesAndThenFails) {
  Nack(b, first);
  c.Deliver(d, MessageType::kFail, [this](Message* m) { m->body = Fail{b}; });
  c.Run(Millis(100));
  EXPECT_FALSE(c.HasEvent(EventType::kElectionRestarted));
}

TEST_P(RefusedCandidateTest, OnlyValkeyRepeatsItsRequestWithoutALimit) {
  for (int round = 0; round < 10; ++round) {
    const Epoch epoch = c.s().election.epoch;
    for (const NodeKey voter : {b, d}) Nack(voter, epoch, NackReason::kStaleConfig);
  }
  EXPECT_EQ(elections(), GetParam() == "gossamer" ? 4u : 11u);
}

INSTANTIATE_TEST_SUITE_P(Rules, RefusedCandidateTest, testing::Values("valkey-9.2", "gossamer"));

}  // namespace
}  // namespace gossamer
