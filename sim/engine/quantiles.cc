#include "sim/engine/quantiles.h"

#include <cstddef>

namespace gossamer::sim {
namespace {

constexpr uint64_t kMillion = 1'000'000;

uint64_t BitsOf(uint32_t ppm) { return (uint64_t{ppm} << 32) / kMillion; }

}  // namespace

Quantiles::Quantiles(const std::vector<std::pair<uint32_t, Duration>>& points) {
  if (points.empty()) return;
  base_ = points.front().second.us;
  if (points.size() == 1) return;
  constant_ = false;
  if (points.front().first > 0) segments_.push_back({.value = base_});
  for (size_t i = 0; i < points.size(); ++i) {
    Segment segment;
    segment.bits = BitsOf(points[i].first);
    segment.value = points[i].second.us;
    if (i + 1 < points.size() && BitsOf(points[i + 1].first) > segment.bits) {
      const uint64_t width = BitsOf(points[i + 1].first) - segment.bits;
      const auto span = static_cast<uint64_t>(points[i + 1].second.us - segment.value);
      segment.slope = span / width;
      segment.fraction =
          static_cast<uint64_t>(((__uint128_t{span % width} << 64) + width - 1) / width);
    }
    segments_.push_back(segment);
  }
}

}  // namespace gossamer::sim
