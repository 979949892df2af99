// The table of a sweep has a row per cell, and of each figure its median and spread. Thread safety:
// a pure function.
#ifndef GOSSAMER_SIM_SWEEP_SWEEP_TABLE_H_
#define GOSSAMER_SIM_SWEEP_SWEEP_TABLE_H_

#include <string>
#include <vector>

#include "sim/scenario/load/study.h"
#include "sim/sweep/outcome_tally.h"
#include "sim/sweep/sweep_cell.h"
#include "sim/sweep/sweep_line.h"

namespace gossamer::tool {

struct SweepRow {
  std::vector<std::string> labels;  // by axis
  std::vector<const SweepLine*> lines;
};

OutcomeTally TallyOf(const SweepRow& row);

struct ShownFigures {
  std::vector<SweepFigure> all;
  size_t leading = 0;  // the page folds the others away
};
// Returns the figures of every run in `rows`.
std::vector<const FigureValues*> RunsOf(const std::vector<SweepRow>& rows);
// Returns `chosen`, or by default the harms that occur, followed by figures of the protocol.
ShownFigures FiguresToShow(const std::vector<SweepRow>& rows,
                           const std::vector<SweepFigure>& chosen);

// Returns a line for each cell and each kind of harm in it (see OutcomeTally), or an empty text.
std::string SweepHeadline(const std::vector<sim::StudyAxis>& axes,
                          const std::vector<SweepRow>& rows);

enum class TableDetail : bool { kMedians, kSpread };
// Sets as many figures side by side as fit a report's width, else below each other.
std::string SweepTable(const std::vector<sim::StudyAxis>& axes, const std::vector<SweepRow>& rows,
                       const std::vector<SweepFigure>& figures, TableDetail detail);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_SWEEP_TABLE_H_
