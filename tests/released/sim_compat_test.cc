// Tests sim/compat as a program of an earlier release sees it.
#undef GOSSAMER_NO_COMPAT

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "sim/check/cluster_probe.h"
#include "sim/engine/calendar.h"
#include "sim/fuzz/draw_duty.h"
#include "sim/model/disk.h"
#include "sim/model/kinds.h"
#include "sim/model/refusals.h"
#include "sim/model/start.h"
#include "sim/model/timeline.h"
#include "sim/model/windows.h"
#include "sim/report/csv_report.h"
#include "sim/report/run_recorder.h"
#include "sim/report/svg.h"
#include "sim/scenario/load_parts.h"
#include "sim/scenario/loader.h"

namespace gossamer::sim {
namespace {

using testing::AllOf;
using testing::HasSubstr;

constexpr char kFailover[] = R"(version: 1
name: failover
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 1s}}
duration: 20s
timeline: [{at: 10s, fault: kill, target: {role: primary, one: true}}]
expect: [{event: election-won, min: 2}]
)";

Scenario Failover(const std::string& file = "failover.yaml") {
  std::vector<Diagnostic> diagnostics;
  return LoadScenario(kFailover, file, &diagnostics).value();
}

RunReport ReportOf(const std::string& name, uint64_t seed) {
  Scenario scenario = Failover(name + ".yaml");
  scenario.name = name;
  RunOptions options;
  options.seed = seed;
  RunRecorder recorder;
  World world(scenario, options, recorder.observers());
  return recorder.Finish(scenario, options, world.Run(), {});
}

TEST(SimCompat, ReportsCoverEveryFile) {
  const std::vector<RunReport> runs = {ReportOf("alpha", 1), ReportOf("alpha", 2),
                                       ReportOf("omega", 1)};
  for (const std::string& text :
       {CsvReport(runs), JunitReport(runs), PrometheusReport(runs), HtmlReport(runs),
        MarkdownReport(runs), GithubAnnotations(runs)}) {
    EXPECT_THAT(text, AllOf(HasSubstr("alpha"), HasSubstr("omega")));
  }
  EXPECT_EQ(std::ranges::count(CsvReport(runs), '\n'), 4);
  const std::vector<FailedRun> failed = {{"lost.yaml", "lost", 1, "command", "out of memory"}};
  EXPECT_THAT(JunitReport(runs, failed), HasSubstr("out of memory"));
  EXPECT_EQ(GithubAnnotations({}), "");
}

TEST(SimCompat, SummariesCoverEverySeed) {
  const std::vector<RunReport> runs = {ReportOf("alpha", 1), ReportOf("alpha", 2)};
  const SeedsReport seeds = SummarizeSeeds(runs);
  EXPECT_EQ(SeedsText(runs), SeedsText(seeds));
  EXPECT_EQ(StageBoxes(runs, 0), StageBoxes(seeds, 0));
  EXPECT_EQ(StageFigure("id", runs), StageFigure("id", seeds));
  EXPECT_EQ(DistributionFigures("id", runs), DistributionFigures("id", seeds));
  EXPECT_EQ(SeedsJson(runs).at("runs").at(1).dump(), JsonReport(runs[1]).dump());
  EXPECT_THAT(TextReport(runs[0]), testing::StartsWith(ScenarioText(runs[0], Paint())));
}

TEST(SimCompat, PrimaryIsUncoveredUntilTheFailoverIsKnown) {
  const Scenario scenario = Failover();
  FailoverTimeline timeline;
  World world(scenario, {}, {&timeline});
  world.Run();
  const auto& history = timeline.uncovered_history();
  ASSERT_EQ(history.size(), 3u);
  EXPECT_EQ(history[0].count, 0u);
  EXPECT_EQ(history[1].count, 1u);
  EXPECT_EQ(history[1].at, Instant{} + Seconds(10));
  EXPECT_EQ(history[2].at, timeline.incidents().at(0).CoveredKnown(0));
  EXPECT_EQ(timeline.uncovered(), 0u);
}

TEST(SimCompat, PrimaryStaysUncoveredWithoutAFailover) {
  Scenario scenario = Failover();
  scenario.duration = Millis(10'100);
  FailoverTimeline timeline;
  World world(scenario, {}, {&timeline});
  world.Run();
  EXPECT_EQ(timeline.uncovered(), 1u);
}

TEST(SimCompat, ProbeDefaultsFollowTheOtherAnswers) {
  const Scenario scenario = Failover();
  const World world(scenario, {}, {});
  const auto probe = ProbeOf(world);
  for (uint32_t i = 0; i < world.node_count(); ++i) {
    const NodeIndex node{i};
    EXPECT_EQ(probe->ClusterProbe::options(node).node_timeout, Seconds(1));
    EXPECT_NE(probe->ClusterProbe::in_sync(node), world.info(node).starts_as_primary);
    EXPECT_FALSE(probe->ClusterProbe::failing_over(node));
  }
}

TEST(SimCompat, HostsStartWithoutAWorld) {
  const Scenario scenario = Failover();
  const RunOptions options;
  std::vector<NodeInfo> nodes = DescribeNodes(scenario, 1, {});
  HostTables tables;
  EventQueue queue(nodes.size(), DealNodes(scenario, options, nodes));
  Trace trace(options.digest, options.sink);
  const std::vector<Observer*> observers;
  TrafficTotals traffic;
  const RunContext run{&queue, &trace, &tables, &observers, &traffic};
  CpuModel cpu(scenario.cpu, nodes.size(), 1);
  TransportModel transport(options.transport, options.shadow_every, 1, &tables.pool);
  ReplicationModel replication(scenario.replication, nodes.size(),
                               [](uint32_t, uint32_t) { return true; });
  Hosts hosts(run, nodes.size(), &cpu, &replication);
  ConfigureHosts(scenario, options, nodes, &hosts);
  NetworkOptions links;
  links.nodes = nodes.size();
  links.zone.resize(nodes.size());
  links.latency = Quantiles(scenario.latency.quantiles);
  Network network(links, &queue, &transport, &hosts);
  hosts.Connect(&network);
  const Timeline timeline(scenario, run, &hosts, &network, &cpu, &nodes);

  EXPECT_TRUE(timeline.view().is_down(0));
  StartHosts(scenario, 1, {}, &tables, &network, &replication, &hosts, &nodes);
  EXPECT_FALSE(timeline.view().is_down(0));
  for (TimedEvent event; queue.Pop(&event) && event.at < Instant{} + Seconds(1);) {
    kind::IsOfNetwork(event.kind) ? network.Handle(event) : hosts.Handle(event);
  }
  EXPECT_THAT(hosts.host(0).crons, testing::AnyOf(9u, 10u));
}

TEST(SimCompat, CalendarHeadIsTheFirstEvent) {
  Calendar calendar;
  EXPECT_EQ(calendar.head().at, kNever);
  ASSERT_TRUE(calendar.Push({.at = Instant{9000}}));
  ASSERT_TRUE(calendar.Push({.at = Instant{5000}}));
  EXPECT_EQ(calendar.head().at, Instant{5000});
}

TEST(SimCompat, DiskWritesEpochs) {
  const auto epochs = [](uint64_t current) { return DurableEpochs{Epoch{current}, {}, {}}; };
  Disk disk;
  disk.Format({});
  disk.Format(epochs(1));
  EXPECT_EQ(disk.Ask(Ticket{1}, true, epochs(2)).value().epochs.current_epoch, Epoch{2});
  EXPECT_FALSE(disk.Ask(Ticket{2}, true, epochs(3)));
  EXPECT_EQ(disk.durable().epochs.current_epoch, Epoch{1});
  EXPECT_EQ(disk.Finish(true, epochs(4)).value().epochs.current_epoch, Epoch{4});
  EXPECT_EQ(disk.durable().epochs.current_epoch, Epoch{2});
}

TEST(SimCompat, RefusalsAreTakenOnceAndTheirMemoryIsReused) {
  Refusals refusals(1);
  std::vector<Refusal> taken;
  EXPECT_TRUE(refusals.Add(0, Instant{50}, {{}, 1}));
  EXPECT_TRUE(refusals.Add(0, Instant{100}, {{}, 2}));
  EXPECT_FALSE(refusals.Add(0, Instant{50}, {{}, 3}));
  refusals.Take(0, Instant{50}, &taken);
  ASSERT_EQ(taken.size(), 2u);
  EXPECT_EQ(taken[1].peer, 3u);
  refusals.Take(0, Instant{50}, &taken);
  EXPECT_TRUE(taken.empty());
  const size_t bytes = refusals.memory_bytes();
  EXPECT_TRUE(refusals.Add(0, Instant{150}, {{}, 4}));
  EXPECT_EQ(refusals.memory_bytes(), bytes);
  refusals.Take(0, Instant{100}, &taken);
  EXPECT_EQ(taken.at(0).peer, 2u);
}

TEST(SimCompat, ScaleMapsValuesToPixels) {
  const struct Scale scale = {.from = 10, .to = 20, .begin = 100, .end = 200};
  EXPECT_EQ(scale.Tenths(15), 1500);
}

TEST(SimCompat, LoadTreeReadsAScenario) {
  DiagnosticSink sink(kFailover, "failover.yaml");
  Scenario scenario;
  LoadTree(ReadTree(kFailover, &sink).value(), "failover.yaml", {}, &sink, &scenario);
  EXPECT_FALSE(sink.has_errors());
  EXPECT_EQ(scenario.duration, Seconds(20));
}

TEST(SimCompat, DutyDrawAddsALossOfPrimariesWithALimit) {
  Scenario scenario;
  scenario.shards = 3;
  scenario.replicas_per_shard = 1;
  EXPECT_FALSE(HasDuty(scenario));
  DutyDraw(1, FuzzWishes(), &scenario).Draw(Seconds(20));
  ASSERT_EQ(scenario.timeline.size(), 1U);
  EXPECT_EQ(scenario.timeline[0].at, Seconds(20));
  EXPECT_TRUE(HasDuty(scenario));
}

TEST(SimCompat, ListedJoinsWords) { EXPECT_EQ(Listed({"a", "b", "c"}), "a, b, c"); }

TEST(SimCompat, ParseCellFilterSetsTheError) {
  const std::vector<StudyAxis> axes = {{"size", {"small", "large"}}};
  std::string error;
  EXPECT_EQ(ParseCellFilter(axes, "size=large", &error), CellFilter{"large"});
  EXPECT_FALSE(ParseCellFilter(axes, "size=huge", &error));
  EXPECT_THAT(error, HasSubstr("huge"));
}

}  // namespace
}  // namespace gossamer::sim
