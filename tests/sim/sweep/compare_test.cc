// Paired comparisons: which pairs count, and what is said about them.
#include "sim/sweep/compare.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "sim/sweep/baseline.h"
#include "sim/sweep/compare_page.h"
#include "sim/sweep/definitions.h"
#include "sim/sweep/judgement.h"
#include "sim/sweep/run_figures.h"

namespace gossamer::tool {
namespace {

SweepFigure Figure(const std::string& name) { return *ResolveFigure(name, FigureKeys()); }

std::vector<RunPair> Pairs(int64_t first_us, int64_t step_us, size_t count) {
  std::vector<RunPair> pairs;
  for (size_t i = 0; i < count; ++i) {
    const int64_t a = 5'000'000 + static_cast<int64_t>(i % 7) * 900'000;
    const int64_t difference = first_us + step_us * static_cast<int64_t>(i);
    pairs.push_back({{{"promoted_us", a}}, {{"promoted_us", a + difference}}});
  }
  return pairs;
}

TEST(CompareTest, AConstantGainIsFoundInNoise) {
  const Comparison result = Compare(Pairs(-410'000, 0, 12), {Figure("promoted")});
  const FigureComparison& one = result.figures.front();
  EXPECT_TRUE(one.shown());
  EXPECT_EQ(one.smaller, 12u);
  EXPECT_DOUBLE_EQ(one.difference, -410'000);
  EXPECT_EQ(VerdictText(one), "B is 0.410 s faster, 0.410 to 0.410");
}

Judgement JudgeBy(const std::vector<RunPair>& pairs, const std::vector<std::string>& names) {
  std::vector<SweepFigure> figures;
  for (const std::string& name : names) figures.push_back(Figure(name));
  return Judge(Compare(pairs, figures));
}

TEST(CompareTest, TheBetterSideIsNamedOnlyWithEvidence) {
  EXPECT_EQ(JudgeBy(Pairs(-410'000, 0, 12), {"promoted"}).status, "B is better");
  EXPECT_EQ(JudgeBy(Pairs(410'000, 0, 12), {"promoted"}).status, "A is better");
  EXPECT_EQ(JudgeBy(Pairs(0, 0, 12), {"promoted"}).status, "No difference");
  EXPECT_EQ(JudgeBy(Pairs(-550'000, 100'000, 12), {"promoted"}).status, "No winner");
  EXPECT_EQ(JudgeBy(Pairs(-410'000, 0, 3), {"promoted"}).sentence,
            "Too few runs differ to tell which is better; add seeds.");
}

TEST(CompareTest, AFasterSideThatLosesWritesOrDoesNotRecoverIsNotBetter) {
  std::vector<RunPair> pairs = Pairs(-2'000'000, 0, 20);
  for (size_t i = 0; i < pairs.size(); ++i) {
    pairs[i].a["client_lost_writes"] = 0;
    pairs[i].b["client_lost_writes"] = i < 8 ? kMillionths : 0;
  }
  EXPECT_EQ(JudgeBy(pairs, {"promoted", "client_lost_writes"}).status, "Trade-off");
  pairs[0].b["never_recovers"] = kMillionths;
  EXPECT_EQ(JudgeBy(pairs, {"promoted"}).sentence,
            "A is better: there is no run in which service never recovers, against 1 of 20.");
}

TEST(CompareTest, ASmallGainIsNoTradeOff) {
  std::vector<RunPair> pairs = Pairs(-410'000, 0, 20);
  for (RunPair& pair : pairs) {
    pair.a["client_lost_writes"] = 0;
    pair.b["client_lost_writes"] = 50 * kMillionths;
  }
  EXPECT_EQ(JudgeBy(pairs, {"promoted", "client_lost_writes"}).status, "A is better");
}

TEST(CompareTest, ALongerNodeTimeoutDoesNotExcuseTheSameLoss) {
  std::vector<RunPair> pairs = Pairs(15'000'000, 0, 20);
  for (RunPair& pair : pairs) {
    pair.a["loss_window_us"] = pair.b["loss_window_us"] = 16'000'000;
    pair.a["excess_loss"] = kMillionths;
  }
  EXPECT_EQ(JudgeBy(pairs, {"promoted"}).status, "A is better");
  for (RunPair& pair : pairs) pair.b["loss_window_us"] = 4'000'000;
  EXPECT_EQ(JudgeBy(pairs, {"promoted"}).status, "B is better");
}

TEST(CompareTest, DifferencesOnBothSidesShowNothing) {
  const Comparison result = Compare(Pairs(-550'000, 100'000, 12), {Figure("promoted")});
  EXPECT_EQ(VerdictText(result.figures.front()), "no difference shown");
}

TEST(CompareTest, FewPairsCannotShowAnything) {
  const Comparison result = Compare(Pairs(-400'000, 0, 5), {Figure("promoted")});
  EXPECT_EQ(VerdictText(result.figures.front()),
            "no difference shown: 5 pairs that differ are too few");
}

TEST(CompareTest, ManyFiguresNeedMorePairs) {
  std::vector<RunPair> pairs = Pairs(-400'000, 0, 6);
  for (RunPair& pair : pairs) {
    pair.a["covered_us"] = 1;
    pair.b["covered_us"] = 1;
  }
  const Comparison result = Compare(pairs, {Figure("promoted"), Figure("covered")});
  EXPECT_EQ(VerdictText(result.figures.front()),
            "no difference shown: 6 pairs that differ are too few to judge 2 figures");
  EXPECT_TRUE(Compare(pairs, {Figure("promoted")}).figures.front().shown());
}

TEST(CompareTest, WhatHappenedNowhereIsNotIdentical) {
  const Comparison result = Compare(Pairs(0, 0, 9), {Figure("election")});
  EXPECT_NE(CompareText(result, {}, {.chosen_figures = true}).find("none of the figures happened"),
            std::string::npos);
}

TEST(CompareTest, TheSameTwiceIsIdenticalInEveryPair) {
  const Comparison result = Compare(Pairs(0, 0, 9), {Figure("promoted"), Figure("election")});
  ASSERT_EQ(result.figures.size(), 1u);  // elections happened nowhere
  EXPECT_NE(CompareText(result, {}, {.chosen_figures = true})
                .find("every pair is identical in every figure"),
            std::string::npos);
}

TEST(CompareTest, WhatHappenedInOneRunOnlyIsCountedAndSaid) {
  std::vector<RunPair> pairs = Pairs(-400'000, 0, 10);
  pairs[0].b.clear();
  pairs[1].a.clear();
  pairs[2].a.clear();
  const Comparison result = Compare(pairs, {Figure("promoted")});
  const FigureComparison& one = result.figures.front();
  EXPECT_EQ(one.pairs, 7u);
  EXPECT_EQ(one.only_a, 1u);
  EXPECT_EQ(one.only_b, 2u);
  EXPECT_EQ(VerdictText(one),
            "B is 0.400 s faster, 0.400 to 0.400; in 1 pair it happened only in A; in 2 pairs it "
            "happened only in B");
  EXPECT_EQ(CompareJson(result)["figures"][0]["median_difference"], -400'000.0);
}

// One true difference among many figures needs a smaller p-value.
TEST(CompareTest, ManyFiguresAreCorrectedFor) {
  const std::vector<SweepFigure> many(8, Figure("promoted"));
  const std::vector<RunPair> pairs = Pairs(-400'000, 0, 7);  // p = 1/64
  EXPECT_TRUE(Compare(pairs, {Figure("promoted")}).figures.front().shown());
  EXPECT_FALSE(Compare(pairs, many).figures.front().shown());
}

TEST(CompareTest, RunsThatDidNotPassAreCounted) {
  const FigureValues values = {{"promoted_us", 10}};
  const auto figure = ResolveFigure("promoted", {"promoted_us"});
  ASSERT_TRUE(figure.ok()) << figure.status();
  const std::vector<RunPair> pairs = {{values, values, "pass", "fail"},
                                      {values, values, "inconclusive", "fail"}};
  const Comparison comparison = Compare(pairs, {*figure});
  EXPECT_EQ(comparison.not_passed_a.inconclusive, 1u);
  EXPECT_EQ(comparison.not_passed_b.failed, 2u);
  EXPECT_NE(CompareText(comparison, {}, {.chosen_figures = true})
                .find("inconclusive in 1.\n  In B, the scenario's checks fail in 2 runs"),
            std::string::npos)
      << CompareText(comparison, {}, {.chosen_figures = true});
}

TEST(PairCellsTest, SeedsAndOtherAxesMustBeEqual) {
  SweepResults results;
  results.axes = {"size", "knob"};
  const auto add = [&](const char* size, const char* knob, uint64_t seed, int64_t value) {
    results.runs.push_back({{{"size", size}, {"knob", knob}}, seed, {{"promoted_us", value}}});
  };
  add("6", "a", 1, 10);
  add("6", "b", 1, 11);
  add("9", "a", 1, 20);
  add("9", "b", 2, 21);
  add("9", "c", 1, 99);
  size_t unpaired = 0;
  const auto pairs = PairCells({results, {{"knob", "a"}}}, {results, {{"knob", "b"}}}, &unpaired);
  ASSERT_EQ(pairs.size(), 1u);
  EXPECT_EQ(pairs[0].a.at("promoted_us"), 10);
  EXPECT_EQ(pairs[0].b.at("promoted_us"), 11);
  EXPECT_EQ(unpaired, 2u);
}

TEST(PairCellsTest, TwoFilesMayNameTheirAxesInAnyOrder) {
  const SweepRun one{{{"size", "6"}, {"knob", "a"}}, 1, {{"promoted_us", 10}}};
  const SweepRun same{{{"knob", "a"}, {"size", "6"}}, 1, {{"promoted_us", 12}}};
  const SweepRun other{{{"knob", "b"}, {"size", "6"}}, 1, {{"promoted_us", 13}}};
  SweepResults before;
  before.runs = {one};
  SweepResults after;
  after.runs = {other, same};
  size_t unpaired = 0;
  const auto pairs = PairCells({before, {}}, {after, {}}, &unpaired);
  ASSERT_EQ(pairs.size(), 1u);
  EXPECT_EQ(pairs[0].a.at("promoted_us"), 10);
  EXPECT_EQ(pairs[0].b.at("promoted_us"), 12);
  EXPECT_EQ(unpaired, 1u);
}

TEST(CompareTest, AnErasedShardOutweighsAnyOutage) {
  std::vector<RunPair> pairs = Pairs(-500'000, 0, 20);
  pairs[3].b["emptied_shards"] = kMillionths;
  EXPECT_EQ(JudgeBy(pairs, {"promoted"}).status, "A is better");
  for (RunPair& pair : pairs) pair.a["never_recovers"] = kMillionths;
  const Judgement judgement = JudgeBy(pairs, {"promoted"});
  EXPECT_EQ(judgement.status, "A is better");
  EXPECT_TRUE(judgement.sentence.ends_with("Even so, service never recovers in 20 of 20 seeds."));
}

TEST(CompareTest, CopiesDecideOnlyIfBothSidesMeasuredThem) {
  std::vector<RunPair> pairs = Pairs(-500'000, 0, 10);
  for (RunPair& pair : pairs) pair.b["single_copy_shards"] = kMillionths;
  std::vector<RunPair> across_releases;
  for (const RunPair& pair : pairs) {
    across_releases.push_back(
        PairOf({.cell = {}, .figures = pair.a},
               {.cell = {}, .figures = pair.b, .definitions = CurrentDefinitions()}));
  }
  EXPECT_EQ(JudgeBy(across_releases, {"promoted"}).status, "B is better");
  for (RunPair& pair : pairs) pair.a["single_copy_shards"] = 0;
  EXPECT_EQ(JudgeBy(pairs, {"promoted"}).status, "A is better");
}

sim::Verdict GateVerdict(const std::vector<RunPair>& pairs, const char* limit) {
  return JudgeGate(pairs, {*ParseWorseLimit(limit)}).front().verdict;
}

TEST(GateTest, OneMoreDamagedRunFailsWhateverTheLimit) {
  for (const char* key : {"emptied_shards", "never_recovers", "lost_shards"}) {
    std::vector<RunPair> pairs = Pairs(0, 0, 20);
    pairs[3].b[key] = kMillionths;
    EXPECT_EQ(GateVerdict(pairs, "promoted=10%"), sim::Verdict::kFail) << key;
    pairs[4].a[key] = kMillionths;
    EXPECT_EQ(GateVerdict(pairs, "promoted=10%"), sim::Verdict::kPass) << key;
  }
}

TEST(GateTest, OnlyALimitOnTheOutageWidensThatOnDowntime) {
  std::vector<RunPair> pairs = Pairs(0, 0, 20);
  for (RunPair& pair : pairs) {
    pair.a["write_downtime_us"] = 7'000'000;
    pair.b["write_downtime_us"] = 25'000'000;
  }
  const auto on_downtime = [&](const char* limit) {
    return JudgeGate(pairs, {*ParseWorseLimit(limit)}).back().verdict;
  };
  EXPECT_EQ(on_downtime("covered=1000%"), sim::Verdict::kPass);
  EXPECT_EQ(on_downtime("first_fail=1000%"), sim::Verdict::kFail);
}

TEST(GateTest, LostWritesCountIfRareAndNeverPassIfUnknown) {
  std::vector<RunPair> pairs = Pairs(0, 0, 20);
  for (RunPair& pair : pairs) pair.a = pair.b = {{"client_errors", 0}, {"client_lost_writes", 0}};
  EXPECT_EQ(GateVerdict(pairs, "lost_writes=10%"), sim::Verdict::kPass);
  pairs[19].a = pairs[19].b = {{"client_unknown_writes", kMillionths}};
  EXPECT_EQ(GateVerdict(pairs, "lost_writes=10%"), sim::Verdict::kInconclusive);
  for (size_t i = 0; i < 8; ++i) pairs[i].b["client_lost_writes"] = kMillionths;
  EXPECT_EQ(GateVerdict(pairs, "lost_writes=10%"), sim::Verdict::kFail);
}

Judgement RecommendAmong(const std::vector<FigureValues>& cells) {
  constexpr size_t kSeeds = 10;
  std::vector<SweepLine> lines(cells.size() * kSeeds);
  std::vector<SweepRow> rows(cells.size());
  for (size_t i = 0; i < lines.size(); ++i) {
    lines[i].seed = i % kSeeds;
    lines[i].figures = cells[i / kSeeds];
    rows[i / kSeeds].labels = {std::to_string(i / kSeeds)};
    rows[i / kSeeds].lines.push_back(&lines[i]);
  }
  std::vector<sim::StudyAxis> axes(1);
  axes[0].name = "cell";
  return Recommend(axes, rows, {});
}

TEST(RecommendTest, AFastCellThatLosesDataIsNotRecommended) {
  const FigureValues slow = {{"slots_out_worst_us", 9'000'000}, {"lost_bytes", kMillionths}};
  const FigureValues fast = {{"slots_out_worst_us", 5'000'000}, {"lost_bytes", kMillionths}};
  const FigureValues lossy = {{"slots_out_worst_us", 1}, {"lost_bytes", 6 * kMillionths}};
  const FigureValues erased = {{"slots_out_worst_us", 1}, {"emptied_shards", kMillionths}};
  const Judgement judgement = RecommendAmong({erased, slow, fast});
  EXPECT_EQ(judgement.status, "Recommended");
  EXPECT_TRUE(judgement.sentence.starts_with("cell=2 is better than cell=1: the outage is 4 s"));
  EXPECT_EQ(RecommendAmong({lossy, slow, fast}).status, "Trade-off");
  EXPECT_EQ(RecommendAmong({fast, fast}).status, "No winner");
  EXPECT_EQ(RecommendAmong({erased, erased}).status, "No safe cell");
}

}  // namespace
}  // namespace gossamer::tool
