// Tests how the harm of a run is measured, and how the summary describes it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/measure/outcome.h"
#include "sim/report/common/brief.h"
#include "sim/report/html/loss_chart.h"
#include "sim/report/text/terminal_report.h"
#include "tests/sim/measure/run_text.h"

namespace gossamer::sim {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::Ge;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Le;
using ::testing::Not;
using ::testing::StartsWith;

std::string ScenarioWith(const std::string& workload, const std::string& timeline,
                         const std::string& config = "") {
  return "rules: valkey-9.1\ncluster: {config: {cluster-node-timeout: 2s, " + config +
         "}}\nworkload: {rate: 50, " + workload + "}\nduration: 50s\ntimeline: [" + timeline +
         "]\n";
}

RunReport RunWith(const std::string& workload, const std::string& timeline,
                  const std::string& config = "") {
  return RunText(ScenarioWith(workload, timeline, config), 1, 2);
}

Brief BriefOfRun(const RunReport& run) { return BriefOf(SummarizeSeeds(Runs{run})); }
std::string SummaryOf(const RunReport& run) {
  return Unwrapped(TerminalReport(SummarizeSeeds(Runs{run})));
}
auto Between(int64_t from_s, int64_t to_s) { return AllOf(Ge(Seconds(from_s)), Le(Seconds(to_s))); }

TEST(Downtime, IsZeroWithoutAFault) {
  const Outcome outcome = OutcomeOf(RunWith("", ""));
  EXPECT_EQ(outcome.write_downtime, Duration{});
  EXPECT_EQ(outcome.read_downtime, Duration{});
  EXPECT_EQ(outcome.loss_window, Duration{});
}

TEST(Downtime, OfAFailoverIsItsOutage) {
  const Outcome outcome = OutcomeOf(RunWith("", "{at: 10s, fault: kill, target: {node: 0}}"));
  EXPECT_GE(outcome.write_downtime, outcome.out_worst);
  EXPECT_LE(outcome.write_downtime, outcome.out_worst + Seconds(2));
  EXPECT_GE(outcome.read_downtime, outcome.out_worst);
  EXPECT_THAT(outcome.downtime_cause, IsEmpty());
}

TEST(Downtime, IncludesWritesThatWaitForAReplica) {
  const RunReport run =
      RunWith("min_replicas_to_write: 1", "{at: 10s, for: 25s, fault: kill, target: {node: 0}}");
  const Outcome outcome = OutcomeOf(run);
  EXPECT_THAT(outcome.out_worst, Between(2, 5));
  EXPECT_THAT(outcome.read_downtime, Between(2, 6));
  EXPECT_THAT(outcome.write_downtime, Between(25, 33));
  EXPECT_THAT(BriefOfRun(run).verdict, HasSubstr("NOREPLICAS"));
}

TEST(Downtime, IncludesAStalledPrimaryThatIsNeverReplaced) {
  const RunReport run = RunText(
      "rules: valkey-9.1\nworkload: {library: jedis, rate: 50}\nduration: 60s\n"
      "timeline: [{at: 35s, for: 6s, fault: stall, mode: data, target: {node: 0}}]\n",
      1, 2);
  EXPECT_THAT(OutcomeOf(run).write_downtime, Between(4, 8));
}

TEST(Downtime, SparesReadsThatADownClusterAnswers) {
  const RunReport run = RunWith("", "{at: 10s, fault: kill, target: {shard: 0}}",
                                "cluster-allow-reads-when-down: true");
  const Outcome outcome = OutcomeOf(run);
  EXPECT_EQ(outcome.slots_read_only_at_end, kSlots - outcome.slots_out_at_end);
  EXPECT_THAT(BriefOfRun(run).verdict, AllOf(HasSubstr("writes"), Not(HasSubstr("whole cluster"))));
}

TEST(LossWindow, OfAnIsolatedPrimaryIsExplained) {
  const RunReport run =
      RunWith("", "{at: 10s, for: 15s, fault: partition, mode: bus, target: {node: 0}}");
  const Outcome outcome = OutcomeOf(run);
  EXPECT_LE(outcome.loss_window, outcome.explained_loss);
  EXPECT_EQ(run.verdict, Verdict::kPass);
  EXPECT_THAT(run.warnings, IsEmpty());
}

constexpr char kSaveThenCrash[] =
    "{at: 5s, action: command, target: {all: true}, command: BGSAVE},"
    "{at: 35s, for: 1s, fault: kill, target: {all: true}}";

TEST(LossWindow, ReachesBackToTheLastSnapshot) {
  const RunReport run = RunWith("", kSaveThenCrash);
  const Outcome outcome = OutcomeOf(run);
  EXPECT_THAT(outcome.loss_window, Between(29, 30));
  EXPECT_EQ(outcome.lost_at, Instant{} + Seconds(35));
  EXPECT_EQ(outcome.lost_initial_keys, 0U);
  EXPECT_EQ(run.verdict, Verdict::kFail);
  EXPECT_EQ(RunWith("persistence: aof-always", kSaveThenCrash).verdict, Verdict::kPass);
}

TEST(LossWindow, OfSeparateLossesIsNotTheirDistance) {
  const Outcome outcome = OutcomeOf(
      RunWith("",
              "{at: 10s, for: 10s, fault: partition, target: {shard: 0, role: primary}},"
              "{at: 35s, for: 10s, fault: partition, target: {shard: 0, role: primary}}"));
  EXPECT_GT(outcome.clients->lost, 0U);
  EXPECT_THAT(outcome.loss_window, Between(1, 5));
}

TEST(LossWindow, NamesTheCommandThatCausedIt) {
  const RunReport run = RunWith("",
                                "{at: 10s, for: 10s, fault: kill, target: {node: 4}},"
                                "{at: 30s, action: command, target: {node: 0}, command: FLUSHALL},"
                                "{at: 40s, for: 5s, fault: kill, target: {node: 0}}");
  EXPECT_EQ(run.verdict, Verdict::kFail);
  EXPECT_THAT(BriefOfRun(run).verdict, StartsWith("FLUSHALL"));
}

TEST(LossWindow, OfATakeoverIsExplainedWithoutAnOutage) {
  const RunReport run =
      RunWith("",
              "{at: 10s, for: 4s, fault: partition, between: [{node: 0}, {node: 3}]},"
              "{at: 13s, action: failover, mode: takeover, target: {node: 3}}");
  EXPECT_GT(OutcomeOf(run).clients->lost, 0U);
  EXPECT_EQ(run.verdict, Verdict::kPass);
  EXPECT_THAT(run.warnings, IsEmpty());
}

TEST(Headline, LeavesOutStepsInOtherShardsAndLaterOnes) {
  const std::string noise =
      "{at: 5s, fault: kill, target: {node: 4}}, {at: 45s, action: failover, target: {node: 5}},";
  const auto headline = [&](const std::string& workload, const std::string& cause) {
    return BriefOfRun(RunWith(workload, noise + cause)).verdict;
  };
  const std::string restart = "{at: 20s, for: 1s, fault: kill, target: {node: 0}}";
  EXPECT_THAT(headline("", restart), StartsWith("Killing a primary loses all data of shard 0"));
  EXPECT_THAT(headline("reads: 100%", restart), StartsWith("Killing a primary loses all data"));
  EXPECT_THAT(
      headline("reads: 100%", "{at: 20s, action: command, target: {node: 0}, command: FLUSHALL}"),
      StartsWith("FLUSHALL loses"));
  EXPECT_THAT(
      headline("server: {save: 25 1}", "{at: 8s, for: 35s, fault: disk-full, target: {node: 0}}"),
      StartsWith("A full disk"));
}

TEST(Clients, RecoverWhenTheServerAcceptsTheWritesOfOthers) {
  const std::string refuse =
      "{at: 10s, action: command, target: {node: 0}, command: CONFIG SET maxmemory 1}";
  const std::string accept =
      ",{at: 35s, action: command, target: {node: 0}, command: CONFIG SET maxmemory 0}";
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    const RunReport run = RunText(ScenarioWith("reads: 96%", refuse + accept), seed, 2);
    EXPECT_EQ(run.verdict, Verdict::kPass) << seed;
    EXPECT_THAT(BriefOfRun(run).verdict, HasSubstr("CONFIG SET"));
  }
  EXPECT_EQ(RunWith("reads: 96%", refuse).verdict, Verdict::kFail);
}

TEST(InitialKeys, OutlastAHarmlessEarlyFault) {
  const std::string early = "{at: 1s, for: 100ms, fault: pause, target: {all: true}},";
  for (const char* erase : {"{at: 20s, action: command, target: {node: 0}, command: FLUSHALL}",
                            "{at: 20s, for: 1s, fault: kill, target: {all: true}}"})
    EXPECT_EQ(RunWith("reads: 100%", early + erase).verdict, Verdict::kFail) << erase;
  const std::string isolate = "{at: 0s, for: 20s, fault: partition, target: {node: 0}}";
  EXPECT_EQ(OutcomeOf(RunWith("", isolate)).lost_initial_keys, 0U);
}

TEST(InitialKeys, SufficeBesideMixedClients) {
  EXPECT_EQ(RunWith("reads: 100%, mixed: {}", "{at: 10s, for: 15s, fault: kill, target: {node: 0}}")
                .verdict,
            Verdict::kPass);
}

TEST(Eviction, IsNoLossButDoesNotHideOne) {
  const std::string cache =
      "value_size: 8192, server: {maxmemory: 1mb, maxmemory-policy: allkeys-lru}";
  const RunReport run = RunWith(cache, "{at: 20s, action: failover, target: {node: 3}}");
  const Outcome outcome = OutcomeOf(run);
  EXPECT_GT(outcome.clients->evicted, 100U);
  EXPECT_EQ(outcome.clients->lost, 0U);
  EXPECT_EQ(run.verdict, Verdict::kPass);
  EXPECT_THAT(BriefOfRun(run).verdict, Not(HasSubstr("loses")));

  const RunReport erased = RunWith(cache + ", persistence: none",
                                   "{at: 40s, for: 1s, fault: kill, target: {all: true}}");
  EXPECT_GT(OutcomeOf(erased).clients->lost, 100U);
  EXPECT_EQ(erased.verdict, Verdict::kFail);
}

TEST(InitialKeys, ShowAnErasedClusterUnderAnyClients) {
  const std::string erase = "{at: 20s, for: 1s, fault: kill, target: {all: true}}";
  for (const std::string clients : {"reads: 100%", "clients: 0"}) {
    SCOPED_TRACE(clients);
    const auto run_with = [&](const std::string& persistence) {
      return RunText("rules: valkey-9.1\nworkload: {" + clients + ", persistence: " + persistence +
                         "}\nduration: 60s\ntimeline: [" + erase + "]\n",
                     1, 2);
    };
    const RunReport run = run_with("none");
    EXPECT_THAT(OutcomeOf(run).emptied_shards, ElementsAre(0, 1, 2));
    EXPECT_EQ(run.verdict, Verdict::kFail);
    EXPECT_EQ(run_with("aof-always").verdict, Verdict::kPass);
  }
}

TEST(InitialKeys, AreMissingInVersion1SoThatAnErasureIsUnknown) {
  const RunReport run = RunText(ScenarioWith(
      "reads: 100%, persistence: none", "{at: 20s, for: 1s, fault: kill, target: {all: true}}"));
  EXPECT_THAT(OutcomeOf(run).unverified_shards, ElementsAre(0, 1, 2));
  EXPECT_EQ(run.verdict, Verdict::kInconclusive);
}

TEST(Summary, ShowsStaleReads) {
  const RunReport run = RunWith("keys: 50, read_from: replica",
                                "{at: 20s, fault: partition, between: [{node: 0}, {node: 3}]}");
  EXPECT_EQ(BriefOfRun(run).status, "Stale reads");
  EXPECT_THAT(SummaryOf(run), HasSubstr("stale"));
}

TEST(Summary, SaysThatLinkFaultsSpareTheClients) {
  const RunReport run =
      RunWith("", "{at: 10s, for: 10s, fault: delay, latency: 400ms, target: {node: 0}}");
  EXPECT_THAT(SummaryOf(run), HasSubstr("beside"));
}

TEST(Summary, NamesOldAddressesAsTheCauseOfStuckClients) {
  const RunReport run = RunText(
      "rules: valkey-9.1\ncluster: {config: {cluster-node-timeout: 2s}}\n"
      "workload: {library: lettuce, rate: 50}\nduration: 120s\n"
      "timeline: [{at: 10s, action: rolling-restart, target: {all: true}, address: new}]\n",
      1, 2);
  EXPECT_EQ(run.verdict, Verdict::kFail);
  EXPECT_THAT(SummaryOf(run), HasSubstr("addresses that no node has"));
}

TEST(Verdict, AStalledPrimaryIsRightlyMarkedAsFailed) {
  const RunReport run =
      RunText(ScenarioWith("", "{at: 10s, for: 15s, fault: stall, mode: data, target: {node: 0}}"));
  EXPECT_EQ(run.elections.won, 1U);
  EXPECT_EQ(run.verdict, Verdict::kPass);
}

TEST(LossChart, AddsUpToTheLostWrites) {
  const RunReport run = RunWith("", kSaveThenCrash);
  const std::vector<html::LossPoint> curve = html::LossCurveOf(run);
  ASSERT_GT(curve.size(), 10U);
  EXPECT_EQ(curve.back().total, run.result.clients->lost);
  EXPECT_TRUE(std::ranges::is_sorted(curve, {}, &html::LossPoint::total));
  EXPECT_THAT(HtmlReport(Runs{run}), HasSubstr(html::LossCard(run)));
  EXPECT_THAT(html::LossCard(RunWith("", "")), IsEmpty());
}

TEST(LossChart, IsNeverBelowAllChecksPass) {
  const RunReport run = RunText(ScenarioWith("", kSaveThenCrash));
  ASSERT_EQ(run.verdict, Verdict::kPass);
  EXPECT_THAT(HtmlReport(Runs{run}),
              AllOf(HasSubstr("the scenario accepts this"), Not(HasSubstr("all checks pass"))));
  Runs seeds(3, RunWith("", ""));
  seeds[1] = RunWith("", "{at: 10s, for: 15s, fault: partition, target: {node: 0}}");
  EXPECT_THAT(HtmlReport(seeds), HasSubstr("the scenario accepts this loss"));
}

}  // namespace
}  // namespace gossamer::sim
