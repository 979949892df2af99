// Stored results say by which definition each figure was measured, so that a figure whose meaning
// has changed is not compared with its older self. Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_SWEEP_DEFINITIONS_H_
#define GOSSAMER_SIM_SWEEP_DEFINITIONS_H_

#include <set>
#include <string>

#include "sim/sweep/results.h"

namespace gossamer::tool {

// Returns the definitions of this release.
Definitions CurrentDefinitions();

// Returns the figures whose values may mean different things in two runs. Results of releases
// before 0.6.0 record no definitions. Beside a run of another build, they are trusted only for the
// figures that they name, even as null, and whose definition has never changed.
std::set<std::string> IncomparableFigures(const SweepRun& a, const SweepRun& b);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_DEFINITIONS_H_
