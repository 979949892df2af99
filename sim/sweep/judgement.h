// These functions decide which of two settings, or which cell of a sweep, is better for users.
//
// Lasting damage decides first, in the order of sim::DamageKind. Otherwise a side is better if it
// has significantly less of some figure, and the other side has no large lead in any. Thread
// safety: pure functions.
#ifndef GOSSAMER_SIM_SWEEP_JUDGEMENT_H_
#define GOSSAMER_SIM_SWEEP_JUDGEMENT_H_

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/scenario/load/study.h"
#include "sim/sweep/compare.h"
#include "sim/sweep/sweep_table.h"
#include "sim/text/paint.h"

namespace gossamer::tool {

struct Judgement {
  std::string status;  // "B is better"
  sim::Tone tone = sim::Tone::kNote;
  std::string sentence;
};

// Sides are 0 for A and 1 for B.
size_t PairsWonBy(const FigureComparison& one, size_t side);
// Returns the side that has significantly less, in most pairs or in the worst ones.
std::optional<size_t> WinnerOf(const FigureComparison& one);

// Names figures that were left out because their definitions differ.
std::string IncomparableSentence(std::span<const std::string> figures);

Judgement Judge(const Comparison& comparison);

// Recommends a cell that beats another and loses to none, or says why there is no such cell. Cells
// are compared as by Judge(), on HarmFigures followed by the `chosen` figures.
Judgement Recommend(const std::vector<sim::StudyAxis>& axes, const std::vector<SweepRow>& rows,
                    const std::vector<SweepFigure>& chosen);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_JUDGEMENT_H_
