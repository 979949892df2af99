// The headline of a run says in one or two sentences what its faults did to the cluster's users. It
// begins with the largest harm and its cause. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_COMMON_HEADLINE_H_
#define GOSSAMER_SIM_REPORT_COMMON_HEADLINE_H_

#include <cstdint>
#include <span>
#include <string>

#include "sim/measure/outcome.h"
#include "sim/measure/seeds_summary.h"

namespace gossamer::sim {

// Returns "Killing a primary takes 33 % of the slots down for 7.3 s."
std::string HeadlineOf(const RunReport& run, const Outcome& outcome);
// Returns a sentence about the worst seed if it is harmed much more than `shown`, or else nothing.
std::string WorstSeedSentence(std::span<const SeedImpact> seeds, const Outcome& shown);

// The figures below the headline use these too.
std::string ShareOfSlots(uint32_t slots);
// Counts the shards that own slots at the start. A primary that was replaced owns none.
uint64_t ShardsWithSlots(const Scenario& scenario);
uint32_t SlotsDownAtEnd(const Outcome& outcome);
// Returns "for 23 s", or "for up to 23 s" if the slots differ.
std::string OutageLength(const Outcome& outcome);
bool ApplicationIs(const Outcome& outcome, ApplicationState state);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_HEADLINE_H_
