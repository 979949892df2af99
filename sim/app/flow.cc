#include "sim/app/flow.h"

#include <algorithm>
#include <cstddef>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"

namespace gossamer::sim::app {

std::string FlowKey::Text() const {
  return absl::StrCat(name.empty() ? "command" : absl::AsciiStrToUpper(std::string(name)),
                      shard == kAllShards ? "" : absl::StrCat(" to shard ", shard));
}

int64_t Flow::CountBetween(Instant from, Instant to) const {
  return std::ranges::lower_bound(successes, to) - std::ranges::lower_bound(successes, from);
}

bool Pace::IsSteady(Duration grace) const {
  constexpr int64_t kFewestGaps = 4;
  return gaps >= kFewestGaps && span >= Millis(500) && longest_gap <= grace;
}

// If commands come at random times, a gap is m times as long as the longest of k others with a
// probability of 1 / C(m + k, k). With a regular pace it is less likely still.
bool Pace::RulesOut(Duration silence) const {
  constexpr int64_t kOdds = 100'000;
  const int64_t m = std::min(silence.us / std::max<int64_t>(longest_gap.us, 1), kOdds);
  if (m < 3) return false;
  int64_t odds = 1;
  for (int64_t k = 1; k <= gaps && odds < kOdds; ++k) odds = odds * (m + k) / k;
  return odds >= kOdds;
}

Pace PaceOf(const Flow& flow, Instant until,
            const std::function<bool(Instant from, Instant to)>& is_disturbed) {
  const std::vector<Instant>& times = flow.successes;
  std::vector<Duration> gaps;
  Pace pace;
  for (size_t i = 1; i < times.size() && times[i] < until; ++i) {
    if (is_disturbed(times[i - 1], times[i])) continue;
    gaps.push_back(times[i] - times[i - 1]);
    pace.span += gaps.back();
    pace.longest_gap = std::max(pace.longest_gap, gaps.back());
    pace.until = times[i];
  }
  pace.gaps = std::ranges::count_if(gaps, [&](Duration d) { return d * 16 > pace.longest_gap; });
  return pace;
}

}  // namespace gossamer::sim::app
