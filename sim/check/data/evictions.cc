#include "sim/check/data/evictions.h"

#include <utility>

namespace gossamer::sim::judge {

int64_t Evictions::OnSample(Instant at, uint32_t node, EvictionState state) {
  const LastSample last = std::exchange(last_[node], {at, state});
  // CONFIG RESETSTAT lowers the counter, and the number is then unknown.
  const int64_t keys = state.evicted_keys - last.state.evicted_keys;
  if (keys < 0) periods_.push_back({node, last.at, at});
  // A sample comes from a copy of the process, which may evict a key before the node does.
  if (keys > 0) periods_.push_back({node, last.at, at + Seconds(1), keys});
  return keys;
}

void Evictions::OnStop(Instant at, uint32_t node) {
  const LastSample last = std::exchange(last_[node], {at, {}});
  if (last.state.near_limit && last.at < at) periods_.push_back({node, last.at, at});
}

std::vector<Evictions::Period> Evictions::Periods() const {
  std::vector<Period> all = periods_;
  for (const auto& [node, last] : last_) {
    if (last.state.near_limit) all.push_back({node, last.at});
  }
  return all;
}

}  // namespace gossamer::sim::judge
