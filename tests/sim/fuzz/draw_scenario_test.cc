#include "sim/fuzz/draw_scenario.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/quoted_words.h"
#include "sim/fuzz/classes.h"
#include "sim/fuzz/draw_cluster.h"
#include "sim/fuzz/draw_timeline.h"
#include "sim/fuzz/profile.h"
#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

FuzzWishes Wishes(bool beyond) {
  FuzzWishes wishes;
  wishes.beyond = beyond;
  return wishes;
}

// The loader takes what is drawn, and as the same scenario.
void ExpectLoads(const Scenario& scenario, SettingsOf settings = SettingsOf::kModel) {
  const std::string text = ScenarioText(scenario);
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> loaded = LoadScenario(text, "", &diagnostics, {}, "", settings);
  ASSERT_TRUE(loaded.has_value()) << Render(diagnostics) << text;
  EXPECT_TRUE(*loaded == scenario) << text << ScenarioText(*loaded);
}

bool Expects(const Scenario& scenario, const char* name) {
  return std::ranges::count(scenario.expect, name, &Expectation::name) == 1;
}

TEST(DrawScenarioTest, GeneratesValidScenarioFiles) {
  for (const bool beyond : {false, true}) {
    for (uint64_t seed = 1; seed <= 500; ++seed) {
      const Scenario scenario = DrawScenario(seed, Wishes(beyond));
      ExpectLoads(scenario);
      ExpectLoads(VaryScenario(scenario, seed + 1000, Wishes(beyond)));
    }
  }
}

TEST(DrawScenarioTest, AboutHalfOfTheRunsHaveLastingDamageAndAllComparisonsDo) {
  int damaged = 0;
  int lost_zones = 0;
  for (uint64_t seed = 1; seed <= 400; ++seed) {
    const Scenario s = DrawScenario(seed, Wishes(/*beyond=*/true));
    FuzzWishes wishes = Wishes(/*beyond=*/seed % 4 == 0);
    damaged += ClassesOf(s).test(ClassOf(Feature::kLastingDamage)) ? 1 : 0;
    lost_zones += std::ranges::count_if(s.timeline, [](const TimelineItem& item) {
      return IsForGood(item) && !item.target.zones.empty();
    });
    wishes.against = "valkey-9.1";
    const Scenario compared = DrawScenario(seed, wishes);
    ExpectLoads(compared);
    ExpectLoads(VaryScenario(compared, seed + 1000, wishes));
    EXPECT_TRUE(ClassesOf(compared).test(ClassOf(Feature::kLastingDamage))) << seed;
  }
  EXPECT_GT(damaged, 180);
  EXPECT_LT(damaged, 280);
  EXPECT_GT(lost_zones, 50);
}

TEST(DrawScenarioTest, ASeedHasOneScenario) {
  EXPECT_TRUE(DrawScenario(7, Wishes(true)) == DrawScenario(7, Wishes(true)));
  EXPECT_FALSE(DrawScenario(7, Wishes(true)) == DrawScenario(8, Wishes(true)));
}

TEST(DrawScenarioTest, KeepsToTheSizesThatAreWanted) {
  FuzzWishes wishes;
  wishes.min_nodes = 6;
  wishes.max_nodes = 9;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const int64_t nodes = DrawScenario(seed, wishes).node_count();
    EXPECT_GE(nodes, 6);
    EXPECT_LE(nodes, 9);
  }
}

TEST(DrawScenarioTest, ExpectsNoConvergenceOfLargeUpstreamClusters) {
  const auto asks = [](const char* rules, int64_t nodes) {
    FuzzWishes wishes;
    wishes.rules = rules;
    wishes.min_nodes = wishes.max_nodes = nodes;
    bool any = false;
    for (uint64_t seed = 1; seed <= 20; ++seed)
      any |= Expects(DrawScenario(seed, wishes), "convergence");
    return any;
  };
  EXPECT_TRUE(asks("valkey-9.1", 48));
  EXPECT_FALSE(asks("valkey-9.1", 200));
}

TEST(DrawScenarioTest, AllowsUpstreamRulesOneElectionPerLostPrimary) {
  const auto bound = [](const char* rules, int64_t lost) {
    Scenario s;
    s.rules = rules;
    s.config["cluster-node-timeout"] = "15000";
    TimelineItem& loss = s.timeline.emplace_back();
    loss.fault = FaultKind::kKill;
    loss.target.count = lost;
    return RecoveryBound(s);
  };
  EXPECT_EQ(bound("gossamer", 6), Seconds(240));
  EXPECT_EQ(bound("valkey-8.0", 2), Seconds(240));
  EXPECT_EQ(bound("valkey-8.0", 6), Seconds(480));
}

TEST(DrawScenarioTest, AMigrationTakesTimeOnlyWithAWorkload) {
  Scenario s;
  s.replication.lag = Millis(500);
  EXPECT_EQ(MigrationTime(s, 10), Duration{});
  s.workload.emplace();
  EXPECT_GE(MigrationTime(s, 10), Seconds(20)) << "four SETSLOTs each wait for the replicas";
}

// A class that is hardly ever drawn would hide bugs that need it.
TEST(DrawScenarioTest, DrawsEveryClassOften) {
  constexpr uint64_t kSeeds = 2000;
  const std::set<size_t> only_beyond = {
      ClassOf(FaultKind::kCorrupt), ClassOf(FaultKind::kDiskCorrupt),
      ClassOf(ActionKind::kMeet),   ClassOf(ActionKind::kForget),
      ClassOf(ActionKind::kReset),  ClassOf(ActionKind::kReplicate)};
  for (const bool beyond : {false, true}) {
    std::array<uint64_t, kClasses> seen{};
    for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
      const Scenario s = DrawScenario(seed, Wishes(beyond));
      ClassSet classes = ClassesOf(s);
      // Procedures are few, and use FORGET and REPLICATE safely.
      const bool procedures = classes.test(ClassOf(Feature::kProcedures));
      for (const size_t i : only_beyond) classes[i] = classes[i] && !procedures;
      for (size_t i = 0; i < kClasses; ++i) {
        const bool rare = i == ClassOf(ActionKind::kEditConfig) ||
                          i == ClassOf(ActionKind::kCopyDisk) ||
                          i == ClassOf(ActionKind::kReconcile);
        if (classes.test(i)) seen[i] += rare ? 5 : 1;
      }
    }
    for (size_t i = 0; i < kClasses; ++i) {
      // Only programs make system calls.
      if ((!beyond && only_beyond.contains(i)) || i == ClassOf(FaultKind::kSyscallError) ||
          IsOfPrograms(i)) {
        EXPECT_EQ(seen[i], 0) << ClassName(i);
      } else {
        EXPECT_GE(seen[i], kSeeds / 100) << ClassName(i) << (beyond ? " beyond the promise" : "");
      }
    }
  }
}

TEST(DrawScenarioTest, ProgramsGetDeploymentsAndMostlyBeginWithLongWork) {
  constexpr uint64_t kRuns = 400;
  FuzzWishes wishes;
  wishes.rules = "valkey-9.1";
  wishes.for_programs = true;
  std::array<uint64_t, kClasses> seen{};
  uint64_t with_long_work = 0;
  for (uint64_t seed = 1; seed <= kRuns; ++seed) {
    const Scenario s = DrawScenario(seed, wishes);
    for (size_t i = 0; i < kClasses; ++i) seen[i] += ClassesOf(s).test(i) ? 1 : 0;
    if (s.workload && s.workload->server.contains("rdb-key-save-delay")) ++with_long_work;
    EXPECT_FALSE(Expects(s, "operations_finish"));
    ExpectLoads(s, SettingsOf::kBinary);
  }
  for (size_t i = ClassOf(Feature::kUsers); i < kClasses; ++i) {
    EXPECT_GT(seen[i], kRuns / 5) << ClassName(i);
    EXPECT_LT(seen[i], kRuns * 3 / 5) << ClassName(i);
  }
  EXPECT_GT(with_long_work, kRuns / 2);
}

TEST(DrawScenarioTest, EveryRunExpectsTheSafetyInvariants) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    const Scenario s = DrawScenario(seed, Wishes(seed % 2 == 0));
    for (const char* name : {"one_writer", "kept_writes", "quorum_fail", "replication_tree"}) {
      EXPECT_TRUE(Expects(s, name)) << name << " " << seed;
    }
    EXPECT_TRUE(ProfileOf(s) != Profile::kProtocol || Expects(s, "progress")) << seed;
  }
}

TEST(DrawScenarioTest, EveryProfileIsVaried) {
  for (const Profile profile : {Profile::kProtocol, Profile::kData, Profile::kSync}) {
    FuzzWishes wishes;
    wishes.data_only = profile == Profile::kData;
    wishes.sync_only = profile == Profile::kSync;
    int changed = 0;
    for (uint64_t seed = 1; seed <= 200; ++seed) {
      wishes.beyond = seed % 2 == 0 || profile == Profile::kProtocol;
      const Scenario parent = DrawScenario(seed, wishes);
      const Scenario child = VaryScenario(parent, seed + 1000, wishes);
      ExpectLoads(child);
      EXPECT_EQ(child.config, parent.config);
      changed += child.timeline != parent.timeline ? 1 : 0;
    }
    EXPECT_GT(changed, 170);
  }
}

TEST(DrawScenarioTest, DrawsNoMixedClientsOnRequest) {
  FuzzWishes wishes;
  wishes.protocol_only = true;
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    EXPECT_EQ(ProfileOf(DrawScenario(seed, wishes)), Profile::kProtocol) << seed;
  }
}

TEST(DrawScenarioTest, NoRunHasLimitsOfItsOwn) {
  for (uint64_t seed = 1; seed <= 500; ++seed) {
    for (const Expectation& e : DrawScenario(seed, Wishes(false)).expect) {
      EXPECT_EQ(e.kind, ExpectKind::kInvariant) << seed;
    }
  }
}

TEST(DrawScenarioTest, DrawsOnlySmallDataRunsOnRequest) {
  FuzzWishes wishes;
  wishes.data_only = true;
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    const Scenario s = DrawScenario(seed, wishes);
    EXPECT_TRUE(ClassesOf(s).test(ClassOf(Feature::kMixedClients)));
    EXPECT_LE(s.node_count(), 9);
    ExpectLoads(s);
  }
}

TEST(DrawScenarioTest, DrawsRunsWithSyncReplicationOnRequest) {
  FuzzWishes wishes;
  wishes.sync_only = true;
  std::set<int64_t> shards;
  size_t stopped_clocks = 0;
  int64_t with_progress = 0;
  int64_t blocked_buses = 0;
  int64_t lost_files = 0;
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    const Scenario s = DrawScenario(seed, wishes);
    ExpectLoads(s);
    shards.insert(s.shards);
    EXPECT_TRUE(StartsWithSyncReplication(s));
    lost_files += std::ranges::count(
        s.timeline, false, [](const TimelineItem& item) { return item.pod.with_sync_conf; });
    blocked_buses += std::ranges::count_if(s.timeline, [](const TimelineItem& item) {
      return item.fault == FaultKind::kPartition && item.mode == "bus";
    });
    for (const char* name : {"no_lost_write", "linearizable"}) {
      EXPECT_EQ(std::ranges::count(s.expect, name, &Expectation::name), 1) << name;
    }
    with_progress += std::ranges::count(s.expect, "sync_progress", &Expectation::name);
    for (const TimelineItem& item : s.timeline) {
      if (item.mode != "monotonic" || std::abs(item.drift.us) < 5000) continue;
      ++stopped_clocks;
      EXPECT_EQ(s.workload->server.at("sync-reads"), "confirmed");
    }
  }
  EXPECT_EQ(shards, std::set<int64_t>({1, 2, 3, 4}));
  EXPECT_GT(stopped_clocks, 0U);
  EXPECT_GT(with_progress, 200);
  EXPECT_GT(lost_files, 15);
  EXPECT_GT(blocked_buses, 80);
}

TEST(DrawScenarioTest, SyncRunsGiveAtMostOneNodeANewAddress) {
  FuzzWishes wishes = Wishes(false);
  wishes.sync_only = true;
  int64_t runs = 0;
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    const int64_t moved =
        std::ranges::count(DrawScenario(seed, wishes).timeline, PodSpec::Address::kNew,
                           [](const TimelineItem& item) { return item.pod.address; });
    EXPECT_LE(moved, 1) << seed;
    runs += moved;
  }
  EXPECT_GT(runs, 15);
}

TEST(DrawScenarioTest, SyncRunsThatForgetOrResetANodeAreCheckedOnlyForSafety) {
  FuzzWishes wishes = Wishes(true);
  wishes.sync_only = true;
  int removals = 0;
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    const Scenario s = DrawScenario(seed, wishes);
    const ClassSet classes = ClassesOf(s);
    if (!classes.test(ClassOf(ActionKind::kForget)) && !classes.test(ClassOf(ActionKind::kReset)))
      continue;
    ++removals;
    EXPECT_FALSE(Expects(s, "sync_progress")) << seed;
    EXPECT_TRUE(Expects(s, "no_lost_write")) << seed;
  }
  EXPECT_GT(removals, 5);
}

}  // namespace
}  // namespace gossamer::sim
