#include "sim/sweep/regression.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <functional>

namespace gossamer::tool {
namespace {

// New random numbers improve none of so many different values in about one of 1,000 trials.
constexpr size_t kVariedValues = 10;
// Values are alike if they differ by less than this fraction, which is more than jitter.
constexpr int64_t kAlikeFraction = 1000;
// A sign test with three standard deviations errs in about one of 750 trials.
constexpr double kStandardDeviations = 3;

bool Exceeds(int64_t from, int64_t to, Tolerance tolerance) {
  const double allowed = tolerance.share * std::abs(static_cast<double>(from));
  return to - from > tolerance.amount && static_cast<double>(to - from) > allowed;
}

bool Outnumbers(size_t worse, size_t better, size_t fewest) {
  if (better == 0) return worse >= fewest;
  const double lead = static_cast<double>(worse) - static_cast<double>(better);
  return lead >= kStandardDeviations * std::sqrt(static_cast<double>(worse + better));
}

}  // namespace

bool RulesOutChance(std::span<const SeedValues> values) {
  std::vector<int64_t> before;
  for (const SeedValues& one : values) {
    if (one.before - one.after > std::abs(one.before) / kAlikeFraction) return false;
    before.push_back(one.before);
  }
  std::ranges::sort(before);
  size_t varied = 0;
  int64_t last = 0;
  for (const int64_t value : before) {
    if (varied > 0 && value - last <= 2 * (std::abs(last) / kAlikeFraction)) continue;
    ++varied;
    last = value;
  }
  return varied >= std::clamp(values.size(), kFewestWorseSeeds, kVariedValues);
}

Regression FindRegression(std::span<const SeedValues> values, Tolerance tolerance,
                          bool chance_ruled_out) {
  Regression regression;
  std::vector<int64_t> gains;
  for (const SeedValues& one : values) {
    if (Exceeds(one.before, one.after, tolerance)) regression.worse.push_back(one);
    if (Exceeds(one.after, one.before, tolerance)) ++regression.better;
    if (one.after < one.before) gains.push_back(one.before - one.after);
  }
  const auto increase = [](const SeedValues& one) { return one.after - one.before; };
  std::ranges::stable_sort(regression.worse, std::greater(), increase);
  std::ranges::sort(gains, std::greater());
  size_t worse = 0;
  size_t better = 0;
  for (const SeedValues& one : regression.worse) {
    // Smaller gains count too, so that the extremes of a smooth distribution are no finding.
    const int64_t similar = increase(one) / 3 * 2;
    while (better < gains.size() && gains[better] > similar) ++better;
    regression.found |= Outnumbers(++worse, better, chance_ruled_out ? 1 : kFewestWorseSeeds);
  }
  return regression;
}

}  // namespace gossamer::tool
