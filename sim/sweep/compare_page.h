// The page of `compare` says which of two settings is better for users and how sure that is, and
// shows both on the same axes. It has no scripts. Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_SWEEP_COMPARE_PAGE_H_
#define GOSSAMER_SIM_SWEEP_COMPARE_PAGE_H_

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "sim/measure/seeds_summary.h"
#include "sim/report/html/slot_curve.h"
#include "sim/sweep/compare.h"
#include "sim/text/paint.h"

namespace gossamer::tool {

// The slots served in A and in B.
using ServedBySeed = std::map<uint64_t, std::array<sim::html::ServedLine, 2>>;

struct ComparePageOptions {
  // Whether the user chose the figures. If not, the judgement is about HarmFigures.
  bool chosen_figures = false;
  ServedBySeed served = {};  // of some pairs; stored results have none
  std::string version = {};
  std::vector<sim::SeedsComparison> gate = {};  // of --max-worse
};

// REQUIRES: `comparison` is that of `pairs`.
std::string ComparePage(const Comparison& comparison, std::span<const RunPair> pairs,
                        const ComparePageOptions& options);
// Returns the judgement and the tables of the page for a terminal.
std::string CompareText(const Comparison& comparison, std::span<const RunPair> pairs,
                        const ComparePageOptions& options, const sim::Paint& paint = sim::Paint());

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_COMPARE_PAGE_H_
