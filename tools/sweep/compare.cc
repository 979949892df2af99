#include "tools/sweep/compare.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <optional>
#include <set>

#include "core/base/rng.h"
#include "nlohmann/json.hpp"
#include "sim/text/text_format.h"
#include "tools/sweep/page_figures.h"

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
          {"verdict", VerdictText(one)}};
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

// Ignores the figures that `other` lacks because an older release wrote it.
sim::Damage ComparableDamage(FigureValues run, const FigureValues& other) {
  for (const char* key : {"excess_loss", "unassigned_slots", "single_copy_shards",
                          "unsynced_shards", "failed_operations"}) {
    if (!other.contains(key)) run.erase(key);
  }
  return StoredDamage(run);
}

struct DamagePair {
  sim::Damage a;
  sim::Damage b;
  uint64_t seed = 0;
};

std::optional<DamageDifference> DifferenceIn(sim::DamageKind kind,
                                             std::span<const DamagePair> pairs) {
  DamageDifference out = {.kind = kind};
  std::vector<int64_t> signs;
  std::array<std::set<uint64_t>, 2> seeds;
  int64_t balance = 0;
  for (const DamagePair& pair : pairs) {
    out.runs[0] += pair.a.Has(kind) ? 1 : 0;
    out.runs[1] += pair.b.Has(kind) ? 1 : 0;
    const int64_t more = pair.b[kind] - pair.a[kind];
    // Equal shards differ by a slot.
    const int64_t tolerance = kind == sim::DamageKind::kDown ? pair.a[kind] / 100 : 0;
    if (std::abs(more) <= tolerance) continue;
    signs.push_back(more > 0 ? 1 : -1);
    balance += signs.back();
    seeds[more > 0 ? 1 : 0].insert(pair.seed);
  }
  if (out.runs[0] != out.runs[1]) balance = out.runs[1] > out.runs[0] ? 1 : -1;
  if (balance == 0) return std::nullopt;
  out.worse = balance > 0 ? 1 : 0;
  out.seeds.assign(seeds[out.worse].begin(), seeds[out.worse].end());
  out.significant = (out.one_sided() && out.runs[out.worse] == pairs.size()) ||
                    (out.seeds.size() > seeds[1 - out.worse].size() &&
                     sim::WilcoxonSignedRank(signs).p_value <= kCompareAlpha);
  return out;
}

std::vector<DamageDifference> CompareDamage(std::span<const RunPair> pairs) {
  std::vector<DamagePair> damage;
  for (const RunPair& pair : pairs) {
    damage.push_back(
        {ComparableDamage(pair.a, pair.b), ComparableDamage(pair.b, pair.a), pair.seed});
  }
  std::vector<DamageDifference> all;
  for (size_t i = 0; i < sim::kDamageKinds; ++i) {
    if (auto one = DifferenceIn(static_cast<sim::DamageKind>(i), damage))
      all.push_back(*std::move(one));
  }
  return all;
}

}  // namespace

bool DamageDifference::fatal() const {
  using enum sim::DamageKind;
  return kind == kErasedShards || kind == kDown || kind == kDeadShards;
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
  std::vector<double> p_values;
  for (const RunPair& pair : pairs) {
    Count(pair.verdict_a, &out.not_passed_a);
    Count(pair.verdict_b, &out.not_passed_b);
    out.outcome_a.Add(pair.a, pair.unserved_shards_a);
    out.outcome_b.Add(pair.b, pair.unserved_shards_b);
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
      pairs.push_back({pair.first->figures, pair.second->figures, pair.first->verdict,
                       pair.second->verdict, pair.first->unserved_shards,
                       pair.second->unserved_shards, key.first});
    }
  }
  return pairs;
}

std::string VerdictText(const FigureComparison& one) {
  const SweepFigure& figure = one.figure;
  const std::string rest = OneSidedText(one);
  if (one.pairs == 0) return "no pair has it in both runs" + rest;
  if (one.equal == one.pairs) return "identical in every pair" + rest;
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
          {"figures", std::move(figures)}};
}

}  // namespace gossamer::tool
