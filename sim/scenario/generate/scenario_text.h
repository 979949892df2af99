// ScenarioText() writes a Scenario as a file of the language.
//
// The loader reads the text back as the same scenario: a run of both has one digest. What holds for
// the language's defaults is left out. A file's comments, its matrix and repeated items are not in
// a Scenario; the text has the one cell, and each repetition as a line of its own. SOURCE:
// tools/manual/simulator/scenarios.md. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_SCENARIO_GENERATE_SCENARIO_TEXT_H_
#define GOSSAMER_SIM_SCENARIO_GENERATE_SCENARIO_TEXT_H_

#include <string>

#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

std::string ScenarioText(const Scenario& scenario);

// Removes the node overrides that set nothing, which the loader would reject.
void DropEmptyOverrides(Scenario* scenario);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_GENERATE_SCENARIO_TEXT_H_
