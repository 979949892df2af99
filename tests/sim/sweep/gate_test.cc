// Tests the baseline gate as an instrument: its error rates, and that more harm never helps.

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "sim/measure/run_recorder.h"
#include "sim/model/world.h"
#include "sim/scenario/load/loader.h"
#include "sim/sweep/baseline.h"
#include "sim/sweep/run_figures.h"

namespace gossamer::tool {
namespace {

using sim::Verdict;

constexpr size_t kSeeds = 50;
constexpr int kTrials = 1000;

struct Population {
  const char* name;
  const char* scenario;
};
constexpr Population kPopulations[] = {
    {"Kill", "timeline: [{at: 10s, fault: kill, target: {node: 0}}]"},
    {"RandomVictim",
     "workload: {library: jedis, rate: 20}\n"
     "timeline: [{at: 10s, for: 15s, fault: host-loss, target: {count: 1}}]"},
    {"Partition",
     "workload: {library: jedis, rate: 20}\n"
     "timeline: [{at: 10s, for: 15s, fault: partition, target: {node: 0}}]"},
    {"StaleReads",
     "workload: {library: go-redis, rate: 20, keys: 50, read_from: replica}\n"
     "timeline: [{at: 10s, for: 15s, fault: partition, target: {count: 1}}]"},
};

std::vector<FigureValues> FiguresOfRuns(const Population& population, uint64_t seeds) {
  std::vector<sim::Diagnostic> diagnostics;
  const sim::Scenario scenario =
      sim::LoadScenario(std::string("version: 2\nname: x\nrules: valkey-9.1\nduration: 40s\n"
                                    "cluster: {config: {cluster-node-timeout: 3s}}\n") +
                            population.scenario,
                        "", &diagnostics)
          .value();
  std::vector<FigureValues> runs;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    sim::RunOptions options;
    options.seed = seed;
    sim::RunRecorder recorder;
    sim::World world(scenario, options, recorder.observers());
    const sim::RunResult result = world.Run();
    runs.push_back(LineOf(recorder.Finish(scenario, options, result, {}), "").figures);
  }
  return runs;
}

// Pairs unrelated runs, as a change does that only alters the random numbers.
std::vector<RunPair> DrawPairs(const std::vector<FigureValues>& runs, Rng* rng) {
  std::vector<RunPair> pairs(kSeeds);
  for (size_t i = 0; i < kSeeds; ++i) {
    pairs[i].a = runs[rng->Below(runs.size())];
    pairs[i].b = runs[rng->Below(runs.size())];
    pairs[i].seed = i + 1;
  }
  return pairs;
}

Verdict GateVerdict(std::span<const RunPair> pairs, const std::vector<WorseLimit>& limits = {}) {
  Verdict verdict = Verdict::kPass;
  for (const sim::SeedsComparison& one : JudgeGate(pairs, limits)) {
    if (verdict != Verdict::kFail && one.verdict != Verdict::kPass) verdict = one.verdict;
  }
  return verdict;
}

// Triples the outage in a fifth of the seeds, which are taken from those that have one.
void TripleOutages(std::vector<RunPair>* pairs) {
  size_t left = kSeeds / 5;
  for (RunPair& pair : *pairs) {
    if (left == 0 || !HasAny(pair.b, "slots_out_worst_us")) continue;
    --left;
    for (const char* key : {"slots_out_worst_us", "write_downtime_us", "read_downtime_us"})
      pair.b.at(key) *= 3;
  }
}

class GateErrorRates : public ::testing::TestWithParam<Population> {};

TEST_P(GateErrorRates, ChanceRarelyFailsAndATripledTailRarelyPasses) {
  const std::vector<FigureValues> runs = FiguresOfRuns(GetParam(), 400);
  Rng rng(1, "gate-error-rates");
  std::map<size_t, int> false_alarms = {{6, 0}, {10, 0}, {20, 0}, {kSeeds, 0}};  // by seeds
  int detected = 0;
  for (int trial = 0; trial < kTrials; ++trial) {
    std::vector<RunPair> pairs = DrawPairs(runs, &rng);
    for (auto& [seeds, count] : false_alarms)
      count += GateVerdict(std::span(pairs).first(seeds)) != Verdict::kPass ? 1 : 0;
    TripleOutages(&pairs);
    detected += GateVerdict(pairs) == Verdict::kFail ? 1 : 0;
  }
  for (const auto& [seeds, count] : false_alarms) {
    std::cout << count << " false alarms with " << seeds << " seeds\n";
    EXPECT_LE(count, seeds == kSeeds ? kTrials / 100 : kTrials / 10);
  }
  std::cout << detected << " detections in " << kTrials << " trials\n";
  EXPECT_GE(detected, kTrials * 8 / 10);
}

INSTANTIATE_TEST_SUITE_P(RealRuns, GateErrorRates, ::testing::ValuesIn(kPopulations),
                         [](const auto& test) { return std::string(test.param.name); });

void MakeWorse(Rng* rng, FigureValues* run) {
  constexpr const char* kAmounts[] = {"slots_out_worst_us", "write_downtime_us", "loss_window_us",
                                      "client_lost_writes"};
  constexpr const char* kDamage[] = {"never_recovers", "emptied_shards", "lost_shards",
                                     "excess_loss", "client_unrecovered"};
  if (rng->Chance(1, 40)) {
    (*run)[kDamage[rng->Below(std::size(kDamage))]] = kMillionths;
    return;
  }
  int64_t& amount = (*run)[kAmounts[rng->Below(std::size(kAmounts))]];
  amount += static_cast<int64_t>(
      rng->Below(1 + (static_cast<uint64_t>(amount) + kMillionths) * (rng->Chance(1, 2) ? 3 : 1)));
}

TEST(GateProperty, MoreHarmInAnySeedNeverTurnsAFailureIntoAPass) {
  const std::vector<FigureValues> runs = FiguresOfRuns(kPopulations[2], 60);
  Rng rng(1, "gate-property");
  std::map<Verdict, int> seen;
  for (int trial = 0; trial < 150; ++trial) {
    std::vector<RunPair> pairs = DrawPairs(runs, &rng);
    pairs.resize(kFewestBaselineSeeds + rng.Below(20));
    for (RunPair& pair : pairs) {
      if (trial % 2 == 0) pair.b = pair.a;
      if (trial % 3 == 0) MakeWorse(&rng, &pair.a);
    }
    std::vector<WorseLimit> limits;
    if (trial % 5 == 0) limits.push_back(*ParseWorseLimit("slots_out_worst=50%"));
    Verdict before = GateVerdict(pairs, limits);
    for (int step = 0; step < 60; ++step) {
      MakeWorse(&rng, &pairs[rng.Below(pairs.size())].b);
      const Verdict after = GateVerdict(pairs, limits);
      ASSERT_TRUE(before != Verdict::kFail || after == Verdict::kFail) << trial << ", " << step;
      ASSERT_TRUE(before == Verdict::kPass || after != Verdict::kPass) << trial << ", " << step;
      ++seen[after];
      before = after;
    }
  }
  EXPECT_GT(seen[Verdict::kPass], 1000);
  EXPECT_GT(seen[Verdict::kFail], 1000);
}

TEST(GateProperty, UnchangedRunsPass) {
  for (const Population& population : kPopulations) {
    std::vector<RunPair> pairs;
    for (const FigureValues& run : FiguresOfRuns(population, 10)) pairs.push_back({run, run});
    EXPECT_EQ(GateVerdict(pairs), Verdict::kPass) << population.name;
    EXPECT_EQ(GateVerdict(pairs, {*ParseWorseLimit("promoted=0%")}), Verdict::kPass);
  }
}

}  // namespace
}  // namespace gossamer::tool
