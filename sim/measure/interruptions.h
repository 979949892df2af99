// These functions combine lists of Interruptions. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_MEASURE_INTERRUPTIONS_H_
#define GOSSAMER_SIM_MEASURE_INTERRUPTIONS_H_

#include <vector>

#include "core/base/time.h"
#include "sim/measure/common/outage_log.h"
#include "sim/measure/outcome.h"

namespace gossamer::sim {

// Appends the time of each outage.
void AddPeriods(const std::vector<SlotOutage>& outages, std::vector<Interruption>* periods);

// Joins interruptions that are at most `gap` apart. REQUIRES: they are sorted by begin.
std::vector<Interruption> Merged(const std::vector<Interruption>& all, Duration gap);
// Joins those that touch, in any order.
std::vector<Interruption> SortedAndMerged(std::vector<Interruption> all);

// Returns how long at least one of them lasts, up to `end`.
Duration TotalTime(std::vector<Interruption> all, Instant end);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_INTERRUPTIONS_H_
