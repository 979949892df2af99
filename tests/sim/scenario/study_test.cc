#include "sim/scenario/load/study.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace gossamer::sim {
namespace {

constexpr char kStudy[] = R"(version: 1
name: study
seeds: 3..9
matrix:
  timeout: [2s, 5s]
  knob:
    default: {}
    lossy: {network: {loss: 5%}, cluster: {shards: 5}}
exclude:
  - {timeout: 2s, knob: lossy}
cluster:
  shards: 3
  config: {cluster-node-timeout: "${timeout}"}
duration: 60s
)";

TEST(StudyTest, CellsAreTheProductInTheFilesOrderWithoutTheExcluded) {
  std::vector<Diagnostic> diagnostics;
  const auto study = LoadStudy(kStudy, "", &diagnostics);
  ASSERT_TRUE(study) << Render(diagnostics);
  std::vector<std::string> cells;
  for (const StudyCell& cell : study->cells) cells.push_back(cell.scenario.cell);
  EXPECT_EQ(cells, (std::vector<std::string>{"timeout=2s,knob=default", "timeout=5s,knob=default",
                                             "timeout=5s,knob=lossy"}));
  EXPECT_EQ(study->seeds->first, 3u);
  EXPECT_EQ(study->seeds->last, 9u);
}

TEST(StudyTest, NumbersAndBooleansAreReadInEverySpelling) {
  constexpr char kText[] = R"({"version": 1.0, "name": "spellings", "seed": 1e3, "seeds": "1..3",
    "matrix": {"full": [True, FALSE], "shards": [3.0, +4]},
    "exclude": [{"full": true, "shards": 3}],
    "cluster": {"shards": "${shards}", "config": {"cluster-require-full-coverage": "${full}",
      "cluster-migration-barrier": 2.0e0, "cluster-link-sendbuf-limit": 0.0}},
    "network": {"loss": 2.5E-3}, "workload": {"rate": 5e2, "reads": .5},
    "timeline": [{"at": "40s", "fault": "slow", "factor": 1.5e1, "target": {"node": 10e-1}}],
    "expect": [{"metric": "lost-shards", "max": 0.0}]})";
  std::vector<Diagnostic> diagnostics;
  const auto study = LoadStudy(kText, "", &diagnostics);
  ASSERT_TRUE(study) << Render(diagnostics);
  ASSERT_EQ(study->cells.size(), 3u);
  const Scenario& last = study->cells.back().scenario;
  EXPECT_EQ(last.seed, 1000u);
  EXPECT_EQ(last.shards, 4);
  EXPECT_EQ(last.config.at("cluster-require-full-coverage"), "no");
  EXPECT_EQ(last.config.at("cluster-migration-barrier"), "2");
  EXPECT_EQ(last.loss, Ppm{2'500});
  EXPECT_EQ(last.workload->reads, Ppm{500'000});
  EXPECT_EQ(last.timeline[0].target.nodes, (std::vector<int64_t>{1}));
  EXPECT_TRUE(
      Matches(*ParseCellFilter(study->axes, "full=false,shards=4"), study->cells.back().labels));
}

TEST(StudyTest, ValuesAndPartialScenariosReachTheCell) {
  std::vector<Diagnostic> diagnostics;
  const auto study = LoadStudy(kStudy, "", &diagnostics);
  ASSERT_TRUE(study) << Render(diagnostics);
  EXPECT_EQ(OptionsOf(study->cells[0].scenario.config).node_timeout, Seconds(2));
  EXPECT_EQ(study->cells[1].scenario.shards, 3);
  const Scenario& lossy = study->cells[2].scenario;
  EXPECT_EQ(OptionsOf(lossy.config).node_timeout, Seconds(5));
  EXPECT_EQ(lossy.shards, 5);
  EXPECT_NE(study->cells[1].hash, study->cells[2].hash);
}

TEST(StudyTest, EachAxisAddsItsItemsToTheTimeline) {
  constexpr char kText[] = R"(version: 1
name: added
matrix:
  first: {none: {}, kill: {add_to_timeline: [{at: 2s, fault: kill, target: {node: "${node}"}}]}}
  second: {pause: {add_to_timeline: [{at: 3s, fault: pause, target: {node: 2}}]}}
  node: [4]
timeline: [{at: 1s, action: failover, target: {node: 3}}]
)";
  std::vector<Diagnostic> diagnostics;
  const Study study = LoadStudy(kText, "", &diagnostics).value_or(Study());
  ASSERT_EQ(study.cells.size(), 2u) << Render(diagnostics);
  EXPECT_EQ(study.cells[0].scenario.timeline.size(), 2u);
  const std::vector<TimelineItem>& items = study.cells[1].scenario.timeline;
  ASSERT_EQ(items.size(), 3u);
  EXPECT_TRUE(items[1].Is(FaultKind::kKill) && items[2].Is(FaultKind::kPause));
  EXPECT_EQ(items[1].target.nodes, (std::vector<int64_t>{4}));
}

TEST(StudyTest, AnErrorOfOneCellStandsAtItsPlaceOnceAndNamesTheCell) {
  std::string text = kStudy;
  text.replace(text.find("5%"), 2, "5 ");
  std::vector<Diagnostic> diagnostics;
  EXPECT_FALSE(LoadStudy(text, "", &diagnostics));
  ASSERT_EQ(diagnostics.size(), 1u) << Render(diagnostics);
  EXPECT_EQ(diagnostics[0].line, 8);
  EXPECT_EQ(diagnostics[0].column, 29);
  EXPECT_NE(diagnostics[0].message.find("; in cell timeout=5s,knob=lossy"), std::string::npos);
}

TEST(StudyTest, ErrorsAboveTheMostShownAreCounted) {
  std::string text = kStudy;
  for (size_t i = 0; i < kMaxDiagnostics + 3; ++i) text += "wrong_" + std::to_string(i) + ": 1\n";
  std::vector<Diagnostic> diagnostics;
  EXPECT_FALSE(LoadStudy(text, "", &diagnostics));
  ASSERT_EQ(diagnostics.size(), kMaxDiagnostics + 1) << Render(diagnostics);
  EXPECT_EQ(diagnostics.back().message, "3 more errors are not shown");
  EXPECT_EQ(diagnostics.back().severity, Severity::kNote);
}

TEST(StudyTest, ErrorsOfTheMatrixNameTheNearestWord) {
  std::string text = kStudy;
  text.replace(text.find("{timeout: 2s"), 8, "{timeuot");
  text.replace(text.find("${timeout}"), 10, "${timeou}");
  std::vector<Diagnostic> diagnostics;
  EXPECT_FALSE(LoadStudy(text, "", &diagnostics));
  ASSERT_EQ(diagnostics.size(), 2u) << Render(diagnostics);
  EXPECT_EQ(diagnostics[0].help, "nearest is 'timeout'");
  EXPECT_EQ(diagnostics[1].help, "nearest is 'timeout'");
}

TEST(StudyTest, OneCellIsChosen) {
  std::vector<Diagnostic> diagnostics;
  EXPECT_TRUE(LoadScenario(kStudy, "", &diagnostics, {}, "knob=lossy")) << Render(diagnostics);
  EXPECT_FALSE(LoadScenario(kStudy, "", &diagnostics, {}, "knob=default"));
  EXPECT_FALSE(LoadScenario(kStudy, "", &diagnostics, {}, "knob=lossi"));
}

}  // namespace
}  // namespace gossamer::sim
