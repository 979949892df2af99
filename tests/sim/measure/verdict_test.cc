// What runs mean: whole scenarios, their verdicts, and that every report says so.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "sim/measure/outcome.h"
#include "tests/sim/measure/run_text.h"

namespace gossamer::sim {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr std::string_view kLostShard = R"(
cluster: {shards: 5, replicas_per_shard: 1, config: {cluster-node-timeout: 2s}}
duration: 60s
timeline:
  - {at: 20s, fault: host-loss, target: {shard: 3}}
)";

TEST(Verdict, ALostShardIsAFailureThatNamesIt) {
  const RunReport run = RunText(kLostShard);
  EXPECT_EQ(run.verdict, Verdict::kFail);
  ExpectInAllReports(run, "shard 3 is lost, 3277 slots");
  ASSERT_EQ(run.outages.size(), 1u);
  EXPECT_TRUE(run.outages[0].lost);
  ASSERT_EQ(run.refusals.size(), 1u);
  EXPECT_FALSE(run.refusals[0].until) << "every node refuses everything";
}

// The same in two lines of the timeline.
TEST(Verdict, AFileMayWantAShardThatIsLostStepByStep) {
  const std::string text =
      "cluster: {shards: 3, config: {cluster-node-timeout: 5s}}\nduration: 60s\ntimeline:\n"
      "  - {at: 25s, fault: kill, target: {shard: 0, role: primary}}\n"
      "  - {at: 26s, fault: kill, target: {shard: 0, role: replica}}\n";
  EXPECT_EQ(RunText(text).verdict, Verdict::kFail);
  const RunReport run = RunText(text + "expect: [{state: covered, by: end, about: survivors}]\n");
  EXPECT_EQ(run.verdict, Verdict::kPass) << (run.reasons.empty() ? "" : run.reasons[0]);
}

// The replica is away when its primary dies, and takes over when it is back.
TEST(Verdict, AShardThatWasAllAwayIsNotLost) {
  const RunReport run = RunText(
      "cluster: {shards: 3, config: {cluster-node-timeout: 5s}}\nduration: 90s\ntimeline:\n"
      "  - {at: 25s, fault: kill, target: {shard: 0, role: primary}}\n"
      "  - {at: 26s, fault: pause, target: {shard: 0, role: replica}, for: 10s}\n");
  EXPECT_EQ(run.verdict, Verdict::kPass);
  ASSERT_EQ(run.incidents.size(), 2u);
  EXPECT_TRUE(run.incidents[0].victims[0].has_survivor);
  EXPECT_TRUE(run.incidents[0].SlotsCovered());
}

TEST(Verdict, AFileMayWantALostShard) {
  const std::string expect =
      "expect:\n  - {state: covered, by: end, about: survivors}\n"
      "  - {metric: lost-shards, min: 1}\n";
  EXPECT_EQ(RunText(std::string(kLostShard) + expect).verdict, Verdict::kPass);
}

// Its nodes need no full coverage, and say ok.
TEST(Verdict, OkIsNoPassForALostShardEither) {
  const std::string text = R"(
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-require-full-coverage: false}
duration: 60s
timeline:
  - {at: 20s, fault: host-loss, target: {shard: 3}}
expect:
)";
  EXPECT_EQ(RunText(text + "  - {state: ok, by: end}\n").verdict, Verdict::kFail);
  EXPECT_EQ(RunText(text + "  - {state: ok, by: end, about: survivors}\n").verdict, Verdict::kPass);
}

TEST(Verdict, AFaultThatHitsNobodyProvesNothing) {
  const RunReport run = RunText(R"(
cluster: {shards: 3, replicas_per_shard: 0, config: {cluster-node-timeout: 2s}}
timeline:
  - {at: 25s, fault: kill, target: {role: replica}}
)");
  EXPECT_EQ(run.verdict, Verdict::kInconclusive);
  ExpectInAllReports(run, "hit no node: nothing was tested");
}

TEST(Verdict, ARollingRestartThatIsCutOffIsInconclusive) {
  const std::string text = R"(
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 2s}}
timeline:
  - {at: 20s, action: rolling-restart, target: {all: true}}
)";
  const RunReport cut = RunText("duration: 24s\n" + text);
  EXPECT_EQ(cut.verdict, Verdict::kInconclusive);
  EXPECT_THAT(cut.reasons, Contains(HasSubstr("the run ended during a rolling restart")));
  const RunReport whole = RunText("duration: 120s\n" + text);
  EXPECT_EQ(whole.verdict, Verdict::kPass);
  ASSERT_EQ(whole.rolling_restarts.size(), 1u);
  const RollingRestart& restart = whole.rolling_restarts[0];
  EXPECT_EQ(restart.restarted, 6u);
  ASSERT_TRUE(restart.took);
  EXPECT_GT(*restart.took, Seconds(6)) << "each node is down for a second";
  EXPECT_GT(restart.longest_pause, Duration{});
  EXPECT_LT(restart.longest_pause, Seconds(1)) << "a failover, no outage";
  ExpectInAllReports(cut, "nodes were restarted");
}

TEST(Verdict, HalfOfTheVotersAreNoQuorum) {
  const std::string text = R"(
cluster: {shards: 4, replicas_per_shard: 1, zones: [a, b], config: {cluster-node-timeout: 2s}}
duration: 60s
timeline:
  - {at: 20s, fault: host-loss, target: {zone: a}}
)";
  const RunReport run = RunText(text);
  EXPECT_EQ(run.verdict, Verdict::kFail);
  ExpectInAllReports(run, "2 of 4 voting primaries are left, 3 are needed");
  const Runs runs = {run, RunText(text, 2)};
  EXPECT_THAT(SeedsText(runs), HasSubstr("No quorum in 2 of 2 seeds: 2 of 4 voting primaries"));
}

TEST(Verdict, WhyNobodyTookOverIsNamed) {
  const auto run = [](const std::string& config, const std::string& timeline) {
    return RunText("cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 2s" +
                   config + "}}\nduration: 60s\ntimeline:\n" + timeline);
  };
  const std::string kill = "  - {at: 20s, fault: kill, target: {shard: 0, role: primary}}\n";
  ExpectInAllReports(run("",
                         "  - {at: 20s, fault: kill, target: {shard: 0}}\n"
                         "  - {at: 30s, action: restart, target: {node: 3}}\n"),
                     "a replica of node 0 came back, but has not synced since its start");
  ExpectInAllReports(run(", cluster-replica-no-failover: 'yes'", kill),
                     "the replicas of node 0 never take over (nofailover)");
}

// Its own replica is dead, one of another shard was moved there.
TEST(Verdict, AFollowerFromElsewhereKeepsTheShard) {
  const RunReport run = RunText(R"(
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 2s}}
duration: 90s
timeline:
  - {at: 20s, action: replicate, target: {node: 4}, to: {node: 0}}
  - {at: 40s, fault: kill, target: {node: 3}}
  - {at: 50s, fault: kill, target: {node: 0}}
)");
  EXPECT_EQ(run.verdict, Verdict::kPass) << TextReport(run);
  ASSERT_EQ(run.incidents.size(), 2u);
  EXPECT_TRUE(run.incidents[1].lost_shards.empty());
  EXPECT_TRUE(run.incidents[1].SlotsCovered());
  EXPECT_TRUE(OutcomeOf(run).lost_shards.empty());
}

TEST(Verdict, ARunThatEndsTooSoonTellsNothing) {
  const RunReport run = RunText("timeline:\n  - {at: 45s, fault: kill, target: {node: 0}}\n");
  EXPECT_EQ(run.verdict, Verdict::kInconclusive);
  ExpectInAllReports(run, "with a node timeout of 15s detection and failover take up to 31s");
}

TEST(Verdict, WhoeverServesTheSlotsCoversThem) {
  // The whole shard is down; its replica comes back alone and is made the primary.
  const RunReport run = RunText(R"(
rules: valkey-8.0
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 2s}}
duration: 90s
timeline:
  - {at: 12s, fault: kill, target: {shard: 0}}
  - {at: 20s, action: restart, target: {shard: 0, role: replica}}
  - {at: 30s, action: failover, target: {node: 3}, mode: takeover}
expect:
  - {state: covered, by: end}
  - {state: ok, by: end}
  - {state: converged, by: end}
)");
  EXPECT_EQ(run.verdict, Verdict::kPass) << (run.reasons.empty() ? "" : run.reasons[0]);
  ASSERT_EQ(run.outages.size(), 1u);
  EXPECT_GE(*run.outages[0].until, Instant{} + Seconds(30));
}

TEST(Verdict, DataThatAreTooOldAreTheCause) {
  // Two of three primaries are gone for ten minutes, then there is a quorum again.
  const RunReport run = RunText(R"(
rules: valkey-8.0
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 2s}}
duration: 700s
timeline:
  - {at: 20s, fault: kill, target: {role: primary, shard: 1-2}}
  - {at: 600s, action: restart, target: {node: 1}}
)");
  EXPECT_EQ(run.verdict, Verdict::kFail);
  EXPECT_THAT(run.reasons, Contains(HasSubstr("their data are too old to take over")));
  EXPECT_THAT(run.reasons, Not(Contains(HasSubstr("voting primaries are left"))));
}

TEST(Verdict, APrimaryThatIsHitTwiceAndComesBackIsCovered) {
  const RunReport run = RunText(R"(
cluster: {shards: 3, replicas_per_shard: 0, config: {cluster-node-timeout: 2s}}
duration: 150s
timeline:
  - {at: 49s, fault: pause, target: {node: 1}, for: 1s}
  - {at: 49s, fault: kill, target: {node: 1}, for: 19s}
expect:
  - {state: converged, by: end}
  - {state: ok, by: end}
  - {state: covered, by: end}
)");
  EXPECT_EQ(run.verdict, Verdict::kPass) << (run.reasons.empty() ? "" : run.reasons[0]);
}

TEST(Verdict, SlotsThatNobodyServesAreNotCoveredThoughNothingDied) {
  const RunReport run = RunText(R"(
cluster: {shards: 3, replicas_per_shard: 0, config: {cluster-node-timeout: 2s}}
duration: 140s
timeline:
  - {at: 20s, action: reset, target: {node: 0}, mode: hard}
expect:
  - {state: covered, by: end}
)");
  EXPECT_EQ(run.verdict, Verdict::kFail);
  ExpectInAllReports(run, "shard 0 is lost, 5461 slots");
}

// The new primary loses power before anybody hears of it, and another one takes over.
TEST(Verdict, AnOwnerWhomNobodyHeardDoesNotMatter) {
  const RunReport run = RunText(R"(
cluster: {shards: 3, replicas_per_shard: 2, config: {cluster-node-timeout: 2s}}
duration: 140s
disk: {fsync: 200ms}
timeline:
  - {at: 20s, fault: kill, target: {node: 0}, for: 30s}
  - {at: [22.3s, 23.5s], fault: host-loss, target: {node: 3}, for: 2s}
expect:
  - {state: covered, by: end}
  - {state: ok, by: end}
)",
                                17);
  EXPECT_EQ(run.verdict, Verdict::kPass) << (run.reasons.empty() ? "" : run.reasons[0]);
}

// A power cut leaves nobody who could say how many primaries there were.
TEST(Verdict, APowerCutCountsThePrimariesThatItTakes) {
  const RunReport run = RunText(R"(
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 2s}}
duration: 40s
timeline:
  - {at: 12s, fault: kill, target: {all: true}}
  - {at: 20s, action: restart, target: {all: true}}
)");
  EXPECT_THAT(TextReport(run), HasSubstr("3 of 3 primaries go down."));
}

TEST(Verdict, SuccessorsThatDieAreNoneOfThePrimariesAtTheStart) {
  const RunReport run = RunText(R"(
cluster: {shards: 3, replicas_per_shard: 2, config: {cluster-node-timeout: 2s}}
duration: 60s
timeline:
  - {at: 12s, fault: kill, target: {shard: 0, role: primary}}
  - {at: 30s, fault: kill, target: {shard: 0, role: primary}}
)");
  const std::string what = "2 primaries go down, some of them after taking over.";
  EXPECT_THAT(Unwrapped(TextReport(run)), HasSubstr(what));
  EXPECT_THAT(Unwrapped(SeedsText(Runs{run, run})), HasSubstr(what));
}

}  // namespace
}  // namespace gossamer::sim
