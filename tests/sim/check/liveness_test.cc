// `progress` and `promptness` on real runs, with and without a planted bug.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "sim/check/liveness/progress.h"
#include "sim/check/liveness/promptness.h"
#include "sim/model/world.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

using ::testing::HasSubstr;

// Returns the first violation in a cluster of three shards, or nothing.
template <class Rule>
std::string FirstViolation(int replicas, const std::vector<std::string>& items,
                           const std::string& bug = "", const std::string& timeout = "5s",
                           const std::string& latency = "300us") {
  Rule rule;
  std::string text = "version: 1\nname: x\nduration: 200s\nrules: {base: gossamer, bugs: [" + bug +
                     "]}\ncluster:\n  shards: 3\n  zones: [a, b, c]\n  replicas_per_shard: " +
                     std::to_string(replicas) + "\n  config: {cluster-node-timeout: " + timeout +
                     ", cluster-require-full-coverage: false}"
                     "\nnetwork: {latency: " +
                     latency + "}\nexpect: [{invariant: " + std::string(rule.name()) +
                     "}]\ntimeline:\n";
  for (const std::string& item : items) text += "  - {" + item + "}\n";
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadScenario(text, "", &diagnostics);
  if (!scenario) return Render(diagnostics);
  World(*scenario, {}, {&rule}).Run();
  return rule.violations().empty() ? "" : rule.violations().front().text;
}

TEST(ProgressTest, AMajorityHasToServeWhileAZoneStaysLost) {
  const std::vector<std::string> items = {"at: 30s, fault: host-loss, target: {zone: b}",
                                          "at: 31s, action: failover, target: {node: 4}"};
  EXPECT_EQ(FirstViolation<ServiceProgress>(2, items), "");
  EXPECT_THAT(FirstViolation<ServiceProgress>(2, items, "votes-expire"),
              HasSubstr("a sound node does not serve: no-lease"));
}

TEST(ProgressTest, APartitionThatNeverHealsIsNoExcuseForTheMajority) {
  const std::vector<std::string> items = {
      "at: 30s, action: failover, target: {node: 3}",
      "at: [30s, 32s], when: vote-granted, fault: partition, target: {node: 3}"};
  EXPECT_EQ(FirstViolation<ServiceProgress>(1, items), "");
  EXPECT_THAT(FirstViolation<ServiceProgress>(1, items, "no-reelection"),
              HasSubstr("does not serve"));
}

TEST(ProgressTest, NothingIsDemandedWithoutAMajorityOrWithoutData) {
  EXPECT_EQ(FirstViolation<ServiceProgress>(1, {"at: 30s, fault: kill, target: {node: [0, 1]}"}),
            "");
  EXPECT_EQ(FirstViolation<ServiceProgress>(1, {"at: 30s, fault: kill, target: {node: 0}",
                                                "at: 31s, action: restart, target: {node: 3}"}),
            "");
}

TEST(PromptnessTest, ASlowDetectionIsReported) {
  const std::vector<std::string> items = {"at: 30s, fault: kill, target: {node: 0}"};
  EXPECT_EQ(FirstViolation<Promptness>(1, items), "");
  EXPECT_THAT(FirstViolation<Promptness>(1, items, "refusal-ignored"),
              HasSubstr("node 0 is not marked FAIL in time"));
}

TEST(PromptnessTest, APlannedFailoverHasToSucceed) {
  const std::vector<std::string> items = {"at: 30s, action: failover, target: {node: 3}",
                                          "at: 36s, action: failover, target: {node: 0}",
                                          "at: 48s, action: failover, target: {node: 3}"};
  EXPECT_EQ(FirstViolation<Promptness>(1, items, "", "15s"), "");
  EXPECT_THAT(FirstViolation<Promptness>(1, items, "V-1305", "15s"), HasSubstr("timed out"));
}

TEST(PromptnessTest, OnlyOneReplicaMigratesAndOnlyAfterTheDelay) {
  const std::vector<std::string> items = {
      "at: 40s, fault: kill, target: {shard: 0, role: replica}"};
  EXPECT_EQ(FirstViolation<Promptness>(2, items, "", "5s", "60ms"), "");
  EXPECT_THAT(FirstViolation<Promptness>(2, items, "migration-herd", "5s", "60ms"),
              HasSubstr("migrates"));
  EXPECT_THAT(FirstViolation<Promptness>(2, items, "migration-at-once"), HasSubstr("too early"));
}

}  // namespace
}  // namespace gossamer::sim
