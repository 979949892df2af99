// Parallel elections: epochs apart, and late votes.
#include "core/cluster/protocol/elections/parallel_elections.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/core/cluster/protocol/lease_fixture.h"

namespace gossamer {
namespace {

TEST(ParallelElectionsTest, ALoneCandidateTakesTheNextEpoch) {
  Shards x(Shards::kReplica);
  x.c.s().current_epoch = {9};
  EXPECT_EQ(NextElectionEpoch(x.c.turn()).value, 10u);
}

TEST(ParallelElectionsTest, ConcurrentCandidatesTakeTheirShardsEpoch) {
  Shards x(Shards::kReplica);
  x.c.Silence(x.b, Seconds(14));
  for (const uint64_t current : {9u, 10u, 11u}) {
    x.c.s().current_epoch = {current};
    EXPECT_EQ(NextElectionEpoch(x.c.turn()).value, 12u) << "the first of three shards";
  }
}

TEST(ParallelElectionsTest, DisabledIfTheQuorumNeedsVotersWithoutLeases) {
  Shards x(Shards::kReplica);
  x.c.peers().SetFlags(x.a, flag::kFail);
  EXPECT_TRUE(ElectsInParallel(x.c.s()));
  x.c.peers().SetKnowsLeases(x.b, false);
  EXPECT_FALSE(ElectsInParallel(x.c.s()));
}

TEST(ParallelElectionsTest, AWinnerInALargeClusterGossipsToOldNodesOnly) {
  Shards x(Shards::kPrimary);
  const auto entries_for = [&x](NodeKey node) {
    x.c.ClearEffects();
    x.c.s().todo |= todo::kBroadcastPong;
    x.c.EndBatch();
    return std::get<Heartbeat>(x.c.SentTo(node, MessageType::kPong).at(0)->body).gossip.size();
  };
  EXPECT_GT(entries_for(x.b), 0u);
  NodeKey old;
  for (int i = 0; x.c.peers().size() < 256; ++i) {
    old = x.c.AddReplica("n" + std::to_string(1000 + i) + "x", x.d);
  }
  EXPECT_EQ(entries_for(x.b), 0u);
  EXPECT_GT(entries_for(old), 0u);
}

TEST(ParallelElectionsTest, OneLateVotePerEpochAndNoneBelowASiblingsEpoch) {
  Shards x(Shards::kVoter);
  const NodeKey sibling = x.c.AddReplica("s", x.a);
  const NodeKey other = x.c.AddReplica("t", x.d);
  ASSERT_TRUE(x.AskForVote(x.r, 9));
  EXPECT_FALSE(x.AskForVote(sibling, 8));
  ASSERT_TRUE(x.AskForVote(other, 7));
  EXPECT_EQ(x.Last(other, MessageType::kAuthAck).current_epoch.value, 7u);
  EXPECT_EQ(x.c.s().last_vote_epoch.value, 9u);
  EXPECT_FALSE(x.AskForVote(x.c.AddReplica("u", x.b), 7));
}

TEST(ParallelElectionsTest, NoLateVoteInTheEpochOfTheCandidatesPrimary) {
  Shards x(Shards::kVoter);
  x.c.SetEpochs(x.a, 7);
  x.c.s().current_epoch = {9};
  EXPECT_FALSE(x.AskForVote(x.r, 7));
  EXPECT_TRUE(x.AskForVote(x.r, 8));
}

TEST(ParallelElectionsTest, NoLateVoteInEpochsThatTheLogDoesNotCover) {
  Shards x(Shards::kVoter);
  x.c.s().current_epoch = {9};
  RestartVoteLog(x.c.s());
  EXPECT_FALSE(x.AskForVote(x.r, 8));
  for (uint64_t epoch = 10; epoch < 2000; ++epoch) LogVote(x.c.s(), x.d, {epoch});
  x.c.s().current_epoch = {2000};
  EXPECT_LE(x.c.s().vote_log.given.size(), 1024u);
  EXPECT_FALSE(x.AskForVote(x.r, 20));
}

}  // namespace
}  // namespace gossamer
