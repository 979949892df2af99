// The first screen of a report, and the history and the series behind its replay, from real runs.

#include "sim/report/common/brief.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "sim/measure/outcome_text.h"
#include "sim/measure/phase_facts.h"
#include "sim/report/common/rounded_text.h"
#include "sim/report/common/story.h"
#include "sim/report/html/html_charts.h"
#include "sim/report/html/replay_data.h"
#include "sim/report/html/slot_curve.h"
#include "sim/report/text/terminal_report.h"
#include "sim/report/text/text_report.h"
#include "sim/text/text_format.h"
#include "tests/sim/measure/run_text.h"

namespace gossamer::sim {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

RunReport RunSix(const std::string& timeline, const std::string& more = "", uint64_t seed = 1) {
  return RunText("cluster: {config: {cluster-node-timeout: 2s}}\nduration: 30s\ntimeline: [" +
                     timeline + "]\n" + more,
                 seed);
}

Brief BriefOfRun(const RunReport& run) { return BriefOf(SummarizeSeeds(Runs{run})); }

// Returns the states that the node goes through, as "primary down fail".
std::vector<std::string> StatesOf(const RunReport& run, uint32_t node) {
  constexpr const char* kPresence[] = {"", " down", " paused", " cut"};
  constexpr const char* kFlag[] = {"", " pfail", " fail"};
  constexpr const char* kElection[] = {"", " candidate", " promoted"};
  std::vector<std::string> states;
  for (const ClusterHistory::Change& change : run.history.changes) {
    if (change.node.value != node) continue;
    const NodeState& state = change.state;
    states.push_back(std::string(state.primary ? "primary" : "replica") +
                     kPresence[static_cast<size_t>(state.presence)] +
                     kFlag[static_cast<size_t>(state.flag)] +
                     kElection[static_cast<size_t>(state.election)]);
  }
  return states;
}

TEST(ClusterHistory, FollowsAFailoverAndTheReturnOfTheOldPrimary) {
  const RunReport run = RunSix("{at: 10s, for: 10s, fault: kill, target: {node: 0}}");
  const std::vector<std::string> victim = StatesOf(run, 0);
  ASSERT_GE(victim.size(), 4u);
  EXPECT_THAT(std::vector(victim.begin(), victim.begin() + 3),
              ElementsAre("primary down", "primary down pfail", "primary down fail"));
  EXPECT_EQ(victim.back(), "replica");
  EXPECT_THAT(StatesOf(run, 3), ElementsAre("replica candidate", "primary promoted"));
  EXPECT_THAT(StatesOf(run, 1), ElementsAre());
}

TEST(ClusterHistory, IgnoresFlagsSetByAPartitionedNode) {
  const RunReport run = RunSix("{at: 10s, fault: partition, target: {node: 4}}");
  EXPECT_THAT(StatesOf(run, 4),
              ElementsAre("replica cut", "replica cut pfail", "replica cut fail"));
  EXPECT_EQ(run.history.changes.size(), 3u);
  EXPECT_THAT(run.history.steps.at(0).sides, ElementsAre(2, 2, 2, 2, 1, 2));
}

TEST(ClusterHistory, IgnoresStaleFlagsAfterThePartitionHeals) {
  const RunReport run = RunSix("{at: 10s, for: 10s, fault: partition, target: {node: 4}}");
  EXPECT_EQ(StatesOf(run, 4).back(), "replica");
  EXPECT_EQ(run.history.changes.size(), StatesOf(run, 4).size());
}

TEST(ClusterHistory, ANodeThatReturnsWithANewIdLosesItsFlag) {
  const RunReport run = RunSix(
      "{at: 10s, fault: kill, target: {node: 4}},"
      "{at: 20s, action: restart, with_disk: false, target: {node: 4}}");
  EXPECT_EQ(StatesOf(run, 4).back(), "primary");
}

TEST(RequestSeries, DownsamplingPreservesTotals) {
  RequestSeries series;
  for (int64_t second = 0; second < 10'000; ++second) ++series.At(Instant{} + Seconds(second)).ok;
  ++series.At(Instant{} + Seconds(40)).hanging_change;
  --series.At(Instant{} + Seconds(100)).hanging_change;
  EXPECT_EQ(series.step(), Seconds(32));
  ASSERT_EQ(series.steps().size(), 313u);
  EXPECT_EQ(series.steps().front().ok, 32u);
  EXPECT_EQ(series.steps().back().ok, 16u);
  std::vector<uint64_t> hanging = series.Hanging();
  hanging.resize(4);
  EXPECT_THAT(hanging, ElementsAre(0, 1, 1, 0));
}

TEST(RoundedText, KeepsTwoDigitsAndNeverRoundsToZero) {
  EXPECT_EQ(RoundedCount(7), "7");
  EXPECT_EQ(RoundedCount(9951), "10,000");
  EXPECT_EQ(RoundedLength(Micros(400)), "<1 ms");
  EXPECT_EQ(RoundedLength(Millis(996)), "1 s");
  EXPECT_EQ(RoundedLength(Millis(7249)), "7.2 s");
  EXPECT_EQ(RoundedLength(Seconds(160)), "160 s");
  EXPECT_EQ(RoundedLength(Seconds(1500)), "25 min");
  EXPECT_EQ(RoundedShare(1, kSlots), "<0.1 %");
  EXPECT_EQ(RoundedShare(kSlots - 1, kSlots), ">99 %");
}

TEST(Brief, PassedChecksNeverHideAnOutage) {
  const RunReport run =
      RunSix("{at: 10s, fault: kill, target: {shard: 1}}", "expect: [{invariant: all}]\n");
  ASSERT_EQ(run.verdict, Verdict::kPass);
  const Brief brief = BriefOfRun(run);
  EXPECT_EQ(brief.status, "Stays down");
  EXPECT_EQ(brief.verdict, "Killing all of shard 1 wipes out shard 1 and stops the whole cluster.");
  EXPECT_TRUE(brief.tiles[0].lasting);
  EXPECT_EQ(brief.tiles[0].value, "100 %");
  EXPECT_EQ(brief.tiles[3].value, "None");
}

TEST(Brief, UnassignedSlotsAreUnavailable) {
  const auto half_assigned = [](const std::string& full_coverage) {
    return RunText("cluster:\n  config: {cluster-require-full-coverage: " + full_coverage +
                       "}\n  start: {cluster_nodes: '" + std::string(40, 'a') +
                       " 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-8191'}\n",
                   1);
  };
  const RunReport refusing = half_assigned("true");
  EXPECT_EQ(BriefOfRun(refusing).tiles[0].value, "100 %");
  EXPECT_THAT(UnservedText(OutcomeOf(refusing)), HasSubstr("100 % of the slots"));
  const RunReport serving = half_assigned("false");
  EXPECT_EQ(BriefOfRun(serving).status, "Stays down");
  EXPECT_EQ(BriefOfRun(serving).tiles[0].value, "50 %");
  EXPECT_EQ(html::ServedLineOf(serving).unserved.at(0).slots, 8192);
}

TEST(Brief, AnOutageOfAllSlotsHasOneDuration) {
  const RunReport all =
      RunSix("{at: 10s, for: 5s, fault: kill, target: {all: true}}", "rules: valkey-8.1\n");
  ASSERT_GT(OutcomeOf(all).refused, Seconds(1));
  EXPECT_THAT(BriefOfRun(all).verdict + TextReport(all), testing::Not(HasSubstr("whole")));
  const RunReport two =
      RunSix("{at: 10s, for: 5s, fault: kill, target: {node: [0, 1]}}", "rules: valkey-8.1\n");
  EXPECT_THAT(BriefOfRun(two).verdict, HasSubstr("100 % of the slots down for up to"));
}

TEST(Brief, AnExpectationIsOneSentence) {
  const RunReport run =
      RunSix("", "expect: [{event: promoted}, {event: fail-set, about: live, never: true}]\n");
  EXPECT_THAT(run.reasons,
              ElementsAre("promoted never happened, but the count must be at least 1"));
  EXPECT_THAT(TextReport(run),
              HasSubstr("pass fail-set never happened to live nodes, as expected"));
}

TEST(Brief, SaysWhenNothingIsLostOrTheRunEndsTooSoon) {
  const Brief calm = BriefOfRun(RunSix("{at: 10s, fault: kill, target: {node: 4}}"));
  EXPECT_EQ(calm.status + ": " + calm.verdict, "No outage: Killing a replica causes no outage.");
  const Brief early = BriefOfRun(RunSix("{at: 29s, fault: kill, target: {node: 0}}"));
  EXPECT_EQ(early.status, "Undecided");
  EXPECT_EQ(early.tiles[3].value, "Not yet");
}

TEST(Brief, RecoveryCountsFromTheFaultThatCausedEachOutage) {
  const RunReport run = RunSix(
      "{at: 8s, for: 6s, fault: kill, target: {node: 0}}, {at: 22s, fault: kill, target: {node: "
      "3}}");
  const Outcome outcome = OutcomeOf(run);
  ASSERT_EQ(run.outages.size(), 2u);
  EXPECT_GT(outcome.out_worst, Seconds(4));
  EXPECT_THAT(outcome.recovery_time, testing::Optional(testing::Lt(Seconds(3))));
  EXPECT_THAT(BriefOfRun(run).verdict,
              testing::MatchesRegex("Killing a primary twice .* in total."));
}

TEST(Brief, SaysHowTheWorstSeedDiffersFromTheTypicalOne) {
  const auto verdict = [](const std::string& typical, const std::string& worst) {
    const Runs runs = {RunSix(typical, "", 1), RunSix(typical, "", 2), RunSix(worst, "", 3)};
    return BriefOf(SummarizeSeeds(runs)).verdict;
  };
  const std::string replica = "{at: 10s, fault: kill, target: {node: 3}}";
  const std::string primary = "{at: 10s, fault: kill, target: {node: 0}}";
  const auto pause = [](const std::string& length) {
    return "{at: 5s, for: " + length + ", fault: pause, target: {shard: 0}}";
  };
  EXPECT_THAT(verdict(replica, primary),
              ::testing::ContainsRegex("no outage\\. In 1 of 3 seeds, a primary goes down and "
                                       "requests fail for [0-9.]+ s \\(seed 3\\)\\.$"));
  EXPECT_THAT(verdict(pause("7s"), pause("14s")),
              HasSubstr("1 of 3 seeds, requests fail for much longer: "));
  EXPECT_THAT(verdict(primary, primary), ::testing::Not(HasSubstr("seeds")));
}

TEST(Brief, ShowsTheSeedThatDoesNotRecoverAndCountsIt) {
  const std::string one = "{at: 10s, fault: kill, target: {node: 1}}";
  const Runs runs = {RunSix(one, "", 1),
                     RunSix("{at: 10s, fault: kill, target: {shard: 1}}", "", 2),
                     RunSix(one, "", 3)};
  const SeedsReport seeds = SummarizeSeeds(runs);
  EXPECT_EQ(ShownRun(seeds).seed, 2u);
  EXPECT_EQ(BriefOf(seeds).status, "Stays down in 1 of 3 seeds");
  EXPECT_EQ(BriefOf(seeds).tiles[3].spread, "No recovery in 1 of 3 seeds");
  const std::string text = TerminalReport(seeds);
  EXPECT_THAT(text,
              HasSubstr("\nVerdict: fail (2 passed, 1 failed, 0 inconclusive)\n  - seed 2: "));
  EXPECT_THAT(text, HasSubstr("\nDigest of digests: " + DigestText(seeds.digest) + "\n"));
}

TEST(Brief, LeadsWithTheLossOfAllDataEvenIfTheChecksPass) {
  const std::string item =
      "{at: 10s, action: rolling-restart, target: {nodes: 0-2}, failover_first: false, down: 100ms";
  const std::string more = "rules: redis-7\nexpect: [{invariant: all}]\n";
  const Runs runs = {RunSix(item + "}", more, 1), RunSix(item + ", with_data: false}", more, 2)};
  const Brief brief = BriefOf(SummarizeSeeds(runs));
  EXPECT_EQ(brief.status, "Loses data in 1 of 2 seeds");
  EXPECT_EQ(brief.tone, Tone::kBad);
  EXPECT_THAT(
      brief.verdict,
      HasSubstr("loses all data of shards 0, 1 and 2 and takes 33 % of the slots down 3 times"));
  EXPECT_EQ(brief.tiles[0].value, "33 %");
  EXPECT_EQ(brief.tiles[3].value, "Without data");
  EXPECT_EQ(brief.tiles[3].spread, "No recovery in 1 of 2 seeds");
}

TEST(Brief, ARecoveryDoesNotHideManyLostWrites) {
  const RunReport run = RunSix(
      "{at: 1s, action: command, command: SAVE, target: {node: 0}},"
      "{at: 10s, action: restart, target: {node: 0}}",
      "rules: redis-7\nworkload: {rate: 50}\n");
  EXPECT_EQ(BriefOfRun(run).status, "Loses writes");
}

TEST(Brief, SaysThatARollingRestartDoesNotFinish) {
  const Brief brief =
      BriefOfRun(RunSix("{at: 10s, action: rolling-restart, target: {node: 3}, down: 1m}"));
  EXPECT_EQ(brief.status, "Unfinished");
  EXPECT_THAT(brief.verdict, HasSubstr("does not finish"));
}

TEST(Damage, DataOutranksServiceThenCopiesOperationsAndOutage) {
  std::vector<Outcome> worst_first(6);
  worst_first[0].emptied_shards = {1};
  worst_first[1].slots_unserved = kSlots;
  worst_first[2].copies.single = {0, 1};
  worst_first[3].failed_operations = {"a", "b", "c"};
  worst_first[4].slots_out = worst_first[4].slots_out_peak = kSlots;
  for (size_t i = 1; i < worst_first.size(); ++i) {
    EXPECT_GT(DamageOf(worst_first[i - 1]), DamageOf(worst_first[i])) << i;
  }
}

TEST(Brief, SaysThatAFailoverTimesOutOrIsRefused) {
  const std::string failover = "{at: 10s, action: failover, target: {node: 3}}";
  EXPECT_THAT(RunSix(failover).warnings, ElementsAre());
  const RunReport late = RunSix(
      "{at: 5s, action: add-node, to_shard: 0}, {at: 9s, action: failover, target: {node: 6}}",
      "rules: valkey-9.1\ndata: {size_per_shard: 500MB}\n");
  EXPECT_EQ(BriefOfRun(late).status, "Unfinished");
  ExpectInAllReports(late, "manual failover to node 6 at 9.000 s timed out");
  const RunReport refused = RunSix("{at: 10s, action: failover, target: {node: 0}}",
                                   "expect: [{metric: failed-operations, max: 0}]\n");
  EXPECT_EQ(refused.verdict, Verdict::kFail);
  EXPECT_THAT(BriefOfRun(refused).verdict, HasSubstr("was refused"));
}

TEST(Brief, SaysThatAShardHasNoCopy) {
  const std::string restart = "{at: 10s, for: 1s, fault: kill, target: {node: 4}";
  EXPECT_THAT(OutcomeOf(RunSix(restart + "}")).copies.single, ElementsAre());
  for (const RunReport& run :
       {RunSix(restart + ", with_data: false}", "data: {size_per_shard: 50GB}\n"),
        RunSix(restart + ", with_disk: false}", "expect: [{state: served, by: end}]\n")}) {
    EXPECT_EQ(BriefOfRun(run).status, "Out of sync");
    EXPECT_THAT(run.warnings, ElementsAre("shard 1 has no replica in sync at the end"));
  }
  EXPECT_THAT(BriefOfRun(RunSix("{at: 10s, fault: kill, target: {node: 4}}")).tiles[3].note,
              HasSubstr("shard 1 has no replica in sync at the end"));
}

TEST(Brief, UnknownWritesAreNeverZeroAndMeetNoLimitThatTheyCouldExceed) {
  RunReport run = RunSix("", R"(workload: {rate: 10}
expect:
  - {metric: client-lost-writes, max: 6}
  - {metric: client-lost-writes, max: 7}
  - {metric: client-lost-writes, min: 8})");
  const auto clients = std::make_shared<ClientResult>(*run.result.clients);
  clients->unknown = 7;
  run.result.clients = clients;
  EXPECT_EQ(BriefOfRun(run).status, "Data unknown");
  EXPECT_EQ(BriefOfRun(run).tiles[2].value, "Unknown");
  EXPECT_THAT(TextReport(run), HasSubstr("lost writes: unknown, between 0 and 7"));
  EXPECT_THAT(Unwrapped(TextReport(run)), testing::Not(HasSubstr("No acknowledged write")));
  EXPECT_TRUE(JsonReport(run)["clients"]["lost"].is_null());
  EXPECT_THAT(CsvReport(Runs{run}), HasSubstr(",unknown,7,"));
  RunFacts facts;
  facts.complete = true;
  AddRunValues(run, OutcomeOf(run), &facts);
  const std::vector<ExpectationResult> results = Evaluate(run.scenario, facts);
  EXPECT_EQ(results[0].verdict, Verdict::kInconclusive);
  EXPECT_EQ(results[1].verdict, Verdict::kPass);
  EXPECT_EQ(results[2].verdict, Verdict::kFail);
}

TEST(Brief, AnExpectationThatCannotBeJudgedIsNotMet) {
  for (const std::string expect :
       {"{metric: lost-writes, max: 0s}]", "{metric: lost-bytes, max: 0}]",
        "{invariant: one_writer}]",
        "{metric: client-lost-writes, max: 0}]\nworkload: {rate: 10, reads: 100%}"}) {
    const RunReport run = RunSix("{at: 10s, action: failover, mode: takeover, target: {node: 3}}",
                                 "expect: [{state: ok, by: end}, " + expect);
    EXPECT_EQ(run.verdict, Verdict::kInconclusive) << expect;
  }
}

TEST(Brief, NoReasonIsCutOff) {
  const RunReport run = RunSix("{at: 10s, fault: kill, target: {node: [0, 1]}}");
  const std::string text = Unwrapped(TerminalReport(SummarizeSeeds(Runs{run})));
  ASSERT_FALSE(run.reasons.empty());
  for (const std::string& reason : run.reasons) EXPECT_THAT(text, HasSubstr(reason));
}

TEST(ShardFigures, TheAxisCoversTheWholeOutageOfALostShard) {
  const RunReport run = RunSix("{at: 5s, for: 21s, fault: kill, target: {shard: 1}}");
  EXPECT_THAT(ShardFigures("s", run), testing::ContainsRegex(">20( s)?</text>"));
}

TEST(ReplayData, NamesCannotCloseTheScriptElement) {
  RunReport run = RunSix("{at: 10s, fault: kill, target: {node: 0}}");
  run.history.nodes[0].zone = "</script><img>";
  const std::string page = HtmlReport(Runs{run});
  EXPECT_THAT(page, HasSubstr("zone &lt;/script&gt;&lt;img&gt;"));
  EXPECT_EQ(page.find("<img>"), std::string::npos);
}

// Everything flaps for an hour among 2000 nodes.
RunReport FlappingReport() {
  constexpr uint32_t kNodes = 2000;
  RunReport run =
      RunSix("{at: 10s, for: 5s, fault: partition, target: {node: 0}}", "workload: {rate: 10}\n");
  run.result.ended_at = Instant{} + Seconds(3700);
  run.history = {};
  run.outages.clear();
  for (uint32_t i = 0; i < kNodes; ++i) {
    run.history.nodes.push_back({std::string(1, static_cast<char>('a' + i % 3)), i % 1000, {}});
  }
  for (uint32_t i = 0; i < 72'000; ++i) {
    const Instant at = Instant{} + Millis(20'000 + 50 * int64_t{i});
    const uint32_t round = i / kNodes;
    const NodeState state = {.primary = round % 2 == 0,
                             .presence = static_cast<NodeState::Presence>(round % 4),
                             .flag = static_cast<NodeState::Flag>(round % 3),
                             .election = static_cast<NodeState::Election>(round % 3)};
    run.history.changes.push_back({at, NodeIndex{i % kNodes}, state, {}});
    if (i % 8 == 0) {
      run.outages.push_back({i / 8 % 1000, {{0, 15}}, 16, at, at + Millis(300)});
      run.refusals.push_back({at, at + Millis(100)});
    }
    if (i % 100 != 0) continue;
    std::vector<uint16_t> sides(kNodes, 2);
    sides[i % kNodes] = 1;
    run.history.steps.push_back({0, at, at + Seconds(1), {NodeIndex{i % kNodes}}, 1, sides});
  }
  run.refused_slots = run.outages;
  return run;
}

TEST(ReplayData, StaysSmallHoweverMuchHappens) {
  const RunReport run = FlappingReport();
  const Outcome outcome = OutcomeOf(run);
  // The rest of 300 kB is for the names of nodes and the charts of the details.
  EXPECT_LT(html::ReplayData(run, outcome, StoryOf(run, outcome)).size(), 240'000u);

  ClusterHistory history = run.history;
  LimitChanges(4000, &history);
  EXPECT_LE(history.changes.size(), 4000u);
  const auto last_states = [](const ClusterHistory& of) {
    std::vector<NodeState> states(of.nodes.size());
    for (const ClusterHistory::Change& change : of.changes)
      states[change.node.value] = change.state;
    return states;
  };
  EXPECT_TRUE(last_states(history) == last_states(run.history));
}

}  // namespace
}  // namespace gossamer::sim
