// Quantiles are a distribution of durations as a table of integer quantiles.
//
// Points are (quantile in parts per million, value), rising in both. Values between two points are
// linear; below the first point its value counts, above the last one its value. One point is a
// constant. All figures are integers, so that every machine draws alike.
#ifndef GOSSAMER_SIM_ENGINE_QUANTILES_H_
#define GOSSAMER_SIM_ENGINE_QUANTILES_H_

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/base/time.h"

namespace gossamer::sim {

class Quantiles {
 public:
  // Makes a distribution that is always zero.
  Quantiles() = default;
  // REQUIRES: points rise in both; no points mean zero.
  explicit Quantiles(const std::vector<std::pair<uint32_t, Duration>>& points);

  // Returns the value at the quantile that 32 random bits stand for.
  Duration At(uint32_t bits) const {
    if (constant_) return Duration{base_};
    return Interpolate(bits);
  }
  Duration min() const { return Duration{base_}; }
  Duration max() const { return constant_ ? min() : Duration{segments_.back().value}; }
  bool zero() const { return constant_ && base_ == 0; }

 private:
  // From `bits` up to the next segment, values rise from `value` by slope + fraction / 2^64 for
  // each step of the bits. The fraction is rounded up, which gives the result of an exact division.
  struct Segment {
    uint64_t bits = 0;
    int64_t value = 0;
    uint64_t slope = 0;
    uint64_t fraction = 0;
  };

  // The segment is found without a branch, which would be mispredicted half of the time.
  Duration Interpolate(uint32_t bits) const {
    size_t i = 0;
    for (size_t next = 1; next < segments_.size(); ++next)
      i += segments_[next].bits <= bits ? 1 : 0;
    const Segment& s = segments_[i];
    const uint64_t into = bits - s.bits;
    const auto part = static_cast<uint64_t>((__uint128_t{s.fraction} * into) >> 64);
    return Duration{s.value + static_cast<int64_t>(s.slope * into + part)};
  }

  bool constant_ = true;
  int64_t base_ = 0;
  std::vector<Segment> segments_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_ENGINE_QUANTILES_H_
