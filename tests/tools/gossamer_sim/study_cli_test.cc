// `compare` and `plot` as a user runs them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <set>
#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "tests/tools/gossamer_sim/cli_fixture.h"

namespace gossamer {
namespace {

constexpr char kResults[] = "tests/sim/sweep/data/results.jsonl";

class StudyCliTest : public CliTest {
 protected:
  std::string Kill() const {
    return Scenario("kill",
                    "duration: 60s\ntimeline:\n"
                    "  - {at: 10s, fault: kill, target: {role: primary, one: true}}\n");
  }
};

TEST_F(StudyCliTest, ARecordingKnowsItsCell) {
  const std::string file = Scenario(
      "cells", "duration: 5s\nmatrix: {latency: [1ms, 2ms]}\nnetwork: {latency: \"${latency}\"}\n");
  const auto record = [&](const std::string& cell) {
    std::string path = (directory_ / cell).string();
    const Result result = Run("run -q --cell " + cell + " --record " + path + " " + file);
    EXPECT_EQ(result.code, 0) << result.err;
    return path;
  };
  const std::string slow = record("latency=2ms");
  const Result replayed = Run("replay " + slow);
  EXPECT_EQ(replayed.code, 0) << replayed.err;
  EXPECT_NE(replayed.out.find("cell latency=2ms, seed 1"), std::string::npos) << replayed.out;
  EXPECT_EQ(Run("diff --cell latency=2ms " + slow + " " + file).code, 0);
  const Result other = Run("diff " + slow + " " + record("latency=1ms"));
  EXPECT_NE(other.out.find("cells latency=2ms and latency=1ms"), std::string::npos) << other.out;
}

TEST_F(StudyCliTest, TheSameTwiceIsIdentical) {
  const std::string file = Kill();
  const Result result = Run("compare " + file + " " + file + " --seeds 1..2 --quiet");
  EXPECT_EQ(result.code, 0) << result.err;
  EXPECT_NE(result.out.find("every pair is identical in every figure"), std::string::npos)
      << result.out;
}

TEST_F(StudyCliTest, ASweepSavesEachFailureAsAScenarioThatFails) {
  const std::string file = Scenario("victims", R"(duration: 40s
matrix: {victim: [0, 3]}
timeline: [{at: 35s, fault: kill, target: {node: "${victim}"}}]
expect: [{state: ok, by: end}, {metric: write-downtime, max: 1s}]
)");
  const fs::path failures = directory_ / "failures";
  const Result swept = Run("sweep -q " + file + " --seeds 1..1 --failures " + failures.string() +
                           " --out " + (directory_ / "runs.jsonl").string());
  EXPECT_EQ(swept.code, 1) << swept.out << swept.err;
  EXPECT_FALSE(fs::exists(failures / "3_1.yaml"));
  EXPECT_EQ(Run("run -q " + (failures / "0_1.yaml").string()).code, 1);
}

TEST_F(StudyCliTest, ARestartWithoutAWorkloadClaimsNothingAboutItsWrites) {
  const Result result = Run("run -q " + Scenario("restart", R"(duration: 50s
replication: {write_rate: 1MB/s}
timeline: [{at: 30s, for: 1s, fault: kill, target: {node: 0}}]
)"));
  EXPECT_THAT(result.out, ::testing::HasSubstr("Not modeled"));
  EXPECT_THAT(result.out, ::testing::Not(::testing::HasSubstr("acknowledged write is lost")));
}

constexpr char kHarmStudy[] = R"(
version: 1
name: harm
seeds: 1..2
cluster: {config: {cluster-node-timeout: 2s}}
workload: {rate: 50}
duration: 30s
matrix:
  what:
    kill: {timeline: [{at: 10s, fault: kill, target: {node: 0}}]}
    pause: {timeline: [{at: 10s, for: 8s, fault: pause, target: {node: 0}}]}
    shard: {timeline: [{at: 10s, fault: kill, target: {shard: 2}}]}
)";

TEST_F(StudyCliTest, SweepAndCompareShowWhatNeverRecoversAndNeedlessFailovers) {
  using ::testing::ContainsRegex;
  using ::testing::HasSubstr;
  const std::string results = (directory_ / "harm.jsonl").string();
  const std::string sweep = "sweep -q -v " + File("harm.yaml", kHarmStudy) + " --out " + results;
  // The second command has only the stored results.
  for (const std::string& command : {sweep, sweep + " --report"}) {
    const Result result = Run(command);
    EXPECT_EQ(result.code, 1) << result.err;
    EXPECT_THAT(result.out,
                HasSubstr("what=shard: service never recovers in 2 of 2 seeds (shard 2)"));
    EXPECT_THAT(result.out, HasSubstr("what=pause: needless failovers replace primaries"));
    EXPECT_THAT(result.out, ::testing::Not(HasSubstr("what=kill: service")));
    EXPECT_THAT(result.out, ContainsRegex("\nshard +2 +2 +never "));
    for (const char* figure : {"outage, s", "needless failovers  ", "client errors",
                               "hanging requests", "time until all see FAIL"}) {
      EXPECT_THAT(result.out, HasSubstr(figure));
    }
  }
  const Result compared = Run("compare " + results + " --cell-a what=pause --cell-b what=shard");
  EXPECT_THAT(compared.out, HasSubstr("In B, service never recovers in 2 of 2 seeds (shard 2)"));
  EXPECT_THAT(compared.out, HasSubstr("\n  needless failovers"));
  const Result times =
      Run("compare " + results + " --cell-a what=kill --cell-b what=shard --figure slots_out");
  EXPECT_THAT(times.out, HasSubstr("no pair has it in both runs"));
}

TEST_F(StudyCliTest, CompareShowsTheLossOfAllData) {
  const std::string file = File("empty.yaml", R"(version: 1
name: empty
timeline: [{at: 30s, action: restart, target: {node: 0}, with_data: false}])");
  EXPECT_THAT(Run("compare " + file + " --rules valkey-9.1 gossamer --seeds 1..2").out,
              ::testing::HasSubstr("In A, shards lose all their data in 2 of 2 seeds"));
}

TEST_F(StudyCliTest, ShortOutagesDoNotHideALongOne) {
  const std::string one_kill = R"(version: 1
name: kills
cluster: {shards: 5}
duration: 120s
timeline:
  - {at: 30s, fault: kill, target: {node: 0}})";
  const std::string one = File("one.yaml", one_kill);
  const std::string three = File("three.yaml", one_kill + R"(
  - {at: 70s, for: 1s, fault: kill, target: {node: 1}}
  - {at: 90s, for: 1s, fault: kill, target: {node: 2}})");
  EXPECT_THAT(
      Run("compare " + one + " " + three + " --seeds 1..10").out,
      ::testing::ContainsRegex("A is better.*mean outage per slot, s +10 +3\\.0[0-9]* +4\\.2"));
  const std::string timeouts =
      " --config cluster-node-timeout=5s cluster-node-timeout=15s --seeds 1..10";
  EXPECT_THAT(Run("compare " + three + timeouts).out,
              ::testing::HasSubstr("the outage is 10 s shorter"));
  EXPECT_THAT(Run("compare " + one + timeouts).out,
              ::testing::Not(::testing::HasSubstr("mean outage")));
}

TEST_F(StudyCliTest, OlderResultsLackTheWorstOutage) {
  const std::string run = "run " + Kill() + " --seeds 1..6 ";
  const std::string saved = (directory_ / "new.jsonl").string();
  ASSERT_EQ(Run(run + "--save-baseline " + saved).code, 0);
  std::ifstream in(saved);
  std::string lines;
  for (std::string line; std::getline(in, line);) {
    auto json = nlohmann::ordered_json::parse(line);
    for (const char* key : {"slots_out_worst_us", "slots_out_mean_us"})
      ASSERT_EQ(json["figures"].erase(key), 1U);
    json["digest"] = "of another run";
    lines += json.dump() + "\n";
  }
  const std::string old = File("old.jsonl", lines);
  EXPECT_EQ(Run(run + "--baseline " + old + " --max-worse slots_out_worst=2%").code, 3);
  EXPECT_THAT(Run("compare " + old + " " + saved).out,
              ::testing::HasSubstr("short outages can hide a long one"));
}

TEST_F(StudyCliTest, AShorterTimeoutIsFaster) {
  const fs::path json = directory_ / "out.json";
  const Result result = Run("compare " + Kill() +
                            " --config cluster-node-timeout=15s cluster-node-timeout=5s"
                            " --figure promoted --seeds 1..8 --jobs 2 --quiet --json " +
                            json.string());
  EXPECT_EQ(result.code, 0) << result.err;
  EXPECT_NE(result.out.find("s faster"), std::string::npos) << result.out;
  const auto read = nlohmann::json::parse(ReadFile(json));
  EXPECT_EQ(read["pairs"], 8);
  EXPECT_EQ(read["figures"][0]["b_smaller"], 8);
}

TEST_F(StudyCliTest, TerminalAndPageShareJudgementAndLabels) {
  const fs::path page = directory_ / "page.html";
  const Result result =
      Run("compare " + Kill() +
          " --config cluster-node-timeout=15s cluster-node-timeout=5s --seeds 1..8 -q --html " +
          page.string());
  for (const std::string& text : {result.out, ReadFile(page)}) {
    for (const char* part :
         {"is better: the outage is", "outage, s", "time until all see FAIL, s"}) {
      EXPECT_THAT(text, ::testing::HasSubstr(part));
    }
    EXPECT_THAT(text, ::testing::Not(::testing::HasSubstr("all_fail")));
  }
}

TEST_F(StudyCliTest, AFewFiguresAreComparedUnlessAllAreAskedFor) {
  const auto figures = [&](const std::string& options) {
    const fs::path json = directory_ / "figures.json";
    const Result result = Run("compare " + Kill() + " --rules valkey-9.0 valkey-9.1 --seeds 1..2" +
                              " --quiet --json " + json.string() + options);
    EXPECT_EQ(result.code, 0) << result.err;
    std::vector<std::string> names;
    const auto read = nlohmann::json::parse(ReadFile(json));
    for (const auto& figure : read["figures"]) {
      names.push_back(figure["figure"]);
    }
    return names;
  };
  const std::vector<std::string> few = {"first_pfail", "all_fail",    "covered",
                                        "cluster_ok",  "false_fails", "bytes_per_s_node"};
  EXPECT_EQ(figures(""), few);
  const std::vector<std::string> all = figures(" --figures all");
  EXPECT_GT(all.size(), 2 * few.size());
  EXPECT_EQ(figures(" --figure all"), all);
}

TEST_F(StudyCliTest, CellsOfASweepAreComparedWithoutRunning) {
  const Result result = Run(std::string("compare ") + kResults +
                            " --cell-a knob=default --cell-b knob=slow --figure covered");
  EXPECT_EQ(result.code, 0) << result.err;
  EXPECT_NE(result.out.find("s slower"), std::string::npos) << result.out;
  EXPECT_NE(result.out.find("it happened only in A"), std::string::npos) << result.out;
}

TEST_F(StudyCliTest, TwoFilesOfResultsAreComparedByEqualCells) {
  const Result same = Run(std::string("compare ") + kResults + " " + kResults);
  EXPECT_EQ(same.code, 0) << same.err;
  EXPECT_NE(same.out.find("every pair is identical in every figure"), std::string::npos)
      << same.out;
  const Result cells = Run(std::string("compare ") + kResults + " " + kResults +
                           " --cell-a knob=default --cell-b knob=slow --figure covered");
  EXPECT_NE(cells.out.find("s slower"), std::string::npos) << cells.out;
  const Result mixed = Run(std::string("compare ") + kResults + " " + Kill());
  EXPECT_EQ(mixed.code, 2);
  EXPECT_NE(mixed.err.find("one file is results (.jsonl) and the other is not"), std::string::npos)
      << mixed.err;
}

TEST_F(StudyCliTest, WhatTwoFilesOfResultsDoNotShareIsSaid) {
  const fs::path other = directory_ / "other.jsonl";
  std::ofstream(other) << R"({"schema_version":1,"sweep":"other","cell":{"new":"x"},"seed":1,)"
                       << R"("figures":{"covered_us":1000000,"later_us":1}})"
                       << "\n";
  const Result result = Run(std::string("compare ") + kResults + " " + other.string());
  EXPECT_EQ(result.code, 2);
  EXPECT_NE(result.err.find("B of 'other'"), std::string::npos) << result.err;
  EXPECT_NE(result.err.find("later_us"), std::string::npos) << result.err;
  EXPECT_NE(result.err.find("no two runs have equal seeds and equal cells"), std::string::npos)
      << result.err;
}

TEST_F(StudyCliTest, CellsOnDifferentAxesAreNoPairs) {
  const Result result =
      Run(std::string("compare ") + kResults + " --cell-a knob=default --cell-b victims=1");
  EXPECT_EQ(result.code, 2);
  EXPECT_NE(result.err.find("name different axes"), std::string::npos) << result.err;
}

TEST_F(StudyCliTest, ResultsHaveTheMomentThatWasDrawn) {
  const fs::path out = directory_ / "drawn.jsonl";
  const std::string file = Scenario("drawn",
                                    "duration: 12s\ntimeline:\n"
                                    "  - {at: [10s, 11s], fault: kill, target: {nodes: 0}}\n"
                                    "  - {at: 11500ms, fault: kill, target: {nodes: 1}}\n");
  Run("sweep -q " + file + " --seeds 1..3 --out " + out.string());
  std::ifstream in(out);
  std::set<double> moments_us;
  for (std::string line; std::getline(in, line);) {
    moments_us.insert(nlohmann::json::parse(line)["figures"]["injected_us"].get<double>());
  }
  EXPECT_EQ(moments_us.size(), 3u);
  for (const double at_us : moments_us) {
    EXPECT_GE(at_us, 10e6);
    EXPECT_LT(at_us, 11e6);
  }
}

TEST_F(StudyCliTest, AReportShowsEverySeedOfTheFile) {
  const std::string file = Scenario("seeds", "duration: 2s\nseeds: 1..2\n");
  const std::string out = " --out " + (directory_ / "seeds.jsonl").string();
  EXPECT_EQ(Run("sweep -q " + file + " --seeds 1..4" + out).code, 0);
  const Result report = Run("sweep --report " + file + out);
  EXPECT_NE(report.out.find("4 runs of 1 cell"), std::string::npos) << report.out;
}

TEST_F(StudyCliTest, RunsOfAnotherBuildAreNamed) {
  const std::string file = Scenario("builds", "duration: 2s\n");
  const fs::path path = directory_ / "builds.jsonl";
  const std::string sweep = "sweep " + file + " --out " + path.string() + " --seeds ";
  const Result first = Run(sweep + "1..1");
  EXPECT_EQ(first.err.find("of build"), std::string::npos) << first.err;
  std::string text = ReadFile(path);
  const size_t build = text.find("\"build\":\"") + 9;
  text.replace(build, text.find('"', build) - build, "0123456789ab");
  std::ofstream(path) << text;
  const Result second = Run(sweep + "1..2");
  EXPECT_EQ(second.code, 0) << second.err;
  EXPECT_NE(second.err.find("has 1 run of build 0123456789ab, this is"), std::string::npos)
      << second.err;
  const Result quiet = Run(sweep + "1..2 -q");
  EXPECT_EQ(quiet.code, 0);
  EXPECT_EQ(quiet.err, "");
}

TEST_F(StudyCliTest, TheRestEndsWithTheFirstLineOfTheTimeline) {
  const auto rest = [&](const std::string& name, const std::string& line) {
    const std::string out = (directory_ / (name + ".jsonl")).string();
    Run("sweep -q " + Scenario(name, "duration: 40s\ntimeline:\n" + line) + " --out " + out);
    const auto read = nlohmann::json::parse(ReadFile(out));
    return read["figures"]["rest_bytes_per_s_node"].get<double>();
  };
  const double kill = rest("kill", "  - {at: 10s, fault: kill, target: {node: 0}}\n");
  const double set = rest(
      "set",
      "  - {at: 10s, action: config-set, target: {all: true}, config: {cluster-node-timeout: 2s}}\n"
      "  - {at: 20s, fault: kill, target: {node: 0}}\n");
  EXPECT_GT(kill, 0);
  EXPECT_EQ(kill, set);
}

TEST_F(StudyCliTest, ASeedIsNoAxis) {
  const Result result =
      Run("check " + Scenario("axis", "matrix: {a: {x: {seed: 1}, y: {seed: 2}}}\n"));
  EXPECT_EQ(result.code, 2);
  EXPECT_NE(result.err.find("'seed' cannot be part of an axis"), std::string::npos) << result.err;
  const Result variable = Run("check " + Scenario("var", "seed: ${s}\nmatrix: {s: [1, 2]}\n"));
  EXPECT_EQ(variable.code, 2);
  EXPECT_NE(variable.err.find("a seed cannot be an axis"), std::string::npos) << variable.err;
}

TEST_F(StudyCliTest, WrongWordsAreUsageErrors) {
  EXPECT_EQ(Run("compare " + Kill()).code, 2);
  const Result rules = Run("compare " + Kill() + " --rules valkey-8.0 valkey-9.0x");
  EXPECT_EQ(rules.code, 2);
  EXPECT_NE(rules.err.find("nearest is 'valkey-9.0'"), std::string::npos) << rules.err;
  const Result config = Run("compare " + Kill() + " --config cluster-node-timeot=5s a=1");
  EXPECT_EQ(config.code, 2);
  EXPECT_NE(config.err.find("cluster-node-timeot"), std::string::npos) << config.err;
  const Result cell = Run(std::string("compare ") + kResults + " --cell-a knob=default");
  EXPECT_EQ(cell.code, 2);
  EXPECT_NE(cell.err.find("--cell-a without --cell-b"), std::string::npos) << cell.err;
}

TEST_F(StudyCliTest, CellsThatStayUncertainAreNamed) {
  const std::string out = (directory_ / "open.jsonl").string();
  const Result result =
      Run("sweep -q " + Kill() + " --until 'covered 0.001' --seeds 1..3 --out " + out);
  EXPECT_NE(result.out.find("--until covered 0.001: not reached in 1 cell; more runs are needed"),
            std::string::npos)
      << result.out << result.err;
}

TEST_F(StudyCliTest, ARunThatFailsIsSaidWhenCompared) {
  const std::string file = Scenario("fails",
                                    "duration: 60s\ntimeline:\n"
                                    "  - {at: 10s, fault: kill, target: {nodes: 0}}\n"
                                    "expect:\n  - {event: pfail-set, never: true}\n");
  const Result result = Run("compare " + file + " --cpu none redis-7 --seeds 1..2 --quiet");
  EXPECT_EQ(result.code, 1) << result.err;
  EXPECT_NE(result.out.find("In A, the scenario's checks fail in 2 runs"), std::string::npos)
      << result.out;
}

TEST_F(StudyCliTest, OptionsHaveANearestName) {
  const Result result =
      Run("compare " + Kill() + " --config cluster-node-timout=5s cluster-node-timeout=5s");
  EXPECT_EQ(result.code, 2);
  EXPECT_NE(result.err.find("cluster-node-timeout"), std::string::npos) << result.err;
}

TEST_F(StudyCliTest, PlotWritesThePicture) {
  const fs::path svg = directory_ / "plot.svg";
  const Result result = Run(std::string("plot ") + kResults + " --out " + svg.string() +
                            " --x bytes_per_s_node --y covered --panel victims --series knob");
  EXPECT_EQ(result.code, 0) << result.err;
  EXPECT_NE(ReadFile(svg).find("knob</text>\n</svg>"), std::string::npos);
  const Result points = Run(std::string("plot ") + kResults + " --out " + svg.string() +
                            " --x bytes_per_s_node --y covered --points p.csv");
  EXPECT_EQ(points.code, 2);
  EXPECT_NE(points.err.find("--points without --as lines"), std::string::npos);
}

}  // namespace
}  // namespace gossamer
