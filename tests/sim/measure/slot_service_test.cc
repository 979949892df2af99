#include "sim/measure/slot_service.h"

#include <gtest/gtest.h>

#include <memory>
#include <utility>
#include <vector>

#include "tests/sim/check/protocol/fake_cluster.h"

namespace gossamer::sim {
namespace {

// Three shards of three: primaries 0-2, replicas 3-4 of 0, 5-6 of 1, 7-8 of 2.
class SlotServiceTest : public ::testing::Test {
 protected:
  void SetUp() override {
    reach_.Begin(cluster_.get());
    service_.Begin(AtSecond(0), cluster_.get(), &reach_);
  }

  void Live(int64_t second, uint32_t node, bool live) {
    cluster_->at(node).live = cluster_->at(node).runs = live;
    service_.OnNodes(AtSecond(second));
  }
  // `observer` hears that `winner` took over from `old`.
  void Hears(int64_t second, uint32_t observer, uint32_t old, uint32_t winner) {
    cluster_->FailOver(observer, old, winner, 101);
    service_.OnEvent(AtSecond(second), NodeIndex{observer},
                     {.type = EventType::kSlotsChanged, .subject = cluster_->key(winner)});
  }
  void AllHear(int64_t second, uint32_t old, uint32_t winner) {
    for (uint32_t i = 0; i < 9; ++i) {
      if (cluster_->at(i).live) Hears(second, i, old, winner);
    }
  }
  const std::vector<SlotOutage>& End(int64_t second) {
    service_.OnEnd(AtSecond(second));
    return service_.outages();
  }

  std::shared_ptr<FakeCluster> cluster_ = std::make_shared<FakeCluster>(3, 2);
  Reach reach_;
  SlotService service_;
};

TEST_F(SlotServiceTest, EndsAnOutageWhenHalfOfTheNodesKnowTheNewOwner) {
  Live(60, 0, false);
  EXPECT_EQ(service_.shards_out(), 1u);
  Hears(80, 3, 0, 3);
  for (const uint32_t node : {1, 2}) Hears(81, node, 0, 3);
  EXPECT_EQ(service_.shards_out(), 1u) << "three of eight know";
  Hears(82, 4, 0, 3);
  EXPECT_EQ(service_.shards_out(), 0u);
  const auto& outages = End(90);
  ASSERT_EQ(outages.size(), 1u);
  EXPECT_EQ(outages[0].shard, 0);
  EXPECT_EQ(outages[0].slots, 5461u);
  EXPECT_EQ(outages[0].ranges, (std::vector<SlotRange>{{0, 5460}}));
  EXPECT_EQ(outages[0].from, AtSecond(60));
  EXPECT_EQ(outages[0].until, AtSecond(82));
  EXPECT_FALSE(outages[0].lost);
}

TEST_F(SlotServiceTest, AnOwnerWhomHalfHoldFailedDoesNotServe) {
  for (uint32_t i = 1; i < 6; ++i) {
    cluster_->peers(i).SetFlags(cluster_->key(0), flag::kFail);
    service_.OnEvent(AtSecond(70), NodeIndex{i},
                     {.type = EventType::kFailSet, .subject = cluster_->key(0)});
  }
  EXPECT_EQ(service_.shards_out(), 1u);
  cluster_->peers(1).ClearFlags(cluster_->key(0), flag::kFail);
  service_.OnEvent(AtSecond(75), NodeIndex{1},
                   {.type = EventType::kFailCleared, .subject = cluster_->key(0)});
  EXPECT_EQ(End(80).at(0).until, AtSecond(75));
}

TEST_F(SlotServiceTest, AShardIsLostWhenNobodyIsLeftWhoFollowedIt) {
  for (const uint32_t node : {0, 3, 4}) Live(60, node, false);
  Live(61, 1, false);
  const auto& outages = End(90);
  ASSERT_EQ(outages.size(), 2u);
  EXPECT_EQ(outages[0].shard, 0);
  EXPECT_TRUE(outages[0].lost);
  EXPECT_EQ(outages[1].shard, 1);
  EXPECT_FALSE(outages[1].until);
  EXPECT_FALSE(outages[1].lost) << "its replicas live";
}

TEST_F(SlotServiceTest, AMemberThatComesBackAloneAndTakesOverServes) {
  for (const uint32_t node : {0, 3, 4}) Live(60, node, false);
  Live(70, 3, true);
  AllHear(71, 0, 3);
  const auto& outages = End(90);
  ASSERT_EQ(outages.size(), 1u);
  EXPECT_EQ(outages[0].until, AtSecond(71));
}

// Nothing failed: the owner forgot its slots, and the others still send clients to it.
TEST_F(SlotServiceTest, AResetPrimaryServesNothing) {
  cluster_->peers(0).EditFacts(cluster_->key(0), [&](PeerFacts* facts) {
    facts->slots = cluster_->pool().slot_sets().empty();
  });
  service_.OnNode(AtSecond(20), NodeIndex{0});
  EXPECT_EQ(End(90).at(0).from, AtSecond(20));
  EXPECT_FALSE(service_.outages()[0].until);
}

TEST_F(SlotServiceTest, WhatChangesAndIsMendedInOneInstantIsNoOutage) {
  Live(60, 0, false);
  Live(60, 0, true);
  EXPECT_TRUE(End(90).empty());
}

TEST_F(SlotServiceTest, SlotsThatAreRefusedTwiceInARowHaveNoServer) {
  struct RefusingCluster : FakeCluster {
    using FakeCluster::FakeCluster;
    SlotRefusals refusals(NodeIndex node) const override {
      return node.value == 0 ? of_first : SlotRefusals();
    }
    SlotRefusals of_first;
  } cluster(3, 2);
  SlotService service;
  service.Begin(AtSecond(0), &cluster, &reach_);
  int64_t second = 0;
  for (const SlotRange range : {SlotRange{0, 9}, {60, 99}, {50, 69}, {60, 69}, {200, 200}}) {
    cluster.of_first = {{{}, "TRYAGAIN"}};
    cluster.of_first[0].slots.SetRange(range);
    service.OnSecond(AtSecond(++second));
  }
  cluster.of_first.clear();
  service.OnEnd(AtSecond(6));
  ASSERT_EQ(service.outages().size(), 1U);
  EXPECT_EQ(service.outages()[0].ranges, (std::vector<SlotRange>{{60, 69}}));
  EXPECT_EQ(service.outages()[0].from, AtSecond(3));
  EXPECT_EQ(service.outages()[0].until, AtSecond(5));
  EXPECT_TRUE(service.all_served());
}

TEST_F(SlotServiceTest, ShardsFollowTheirSlots) {
  // Half of shard 0 moves to shard 1, whose primary dies then.
  SlotSet moved;
  moved.SetRange({0, 99});
  for (uint32_t i = 0; i < 9; ++i) {
    const auto edit = [&](uint32_t owner, auto change) {
      cluster_->peers(i).EditFacts(cluster_->key(owner), [&](PeerFacts* facts) {
        SlotSet slots = facts->slots->set();
        change(&slots);
        facts->slots = cluster_->pool().slot_sets().Intern(slots);
      });
    };
    edit(0, [&](SlotSet* slots) { *slots -= moved; });
    edit(1, [&](SlotSet* slots) { *slots |= moved; });
    service_.OnNode(AtSecond(30), NodeIndex{i});
  }
  Live(60, 1, false);
  const auto& outages = End(90);
  ASSERT_EQ(outages.size(), 1u);
  EXPECT_EQ(outages[0].shard, 1);
  EXPECT_EQ(outages[0].slots, 5561u);
}

TEST_F(SlotServiceTest, PartsThatAreServedAgainEndTheirOutage) {
  Live(60, 0, false);
  SlotSet part;
  part.SetRange({0, 999});
  for (uint32_t i = 1; i < 9; ++i) {
    cluster_->peers(i).EditFacts(cluster_->key(1), [&](PeerFacts* facts) {
      SlotSet slots = facts->slots->set();
      slots |= part;
      facts->slots = cluster_->pool().slot_sets().Intern(slots);
    });
    service_.OnNode(AtSecond(80), NodeIndex{i});
  }
  const auto& outages = End(90);
  ASSERT_EQ(outages.size(), 2u);
  EXPECT_EQ(outages[0].slots + outages[1].slots, 5461u);
  const SlotOutage& ended = outages[0].until ? outages[0] : outages[1];
  EXPECT_EQ(ended.ranges, (std::vector<SlotRange>{{0, 999}}));
  EXPECT_EQ(ended.until, AtSecond(80));
}

}  // namespace
}  // namespace gossamer::sim
