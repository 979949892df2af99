// FiguresOf() returns the figures of one run of a sweep, by name.
//
// A phase (sim/measure/phases.h) is counted from the injection. With several incidents it is that
// of the worst: the longest, and nothing when one of them lacks it. An outage that does not end
// has no duration. Thread safety: values, pure
// functions.
#ifndef GOSSAMER_SIM_SWEEP_RUN_FIGURES_H_
#define GOSSAMER_SIM_SWEEP_RUN_FIGURES_H_

#include <string>
#include <string_view>
#include <vector>

#include "sim/measure/run_report.h"
#include "sim/sweep/figures.h"

namespace gossamer::tool {

struct FigureInfo {
  std::string key;  // "covered_us", "false_fails"
  FigureUnit unit = FigureUnit::kMicros;
  std::string about;
  bool optional = false;        // files of earlier releases lack it
  std::string_view label = {};  // empty: derived from the key
  int64_t negligible = 0;       // see sim::ValueUses
};
// Returns them in the order in which they are shown and in which lines have them.
const std::vector<FigureInfo>& FigureInfos();
// Returns their keys.
const std::vector<std::string>& FigureKeys();

// What does not apply, or did not happen, has no entry.
FigureValues FiguresOf(const sim::RunReport& report);

// Returns the largest difference that is no harm to users, in millionths.
int64_t NegligibleDifference(const SweepFigure& figure);

// Says whether the run has a value greater than 0 for the figure `key`.
bool HasAny(const FigureValues& figures, std::string_view key);
// Says whether the run had `sentinel` or `standalone`.
bool IsOfGroup(const FigureValues& figures);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_RUN_FIGURES_H_
