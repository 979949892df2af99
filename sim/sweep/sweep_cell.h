// A SweepCell holds the runs of one cell of a sweep, by seed, and knows whether they are enough.
//
// This is decided on the runs of the first seeds alone, without a gap, so that the order in which
// runs end decides nothing. Thread safety: none.
#ifndef GOSSAMER_SIM_SWEEP_SWEEP_CELL_H_
#define GOSSAMER_SIM_SWEEP_SWEEP_CELL_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/sweep/figures.h"
#include "sim/sweep/sweep_line.h"

namespace gossamer::tool {

// A FigureSummary is what is known of a figure from some runs, in millionths of its unit.
struct FigureSummary {
  size_t count = 0;  // runs that have it; all below are 0 without any
  double median = 0;
  double low = 0;  // 95 % bootstrap interval of the median
  double high = 0;
  double p5 = 0;
  double p95 = 0;
};
FigureSummary Summarize(const SweepFigure& figure, const std::vector<const SweepLine*>& lines);

// By the rule "covered 5" the figure's median is known when half its interval is below so many per
// cent of it.
struct UntilRule {
  SweepFigure figure;
  double percent = 0;
  size_t min_seeds = 5;
};
absl::StatusOr<UntilRule> ParseUntil(std::string_view text);

class SweepCell {
 public:
  // `rule` may be null; it must outlive the cell.
  SweepCell(size_t seeds, const UntilRule* rule) : lines_(seeds), rule_(rule) {}

  // Adds a run that ended, or was found in the file. `index` is that of the seed.
  void Add(size_t index, SweepLine line);
  bool Has(size_t index) const { return lines_[index].has_value(); }
  // Says whether the runs so far met its rule, if it has any.
  bool IsKnown() const { return rule_ == nullptr || known_; }
  // Says whether another run is of use.
  bool Wanted(size_t index) const { return index < end_ && !Has(index); }
  // Returns the runs that count, by seed.
  std::vector<const SweepLine*> Lines() const;
  // Returns those among them that were not handed out before and, with a rule, have no gap before
  // them.
  std::vector<const SweepLine*> TakeSettled();
  // Returns the same past gaps, for a sweep that ends early.
  std::vector<const SweepLine*> TakeRest();
  // Says that this run is in the file already.
  void MarkWritten(size_t index);

 private:
  void Advance();

  std::vector<std::optional<SweepLine>> lines_;
  std::vector<bool> written_ = std::vector<bool>(lines_.size());
  const UntilRule* rule_;
  size_t prefix_ = 0;           // runs without a gap
  size_t next_look_ = 0;        // as many of them as the rule is asked for again
  size_t end_ = lines_.size();  // runs from here on are not wanted
  bool known_ = false;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_SWEEP_CELL_H_
