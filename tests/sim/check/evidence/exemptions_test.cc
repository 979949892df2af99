// Exemptions and invariants without a case, in whole runs and their reports.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "sim/measure/run_recorder.h"
#include "sim/report/json/json_report.h"
#include "sim/report/text/text_report.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

RunReport ReportOfText(const std::string& text) {
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario =
      LoadScenario("version: 1\nname: x\n" + text, "", &diagnostics);
  EXPECT_TRUE(scenario.has_value()) << Render(diagnostics);
  RunOptions options;
  options.seed = scenario.value().seed;
  RunRecorder recorder;
  World world(*scenario, options, recorder.observers());
  return recorder.Finish(*scenario, options, world.Run(), {});
}

const InvariantVerdict& CountsOf(const RunReport& report, const std::string& invariant) {
  return *std::ranges::find(report.invariants, invariant, &InvariantVerdict::name);
}

TEST(ExemptionsTest, AnInvariantWithoutACaseIsInconclusiveOnlyByName) {
  const RunReport report = ReportOfText(R"(
cluster: {shards: 3, config: {cluster-node-timeout: 1s}}
duration: 10s
timeline: [{at: 3s, action: failover, mode: takeover, target: {node: 3}}]
expect: [{invariant: all}, {invariant: saved_state}, {invariant: vote_once}, {invariant: one_writer}]
)");
  EXPECT_EQ(report.expectations[0].verdict, Verdict::kPass);
  EXPECT_EQ(report.expectations[1].verdict, Verdict::kPass);
  EXPECT_EQ(report.expectations[2].verdict, Verdict::kInconclusive);
  EXPECT_EQ(report.expectations[3].reason, "no case was judged; exempt: 1 (FORCE or TAKEOVER)");
  EXPECT_THAT(TextReport(report, Paint(false)),
              HasSubstr("exempt from one_writer: 1 (FORCE or TAKEOVER)\n    node 3, at 3.000 s: "
                        "FORCE or TAKEOVER\n  no case judged: vote_once,"));
  EXPECT_THAT(JsonReport(report)["invariants"].dump(),
              HasSubstr(R"({"invariant":"one_writer","verdict":"inconclusive","judged":0,)"
                        R"("exemptions":[{"reason":"FORCE or TAKEOVER","count":1}],)"
                        R"("exemption_causes":[{"reason":"FORCE or TAKEOVER","node":3,)"));
}

TEST(ExemptionsTest, AnInvariantWithoutACaseIsAWarningIfAnotherExpectationPassed) {
  const std::string quiet = "cluster: {shards: 3}\nduration: 5s\n";
  EXPECT_EQ(ReportOfText(quiet + "expect: [{invariant: one_writer}]").verdict,
            Verdict::kInconclusive);
  const RunReport report =
      ReportOfText(quiet + "expect: [{invariant: one_writer}, {state: ok, by: end}]");
  EXPECT_EQ(report.verdict, Verdict::kPass);
  EXPECT_THAT(report.warnings, ::testing::ElementsAre("invariant one_writer: no case was judged"));
}

TEST(ExemptionsTest, OneWriterJudgesFailoversAfterTheLastValkeyVoterIsUpgraded) {
  const RunReport report = ReportOfText(R"(
cluster:
  {shards: 3, replicas_per_shard: 2, config: {cluster-node-timeout: 2s},
   nodes: [{target: {node: 2}, rules: valkey-9.1}]}
duration: 50s
timeline:
  - {at: 5s, fault: kill, target: {node: 0}}
  - {at: 15s, action: restart, target: {node: 2}, rules: gossamer}
  - {at: 40s, fault: kill, target: {node: 1}}
)");
  EXPECT_EQ(CountsOf(report, "one_writer").judged, 1U);
  EXPECT_THAT(CountsOf(report, "one_writer").exemptions,
              ElementsAre(Pair("voter without leases", 1U)));
}

TEST(ExemptionsTest, ABugOfValkeyIsAViolationOnlyWhereItsRulesAreUnderTest) {
  const std::string rest = R"(
seed: 1000900153
cluster:
  {shards: 3, replicas_per_shard: 0, config: {cluster-node-timeout: 2s},
   nodes: [{target: {node: 0-2}, rules: valkey-8.0}]}
duration: 115s
timeline:
  - {at: 21s, for: 2s, fault: shutdown, target: {node: 1}, with_disk: false}
  - {at: 22s, action: rolling-restart, target: {shard: 2}, with_disk: false}
expect: [{invariant: minority_stops}]
)";
  const RunReport mixed = ReportOfText(rest);
  EXPECT_EQ(mixed.expectations[0].verdict, Verdict::kPass);
  EXPECT_THAT(CountsOf(mixed, "minority_stops").exemptions,
              ElementsAre(testing::Key("node with other rules")));
  EXPECT_EQ(ReportOfText("rules: valkey-8.0" + rest).expectations[0].verdict, Verdict::kFail);
}

TEST(ExemptionsTest, ValkeyNodesMaySpreadACorruptedEpoch) {
  const RunReport report = ReportOfText(R"(
cluster:
  {shards: 3, config: {cluster-node-timeout: 1s}, nodes: [{target: {node: 0-2}, rules: valkey-9.1}]}
duration: 120s
timeline: [{at: 5s, for: 110s, fault: corrupt, target: {node: 0-2}, probability: 50%}]
expect: [{invariant: epochs_monotonic}]
)");
  EXPECT_EQ(report.expectations[0].verdict, Verdict::kPass);
  EXPECT_THAT(CountsOf(report, "epochs_monotonic").exemptions,
              ElementsAre(testing::Key("node with other rules accepted a corrupted epoch")));
}

TEST(ExemptionsTest, ForgettingARunningPrimaryMayLoseItsWrites) {
  const RunReport report = ReportOfText(R"(
seed: 76001431
cluster: {shards: 3, replicas_per_shard: 1, zones: [a, b], config: {cluster-node-timeout: 2s}}
replication: {lag: 500ms}
workload: {clients: 1, rate: 1, keys: 100, reads: 30%}
duration: 127s
timeline:
  - {at: 22s, action: rolling-restart, target: {shard: 0}}
  - {at: 23s, for: 4s, fault: partition, target: {zone: b}}
  - {at: 26s, action: forget, target: {node: 1}, to: {node: 5}}
)");
  EXPECT_THAT(report.violations, IsEmpty());
  EXPECT_THAT(CountsOf(report, "kept_writes").exemptions,
              ElementsAre(Pair("running primary forgotten", 1U)));
}

TEST(ExemptionsTest, APrimaryThatWasResetStillCountsTowardFail) {
  const RunReport report = ReportOfText(R"(
cluster: {shards: 3, replicas_per_shard: 0, config: {cluster-node-timeout: 1s}}
duration: 20s
timeline:
  - {at: 3s, action: reset, target: {node: 0}}
  - {at: 3.1s, action: meet, target: {node: 0}, to: {node: 1}}
  - {at: 10s, fault: kill, target: {node: 2}}
)");
  EXPECT_THAT(report.violations, IsEmpty());
  EXPECT_THAT(CountsOf(report, "quorum_fail").exemptions,
              ElementsAre(testing::Key("CLUSTER RESET")));
}

// Node 0 loses writes in an asynchronous failover at second 15.
Verdict LostWritesAfter(const std::string& item) {
  return ReportOfText(R"(
cluster: {shards: 3, config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}}
replication: {lag: 200ms}
workload: {clients: 2, keys: 30, rate: 100, reads: 0%}
duration: 20s
expect: [{invariant: no_lost_write}]
timeline: [)" + item + ", {at: 15s, fault: kill, target: {node: 0}}]\n")
      .expectations[0]
      .verdict;
}

TEST(ExemptionsTest, OnlyARecentEventInTheSameShardExemptsALostWrite) {
  const std::string corrupt = "fault: corrupt, for: 1s, target: {node: 0}, probability: ";
  EXPECT_EQ(LostWritesAfter("{at: 13s, " + corrupt + "30%}"), Verdict::kPass);
  EXPECT_EQ(LostWritesAfter("{at: 2s, " + corrupt + "30%}"), Verdict::kFail);
  EXPECT_EQ(LostWritesAfter("{at: 13s, " + corrupt + "0.0001%}"), Verdict::kFail);
  EXPECT_EQ(LostWritesAfter("{at: 13s, action: command, target: {node: 2}, "
                            "command: CLUSTER DELSLOTS 16000}"),
            Verdict::kFail);
}

}  // namespace
}  // namespace gossamer::sim
