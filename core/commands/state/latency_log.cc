#include "core/commands/state/latency_log.h"

#include <algorithm>

namespace gossamer {

void LatencyLog::Add(std::string_view event, int64_t at_s, int64_t ms) {
  auto found = events_.find(event);
  if (found == events_.end()) found = events_.emplace(event, Event()).first;
  Event& e = found->second;
  e.max_ms = std::max(e.max_ms, ms);
  e.sum_ms += ms;
  ++e.count;
  if (!e.samples.empty() && e.samples.back().at_s == at_s) {
    e.samples.back().ms = std::max(e.samples.back().ms, ms);
    return;
  }
  e.samples.push_back({at_s, ms});
  if (e.samples.size() > kMaxSamples) e.samples.pop_front();
}

int64_t LatencyLog::Forget(std::string_view event) {
  const auto found = events_.find(event);
  if (found == events_.end()) return 0;
  events_.erase(found);
  return 1;
}

int64_t LatencyLog::ForgetAll() {
  const auto count = static_cast<int64_t>(events_.size());
  events_.clear();
  return count;
}

}  // namespace gossamer
