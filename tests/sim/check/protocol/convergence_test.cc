#include "sim/check/protocol/liveness/convergence.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/check/protocol/checker_bench.h"
#include "tests/sim/check/protocol/fake_cluster.h"

namespace gossamer::sim {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(ConvergenceTest, AcceptsEqualViews) {
  Bench<Convergence> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.checker.OnEnd(AtSecond(200));
  EXPECT_TRUE(bench.checker.settled_at_end());
  EXPECT_THAT(bench.checker.violations(), IsEmpty());
  ASSERT_EQ(bench.checker.history().size(), 1u);
  EXPECT_TRUE(bench.checker.history()[0].agree);
}

TEST(ConvergenceTest, SaysWhereViewsDiffer) {
  struct Case {
    const char* name;
    void (*change)(FakeCluster*);
    const char* text;
  };
  const Case cases[] = {
      {"role", [](FakeCluster* c) { c->MakeReplica(5, 0, 3); },
       "node 5 sees node 0 as a replica of node 3, but node 0 is a primary"},
      {"primary", [](FakeCluster* c) { c->MakeReplica(5, 8, 1); },
       "node 5 sees node 8 as a replica of node 1, but node 8 is a replica of node 2"},
      {"slots",
       [](FakeCluster* c) {
         c->peers(5).EditFacts(c->key(0),
                               [&](PeerFacts* f) { f->slots = c->pool().slot_sets().empty(); });
       },
       "node 5 assigns 0 slots to node 0, but node 0 claims 5461"},
      {"config epoch",
       [](FakeCluster* c) {
         c->peers(5).EditFacts(c->key(0), [](PeerFacts* f) { f->config_epoch = Epoch{9}; });
       },
       "node 5 has configEpoch 9 for node 0, but node 0 has 1"},
      {"current epoch", [](FakeCluster* c) { c->at(5).current = Epoch{99}; },
       "node 5 has currentEpoch 99, but node 0 has 100"},
      {"collision",
       [](FakeCluster* c) {
         for (uint32_t i = 0; i < 9; ++i) {
           c->peers(i).EditFacts(c->key(1), [](PeerFacts* f) { f->config_epoch = Epoch{3}; });
         }
       },
       "node 1 and node 2 both have configEpoch 3"},
      {"unknown", [](FakeCluster* c) { c->peers(5).Remove(c->key(8)); },
       "node 5 does not know node 8"},
      {"equally many slots",
       [](FakeCluster* c) {
         SlotSet slots = c->SlotsOfShard(0)->set();
         slots.reset(7);
         slots.set(6000);
         c->peers(5).EditFacts(
             c->key(0), [&](PeerFacts* f) { f->slots = c->pool().slot_sets().Intern(slots); });
       },
       "node 0 assigns slot 7 to itself, but node 5 does not"},
      {"dead owner",
       [](FakeCluster* c) {
         c->at(0).live = c->at(0).runs = false;
         c->FailOver(5, 0, 3, 101);
       },
       "node 5 sees node 3 as a primary, but node 3 is a replica of node 0"},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.name);
    Bench<Convergence> bench;
    bench.checker.OnSecond(AtSecond(1));
    c.change(bench.cluster.get());
    bench.checker.OnEnd(AtSecond(200));
    EXPECT_EQ(bench.first(), std::string("views differ: ") + c.text);
  }
}

TEST(ConvergenceTest, ComparesWhatDeadNodesOwn) {
  Bench<Convergence> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.cluster->at(0).live = bench.cluster->at(0).runs = false;
  bench.cluster->peers(5).EditFacts(bench.cluster->key(0), [&](PeerFacts* facts) {
    facts->slots = bench.cluster->pool().slot_sets().empty();
  });
  bench.checker.OnEnd(AtSecond(200));
  EXPECT_EQ(bench.first(),
            "views differ: node 5 assigns 0 slots to node 0, but node 1 assigns it 5461 (node 0 is "
            "down)");
}

// A primary that was reset softly claims nothing, and the others keep it as the owner; until
// somebody else claims the slots.
TEST(ConvergenceTest, AllowsAStaleOwnerForUnclaimedSlots) {
  for (const bool claimed : {false, true}) {
    Bench<Convergence> bench;
    bench.checker.OnSecond(AtSecond(1));
    const auto give = [&](uint32_t observer, uint32_t owner, SlotSetRef slots) {
      bench.cluster->peers(observer).EditFacts(bench.cluster->key(owner),
                                               [&](PeerFacts* facts) { facts->slots = slots; });
    };
    give(0, 0, bench.cluster->pool().slot_sets().empty());
    if (claimed) {
      SlotSet both = bench.cluster->SlotsOfShard(0)->set();
      both |= bench.cluster->SlotsOfShard(1)->set();
      for (uint32_t i = 0; i < 9; ++i) give(i, 1, bench.cluster->pool().slot_sets().Intern(both));
    }
    bench.checker.OnEnd(AtSecond(200));
    EXPECT_EQ(
        bench.first(),
        claimed ? "views differ: node 1 assigns 5461 slots to node 0, but node 0 claims 0" : "");
  }
}

// Only a node itself tells of its slots.
TEST(ConvergenceTest, LateJoinersNeedNotKnowADeadNodesSlots) {
  Bench<Convergence> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.cluster->at(0).live = bench.cluster->at(0).runs = false;
  bench.checker.OnProcess(AtSecond(10), NodeIndex{0}, ProcessChange::kKilled);
  PeerTable& late = bench.cluster->peers(5);
  late.EditFacts(bench.cluster->key(0), [&](PeerFacts* facts) {
    facts->slots = bench.cluster->pool().slot_sets().empty();
  });
  late.SetMoment(bench.cluster->key(0), Moment::kCreated, 20'000);
  bench.checker.OnEnd(AtSecond(200));
  EXPECT_EQ(bench.first(), "");
}

TEST(ConvergenceTest, KeepsAHistory) {
  Bench<Convergence> bench;
  bench.checker.OnSecond(AtSecond(1));
  bench.cluster->at(5).current = Epoch{99};
  bench.Event(2, 5, EventType::kCurrentEpochChanged, 5, 99);
  bench.checker.OnSecond(AtSecond(2));
  bench.cluster->at(5).current = Epoch{100};
  bench.checker.OnSecond(AtSecond(3));  // no event, no look
  bench.Event(4, 5, EventType::kCurrentEpochChanged, 5, 100);
  bench.checker.OnSecond(AtSecond(4));
  std::vector<std::pair<int64_t, bool>> changes;
  for (const auto& change : bench.checker.history()) {
    changes.emplace_back(change.at.us / 1000000, change.agree);
  }
  EXPECT_THAT(changes, ElementsAre(std::pair(1, true), std::pair(2, false), std::pair(4, true)));
}

TEST(ConvergenceTest, IgnoresANodeThatAllOthersHaveForgotten) {
  for (const bool known_once : {true, false}) {
    Bench<Convergence> bench;
    if (known_once) bench.checker.OnSecond(AtSecond(1));
    for (uint32_t i = 0; i < 9; ++i) {
      if (i != 5) bench.cluster->peers(i).Remove(bench.cluster->key(5));
    }
    bench.cluster->at(5).current = Epoch{1};
    bench.checker.OnEnd(AtSecond(200));
    EXPECT_EQ(bench.checker.violation_count(), known_once ? 0u : 1u);
  }
}

TEST(ConvergenceTest, LeavesOutTwoThatOnlyKnowEachOther) {
  Bench<Convergence> bench;
  bench.checker.OnSecond(AtSecond(1));
  for (const uint32_t i : {0u, 1u, 2u, 3u, 4u, 5u, 6u}) {
    bench.cluster->peers(i).Remove(bench.cluster->key(7));
    bench.cluster->peers(i).Remove(bench.cluster->key(8));
  }
  bench.cluster->at(7).current = Epoch{1};
  bench.checker.OnEnd(AtSecond(200));
  EXPECT_EQ(bench.first(), "");
}

TEST(ConvergenceTest, WaitsForTheEndOfSlowDisksAndNodes) {
  for (const FaultKind kind : {FaultKind::kSlow, FaultKind::kDiskStall, FaultKind::kDiskFull}) {
    Bench<Convergence> bench;
    const TimelineItem fault = Fault(kind);
    bench.Incident(100, fault, {NodeIndex{5}});
    bench.cluster->at(5).current = Epoch{99};
    bench.checker.OnEnd(AtSecond(1000));
    EXPECT_FALSE(bench.checker.settled_at_end());
  }
}

TEST(ConvergenceTest, JudgesOnlyAfterHealingAndAQuietPeriod) {
  const TimelineItem partition = Fault(FaultKind::kPartition);
  for (const bool healed : {false, true}) {
    Bench<Convergence> bench;
    bench.Incident(100, partition, {NodeIndex{0}});
    if (healed) bench.IncidentEnd(150, partition, {NodeIndex{0}});
    bench.cluster->at(5).current = Epoch{99};
    // The quiet period is 90 s at a node timeout of 15 s.
    bench.checker.OnEnd(AtSecond(healed ? 239 : 1000));
    EXPECT_FALSE(bench.checker.settled_at_end());
    EXPECT_THAT(bench.checker.violations(), IsEmpty());
    EXPECT_FALSE(bench.checker.history().back().agree);
    if (!healed) continue;
    bench.checker.OnEnd(AtSecond(240));
    EXPECT_EQ(bench.checker.violation_count(), 1u);
  }
}

}  // namespace
}  // namespace gossamer::sim
