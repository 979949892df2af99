#include "sim/sweep/definitions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/sweep/baseline.h"
#include "sim/sweep/compare_page.h"
#include "sim/sweep/judgement.h"
#include "sim/sweep/run_figures.h"

namespace gossamer::tool {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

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

// Only the lost writes can differ, and the old release has another definition of them.
std::vector<RunPair> LostWritesAcrossReleases(int64_t before, int64_t after,
                                              const char* digest_today) {
  const SweepRun old = {
      .cell = {},
      .figures = {{"covered_us", kMillionths}, {"client_lost_writes", before * kMillionths}},
      .hash = "hash",
      .digest = "digest"};
  SweepRun today = old;
  today.figures["client_lost_writes"] = after * kMillionths;
  today.digest = digest_today;
  today.definitions = CurrentDefinitions();
  std::vector<RunPair> pairs(6, PairOf(old, today));
  return pairs;
}

Comparison CompareCoverage(const std::vector<RunPair>& pairs) {
  return Compare(pairs, {ResolveFigure("covered", FigureKeys()).value()});
}

TEST(DefinitionsTest, EachSideStillReportsItsOwnLoss) {
  const Comparison comparison = CompareCoverage(LostWritesAcrossReleases(3, 107, "other"));
  EXPECT_THAT(comparison.outcome_a.Clauses(),
              ElementsAre("acknowledged writes are lost in 6 of 6 seeds (up to 3)"));
  EXPECT_THAT(comparison.outcome_b.Clauses(),
              ElementsAre("acknowledged writes are lost in 6 of 6 seeds (up to 107)"));
  EXPECT_EQ(Judge(comparison).status, "No winner");
}

TEST(DefinitionsTest, RunsAreNotCalledAlikeWhileAnIncomparableFigureDiffers) {
  for (const char* digest : {"digest", "other"}) {
    const std::vector<RunPair> pairs = LostWritesAcrossReleases(0, 107, digest);
    const std::string text = CompareText(CompareCoverage(pairs), pairs, {});
    EXPECT_THAT(text, HasSubstr("In B, acknowledged writes are lost in 6 of 6 seeds"));
    EXPECT_THAT(text, Not(HasSubstr("same outcome")));
    EXPECT_THAT(text, Not(HasSubstr("identical")));
  }
}

TEST(DefinitionsTest, TheGatePrintsBothValuesOfAnIncomparableFigure) {
  const sim::SeedsComparison last = JudgeGate(LostWritesAcrossReleases(0, 107, "other"), {}).back();
  EXPECT_EQ(last.verdict, sim::Verdict::kInconclusive);
  EXPECT_THAT(last.text, HasSubstr("client_lost_writes (median 107, was 0; differs in 6 pairs)"));
}

TEST(DefinitionsTest, AnEqualIncomparableFigureIsListed) {
  const std::vector<RunPair> pairs = LostWritesAcrossReleases(0, 0, "other");
  const Comparison comparison = CompareCoverage(pairs);
  EXPECT_THAT(comparison.incomparable, ElementsAre("client_lost_writes"));
  EXPECT_EQ(Judge(comparison).status, "No difference");
  const std::vector<sim::SeedsComparison> gate = JudgeGate(pairs, {});
  ASSERT_EQ(gate.size(), 1U);
  EXPECT_EQ(gate.front().verdict, sim::Verdict::kPass);
  EXPECT_THAT(gate.front().text, HasSubstr("client_lost_writes;"));
}

TEST(DefinitionsTest, AStoredNullIsAFigureThatTheReleaseKnew) {
  const std::string line =
      R"({"schema_version":1,"sweep":"s","cell":{},"seed":1,"hash":"h","build":"old",)"
      R"("digest":"d","verdict":"pass","nodes":6,"virtual_us":1,"wall_us":1,)"
      R"("figures":{"covered_us":null}})";
  const std::string merged = WriteLine(ReadLine(line).value());
  for (const SweepRun& old : {RunOf(ReadLine(line).value()), RunOf(ReadLine(merged).value()),
                              ParseResults(line, "old").value().runs.front()}) {
    SweepRun today = {.cell = {},
                      .figures = {{"covered_us", 1}, {"write_downtime_us", 1}},
                      .hash = "h",
                      .digest = "other",
                      .definitions = CurrentDefinitions()};
    const auto left_out = [&] { return IncomparableDifferences(std::vector{PairOf(old, today)}); };
    EXPECT_THAT(left_out(), ElementsAre("write_downtime"));
    // In the same run, a value where there was none shows another definition.
    today.digest = "d";
    EXPECT_THAT(left_out(), ElementsAre("covered", "write_downtime"));
  }
}

}  // namespace
}  // namespace gossamer::tool
