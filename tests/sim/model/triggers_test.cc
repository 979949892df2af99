#include "sim/scenario/types/triggers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "sim/fuzz/coverage.h"
#include "sim/scenario/load/loader.h"
#include "tests/sim/model/world_fixture.h"

namespace gossamer::sim {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr char kTriggerHead[] = R"(version: 1
name: triggers
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 1s}}
duration: 30s
)";

std::string TriggerErrors(const std::string& item) {
  std::vector<Diagnostic> diagnostics;
  LoadScenario(kTriggerHead + ("timeline:\n  - " + item), "", &diagnostics);
  return Render(diagnostics);
}

// The incidents point into the scenario and the world, so only their own fields may be read.
Watcher RunWithTriggers(const std::string& text) {
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadScenario(kTriggerHead + text, "", &diagnostics);
  Watcher watcher;
  EXPECT_TRUE(scenario.has_value()) << Render(diagnostics);
  if (scenario) World(*scenario, {}, {&watcher}).Run();
  return watcher;
}

TEST(TriggersTest, AnItemFollowsTheFirstEventOnceAndHitsItsNode) {
  const Watcher run = RunWithTriggers(R"(timeline:
  - {at: 5s, fault: kill, target: {node: 0}}
  - {at: [5s, 20s], when: vote-granted, delay: 3ms, for: 1s, fault: pause, target: {triggered: true}}
)");
  const SeenEvent vote = run.Of(EventType::kVoteGranted).at(0);
  ASSERT_EQ(run.incidents.size(), 2U);
  EXPECT_EQ(run.incidents[1].at, vote.at + Millis(3));
  EXPECT_THAT(run.incidents[1].victims, ElementsAre(vote.node));
  EXPECT_EQ(run.ended, 1);
}

TEST(TriggersTest, OtherConditionsOfTheTargetSelectTheEvent) {
  for (const uint32_t voter : {1, 2}) {
    const Watcher run = RunWithTriggers(
        "timeline:\n  - {at: 5s, fault: kill, target: {node: 0}}\n"
        "  - {at: [5s, 20s], when: vote-granted, fault: kill, target: {triggered: true, node: " +
        std::to_string(voter) + "}}");
    EXPECT_THAT(run.incidents.at(1).victims, ElementsAre(NodeIndex{voter}));
  }
}

TEST(TriggersTest, AnEventOutsideTheRangeDoesNotCount) {
  const Watcher run = RunWithTriggers(R"(timeline:
  - {at: 5s, fault: kill, target: {node: 0}}
  - {at: [15s, 20s], when: vote-granted, fault: kill, target: {node: 1}}
)");
  EXPECT_EQ(run.incidents.at(1).at, Instant{} + Seconds(20));
  EXPECT_THAT(run.incidents[1].victims, ElementsAre());
  EXPECT_THAT(run.incidents[1].refusals, ElementsAre(HasSubstr("no vote-granted event")));
}

TEST(TriggersTest, EveryActivityHappens) {
  std::string text = R"(workload:
  {clients: 1, rate: 10, keys: 10, persistence: aof-no,
   server: {sync-replication: "yes", key-load-delay: 30000, rdb-key-save-delay: 20000}}
timeline:
  - {at: 4s, action: command, target: {node: 1}, command: BGSAVE}
  - {at: 5s, action: command, target: {node: 1}, command: BGREWRITEAOF}
  - {at: 6s, for: 4s, fault: pause, target: {node: 4}}
  - {at: 12s, action: failover, target: {node: 3}}
  - {at: 15s, action: add-node, to_shard: 2}
)";
  for (const ActivityInfo& activity : kActivities) {
    text += "  - {at: [3s, 29s], when: " + std::string(activity.word) +
            ", fault: clock-skew, offset: 1ms, target: {triggered: true}}\n";
  }
  const Watcher run = RunWithTriggers(text);
  EXPECT_EQ(run.incidents.size(), 5 + std::size(kActivities));
  for (const Incident& incident : run.incidents) EXPECT_THAT(incident.refusals, ElementsAre());
}

TEST(DataEventsTest, EachLogLineHasAnEventThatCoverageCounts) {
  struct Recorder : Observer {
    bool WatchesServerLog() const override { return true; }
    void OnDataEvent(Instant /*at*/, NodeIndex /*node*/, const DataEvent& /*event*/) override {
      ++events;
    }
    void OnServerLog(Instant /*at*/, NodeIndex /*node*/, bool /*warning*/,
                     std::string_view line) override {
      EXPECT_EQ(++lines, events) << line;
    }
    int events = 0;
    int lines = 0;
  } recorder;
  struct ProtocolCoverage : Coverage {
    void OnDataEvent(Instant /*at*/, NodeIndex /*node*/, const DataEvent& /*event*/) override {}
  } protocol;
  Coverage coverage;
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadScenario(std::string(kTriggerHead) + R"(
workload: {clients: 1, rate: 10, keys: 10, persistence: aof-no, server: {sync-replication: "yes"}}
timeline:
  - {at: 4s, action: command, target: {node: 1}, command: BGREWRITEAOF}
  - {at: 6s, for: 4s, fault: shutdown, target: {node: 0}}
  - {at: 12s, for: 4s, fault: disk-full, target: {node: 1}}
  - {at: 18s, action: add-node, to_shard: 2}
)",
                                                        "", &diagnostics);
  ASSERT_TRUE(scenario.has_value()) << Render(diagnostics);
  World(*scenario, {}, {&recorder, &protocol, &coverage}).Run();
  EXPECT_GT(recorder.lines, 30);
  EXPECT_GT(coverage.points().count(), protocol.points().count() + 20);
}

TEST(TriggersTest, MistakesAreNamed) {
  EXPECT_THAT(TriggerErrors("{at: 5s, when: save, fault: kill, target: {node: 0}}"),
              HasSubstr("'when' needs a range"));
  EXPECT_THAT(TriggerErrors("{at: 5s, delay: 1s, fault: kill, target: {node: 0}}"),
              HasSubstr("'delay' needs 'when'"));
  EXPECT_THAT(TriggerErrors("{at: 5s, fault: kill, target: {triggered: true}}"),
              HasSubstr("'triggered' belongs in the target of an item with 'when'"));
  EXPECT_THAT(TriggerErrors("{at: [5s, 9s], when: snapshot, fault: kill, target: {node: 0}}"),
              HasSubstr("'snapshot' needs a workload"));
}

}  // namespace
}  // namespace gossamer::sim
