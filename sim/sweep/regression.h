// FindRegression() decides whether a figure has become worse, by comparing each seed with itself.
// The baseline gate, `compare` and `sweep` all use it.
//
// Chance makes a seed better as often as worse, and by as much. So the seeds that got worse by some
// amount are counted against those that got better by a similar amount, for every amount above the
// tolerance: a sign test of the tail as well as of the middle. Making any seed worse never hides a
// regression. SOURCE: tools/manual/simulator/sweeps.md, "How a difference is decided". Thread
// safety: values and pure functions.
#ifndef GOSSAMER_SIM_SWEEP_REGRESSION_H_
#define GOSSAMER_SIM_SWEEP_REGRESSION_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace gossamer::tool {

// So many seeds must get worse if chance could have caused it.
inline constexpr size_t kFewestWorseSeeds = 6;
// The value of a harm that never ends.
inline constexpr int64_t kEndlessHarm = INT64_MAX / 4;

// A figure in the two runs of one seed. Less is better.
struct SeedValues {
  uint64_t seed = 0;
  int64_t before = 0;
  int64_t after = 0;
};

// A seed counts as worse if its value grows by more than both.
struct Tolerance {
  double share = 0;  // of its value before
  int64_t amount = 0;
};

struct Regression {
  bool found = false;
  std::vector<SeedValues> worse;  // beyond the tolerance, the largest increase first
  size_t better = 0;              // beyond the tolerance
};

// Says whether the values vary from seed to seed, and yet none has improved. New random numbers
// would have improved some, so the runs of each pair differ only by the change under test.
bool RulesOutChance(std::span<const SeedValues> values);

// With `chance_ruled_out`, one worse seed is enough.
Regression FindRegression(std::span<const SeedValues> values, Tolerance tolerance,
                          bool chance_ruled_out);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_REGRESSION_H_
