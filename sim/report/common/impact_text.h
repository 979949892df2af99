// ImpactText() writes the headline of a report: the Outcome of a run, or of many seeds, in words.
//
// It is for people who decide whether an outage is acceptable, so it speaks of primaries, slots and
// requests rather than of the protocol. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_COMMON_IMPACT_TEXT_H_
#define GOSSAMER_SIM_REPORT_COMMON_IMPACT_TEXT_H_

#include <span>
#include <string>

#include "sim/measure/seeds_summary.h"

namespace gossamer::sim {

// Returns "2 of 30 primaries die. 6.7 % of the slots have no server for 7.2 s (the slowest for 8.1
// s). ...".
std::string ImpactText(const Outcome& outcome);
// Reports everything that is bad in any seed, with the number of these seeds, their median and the
// worst one. Seeds that never recover are not part of any duration. REQUIRES: at least one seed.
std::string ImpactText(std::span<const SeedImpact> seeds);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_IMPACT_TEXT_H_
