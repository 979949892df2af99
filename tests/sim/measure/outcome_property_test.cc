// Runs scenarios of the fuzzer and holds the outcome, the headline, the verdict and the summary of
// each against a direct probe of its end state. GOSSAMER_OUTCOME_SEEDS asks for a longer series.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/rng.h"
#include "sim/fuzz/draw_scenario.h"
#include "sim/measure/outcome.h"
#include "sim/measure/run_recorder.h"
#include "sim/report/common/impact_text.h"
#include "sim/report/json/json_report.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/schema/describe.h"
#include "tests/sim/measure/end_state_probe.h"
#include "tests/sim/report/example_report.h"

namespace gossamer::sim {
namespace {

struct ProbedRun {
  RunReport report;
  EndState state;
  bool default_expectations = false;
  bool evicts = false;
};

// The fuzzer waits after its last fault. Some of its scenarios are changed so that more faults
// stay or the run ends early, most get the default expectations, and half of them get clients.
Scenario DrawJudgedScenario(uint64_t seed, bool* default_expectations) {
  Rng rng(seed, "outcome-property");
  constexpr const char* kRules[] = {"gossamer", "gossamer", "valkey-9.1", "redis-7"};
  Scenario s = DrawScenario(
      seed, {.rules = kRules[rng.Below(4)], .bugs = {}, .beyond = seed % 2 == 0, .max_nodes = 9});
  const bool faults_stay = rng.Chance(1, 3);
  Duration last;
  for (TimelineItem& item : s.timeline) {
    if (faults_stay && item.fault != FaultKind::kDiskStall && rng.Chance(1, 3)) item.length.reset();
    item.text = Describe(item);
    last = std::max(last, item.latest());
  }
  if (!s.workload && !s.data && rng.Chance(1, 3)) s.workload.emplace();
  if (s.workload) s.workload->rate = std::min<int64_t>(s.workload->rate, 20);
  *default_expectations = rng.Chance(3, 4);
  if (!*default_expectations) return s;
  if (rng.Chance(1, 3)) s.duration = last + Millis(1 + static_cast<int64_t>(rng.Below(20'000)));
  std::vector<Diagnostic> diagnostics;
  const std::string defaults = "version: 1\nname: x\nduration: " + std::to_string(s.duration.us) +
                               "us\n" + (s.workload ? "workload: {rate: 1}\n" : "");
  s.expect = LoadScenario(defaults, "", &diagnostics).value().expect;
  return s;
}

ProbedRun RunAndProbe(const Scenario& scenario, uint64_t seed, bool default_expectations) {
  RunOptions options;
  options.seed = seed;
  options.digest = false;
  RunRecorder recorder;
  World world(scenario, options, recorder.observers());
  const RunResult result = world.Run();
  return {recorder.Finish(scenario, options, result, {}), ProbeEndState(world),
          default_expectations, ScenarioText(scenario).find("maxmemory") != std::string::npos};
}

bool Says(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

// Each of these appears in a summary's headline if it does in that of any seed.
constexpr std::string_view kBadNews[] = {"never recover",
                                         "too soon to judge",
                                         "does not stay up",
                                         "no server",
                                         "refuse",
                                         "still wait",
                                         "get errors",
                                         "eedless failover",
                                         "cannot be read",
                                         "missed an acknowledged write",
                                         "killed and restarted",
                                         "goes down again"};

// A Judge collects everything in which the reports of a run contradict the probe or each other.
struct Judge {
  const ProbedRun& run;
  const RunReport& report = run.report;
  const EndState& state = run.state;
  const Outcome outcome = OutcomeOf(report);
  const std::string headline = ImpactText(outcome);
  const bool down = !state.unserved.empty();
  const bool says_down = Says(headline, "ervice never recovers") ||
                         Says(headline, "ervice is still down") ||
                         Says(headline, "does not stay up");
  std::vector<std::string> found = {};

  void Require(bool holds, const char* what) {
    if (!holds) found.emplace_back(what);
  }

  void CheckSlots() {
    SlotSet unserved;
    for (const SlotRange& range : outcome.details.unserved) unserved.SetRange(range);
    SlotSet missed = state.unanswered;
    missed -= unserved;
    SlotSet invented = state.served;
    invented &= unserved;
    const bool up = state.served.count() == kSlots;
    Require(missed.empty() && (!down || outcome.down_at_end()),
            "the outcome misses unserved slots");
    Require(invented.empty(), "the outcome has served slots as unserved");
    Require(!up || !outcome.down_at_end(), "the outcome has a healthy cluster as down");

    Require(!down || (says_down && !Says(headline, "Every slot") && !Says(headline, "No client")),
            "the headline hides the outage");
    Require(!up || !says_down || outcome.unstable, "the headline invents an outage");
  }

  void CheckVerdict() {
    const bool clients_ok = !outcome.clients || IsRecovered(outcome.clients->recovery());
    const bool all_well = !down && !says_down && clients_ok;
    const bool passes = report.verdict == Verdict::kPass;
    Require(all_well || !passes || (!run.default_expectations && !report.warnings.empty()),
            "the verdict hides the outage");
    Require(!run.default_expectations || !Says(headline, "never recover") ||
                report.verdict == Verdict::kFail,
            "the headline says never, and the verdict is not fail");
    for (const std::string& reason : report.reasons) {
      const bool of_service = reason.starts_with("served") || reason.starts_with("covered");
      const bool of_phases = Says(reason, "no slots covered") || Says(reason, "no cluster ok");
      Require(!of_phases || says_down || !state.every_node_answers,
              "the verdict invents a node that refuses requests");
      Require(!of_service || says_down, "the verdict invents an outage");
    }
  }

  void CheckClients() {
    if (!outcome.clients) return;
    const ClientOutcome& c = *outcome.clients;
    // The probe sees that a write is gone, and not why.
    const uint64_t gone = c.lost + c.evicted;
    Require(run.evicts || c.evicted == 0, "writes count as evicted without maxmemory");
    Require(gone >= state.lost_at_least, "lost writes are missing");
    Require(gone <= state.lost_at_most, "writes that exist count as lost");
    Require(gone + c.out_of_reach >= state.unreadable_at_least, "unreadable writes are missing");
    Require(c.lost == 0 || !Says(headline, "No acknowledged write"), "the headline hides a loss");
    Require(c.waiting == 0 || (Says(headline, "still wait") && !Says(headline, "No client")),
            "the headline hides requests that hang");
  }

  void CheckSummaries() {
    // One bad seed among good ones must show in the summary.
    Outcome calm;
    calm.lost_bytes = outcome.lost_bytes ? std::optional<uint64_t>(0) : std::nullopt;
    if (outcome.clients) calm.clients.emplace().requests = 1;
    const std::vector<SeedImpact> seeds = {{1, calm}, {2, outcome}, {3, calm}};
    const std::string summary = ImpactText(seeds);
    for (const std::string_view news : kBadNews) {
      Require(Says(headline, news) == Says(summary, news), "the summary differs from its seeds");
    }
    for (const std::string_view news :
         {"Every slot", "No client", "No acknowledged", "No primary"}) {
      Require(!Says(summary, news) || Says(headline, news), "the summary has false good news");
    }
    const SeedsReport one = SummarizeSeeds(std::span(&report, 1));
    Require(one.verdict == report.verdict && one.Warnings() == report.warnings &&
                ImpactText(one.impacts) == headline,
            "the summary of one seed differs from that seed");
    const nlohmann::ordered_json json = JsonReport(report);
    Require(json["impact"]["text"] == headline &&
                (json["impact"]["service"] == "never") == Says(headline, "ervice never recovers"),
            "the JSON differs from the headline");
  }
};

std::vector<std::string> Disagreements(const ProbedRun& run) {
  Judge judge = {run};
  judge.CheckSlots();
  judge.CheckVerdict();
  judge.CheckClients();
  judge.CheckSummaries();
  return judge.found;
}

TEST(OutcomeProperty, ReportsAgreeWithTheEndState) {
  const char* const asked = std::getenv("GOSSAMER_OUTCOME_SEEDS");  // NOLINT(concurrency-mt-unsafe)
  const uint64_t seeds = asked == nullptr ? 120 : std::strtoull(asked, nullptr, 10);
  std::map<Recovery, int> endings;
  int with_lost_writes = 0;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    bool defaults = false;
    const Scenario scenario = DrawJudgedScenario(seed, &defaults);
    const ProbedRun run = RunAndProbe(scenario, seed, defaults);
    const Outcome outcome = OutcomeOf(run.report);
    EXPECT_THAT(Disagreements(run), ::testing::IsEmpty())
        << "seed " << seed << ": " << ImpactText(outcome) << "\nthe probe finds "
        << run.state.served.count() << " slots served, " << run.state.unserved.count()
        << " unserved, and " << run.state.lost_at_least << " to " << run.state.lost_at_most
        << " writes lost\n"
        << ScenarioText(scenario);
    ++endings[outcome.service()];
    with_lost_writes += run.state.lost_at_least > 0 ? 1 : 0;
  }
  // The series is worth something only if it has endings of these kinds.
  EXPECT_GE(endings[Recovery::kRecovered], 10);
  EXPECT_GE(endings[Recovery::kNever], 10);
  EXPECT_GE(endings[Recovery::kUndecided], 1);
  EXPECT_GE(with_lost_writes, 3);
}

TEST(OutcomeProperty, NoticesPlantedErrors) {
  std::vector<Diagnostic> diagnostics;
  const Scenario scenario = LoadScenario(R"(
version: 1
name: x
cluster: {config: {cluster-node-timeout: 2s}}
workload: {rate: 20, persistence: none}
duration: 30s
timeline: [{at: 10s, fault: kill, target: {shard: 1}}]
)",
                                         "", &diagnostics)
                                .value();
  const ProbedRun honest = RunAndProbe(scenario, 1, true);
  ASSERT_THAT(Disagreements(honest), ::testing::IsEmpty());
  using ::testing::Contains;

  ProbedRun run = honest;
  run.report.verdict = Verdict::kPass;
  EXPECT_THAT(Disagreements(run), Contains("the verdict hides the outage"));

  run = honest;
  run.report.outages.clear();
  run.report.refused_slots.clear();
  run.report.refusals.clear();
  EXPECT_THAT(Disagreements(run), Contains("the headline hides the outage"));

  run = honest;
  ClientResult clients = *run.report.result.clients;
  clients.out_of_reach += std::exchange(clients.lost, 0);
  run.report.result.clients = std::make_shared<const ClientResult>(clients);
  EXPECT_THAT(Disagreements(run), Contains("lost writes are missing"));

  run = honest;
  run.state.served = SlotSet::All();
  run.state.unserved = run.state.unanswered = {};
  EXPECT_THAT(Disagreements(run), Contains("the headline invents an outage"));
}

}  // namespace
}  // namespace gossamer::sim
