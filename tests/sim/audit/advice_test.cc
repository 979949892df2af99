// What an audit advises, and what it simulates within its budget.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/audit/harm.h"
#include "sim/audit/report/advice_text.h"
#include "sim/audit/report/summary_text.h"
#include "tests/sim/audit/reported_cluster.h"

namespace gossamer::sim::audit {
namespace {

std::vector<std::string> OneShardInOneZone() { return {"ab", "bb", "ca"}; }

TEST(AdviceTest, NoSwapThatCannotFinishOrStopsWrites) {
  EXPECT_EQ(ReportedCluster(OneShardInOneZone()).AuditWithoutSimulation().steps.size(), 1u);
  void (*const obstacles[])(ReportedCluster&) = {
      [](ReportedCluster& c) { c.BreakLink(5); },
      [](ReportedCluster& c) { c.given.min_replicas_to_write = 1; },
      [](ReportedCluster& c) { c.info(5)["valkey_version"] = "8.1.0"; },
      [](ReportedCluster& c) { c.info(3)["rdb_last_bgsave_status"] = "err"; },
      [](ReportedCluster& c) { c.report(5).primary_auth_accepted = false; },
      [](ReportedCluster& c) { c.given.service = "elasticache"; },
      [](ReportedCluster& c) {
        for (size_t node = 0; node < 6; ++node) c.config(node)["cluster-databases"] = "4";
        c.config(5)["cluster-databases"] = "1";
      },
      [](ReportedCluster& c) {
        c.SetLoad(2, 9000, 0);
        c.info(5)["maxmemory"] = "8000";
      }};
  for (const auto& obstacle : obstacles) {
    ReportedCluster c(OneShardInOneZone());
    obstacle(c);
    EXPECT_TRUE(c.AuditWithoutSimulation().steps.empty()) << &obstacle - obstacles;
  }
}

TEST(AdviceTest, NoReplicaWithLowerLimitsIsPromoted) {
  for (const char* limit : {"maxmemory", "maxclients"}) {
    ReportedCluster c({"ab", "ac", "cb"});
    for (size_t node = 0; node < 6; ++node) {
      c.SetLoad(node, 500, 0);
      c.info(node).insert(
          {{"maxmemory_policy", "allkeys-lru"}, {"connected_clients", "990"}, {limit, "990"}});
    }
    EXPECT_FALSE(c.AuditWithoutSimulation().steps.empty()) << limit;
    c.info(1)[limit] = c.info(3)[limit] = "400";
    EXPECT_TRUE(c.AuditWithoutSimulation().steps.empty()) << limit;
  }
}

TEST(AdviceTest, AnIdleNodeWithoutKeysIsPreferredToASwap) {
  ReportedCluster c(OneShardInOneZone());
  const size_t idle = c.AddIdleNode('c');
  const Audit audit = c.AuditWithoutSimulation();
  ASSERT_EQ(audit.steps.size(), 1u);
  ASSERT_EQ(audit.steps[0].size(), 1u);
  EXPECT_EQ(audit.today.nodes[audit.steps[0][0].node].line, idle);
  c.SetLoad(idle, 100, 0);
  c.OwnView(idle);
  EXPECT_EQ(c.AuditWithoutSimulation().steps.at(0).size(), 2u);
}

TEST(AdviceTest, FailoversAloneSpreadThePrimariesWhereverTheyCan) {
  const std::vector<std::string> shards = {"ab", "ac", "ba", "bc", "ca", "cb"};
  for (size_t code = 0; code < 6 * 6 * 6; ++code) {
    const std::vector<std::string> layout = {shards[code % 6], shards[code / 6 % 6],
                                             shards[code / 36]};
    bool is_possible = false;
    for (size_t chosen = 0; chosen < 8; ++chosen) {
      const std::set<char> zones = {layout[0][chosen & 1], layout[1][chosen >> 1 & 1],
                                    layout[2][chosen >> 2]};
      is_possible = is_possible || zones.size() == 3;
    }
    if (!is_possible) continue;
    const Audit audit = ReportedCluster(layout).AuditWithoutSimulation();
    EXPECT_THAT(audit.shortfalls, testing::IsEmpty()) << testing::PrintToString(layout);
    for (const Step& step : audit.steps) EXPECT_TRUE(step.front().is_failover());
  }
}

TEST(AdviceTest, AStoppedReplicaThatStopsWritesIsStartedFirst) {
  ReportedCluster c;
  c.given.min_replicas_to_write = 1;
  c.Stop(3);
  EXPECT_THAT(AdviceOf(c.AuditWithoutSimulation()).at(0).title,
              testing::EndsWith("start 10.0.0.3:6379"));
}

TEST(AdviceTest, TheBufferFitsTheHottestShard) {
  ReportedCluster c(OneShardInOneZone());
  c.SetLoad(0, 1000, 0);
  c.SetLoad(2, 50'000'000'000, 5'000'000);
  EXPECT_EQ(c.AuditWithoutSimulation().settings.at(0).text(), "replica 9600mb 0 0");
}

TEST(AdviceTest, ANewPrimaryIsAsDurableAndNoNewerThanItsReplicas) {
  ReportedCluster c({"ab", "ac", "bc"});
  c.config(3)["appendonly"] = "no";
  EXPECT_EQ(c.AuditWithoutSimulation().settings.at(0).directive(), "appendonly");
  for (const size_t primary : {0, 2, 4}) c.info(primary)["valkey_version"] = "8.1.0";
  EXPECT_TRUE(c.AuditWithoutSimulation().steps.empty());
}

TEST(AdviceTest, AnUpgradeAsksForNoReplicaThatExists) {
  ReportedCluster c({"ab", "ac", "bc"});
  for (const size_t primary : {0, 2, 4}) c.info(primary)["valkey_version"] = "8.1.0";
  EXPECT_THAT(AdditionsOf(c.AuditWithoutSimulation()), testing::IsEmpty());
}

// Its runs do no harm, and no replica syncs in them.
Runner CostCounter(double* cost_ms) {
  return [cost_ms](std::span<const Job> jobs, std::string_view) {
    std::vector<Harm> harms;
    for (const Job& job : jobs) {
      const Scenario& s = *job.scenario;
      *cost_ms += EstimateCostMs(s, job.may_end_early ? Seconds(75) : s.duration);
      harms.emplace_back().final_nodes.resize(static_cast<size_t>(s.node_count()));
    }
    return harms;
  };
}

TEST(AdviceTest, StepsThatDoNotFinishInTheRehearsalAreDropped) {
  double cost_ms = 0;
  const Audit audit =
      RunAudit(ReportedCluster(OneShardInOneZone()).Facts(), {}, CostCounter(&cost_ms)).value();
  EXPECT_EQ(audit.rehearsal, Rehearsal::kFailed);
  EXPECT_TRUE(audit.steps.empty());
}

TEST(AdviceTest, AnIdleNodeWithKeysIsEmptiedBeforeAMachineIsAskedFor) {
  ReportedCluster c({"ab", "bc", "c"});
  c.SetLoad(c.AddIdleNode('a'), 100, 0);
  c.OwnView(5);
  const Audit audit = c.AuditWithoutSimulation();
  EXPECT_EQ(AdviceOf(audit).at(0).title, "Empty 10.0.0.5:6379");
  EXPECT_TRUE(audit.steps.empty());
  EXPECT_THAT(AdditionsOf(audit), testing::IsEmpty());
}

TEST(AdviceTest, KeysAreKeptUnlessTheInputShowsThatNoSlotIsImported) {
  void (*const doubts[])(ReportedCluster&) = {
      [](ReportedCluster& c) { c.report(6).view = nullptr; },
      [](ReportedCluster& c) { c.info(6)["role"] = "slave"; },
      [](ReportedCluster& c) { c.sources.reported_errors = {"x has slots in importing state"}; }};
  for (const auto& doubt : doubts) {
    ReportedCluster c(OneShardInOneZone());
    c.info(c.AddIdleNode('a'))["db2"] = "keys=3,expires=0";
    c.OwnView(6);
    EXPECT_THAT(c.Facts().problems.at(0).instructions, testing::HasSubstr("FLUSHALL"));
    EXPECT_THAT(c.Facts().problems.at(0).cause, testing::HasSubstr("3 keys in db2"));
    doubt(c);
    const Audit audit = c.AuditWithoutSimulation();
    EXPECT_TRUE(audit.steps.empty());
    EXPECT_THAT(AdviceOf(audit).back().note, testing::StartsWith("Do not delete the keys"));
  }
}

TEST(AdviceTest, ALowerMinimumComesAfterAllSettingsAndIsRestored) {
  ReportedCluster c(OneShardInOneZone());
  for (size_t node = 0; node < 6; ++node) c.config(node)["min-replicas-to-write"] = "1";
  c.config(0)["cluster-require-full-coverage"] = "yes";
  Audit audit = c.AuditWithoutSimulation();
  audit.settings.push_back({Setting::Kind::kFullCoverage});
  const std::vector<Advice> advice = AdviceOf(audit);
  ASSERT_EQ(advice.size(), 4u);
  EXPECT_THAT(advice[1].runbook.commands.back(), testing::EndsWith("config rewrite"));
  EXPECT_THAT(advice[3].runbook.commands,
              testing::ElementsAre(testing::EndsWith("config set min-replicas-to-write 1")));
  audit.facts.observed.nodes[1].report.config["min-replicas-to-write"] = "2";
  audit.facts.observed.nodes[2].report.config.erase("min-replicas-to-write");
  const std::vector<std::string> commands = AdviceOf(audit).back().runbook.commands;
  EXPECT_EQ(commands.at(1), "valkey-cli -h 10.0.0.1 -p 6379 config set min-replicas-to-write 2");
  EXPECT_THAT(commands.at(2), testing::EndsWith("OLD_VALUE"));
}

TEST(AdviceTest, AStepRestoresNoFailoverOnlyWhereItWasOff) {
  ReportedCluster c({"ab", "bc", "c"});
  c.given.min_replicas_to_write = 1;
  const size_t idle = c.AddIdleNode('a');
  const auto note = [&c] { return AdviceOf(c.AuditWithoutSimulation()).at(0).note; };
  const auto last_line = [&c] {
    return AdviceOf(c.AuditWithoutSimulation()).at(0).runbook.blocks.back().commands.back();
  };
  EXPECT_THAT(last_line(), testing::EndsWith("cluster-replica-no-failover no"));
  c.line(idle).flags |= flag::kNoFailover;
  EXPECT_THAT(note(), testing::HasSubstr("10.0.0.5:6379 cannot be elected"));
  EXPECT_THAT(last_line(), testing::EndsWith("done"));
}

TEST(AdviceTest, ASwapThatTheMinimumBlocksIsOfferedWithALowerOne) {
  ReportedCluster c(OneShardInOneZone());
  c.given.min_replicas_to_write = 1;
  const Audit audit = c.AuditWithoutSimulation();
  EXPECT_THAT(SummaryOf(audit).lead, testing::HasSubstr("needs a lower min-replicas-to-write"));
  EXPECT_THAT(AdviceOf(audit).at(0).runbook.commands,
              testing::ElementsAre(testing::EndsWith("config set min-replicas-to-write 0")));
  EXPECT_THAT(AdditionsOf(audit), testing::Each(testing::Not(testing::HasSubstr("outside"))));
  ReportedCluster well_placed;
  well_placed.given.min_replicas_to_write = 1;
  EXPECT_THAT(AdviceOf(well_placed.AuditWithoutSimulation()), testing::IsEmpty());
}

TEST(AdviceTest, TheReplicaThatEndsARefusalOfWritesIsInAnotherZoneAndRehearsed) {
  ReportedCluster c({"ab", "bc", "c"});
  c.given.min_replicas_to_write = 1;
  c.AddIdleNode('c');
  c.AddIdleNode('a');
  EXPECT_THAT(AdviceOf(c.AuditWithoutSimulation()).at(0).runbook.commands,
              testing::ElementsAre("valkey-cli -h 10.0.0.6 -p 6379 cluster replicate " +
                                   c.line(4).name.str()));
  double cost_ms = 0;
  const Audit failed = RunAudit(c.Facts(), {}, CostCounter(&cost_ms)).value();
  EXPECT_EQ(failed.rehearsal, Rehearsal::kFailed);
  EXPECT_THAT(AdviceOf(failed).at(0).runbook.commands, testing::IsEmpty());
  // A primary that cannot save cannot serve a full sync from its disk either.
  c.info(4)["rdb_last_bgsave_status"] = "err";
  EXPECT_TRUE(c.AuditWithoutSimulation().steps.empty());
}

TEST(AdviceTest, AReplicaWithAStalePasswordIsLostWithItsLink) {
  const auto events_that_stop_writes = [](bool accepted) {
    ReportedCluster c({"abc", "bca", "cab"});
    c.given.min_replicas_to_write = 1;
    c.report(1).primary_auth_accepted = c.report(2).primary_auth_accepted = accepted;
    Options options;
    options.advise = false;
    options.skipped = {Topic::kDurability};
    double cost_ms = 0;
    const Audit audit = RunAudit(c.Facts(), options, CostCounter(&cost_ms)).value();
    std::set<Event> events;
    for (const Finding& finding : audit.findings) {
      if (finding.today.slots_read_only > 0 && finding.risk == Risk::kCritical)
        events.insert(finding.event);
    }
    return events;
  };
  EXPECT_THAT(events_that_stop_writes(true), testing::IsEmpty());
  EXPECT_THAT(events_that_stop_writes(false),
              testing::ElementsAre(Event::kLoss, Event::kRestart, Event::kFullRestart));
}

TEST(AdviceTest, WithoutASimulationTheLossOfEveryPrimaryIsListed) {
  size_t primaries = 0;
  const Audit audit = ReportedCluster({"a", "bca", "ca"}).AuditWithoutSimulation();
  for (const Finding& finding : audit.findings) {
    if (finding.group.level == Level::kNode)
      primaries += finding.group.today.primaries * finding.group.cases.size();
  }
  EXPECT_EQ(primaries, 3u);
}

TEST(AdviceTest, AnIdleShardGetsSlotsBeforeAThirdIsAskedFor) {
  ReportedCluster c;
  c.line(2).slots.push_back(c.line(4).slots.front());
  c.line(4).slots.clear();
  const Audit audit = c.AuditWithoutSimulation();
  EXPECT_THAT(AdviceOf(audit).back().runbook.commands,
              testing::ElementsAre(testing::HasSubstr("--cluster-use-empty-masters")));
  EXPECT_THAT(AdditionsOf(audit), testing::IsEmpty());
}

TEST(SamplingTest, TheBudgetCoversAllRunsAndNoFatalLossIsOmitted) {
  constexpr size_t kSingles = 40;
  std::vector<std::string> shards(kSingles, "a");
  for (size_t i = 0; i < 160; ++i) shards.insert(shards.end(), {"ab", "bc", "ca"});
  ReportedCluster c(shards);
  // With options of its own, each shard without a replica is a case of its own.
  for (size_t node = 0; node < kSingles; ++node)
    c.config(node)["cluster-migration-barrier"] = absl::StrCat(node + 2);
  Options options;
  options.tolerate_pause = Seconds(15);
  double cost_ms = 0;
  const Audit audit = RunAudit(c.Facts(), options, CostCounter(&cost_ms)).value();
  EXPECT_LT(cost_ms, Budget(1000).left_ms());
  EXPECT_GT(audit.omitted.cases, 30u);
  std::set<size_t> fatal;
  for (const Finding& finding : audit.findings) {
    if (!finding.is_single_loss() || finding.group.level != Level::kNode ||
        !finding.group.today.fatal())
      continue;
    EXPECT_TRUE(finding.today.simulated || finding.risk == Risk::kCritical);
    for (const Case& one : finding.group.cases) fatal.insert(one.front());
  }
  EXPECT_EQ(fatal.size(), kSingles);
}

TEST(HarmTest, LostDataIsWorseThanAClusterThatStaysDown) {
  Harm down;
  down.slots_unserved = down.slots_stay_down = kSlots;
  Harm erased;
  erased.data_loss = DataLoss::kAll;
  EXPECT_TRUE(IsWorse(erased, down));
  EXPECT_EQ(ChangeOf(down, erased), Change::kWorse);
}

}  // namespace

}  // namespace gossamer::sim::audit
