#include "sim/sweep/definitions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <vector>

#include "sim/sweep/baseline.h"
#include "sim/sweep/judgement.h"
#include "sim/sweep/run_figures.h"

namespace gossamer::tool {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Not;

TEST(DefinitionsTest, AreStoredWithEachResult) {
  const SweepLine line = LineOf(sim::RunReport(), "hash");
  EXPECT_EQ(ReadLine(WriteLine(line)).value().definitions, CurrentDefinitions());
}

TEST(DefinitionsTest, OfALaterReleaseAreNotComparable) {
  const FigureValues run = {{"client_errors", kMillionths}};
  Definitions later = CurrentDefinitions();
  later["client_errors"] = 2;
  EXPECT_THAT(IncomparableFigures(run, CurrentDefinitions(), run, CurrentDefinitions()), IsEmpty());
  EXPECT_THAT(IncomparableFigures(run, later, run, CurrentDefinitions()),
              ElementsAre("client_errors"));
}

TEST(DefinitionsTest, ARevisionCountsOnlyForRunsThatItAffects) {
  const FigureValues of_0_5_0 = {{"excess_loss", 0}, {"client_lost_writes", 9 * kMillionths}};
  FigureValues today = {{"excess_loss", 0}, {"client_lost_writes", 0}};
  EXPECT_THAT(IncomparableFigures(of_0_5_0, std::nullopt, today, CurrentDefinitions()),
              Not(Contains("client_lost_writes")));
  today["client_evicted_writes"] = 9 * kMillionths;
  EXPECT_THAT(IncomparableFigures(of_0_5_0, std::nullopt, today, CurrentDefinitions()),
              Contains("client_lost_writes"));
}

// Release 0.4.0 did not count a shard as emptied if the scenario had a workload.
std::vector<RunPair> EmptiedShardsAcrossReleases(const char* digest_today) {
  const SweepRun old = {.cell = {},
                        .figures = {{"emptied_shards", 0}, {"client_errors", 0}},
                        .hash = "hash",
                        .digest = "digest"};
  SweepRun today = old;
  today.figures["emptied_shards"] = kMillionths;
  today.digest = digest_today;
  today.definitions = CurrentDefinitions();
  std::vector<RunPair> pairs(kFewestBaselineSeeds, PairOf(old, today));
  return pairs;
}

TEST(DefinitionsTest, AnIdenticalRunPassesTheGateAndIsNoDifference) {
  const std::vector<RunPair> pairs = EmptiedShardsAcrossReleases("digest");
  EXPECT_THAT(IncomparableDifferences(pairs), ElementsAre("emptied_shards"));
  EXPECT_EQ(Judge(Compare(pairs, {})).status, "No difference");
  for (const sim::SeedsComparison& one : JudgeGate(pairs, {}))
    EXPECT_EQ(one.verdict, sim::Verdict::kPass) << one.text;
}

TEST(DefinitionsTest, AChangedRunThatMayHideALossIsInconclusive) {
  EXPECT_EQ(JudgeGate(EmptiedShardsAcrossReleases("other"), {}).back().verdict,
            sim::Verdict::kInconclusive);
}

}  // namespace
}  // namespace gossamer::tool
