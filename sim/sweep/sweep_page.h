// The page of `sweep` recommends a cell of a study or names the trade-off, and plots each figure
// with a row per cell and a dot per run. It has no scripts. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_SWEEP_SWEEP_PAGE_H_
#define GOSSAMER_SIM_SWEEP_SWEEP_PAGE_H_

#include <string>
#include <vector>

#include "sim/scenario/load/study.h"
#include "sim/sweep/figures.h"
#include "sim/sweep/sweep_table.h"

namespace gossamer::tool {

struct SweepPageInput {
  std::string name;  // of the study
  std::vector<sim::StudyAxis> axes;
  std::vector<SweepRow> rows;
  // If there are none, the page shows HarmFigures.
  std::vector<SweepFigure> figures;
  std::string version;
};

std::string SweepPage(const SweepPageInput& input);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_SWEEP_PAGE_H_
