// These functions print what a sweep found, whether it ran just now or was merged from shards.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_SWEEP_REPORT_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_SWEEP_REPORT_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/scenario/load/study.h"
#include "sim/sweep/figures.h"
#include "sim/sweep/sweep_cell.h"
#include "sim/sweep/sweep_line.h"
#include "tools/gossamer_sim/run/exit_code.h"

namespace gossamer::tool {

struct SweepReport {
  struct Cell {
    std::vector<std::string> labels;  // by axis
    const SweepCell* runs;
  };
  std::string name;  // of the study
  std::string path;  // of the results
  std::vector<sim::StudyAxis> axes;
  std::vector<Cell> cells;
  std::vector<SweepFigure> figures;  // empty: the default ones
  std::string until;                 // what ends a cell; empty: nothing
  bool verbose = false;
};

// Prints the recommendation and the table of the cells. Returns the worst verdict of their runs.
ExitCode PrintSweepTable(const SweepReport& report);
// Returns the same as an HTML page.
std::string SweepPageOf(const SweepReport& report);
// Says in how many cells the figure of `until` is not known well enough.
void PrintOpenCells(const SweepReport& report);

// Reads --figure. Returns the error, or nothing.
std::string ReadTableFigures(const std::vector<std::string>& texts,
                             std::vector<SweepFigure>* figures);

// Returns "3 runs of build 0123, 7 runs of build 4567", or nothing when all are of one build.
// Builds may differ in rules or costs, which no hash of a scenario shows. `runs` counts by build.
std::string BuildsText(const std::map<std::string, uint64_t>& runs);

// Returns the runs of each build.
std::map<std::string, uint64_t> BuildsOf(const std::vector<SweepLine>& lines);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_SWEEP_REPORT_H_
