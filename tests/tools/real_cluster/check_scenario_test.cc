#include "tools/real_cluster/check_scenario.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::real {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

std::vector<sim::Diagnostic> Check(const std::string& text) {
  std::vector<sim::Diagnostic> diagnostics;
  const auto scenario = sim::LoadScenario(text, "x.yaml", &diagnostics);
  if (!scenario) {
    ADD_FAILURE() << sim::Render(diagnostics);
    return {};
  }
  sim::DiagnosticSink sink(text, "x.yaml");
  CheckScenario(*scenario, &sink);
  diagnostics.clear();
  sink.Finish(&diagnostics);
  return diagnostics;
}

constexpr const char* kHead =
    "version: 1\nname: x\ncluster: {shards: 3, replicas_per_shard: 1}\nduration: 200s\ntimeline:\n";

TEST(CheckScenario, EveryFaultThatNeedsASimulatedWorldIsRefusedWithItsPlace) {
  const auto found = Check(std::string(kHead) +
                           "  - {at: 60s, fault: partition, target: {shard: 0}}\n"
                           "  - {at: 70s, fault: kill, target: {node: 0}}\n"
                           "  - {at: 80s, fault: slow, factor: 10, target: {shard: 1}}\n"
                           "  - {at: 90s, fault: host-loss, target: {node: 2}}\n"
                           "  - {at: 95s, fault: disk-stall, for: 1s, target: {node: 2}}\n");
  ASSERT_EQ(found.size(), 4u) << sim::Render(found);
  EXPECT_EQ(found[0].line, 6);
  EXPECT_EQ(found[0].column, 5);
  EXPECT_EQ(found[0].message, "fault 'partition' needs a simulated network");
  EXPECT_EQ(found[1].line, 8);
  EXPECT_EQ(found[1].message, "fault 'slow' needs a simulated processor");
  EXPECT_EQ(found[2].line, 9);
  EXPECT_THAT(found[2].message, HasSubstr("a lost host is silent"));
  EXPECT_EQ(found[3].message, "fault 'disk-stall' needs a simulated disk");
}

TEST(CheckScenario, SignalsAndCommandsAreAccepted) {
  EXPECT_THAT(Check(std::string(kHead) + "  - {at: 60s, fault: kill, for: 5s, target: {node: 0}}\n"
                                         "  - {at: 70s, fault: pause, for: 5s, target: {node: 1}}\n"
                                         "  - {at: 80s, fault: shutdown, target: {node: 2}}\n"
                                         "  - {at: 90s, action: restart, target: {killed: true}}\n"
                                         "  - {at: 95s, action: failover, target: {node: 5}}\n"),
              IsEmpty());
}

TEST(CheckScenario, ItemsForSimulatedDataNodesAreRefused) {
  const std::string all =
      sim::Render(Check(std::string(kHead) +
                        "  - {at: 60s, fault: stall, target: {node: 0}}\n"
                        "  - {at: 70s, action: command, target: {node: 0}, command: SAVE}\n"
                        "  - {at: 80s, action: migrate-slots, mode: atomic, target: {node: 0}, to: "
                        "{node: 1}, slots: 0}\n"
                        "workload: {rate: 10}\n"));
  EXPECT_THAT(all, HasSubstr("fault 'stall' needs simulated threads"));
  EXPECT_THAT(all, HasSubstr("action 'command' is not supported with --real"));
  EXPECT_THAT(all, HasSubstr("mode 'atomic' is not supported with --real"));
}

TEST(CheckScenario, PodsDataAndScalingAreRefused) {
  const std::string rolling = "  - {at: 60s, action: rolling-restart, target: {all: true}, ";
  EXPECT_THAT(
      Check(std::string(kHead) + rolling + "order: ordinal, down: 2s, failover_first: false}\n"),
      IsEmpty());
  const std::string all = sim::Render(Check(
      std::string(kHead) + rolling + "stop: kill}\n" + rolling + "with_disk: false}\n" + rolling +
      "shutdown_on_sigterm: failover}\n"
      "  - {at: 70s, action: restart, target: {node: 0}, rules: valkey-9.1}\n"
      "  - {at: 70s, fault: kill, for: 1s, target: {node: 0}, address: new}\n"
      "  - {at: 80s, action: add-node}\n"
      "  - {at: 80s, action: rebalance}\n"
      "  - {at: 80s, action: remove-node, target: {node: 0}}\n"
      "data: {size_per_shard: 1GB}\n"));
  for (const std::string what :
       {"'stop' of rolling-restart", "'with_disk' of rolling-restart",
        "'shutdown_on_sigterm' of rolling-restart", "'rules' of restart", "'address' of kill",
        "action 'add-node'", "action 'rebalance'", "action 'remove-node'", "the section 'data'"}) {
    EXPECT_THAT(all, HasSubstr(what + " is not supported with --real"));
  }
}

TEST(CheckScenario, MixedClientsAreReportedAsSimulatedOnly) {
  sim::Scenario scenario;
  scenario.workload.emplace();
  const auto mentioned = ::testing::Contains(HasSubstr("workload.mixed"));
  EXPECT_THAT(PassedOver(scenario), ::testing::Not(mentioned));
  scenario.workload->mixed.emplace();
  EXPECT_THAT(PassedOver(scenario), mentioned);
}

TEST(CheckScenario, OptionsOfItsOwnBugsAndTooManyNodesAreRefused) {
  const auto found = Check(
      "version: 1\nname: x\nrules: {base: gossamer, bugs: [no-fail-broadcast]}\ncluster:\n  "
      "shards: 101\n"
      "  replicas_per_shard: 1\n  config: {cluster-announce-ip: 10.0.0.1}\nduration: 10s\n");
  ASSERT_EQ(found.size(), 3u) << sim::Render(found);
  const std::string all = sim::Render(found);
  EXPECT_THAT(all, HasSubstr("202 nodes, with --real at most 200"));
  EXPECT_THAT(all, HasSubstr("bugs can be planted in simulated nodes only"));
  EXPECT_THAT(all, HasSubstr("option 'cluster-announce-ip' cannot be set with --real"));
}

}  // namespace
}  // namespace gossamer::real
