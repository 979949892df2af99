// Runs held against those of an earlier time.
#include "sim/sweep/baseline.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <sstream>
#include <string>
#include <vector>

namespace gossamer::tool {
namespace {

// A kill at 0 that was covered after `covered_us`; 0: never.
sim::RunReport SeedRun(uint64_t seed, int64_t covered_us) {
  sim::RunReport run;
  run.scenario.name = "kill";
  run.seed = seed;
  run.verdict = sim::Verdict::kPass;
  sim::IncidentTimes& incident = run.incidents.emplace_back();
  incident.observers = 5;
  sim::VictimTimes& victim = incident.victims.emplace_back();
  victim.was_primary = victim.has_survivor = true;
  if (covered_us > 0) victim.covered = Instant{covered_us};
  return run;
}

std::string Saved(const std::vector<sim::RunReport>& runs) {
  std::string text;
  BaselineWriter writer([&](std::string_view part) { text += part; });
  for (const sim::RunReport& run : runs) writer.Add(run);
  return text;
}

// Seeds 1 to `count`, each covered a bit later than the one before.
std::vector<sim::RunReport> Series(uint64_t count, double factor) {
  std::vector<sim::RunReport> runs;
  for (uint64_t seed = 1; seed <= count; ++seed) {
    const auto us = static_cast<double>(1'000'000 + 10'000 * seed);
    runs.push_back(SeedRun(seed, static_cast<int64_t>(us * factor)));
  }
  return runs;
}

sim::SeedsComparison Judged(const std::string& old, const std::vector<sim::RunReport>& runs,
                            const std::string& limit = "covered=10%") {
  Baseline baseline("base.jsonl", {*ParseWorseLimit(limit)});
  std::istringstream in(old);
  EXPECT_EQ(baseline.Read(&in), "");
  for (const sim::RunReport& run : runs) baseline.Add(run);
  sim::SeedsReport report = sim::SummarizeSeeds(runs);
  baseline.Judge(&report);
  return report.comparisons.at(report.comparisons.size() - 1);
}

TEST(BaselineTest, WorseByMoreThanTheLimitFails) {
  const std::string old = Saved(Series(10, 1));
  const sim::SeedsComparison worse = Judged(old, Series(10, 1.2));
  EXPECT_EQ(worse.verdict, sim::Verdict::kFail);
  EXPECT_EQ(worse.text,
            "median 1.266 s, was 1.055 s; worse by more than 10% in 10 of 10 pairs, better in 0; "
            "most in seed 10: 1.320 s, was 1.100 s");
  EXPECT_EQ(Judged(old, Series(10, 1.09)).verdict, sim::Verdict::kPass);
  EXPECT_EQ(Judged(old, Series(10, 0.5)).verdict, sim::Verdict::kPass);
  EXPECT_EQ(Judged(old, Series(10, 1)).verdict, sim::Verdict::kPass);
  EXPECT_EQ(Judged(old, Series(10, 1.01), "covered=0%").verdict, sim::Verdict::kFail);
}

TEST(BaselineTest, TooFewPairsDecideNothing) {
  const std::string old = Saved(Series(3, 1));
  EXPECT_EQ(Judged(old, Series(10, 2)).verdict, sim::Verdict::kInconclusive);
  const sim::SeedsComparison none = Judged(old, {SeedRun(77, 1)});
  EXPECT_EQ(none.verdict, sim::Verdict::kInconclusive);
  EXPECT_NE(none.text.find("--save-baseline"), std::string::npos);
}

TEST(BaselineTest, SeedsThatItLacksAreReported) {
  EXPECT_EQ(Judged(Saved(Series(2, 1)), Series(50, 1)).verdict, sim::Verdict::kInconclusive);
  const sim::SeedsComparison some = Judged(Saved(Series(8, 1)), Series(50, 1));
  EXPECT_EQ(some.verdict, sim::Verdict::kPass);
  EXPECT_TRUE(some.text.starts_with("the baseline lacks 42 of 50 seeds")) << some.text;
}

TEST(BaselineTest, FilesWithTheSameNameAreKeptApart) {
  std::vector<sim::RunReport> slow = Series(8, 3);
  for (sim::RunReport& run : slow) run.environment.scenario_hash = "of another file";
  const std::string old = Saved(Series(8, 1)) + Saved(slow);
  EXPECT_EQ(Judged(old, slow).verdict, sim::Verdict::kPass);
  EXPECT_EQ(Judged(old, Series(8, 3)).verdict, sim::Verdict::kFail);
}

TEST(BaselineTest, WhatNoLongerHappensFails) {
  std::vector<sim::RunReport> runs = Series(10, 1);
  runs[4] = SeedRun(5, 0);
  const sim::SeedsComparison lost = Judged(Saved(Series(10, 1)), runs);
  EXPECT_EQ(lost.verdict, sim::Verdict::kFail);
  EXPECT_NE(lost.text.find("in seed 5 it no longer happens"), std::string::npos) << lost.text;
}

TEST(BaselineTest, ScenariosAndCellsAreKeptApart) {
  std::vector<sim::RunReport> runs = Series(8, 1);
  for (sim::RunReport run : Series(8, 3)) {
    run.scenario.cell = "size=n3,knob=x";
    runs.push_back(run);
  }
  const std::string old = Saved(runs);
  EXPECT_EQ(Judged(old, Series(8, 2)).verdict, sim::Verdict::kFail);
  std::vector<sim::RunReport> other = Series(8, 2);
  for (sim::RunReport& run : other) run.scenario.cell = "size=n3,knob=x";
  EXPECT_EQ(Judged(old, other).verdict, sim::Verdict::kPass);
  const auto results = ParseResults(old, "base.jsonl");
  ASSERT_TRUE(results.ok()) << results.status();
  EXPECT_EQ(results->runs.size(), 16u);
}

TEST(BaselineTest, ALimitIsAFigureAndAShare) {
  const auto limit = ParseWorseLimit("covered-first_fail=12.5%");
  ASSERT_TRUE(limit.ok()) << limit.status();
  EXPECT_DOUBLE_EQ(limit->share, 0.125);
  for (const char* wrong : {"covered", "covered=10", "covered=%", "covered=-1%", "covered=1%%",
                            "=5%", "coverd=5%", "covered=nan%"}) {
    EXPECT_NE(ParseWorseLimit(wrong).status().message(), "") << wrong;
  }
}

TEST(BaselineTest, AnotherFileIsNamedWithItsLine) {
  const std::string good = Saved(Series(1, 1));
  const auto error_of = [](const std::string& text) {
    Baseline baseline("b", {});
    std::istringstream in(text);
    return baseline.Read(&in);
  };
  EXPECT_EQ(error_of(good + "{}\n" + good).substr(0, 4), "b:2:");
  EXPECT_EQ(error_of(good + "{\"schema"), "") << "a last line that was cut off";
  EXPECT_NE(error_of(""), "");
}

}  // namespace
}  // namespace gossamer::tool
