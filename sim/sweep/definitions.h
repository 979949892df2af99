// Stored results say by which definition each figure was measured, so that a figure whose meaning
// has changed is not compared with its older self. Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_SWEEP_DEFINITIONS_H_
#define GOSSAMER_SIM_SWEEP_DEFINITIONS_H_

#include <optional>
#include <string>
#include <vector>

#include "sim/sweep/results.h"

namespace gossamer::tool {

// Returns the definitions of this release.
Definitions CurrentDefinitions();

// Returns the figures whose values mean different things in two runs. A change of definition that
// cannot have affected the newer run is ignored. A run without definitions is from release 0.5.0 or
// earlier, and its figures show from which.
std::vector<std::string> IncomparableFigures(const FigureValues& a,
                                             const std::optional<Definitions>& definitions_a,
                                             const FigureValues& b,
                                             const std::optional<Definitions>& definitions_b);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_DEFINITIONS_H_
