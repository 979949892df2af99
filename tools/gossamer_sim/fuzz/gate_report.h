// The parts of a campaign's report that compare a branch with its base and with its diff. Each
// returns whole lines after an empty one, or nothing. Thread safety: pure functions.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_GATE_REPORT_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_GATE_REPORT_H_

#include <string>

#include "tools/gossamer_sim/fuzz/fuzz_block.h"

namespace gossamer::tool {

// `verbose` lists all entries, also if they do not fit on a screen.
std::string ChangedLinesText(const FuzzPlan& plan, const FuzzBlock& found, bool verbose);
std::string NewObservationsText(const FuzzBlock& found, bool verbose);
// Names the checkers that have judged the base, and nothing of the branch. Any fails the gate.
std::string BlindCheckersText(const FuzzBlock& found);

// Says whether the diff has code, and no run has reached any of it.
bool MissesChange(const FuzzBlock& found);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_GATE_REPORT_H_
