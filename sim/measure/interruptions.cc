#include "sim/measure/interruptions.h"

#include <algorithm>
#include <utility>

namespace gossamer::sim {

void AddPeriods(const std::vector<SlotOutage>& outages, std::vector<Interruption>* periods) {
  for (const SlotOutage& outage : outages) periods->push_back({outage.from, outage.until});
}

std::vector<Interruption> Merged(const std::vector<Interruption>& all, Duration gap) {
  std::vector<Interruption> merged;
  for (const Interruption& next : all) {
    if (merged.empty() || (merged.back().until && *merged.back().until + gap < next.from)) {
      merged.push_back(next);
    } else if (auto& until = merged.back().until; until && (!next.until || *until < *next.until)) {
      until = next.until;
    }
  }
  return merged;
}

std::vector<Interruption> SortedAndMerged(std::vector<Interruption> all) {
  std::ranges::stable_sort(all, {}, &Interruption::from);
  return Merged(all, Duration{});
}

Duration TotalTime(std::vector<Interruption> all, Instant end) {
  Duration total;
  for (const Interruption& one : SortedAndMerged(std::move(all)))
    total += one.until.value_or(end) - one.from;
  return total;
}

}  // namespace gossamer::sim
