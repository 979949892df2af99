#include "sim/sweep/compare.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <numeric>
#include <optional>
#include <set>

#include "core/base/rng.h"
#include "nlohmann/json.hpp"
#include "sim/sweep/definitions.h"
#include "sim/sweep/page_figures.h"
#include "sim/sweep/run_figures.h"
#include "sim/text/text_format.h"

namespace gossamer::tool {
namespace {

using Json = nlohmann::ordered_json;

constexpr size_t kDraws = 2000;
constexpr int kCompareSchemaVersion = 1;

double MedianOf(std::vector<int64_t> values) {
  std::sort(values.begin(), values.end());
  return static_cast<double>(sim::TwiceMedian(values)) / 2;
}

FigureComparison CompareFigure(std::span<const RunPair> pairs, const SweepFigure& figure) {
  FigureComparison out;
  out.figure = figure;
  std::vector<int64_t> of_a;
  std::vector<int64_t> of_b;
  std::vector<int64_t> differences;
  for (const RunPair& pair : pairs) {
    const auto a = figure.ValueIn(pair.a);
    const auto b = figure.ValueIn(pair.b);
    if (IsUnknown(figure, pair.a) || IsUnknown(figure, pair.b)) {
      ++out.unknown;
      continue;
    }
    if (a && !b) ++out.only_a;
    if (b && !a) ++out.only_b;
    out.never_a += IsNever(figure, pair.a) ? 1 : 0;
    out.never_b += IsNever(figure, pair.b) ? 1 : 0;
    if (!a || !b) continue;
    of_a.push_back(*a);
    of_b.push_back(*b);
    differences.push_back(*b - *a);
    out.equal += *a == *b ? 1 : 0;
    out.smaller += *b < *a ? 1 : 0;
  }
  out.regressions = {RegressionIn(pairs, figure, 0), RegressionIn(pairs, figure, 1)};
  out.pairs = differences.size();
  if (differences.empty()) return out;
  out.median_a = MedianOf(of_a);
  out.median_b = MedianOf(of_b);
  out.mean_a = std::accumulate(of_a.begin(), of_a.end(), 0.0) / static_cast<double>(out.pairs);
  out.mean_b = std::accumulate(of_b.begin(), of_b.end(), 0.0) / static_cast<double>(out.pairs);
  out.difference = MedianOf(differences);
  Rng rng(1, "compare");
  out.interval = sim::BootstrapMedian(differences, kDraws, &rng);
  out.test = sim::WilcoxonSignedRank(differences);
  return out;
}

std::string WithUnit(const SweepFigure& figure, const std::string& number) {
  const std::string unit = figure.UnitText();
  return unit.empty() ? number : number + " " + unit;
}

// Returns "; in 2 pairs it happened only in A" and the like for B: such pairs cannot be compared.
std::string OneSidedText(const FigureComparison& figure) {
  std::string out;
  const auto add = [&](size_t count, const char* who) {
    if (count > 0) out += "; in " + sim::Plural(count, "pair") + " it happened only in " + who;
  };
  add(figure.only_a, "A");
  add(figure.only_b, "B");
  if (figure.unknown > 0) out += "; unknown in " + sim::Plural(figure.unknown, "pair");
  if (figure.never_a > 0) out += "; A never recovers in " + sim::Plural(figure.never_a, "run");
  if (figure.never_b > 0) out += "; B never recovers in " + sim::Plural(figure.never_b, "run");
  return out;
}

// Returns the smallest p-value that so many pairs can have. Of the 2^n choices of signs the two
// extremes, all plus and all minus, have it.
double SmallestP(const FigureComparison& figure) {
  return std::ldexp(2.0, -static_cast<int>(std::min<size_t>(figure.test.pairs, 1000)));
}

Json FigureJson(const FigureComparison& one) {
  const bool time = one.figure.unit == FigureUnit::kMicros;
  const auto number = [&](double value) {
    if (one.pairs == 0) return Json(nullptr);
    return Json(time ? value : value / kMillionthsPerUnit);
  };
  return {{"figure", one.figure.text},
          {"unit", time ? "us" : one.figure.UnitText()},
          {"pairs", one.pairs},
          {"only_a", one.only_a},
          {"only_b", one.only_b},
          {"unknown", one.unknown},
          {"equal", one.equal},
          {"b_smaller", one.smaller},
          {"median_a", number(one.median_a)},
          {"median_b", number(one.median_b)},
          {"median_difference", number(one.difference)},
          {"low", number(one.interval.low)},
          {"high", number(one.interval.high)},
          {"p_value", one.test.p_value},
          {"p_exact", one.test.exact},
          {"p_holm", one.adjusted_p},
          {"shown", one.shown()},
          {"verdict", VerdictText(one)},
          {"a_worse", one.regressions[0].found},
          {"b_worse", one.regressions[1].found}};
}

void Count(std::string_view verdict, NotPassed* out) {
  if (verdict == "fail") ++out->failed;
  if (verdict == "inconclusive") ++out->inconclusive;
}

Json NotPassedJson(const NotPassed& runs) {
  return {{"failed", runs.failed}, {"inconclusive", runs.inconclusive}};
}

// A PairKey has what both runs of a pair share: the seed, and the label on each axis that is not
// compared.
using PairKey = std::pair<uint64_t, std::map<std::string, std::string>>;

PairKey KeyOf(const SweepRun& run, const CellFilter& filter) {
  PairKey key(run.seed, {run.cell.begin(), run.cell.end()});
  for (const auto& [axis, label] : filter) key.second.erase(axis);
  return key;
}

SeedValues Directed(uint64_t seed, int64_t a, int64_t b, size_t worse) {
  return worse == 1 ? SeedValues{seed, a, b} : SeedValues{seed, b, a};
}

std::vector<SeedValues> ValuesOf(std::span<const RunPair> pairs, const SweepFigure& figure,
                                 size_t worse, IfMissing missing) {
  const auto value_in = [&](const FigureValues& run) -> std::optional<int64_t> {
    if (IsUnknown(figure, run)) return std::nullopt;
    if (const std::optional<int64_t> value = figure.ValueIn(run)) return value;
    if (missing == IfMissing::kWorstValue || HasNoEnd(figure, run)) return kEndlessHarm;
    return std::nullopt;
  };
  std::vector<SeedValues> values;
  for (const RunPair& pair : pairs) {
    const std::optional<int64_t> a = value_in(pair.a);
    const std::optional<int64_t> b = value_in(pair.b);
    if (a && b && !pair.incomparable.contains(figure.first))
      values.push_back(Directed(pair.seed, *a, *b, worse));
  }
  return values;
}

// The length of an outage reacts to every random number, unlike a count that is mostly 0.
bool OutagesRuleOutChance(std::span<const RunPair> pairs, size_t worse) {
  return std::ranges::any_of(
      std::array{"write_downtime", "slots_out_worst"}, [&](const char* name) {
        return RulesOutChance(
            ValuesOf(pairs, *ResolveFigure(name, FigureKeys()), worse, IfMissing::kSkipPair));
      });
}

// Says whether one run has excess loss only because its node timeout, which sets the threshold, is
// shorter: the other one has none, and yet loses as much.
bool DiffersOnlyInThreshold(const RunPair& pair) {
  const bool in_a = HasAny(pair.a, "excess_loss");
  if (in_a == HasAny(pair.b, "excess_loss")) return false;
  const FigureValues& with = in_a ? pair.a : pair.b;
  const FigureValues& without = in_a ? pair.b : pair.a;
  return !HasAny(with, "lost_initial_keys") && HasAny(with, "loss_window_us") &&
         HasAny(without, "loss_window_us") &&
         static_cast<double>(with.at("loss_window_us")) <=
             static_cast<double>(without.at("loss_window_us")) * (1 + kDefaultWorseShare);
}

std::vector<DamageDifference> CompareDamage(std::span<const RunPair> pairs) {
  std::vector<DamageDifference> all;
  for (size_t i = 0; sim::IsLasting(static_cast<sim::DamageKind>(i)); ++i) {
    const auto kind = static_cast<sim::DamageKind>(i);
    DamageDifference of_b = DamageDifferenceIn(pairs, kind, 1);
    const auto weight_b = std::pair(of_b.runs[1], of_b.seeds.size());
    const auto weight_a = std::pair(of_b.runs[0], of_b.better);
    if (of_b.decisive || weight_b > weight_a) {
      all.push_back(std::move(of_b));
    } else if (weight_a > weight_b) {
      all.push_back(DamageDifferenceIn(pairs, kind, 0));
    }
  }
  return all;
}

// Returns "B is worse in 19 of 50 pairs, by up to 280.000 s", or nothing without a regression.
std::string RegressionText(const FigureComparison& one) {
  for (const size_t side : {1, 0}) {
    const Regression& regression = one.regressions[side];
    if (!regression.found) continue;
    const SeedValues& worst = regression.worse.front();
    std::string text = std::string(side == 1 ? "B" : "A") + " is worse in " +
                       sim::Plural(regression.worse.size(), "pair");
    if (worst.after == kEndlessHarm) return text;
    return text + ", by up to " +
           WithUnit(one.figure, one.figure.Number(static_cast<double>(worst.after - worst.before)));
  }
  return {};
}

std::optional<int64_t> TakeFigure(const std::string& figure, FigureValues* run) {
  const auto node = run->extract(figure);
  return node.empty() ? std::nullopt : std::optional(node.mapped());
}

std::vector<std::string> IncomparableNames(std::span<const RunPair> pairs,
                                           bool (*wanted)(const IncomparableValues&)) {
  std::set<std::string> figures;
  for (const RunPair& pair : pairs) {
    for (const auto& [figure, values] : pair.incomparable) {
      if (wanted(values)) figures.emplace(WithoutUnit(figure));
    }
  }
  return {figures.begin(), figures.end()};
}

}  // namespace

SweepRun RunOf(const SweepLine& line) {
  return {line.cell,    line.seed,        line.figures,
          line.verdict, line.cell_index,  line.unserved_shards,
          line.hash,    line.digest,      line.definitions,
          line.build,   line.null_figures};
}

RunPair PairOf(const SweepRun& a, const SweepRun& b) {
  RunPair pair = {a.figures,         b.figures,         a.verdict, b.verdict,
                  a.unserved_shards, b.unserved_shards, a.seed};
  // Runs without a hash were made without a digest.
  pair.same_digest = !a.hash.empty() && !a.digest.empty() && a.digest == b.digest;
  std::set<std::string> figures = IncomparableFigures(a, b);
  // Where definitions are not recorded, two values for the same run also show a change.
  const bool same_run = pair.same_digest && a.hash == b.hash;
  if (same_run && a.build != b.build && (!a.definitions || !b.definitions)) {
    FigureValues changed;
    std::ranges::set_symmetric_difference(a.figures, b.figures,
                                          std::inserter(changed, changed.end()));
    for (const auto& [figure, value] : changed) figures.insert(figure);
  }
  for (const std::string& figure : figures)
    pair.incomparable[figure] = {TakeFigure(figure, &pair.a), TakeFigure(figure, &pair.b)};
  return pair;
}

RunPair AsStored(RunPair pair) {
  for (const auto& [figure, values] : pair.incomparable) {
    if (values.a) pair.a[figure] = *values.a;
    if (values.b) pair.b[figure] = *values.b;
  }
  pair.incomparable.clear();
  return pair;
}

std::vector<std::string> IncomparableDifferences(std::span<const RunPair> pairs) {
  return IncomparableNames(pairs,
                           [](const IncomparableValues& values) { return values.growth() != 0; });
}

Regression RegressionIn(std::span<const RunPair> pairs, const SweepFigure& figure, size_t worse,
                        double share, IfMissing missing) {
  const std::vector<SeedValues> values = ValuesOf(pairs, figure, worse, missing);
  return FindRegression(values, {share, NegligibleDifference(figure)},
                        RulesOutChance(values) || OutagesRuleOutChance(pairs, worse));
}

DamageDifference DamageDifferenceIn(std::span<const RunPair> pairs, sim::DamageKind kind,
                                    size_t worse) {
  // Equal shards differ by a slot.
  const Tolerance tolerance = {.share = kind == sim::DamageKind::kDown ? 0.01 : 0};
  DamageDifference out = {.kind = kind, .worse = worse};
  std::vector<SeedValues> values;
  for (const RunPair& pair : pairs) {
    const int64_t a = StoredDamage(pair.a)[kind];
    const bool by_threshold = kind == sim::DamageKind::kLostWrites && DiffersOnlyInThreshold(pair);
    const int64_t b = by_threshold ? a : StoredDamage(pair.b)[kind];
    out.runs[0] += a > 0 ? 1 : 0;
    out.runs[1] += b > 0 ? 1 : 0;
    values.push_back(Directed(pair.seed, a, b, worse));
  }
  if (out.runs[0] + out.runs[1] == 0) return out;
  const Regression regression =
      FindRegression(values, tolerance, OutagesRuleOutChance(pairs, worse));
  std::set<uint64_t> seeds;
  for (const SeedValues& one : regression.worse) seeds.insert(one.seed);
  out.seeds.assign(seeds.begin(), seeds.end());
  out.better = regression.better;
  // One run shows that a side can lose data or service where the other never does.
  out.decisive = regression.found ||
                 (out.one_sided() && (sim::IsSevere(kind) || out.runs[worse] == pairs.size()));
  return out;
}

std::vector<const FigureValues*> RunsOf(std::span<const RunPair> pairs) {
  std::vector<const FigureValues*> runs;
  for (const RunPair& pair : pairs) runs.insert(runs.end(), {&pair.a, &pair.b});
  return runs;
}

bool FigureComparison::shown() const {
  return adjusted_p <= kCompareAlpha && (interval.low > 0 || interval.high < 0);
}

bool FigureComparison::too_few() const {
  return SmallestP(*this) * static_cast<double>(figures) > kCompareAlpha;
}

Comparison Compare(std::span<const RunPair> pairs, const std::vector<SweepFigure>& figures) {
  Comparison out;
  out.pairs = pairs.size();
  out.damage = CompareDamage(pairs);
  out.incomparable = IncomparableNames(
      pairs, [](const IncomparableValues& values) { return values.a || values.b; });
  out.incomparable_differs = !IncomparableDifferences(pairs).empty();
  out.same_digests = std::ranges::all_of(pairs, &RunPair::same_digest);
  std::vector<double> p_values;
  for (const RunPair& pair : pairs) {
    Count(pair.verdict_a, &out.not_passed_a);
    Count(pair.verdict_b, &out.not_passed_b);
    const RunPair stored = AsStored(pair);
    out.outcome_a.Add(stored.a, pair.unserved_shards_a);
    out.outcome_b.Add(stored.b, pair.unserved_shards_b);
  }
  for (const SweepFigure& figure : figures) {
    FigureComparison one = CompareFigure(pairs, AsMeasured(figure, RunsOf(pairs)));
    if (one.pairs + one.only_a + one.only_b + one.unknown == 0) continue;
    p_values.push_back(one.test.p_value);
    out.figures.push_back(std::move(one));
  }
  const std::vector<double> adjusted = sim::HolmAdjusted(p_values);
  for (size_t i = 0; i < adjusted.size(); ++i) {
    out.figures[i].adjusted_p = adjusted[i];
    out.figures[i].figures = adjusted.size();
  }
  return out;
}

bool NameTheSameAxes(const CellFilter& a, const CellFilter& b) {
  const auto axes = [](const CellFilter& filter) {
    std::set<std::string> names;
    for (const auto& [axis, label] : filter) names.insert(axis);
    return names;
  };
  return axes(a) == axes(b);
}

std::vector<RunPair> PairCells(const CellsOf& a, const CellsOf& b, size_t* unpaired) {
  std::map<PairKey, std::pair<const SweepRun*, const SweepRun*>> by_key;
  for (const SweepRun& run : a.results.runs) {
    if (Matches(run, a.filter)) by_key[KeyOf(run, a.filter)].first = &run;
  }
  for (const SweepRun& run : b.results.runs) {
    if (Matches(run, b.filter)) by_key[KeyOf(run, b.filter)].second = &run;
  }
  std::vector<RunPair> pairs;
  *unpaired = 0;
  for (const auto& [key, pair] : by_key) {
    if (pair.first == nullptr || pair.second == nullptr) {
      ++*unpaired;
    } else {
      pairs.push_back(PairOf(*pair.first, *pair.second));
    }
  }
  return pairs;
}

std::string VerdictText(const FigureComparison& one) {
  const SweepFigure& figure = one.figure;
  const std::string rest = OneSidedText(one);
  if (one.pairs == 0) return "no pair has it in both runs" + rest;
  if (one.equal == one.pairs) return "identical in every pair" + rest;
  if (const std::string tail = RegressionText(one); !tail.empty() && !one.shown())
    return tail + rest;
  if (one.too_few()) {
    const bool alone = SmallestP(one) > kCompareAlpha;
    return "no difference shown: " + sim::Plural(one.test.pairs, "pair") +
           (one.test.pairs == 1 ? " that differs is" : " that differ are") + " too few" +
           (alone ? "" : " to judge " + sim::Plural(one.figures, "figure")) + rest;
  }
  if (!one.shown()) return "no difference shown" + rest;
  const bool less = one.difference < 0;
  const bool time = figure.unit == FigureUnit::kMicros;
  const char* word = time ? (less ? "faster" : "slower") : (less ? "lower" : "higher");
  const double near = less ? -one.interval.high : one.interval.low;
  const double far = less ? -one.interval.low : one.interval.high;
  return "B is " + WithUnit(figure, figure.Number(std::abs(one.difference))) + " " + word + ", " +
         figure.Number(near) + " to " + figure.Number(far) + rest;
}

Json CompareJson(const Comparison& comparison) {
  Json figures = Json::array();
  for (const FigureComparison& one : comparison.figures) figures.push_back(FigureJson(one));
  return {{"schema_version", kCompareSchemaVersion},
          {"a", comparison.name_a},
          {"b", comparison.name_b},
          {"pairs", comparison.pairs},
          {"unpaired", comparison.unpaired},
          {"not_passed_a", NotPassedJson(comparison.not_passed_a)},
          {"not_passed_b", NotPassedJson(comparison.not_passed_b)},
          {"outcome_a", comparison.outcome_a.Clauses()},
          {"outcome_b", comparison.outcome_b.Clauses()},
          {"figures", std::move(figures)},
          {"not_comparable", comparison.incomparable}};
}

}  // namespace gossamer::tool
