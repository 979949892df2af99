#include "sim/measure/seeds_summary.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "sim/report/json/json_report.h"
#include "tests/sim/report/example_report.h"
#include "tests/sim/report/xml_check.h"

namespace gossamer::sim {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::SizeIs;

// A run of that seed, failed by an expectation, or not.
RunReport Seed(uint64_t seed, bool failed = false) {
  RunReport run = HappyReport();
  run.seed = seed;
  if (failed) run.expectations[0].verdict = Verdict::kFail;
  DecideVerdict(true, &run);
  return run;
}

TEST(SeedsSummaryTest, KeepsFewWholeReports) {
  SeedsSummary summary;
  for (uint64_t seed = 1; seed <= 1000; ++seed) summary.Add(Seed(seed, seed > 100));
  const SeedsReport report = summary.Finish();
  EXPECT_EQ(report.runs, 1000u);
  EXPECT_EQ(report.passed(), 100u);
  EXPECT_THAT(report.whole, SizeIs(1 + kWholeFailures));
  EXPECT_EQ(report.first().seed, 1u);
  EXPECT_EQ(report.FirstNotPassed()->seed, 101u);
  EXPECT_THAT(report.expectations.at(0).failed, SizeIs(900));
}

TEST(SeedsSummaryTest, KeepsTheFirstReportOfEachFinding) {
  SeedsSummary summary;
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    RunReport run = Seed(seed, seed <= 50);
    if (seed == 70 || seed == 80)
      run.violations = {{Invariant::kVoteOnce, Instant{} + Seconds(61), 0, "twice"}};
    if (seed == 90) run.incidents[0].ok = {};
    summary.Add(std::move(run));
  }
  const SeedsReport report = summary.Finish();
  EXPECT_EQ(report.WholeOf(70).violations.size(), 1u);
  EXPECT_EQ(report.WholeOf(90).seed, 90u);
  EXPECT_THAT(report.violated.at("vote_once"), ElementsAre(70u, 80u));
  EXPECT_THAT(SeedsText(report), HasSubstr("--seed 90"));
  EXPECT_THAT(GithubAnnotations(std::vector<SeedsReport>{report}),
              HasSubstr("2 of 100 seeds: 70, 80"));
}

TEST(SeedsSummaryTest, ASeriesIsWorseThanItsBaseline) {
  SeedsReport report = SummarizeSeeds(Runs{Seed(1), Seed(2)});
  EXPECT_EQ(report.verdict, Verdict::kPass);
  report.SetComparisons("base.jsonl", {{"covered", Verdict::kFail, "median 3 s, was 2 s"},
                                       {"bytes", Verdict::kPass, "the same"}});
  EXPECT_EQ(report.verdict, Verdict::kFail);
  EXPECT_THAT(SeedsText(report), HasSubstr("Against base.jsonl\n  fail covered: median 3 s"));
  const std::vector<SeedsReport> files = {report};
  EXPECT_THAT(MarkdownReport(files), HasSubstr("| covered | **fail** | median 3 s, was 2 s |"));
  EXPECT_THAT(HtmlReport(files), HasSubstr("median 3 s, was 2 s"));
  EXPECT_THAT(GithubAnnotations(files),
              HasSubstr("title=quickstart%3A covered against base.jsonl::median 3 s, was 2 s\n"));
  std::string xml;
  JunitWriter junit([&](std::string_view text) { xml += text; }, std::make_unique<MemorySpool>());
  junit.EndFile(report);
  EXPECT_TRUE(junit.Finish({}));
  EXPECT_EQ(ParseXml(xml).Attribute("failures"), "1");
  EXPECT_THAT(xml, HasSubstr("name=\"all seeds: covered against base.jsonl\""));
  EXPECT_EQ(SeedsJson(report)["baseline"]["figures"][0]["verdict"], "fail");
}

TEST(SeedsJsonTest, IsTheSameAloneAndInAnArray) {
  const Runs runs = ThreeSeeds();
  const nlohmann::ordered_json one = SeedsJson(runs);
  EXPECT_EQ(SeedsJson(runs, true), nlohmann::ordered_json::array({one}));
  EXPECT_EQ(one["runs"][2], JsonReport(runs[2]));
}

}  // namespace
}  // namespace gossamer::sim
