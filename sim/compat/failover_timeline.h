// The count of uncovered primaries of 0.1.0: failed primaries whose shard has a live node, until
// half of the observers see their slots served. A cluster that is still forming counts as one more.
#ifndef GOSSAMER_SIM_COMPAT_FAILOVER_TIMELINE_H_
#define GOSSAMER_SIM_COMPAT_FAILOVER_TIMELINE_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include "sim/measure/failover_timeline.h"

namespace gossamer::sim {

namespace compat {

// Returns when the victim's shard first had a live node after the incident, or kNever.
inline Instant ShardLiveAt(const IncidentTimes& incident, const VictimTimes& victim) {
  if (victim.has_survivor) return incident.at;
  Instant first = kNever;
  for (const VictimTimes& other : incident.victims) {
    if (other.shard == victim.shard) first = std::min(first, other.returned.value_or(kNever));
  }
  return first;
}

}  // namespace compat

inline const std::vector<FailoverTimeline::CountChange>& FailoverTimeline::uncovered_history()
    const {
  std::map<Instant, int32_t> steps = {{Instant{}, 0}};
  const auto add = [&steps](Instant from, Instant until) {
    if (from >= until) return;
    ++steps[from];
    if (until != kNever) --steps[until];
  };
  add(Instant{}, service_.formed_at().value_or(kNever));
  for (const IncidentTimes& incident : incidents_) {
    for (const VictimTimes& victim : incident.victims) {
      if (!victim.was_primary) continue;
      add(compat::ShardLiveAt(incident, victim),
          std::max(victim.covered.value_or(kNever), victim.covered_known.front().value_or(kNever)));
    }
  }
  // Refilling in place keeps the iterators of an earlier call valid while nothing has changed.
  uncovered_history_.clear();
  int32_t count = 0;
  for (const auto& [at, step] : steps) {
    count += step;
    if (step == 0 && !uncovered_history_.empty()) continue;
    uncovered_history_.push_back({at, static_cast<uint32_t>(count)});
  }
  return uncovered_history_;
}

inline uint32_t FailoverTimeline::uncovered() const { return uncovered_history().back().count; }

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_FAILOVER_TIMELINE_H_
