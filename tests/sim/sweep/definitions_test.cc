#include "sim/sweep/definitions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "sim/sweep/baseline.h"
#include "sim/sweep/judgement.h"
#include "sim/sweep/run_figures.h"

namespace gossamer::tool {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(DefinitionsTest, AreStoredWithEachResult) {
  const SweepLine line = LineOf(sim::RunReport(), "hash");
  EXPECT_EQ(ReadLine(WriteLine(line)).value().definitions, CurrentDefinitions());
}

TEST(DefinitionsTest, OfALaterReleaseAreNotComparable) {
  const SweepRun today = {
      .cell = {}, .figures = {{"client_errors", kMillionths}}, .definitions = CurrentDefinitions()};
  SweepRun later = today;
  later.definitions.emplace(CurrentDefinitions())["client_errors"] = 2;
  EXPECT_THAT(IncomparableFigures(today, today), IsEmpty());
  EXPECT_THAT(IncomparableFigures(later, today), ElementsAre("client_errors"));
  EXPECT_THAT(IncomparableFigures(today, later), ElementsAre("client_errors"));
}

TEST(DefinitionsTest, AResultWithoutThemIsTrustedOnlyForUnchangedFiguresThatItHas) {
  const SweepRun old = {
      .cell = {}, .figures = {{"covered_us", 1}, {"client_lost_writes", 1}}, .build = "old"};
  SweepRun other = old;
  other.figures = {{"covered_us", 2}, {"client_lost_writes", 2}, {"write_downtime_us", 2}};
  const auto left_out = [&] { return IncomparableDifferences(std::vector{PairOf(old, other)}); };
  EXPECT_THAT(left_out(), IsEmpty());
  other.build = "other";
  EXPECT_THAT(left_out(), ElementsAre("client_lost_writes", "write_downtime"));
  other.definitions = CurrentDefinitions();
  EXPECT_THAT(left_out(), ElementsAre("client_lost_writes", "write_downtime"));
}

// The figure has risen from 0, but its definition has changed since the old release.
std::vector<RunPair> LossAcrossReleases(const char* figure, const char* digest_today) {
  const SweepRun old = {.cell = {}, .figures = {{figure, 0}}, .hash = "hash", .digest = "digest"};
  SweepRun today = old;
  today.figures[figure] = kMillionths;
  today.digest = digest_today;
  today.definitions = CurrentDefinitions();
  std::vector<RunPair> pairs(kFewestBaselineSeeds, PairOf(old, today));
  return pairs;
}

TEST(DefinitionsTest, AnIdenticalRunPassesTheGateAndIsNoDifference) {
  const std::vector<RunPair> pairs = LossAcrossReleases("emptied_shards", "digest");
  EXPECT_THAT(IncomparableDifferences(pairs), ElementsAre("emptied_shards"));
  EXPECT_EQ(Judge(Compare(pairs, {})).status, "No difference");
  for (const sim::SeedsComparison& one : JudgeGate(pairs, {}))
    EXPECT_EQ(one.verdict, sim::Verdict::kPass) << one.text;
}

TEST(DefinitionsTest, AChangedRunThatMayHideALossIsInconclusive) {
  for (const char* figure : {"emptied_shards", "excess_loss", "client_lost_writes"}) {
    EXPECT_EQ(JudgeGate(LossAcrossReleases(figure, "other"), {}).back().verdict,
              sim::Verdict::kInconclusive)
        << figure;
  }
}

}  // namespace
}  // namespace gossamer::tool
