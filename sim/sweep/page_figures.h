// These functions choose, name and plot figures for the tables and pages of `sweep` and `compare`.
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_SWEEP_PAGE_FIGURES_H_
#define GOSSAMER_SIM_SWEEP_PAGE_FIGURES_H_

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/report/html/dot_plot.h"
#include "sim/sweep/figures.h"
#include "sim/sweep/results.h"

namespace gossamer::tool {

// Returns the longest outage of a slot, or the median one if a run is from release 0.3.0 or
// earlier, which stored only that.
SweepFigure OutageFigure(std::span<const FigureValues* const> runs);

// Returns the figures of harm to users that occur in any of `runs`, the most serious first.
std::vector<SweepFigure> HarmFigures(std::span<const FigureValues* const> runs);

// Returns `figure`, except that lost_writes stands for client_lost_writes if the runs have a
// workload instead of a write_rate. Reports label that figure "lost writes".
SweepFigure AsMeasured(const SweepFigure& figure, std::span<const FigureValues* const> runs);

// Says whether the figure is an amount of lost writes.
bool IsWriteLoss(const SweepFigure& figure);
// Says whether the figure is 1 for a run that does not recover, and otherwise 0.
bool IsRecoveryFlag(const SweepFigure& figure);

// Returns "outage" or "client errors".
std::string FigureLabel(const SweepFigure& figure);
// Returns the label with its unit: "outage, s".
std::string FigureHeading(const SweepFigure& figure);
// Returns the label for use within a sentence.
std::string FigureNoun(const SweepFigure& figure);

// Returns a value with two significant digits and its unit.
std::string RoundedFigure(const SweepFigure& figure, double millionths);

// Adds a run to the row: as a dot, as a run without an end, or not at all if it lacks the figure.
void AddRun(const SweepFigure& figure, const FigureValues& run, uint64_t seed,
            sim::html::DotRow* row);

// Returns a card with a dot plot of the rows.
std::string FigureCard(const SweepFigure& figure, std::span<const sim::html::DotRow> rows);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_PAGE_FIGURES_H_
