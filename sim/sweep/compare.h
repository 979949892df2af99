// A comparison of two settings over the same seeds says what B changed against A, figure by figure.
//
// Both runs of a pair have one seed, so the same victims and the same draws of the network, and the
// differences B - A of the pairs are what is judged. regression.h decides whether a side is worse.
// Beside that, a comparison describes the typical pair: the median difference with a bootstrap
// interval of 95 %, and Wilcoxon's signed-rank test, corrected over the figures (Holm). That
// difference is shown when the corrected p-value is at most kCompareAlpha and the interval holds no
// 0. These statistics count the pairs where the figure happened in both runs. Thread safety:
// values, pure functions.
#ifndef GOSSAMER_SIM_SWEEP_COMPARE_H_
#define GOSSAMER_SIM_SWEEP_COMPARE_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "nlohmann/json_fwd.hpp"
#include "sim/measure/common/statistics.h"
#include "sim/sweep/figures.h"
#include "sim/sweep/outcome_tally.h"
#include "sim/sweep/regression.h"
#include "sim/sweep/results.h"
#include "sim/sweep/sweep_line.h"

namespace gossamer::tool {

inline constexpr double kCompareAlpha = 0.05;
// A seed whose figure grows by up to this share is not worse, unless --max-worse says otherwise.
inline constexpr double kDefaultWorseShare = 0.1;

// What the runs of a pair have stored for a figure that they measured by different definitions.
struct IncomparableValues {
  std::optional<int64_t> a;
  std::optional<int64_t> b;

  int64_t growth() const { return b.value_or(0) - a.value_or(0); }
};

struct RunPair {
  FigureValues a;
  FigureValues b;
  // As SweepRun has them.
  std::string verdict_a = {};
  std::string verdict_b = {};
  std::vector<int64_t> unserved_shards_a = {};
  std::vector<int64_t> unserved_shards_b = {};
  uint64_t seed = 0;
  bool same_digest = false;
  // `a` and `b` lack these figures.
  std::map<std::string, IncomparableValues> incomparable = {};
};

// Returns what a comparison needs of a line.
SweepRun RunOf(const SweepLine& line);
RunPair PairOf(const SweepRun& a, const SweepRun& b);
// Returns the pair with its incomparable figures put back, to describe each side on its own.
RunPair AsStored(RunPair pair);
// Returns the figures that differ in some pair, but cannot be compared.
std::vector<std::string> IncomparableDifferences(std::span<const RunPair> pairs);

// What a run without the figure stands for, unless that is because its harm never ends.
enum class IfMissing : bool { kSkipPair, kWorstValue };
// Decides whether side `worse`, which is 0 for A and 1 for B, is worse than the other one. Pairs in
// which the figure is unknown or incomparable do not count.
Regression RegressionIn(std::span<const RunPair> pairs, const SweepFigure& figure, size_t worse,
                        double share = kDefaultWorseShare,
                        IfMissing missing = IfMissing::kSkipPair);

// Lengths are millionths of the figure's unit.
struct FigureComparison {
  SweepFigure figure;
  size_t pairs = 0;   // that have it in both
  size_t only_a = 0;  // it happened in one run of the pair
  size_t only_b = 0;
  size_t never_a = 0;  // runs that lack it because they never recover
  size_t never_b = 0;
  size_t equal = 0;    // of `pairs`, those without a difference
  size_t smaller = 0;  // of `pairs`, those where B's is smaller
  double median_a = 0;
  double median_b = 0;
  double difference = 0;  // the median of B - A
  sim::MedianInterval interval;
  sim::SignedRank test;
  double adjusted_p = 1;
  size_t figures = 1;  // that are judged together
  size_t unknown = 0;  // pairs in which a run could not determine it
  double mean_a = 0;
  double mean_b = 0;
  std::array<Regression, 2> regressions = {};  // of A against B, and of B against A

  bool shown() const;
  // Says whether so few pairs differ that nothing could be shown.
  bool too_few() const;
};

// How one side compares with the other in a kind of lasting damage. Sides are 0 for A and 1 for B.
struct DamageDifference {
  sim::DamageKind kind = sim::DamageKind::kErasedShards;
  size_t worse = 0;                  // the side under test
  std::array<size_t, 2> runs{};      // that have it
  std::vector<uint64_t> seeds = {};  // in which that side has more; sorted
  size_t better = 0;                 // pairs in which it has less
  bool decisive = false;             // the difference is too large or too severe for chance

  bool one_sided() const { return runs[1 - worse] == 0; }
};
DamageDifference DamageDifferenceIn(std::span<const RunPair> pairs, sim::DamageKind kind,
                                    size_t worse);

// NotPassed are runs that are compared though they did not pass.
struct NotPassed {
  size_t failed = 0;
  size_t inconclusive = 0;
  bool any() const { return failed + inconclusive > 0; }
};

struct Comparison {
  std::string name_a;
  std::string name_b;
  size_t pairs = 0;
  size_t unpaired = 0;  // runs without a partner
  NotPassed not_passed_a;
  NotPassed not_passed_b;
  OutcomeTally outcome_a;
  OutcomeTally outcome_b;
  std::vector<FigureComparison> figures;  // those that happened anywhere
  std::vector<DamageDifference> damage;   // of the worse side, the most serious first
  std::vector<std::string> incomparable;  // those that a run has, even if they are equal
  bool incomparable_differs = false;      // see IncomparableDifferences
  bool same_digests = false;              // in every pair
};

// Returns the figures of both runs of every pair.
std::vector<const FigureValues*> RunsOf(std::span<const RunPair> pairs);

Comparison Compare(std::span<const RunPair> pairs, const std::vector<SweepFigure>& figures);

// Says whether both filters name the same axes, as pairs need.
bool NameTheSameAxes(const CellFilter& a, const CellFilter& b);
// CellsOf are the runs of some cells of a results file; both outlive it.
struct CellsOf {
  const SweepResults& results;
  const CellFilter& filter;
};
// Returns pairs of runs, of one results file or of two: equal seeds and equal labels on every axis
// that neither filter names. *unpaired counts the runs without a partner. REQUIRES:
// NameTheSameAxes.
std::vector<RunPair> PairCells(const CellsOf& a, const CellsOf& b, size_t* unpaired);

// Returns "B is 0.410 s faster, 0.320 to 0.550".
std::string VerdictText(const FigureComparison& figure);

nlohmann::ordered_json CompareJson(const Comparison& comparison);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_COMPARE_H_
