#include "sim/scenario/expect/default_limits.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/rng.h"
#include "sim/check/common/evaluate.h"
#include "sim/measure/outcome.h"
#include "sim/measure/phase_facts.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/generate/scenario_text.h"
#include "tests/sim/measure/run_text.h"

namespace gossamer::sim {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

Scenario Loaded(const std::string& text) {
  std::vector<Diagnostic> diagnostics;
  return LoadScenario(text, "", &diagnostics).value();
}

std::vector<std::string> ExpectationsOf(const std::string& text) {
  std::vector<std::string> texts;
  for (const Expectation& e : Loaded("version: 2\nname: x\n" + text).expect)
    texts.push_back(e.text);
  return texts;
}

TEST(DefaultLimits, DependOnWhatTheScenarioHas) {
  EXPECT_THAT(ExpectationsOf(""),
              ElementsAre("emptied-shards at most 0", "unserved-slots at most 0",
                          "unstable at most 0", "invariant all"));
  const std::vector<std::string> with_clients =
      ExpectationsOf("workload: {rate: 1}\ncluster: {config: {cluster-node-timeout: 5s}}\n");
  EXPECT_THAT(with_clients, Contains("loss-window at most 11s"));
  EXPECT_THAT(with_clients, Contains("lost-initial-keys at most 0"));
  EXPECT_THAT(with_clients, Contains("client-unrecovered at most 0"));
}

TEST(DefaultLimits, AreReplacedOnlyByName) {
  const std::vector<std::string> texts = ExpectationsOf(
      "workload: {rate: 1}\nexpect: [{state: ok, by: end}, {metric: loss-window, max: 60s}]\n");
  EXPECT_EQ(texts.size(), ExpectationsOf("workload: {rate: 1}\n").size() + 1);
  EXPECT_THAT(texts, Contains(HasSubstr("loss-window")).Times(1));
  EXPECT_THAT(texts, Contains("loss-window at most 60s"));
}

TEST(DefaultLimits, SurviveARoundTrip) {
  const Scenario scenario = Loaded(
      "version: 2\nname: x\nworkload: {rate: 1, initial_keys: false}\n"
      "expect: [{invariant: all, except: [quorum_fail]}]\n");
  const std::string text = ScenarioText(scenario);
  EXPECT_THAT(text, Not(HasSubstr("unserved-slots")));
  const Scenario again = Loaded(text);
  EXPECT_TRUE(again.has_default_limits);
  EXPECT_FALSE(again.workload->initial_keys);
  EXPECT_THAT(again.expect.front().except, ElementsAre("quorum_fail"));
  EXPECT_EQ(again.expect.size(), scenario.expect.size());
}

constexpr char kCluster[] =
    "rules: valkey-9.1\ncluster: {config: {cluster-node-timeout: 2s}}\nduration: 45s\n";
constexpr char kClients[] = "workload: {library: jedis, rate: 30}\n";

struct HarmfulRun {
  const char* limit;
  const char* workload;
  const char* timeline;
};
constexpr HarmfulRun kHarmfulRuns[] = {
    {"unserved-slots", "", "{at: 10s, fault: kill, target: {shard: 0}}"},
    {"emptied-shards", "",
     "{at: 10s, action: rolling-restart, target: {shard: 0}, with_disk: false, "
     "failover_first: false, down: 100ms}"},
    {"loss-window", kClients,
     "{at: 5s, action: command, target: {all: true}, command: BGSAVE},"
     "{at: 30s, for: 1s, fault: kill, target: {all: true}}"},
    {"lost-initial-keys", "workload: {rate: 30, reads: 100%}\n",
     "{at: 30s, action: command, target: {node: 0}, command: FLUSHALL}"},
    {"client-unrecovered", "workload: {library: lettuce, rate: 30}\n",
     "{at: 10s, fault: host-loss, target: {node: 0}}"},
};

std::string TextOf(const HarmfulRun& run) {
  return std::string(kCluster) + run.workload + "timeline: [" + run.timeline + "]\n";
}

TEST(DefaultLimits, FailUntilTheSuggestedLinesAreAdded) {
  for (const HarmfulRun& harmful : kHarmfulRuns) {
    SCOPED_TRACE(harmful.limit);
    const RunReport run = RunText(TextOf(harmful) + "expect: [{event: fail-set, max: 99}]\n", 1, 2);
    EXPECT_EQ(run.verdict, Verdict::kFail);
    std::string accepted;
    for (const std::string& reason : run.reasons) {
      if (reason.starts_with(kAcceptHint))
        accepted += reason.substr(std::string_view(kAcceptHint).size()) + ",";
    }
    EXPECT_THAT(accepted, HasSubstr(harmful.limit));
    const RunReport again = RunText(TextOf(harmful) + "expect: [" + accepted + "]\n", 1, 2);
    EXPECT_EQ(again.verdict, Verdict::kPass);
    EXPECT_THAT(again.reasons, IsEmpty());
  }
}

Verdict VerdictOf(const RunReport& run, const Outcome& outcome) {
  RunFacts facts;
  facts.ended_at = run.scenario.duration;
  facts.complete = true;
  AddRunValues(run, outcome, &facts);
  return Combined(Evaluate(run.scenario, facts));
}

void MakeWorse(Rng* rng, Outcome* outcome) {
  const auto amount = static_cast<uint32_t>(1 + rng->Below(3));
  switch (rng->Below(9)) {
    case 0:
      outcome->loss_window = outcome->loss_window + Seconds(amount);
      break;
    case 1:
      outcome->lost_initial_keys += amount;
      break;
    case 2:
      outcome->emptied_shards.push_back(amount);
      break;
    case 3:
      outcome->slots_unserved += amount;
      break;
    case 4:
      outcome->write_downtime = outcome->write_downtime + Seconds(amount);
      break;
    case 5:
      outcome->unverified_shards.push_back(amount);
      break;
    case 6:
      outcome->clients->unrecovered += amount;
      break;
    case 7:
      outcome->clients->unknown += amount;
      break;
    default:
      outcome->clients->lost += amount;
      break;
  }
}

TEST(VerdictProperty, MoreHarmNeverImprovesIt) {
  const std::map<Verdict, int> rank = {
      {Verdict::kPass, 0}, {Verdict::kInconclusive, 1}, {Verdict::kFail, 2}};
  const std::string kill =
      TextOf({"", kClients, "{at: 10s, for: 10s, fault: kill, target: {node: 0}}"});
  std::map<Verdict, int> seen;
  Rng rng(1, "verdict-property");
  for (const char* expect :
       {"", "expect: [{metric: loss-window, max: 3s}, {metric: emptied-shards, max: 1}]",
        "expect: [{metric: write-downtime, max: 9s}, {metric: client-lost-writes, max: 4}]"}) {
    const RunReport run = RunText(kill + expect, 1, 2);
    for (int trial = 0; trial < 300; ++trial) {
      Outcome outcome = OutcomeOf(run);
      Verdict before = VerdictOf(run, outcome);
      for (int step = 0; step < 8; ++step) {
        MakeWorse(&rng, &outcome);
        const Verdict after = VerdictOf(run, outcome);
        ASSERT_GE(rank.at(after), rank.at(before)) << expect << ", trial " << trial;
        ++seen[before];
        before = after;
      }
    }
  }
  for (const auto& [verdict, unused] : rank) EXPECT_GT(seen[verdict], 100) << VerdictName(verdict);
}

}  // namespace
}  // namespace gossamer::sim
