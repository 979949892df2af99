// The results of a sweep are a file with one JSON object a line, one line a run:
//
//   {"schema_version":1,"sweep":"…","cell":{"size":"100"},"seed":3,"figures":{"promoted_us":…}}
//
// The bytes are untrusted. Unknown keys and figures are ignored or kept; a last line that was cut
// off is passed over, and so is a run that an earlier line has; any other line that is no result is
// an error that names its line. Values are whole millionths of their unit (figures.h), so that
// samples are exact. Thread safety: values, pure functions.
#ifndef GOSSAMER_SIM_SWEEP_RESULTS_H_
#define GOSSAMER_SIM_SWEEP_RESULTS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

namespace gossamer::tool {

// The values stand by figure. A figure that did not happen in a run has no entry.
using FigureValues = std::map<std::string, int64_t, std::less<>>;

// The number of the definition by which each figure was measured; 1 if it is not listed.
using Definitions = std::map<std::string, int64_t, std::less<>>;

inline constexpr double kMillionthsPerUnit = 1e6;

// Returns the value of a figure that a line gives as `number`: of times microseconds, else whole
// units. Returns nothing when it is out of range.
std::optional<int64_t> FigureValueOf(std::string_view figure, double number);

struct SweepRun {
  std::vector<std::pair<std::string, std::string>> cell;  // axis and label, in the file's order
  uint64_t seed = 0;
  FigureValues figures;
  std::string verdict = {};  // "pass", "fail", "inconclusive"; empty: not said
  std::optional<uint64_t> cell_index = std::nullopt;  // in the scenario's order
  std::vector<int64_t> unserved_shards = {};
  std::string hash = {};  // these five are as in SweepLine
  std::string digest = {};
  std::optional<Definitions> definitions = std::nullopt;
  std::string build = {};
  std::set<std::string> null_figures = {};

  // Returns the label of `axis`, or null when the cell has no such axis.
  const std::string* LabelOf(std::string_view axis) const;
};

struct SweepResults {
  std::string sweep;
  std::vector<SweepRun> runs;        // by cell and seed where every line has a cell_index
  std::vector<std::string> axes;     // in the order in which they first stand
  std::vector<std::string> figures;  // every name that a run has, also where it did not happen
  bool torn = false;                 // the last line was cut off

  // Returns the labels in the order in which they first stand.
  std::vector<std::string> LabelsOf(std::string_view axis) const;
};

// `path` is for messages: an error is "path:line: what, expected what".
absl::StatusOr<SweepResults> ParseResults(std::string_view text, std::string_view path);

// Larger files are refused.
inline constexpr size_t kMaxResultsBytes = size_t{1} << 30;

// A CellFilter is AXIS=LABEL, several separated by commas.
using CellFilter = std::vector<std::pair<std::string, std::string>>;

// Says whether the cell has every label of `filter`.
bool Matches(const SweepRun& run, const CellFilter& filter);

// Reads "axis=label,axis=label" and adds it. Returns the error, or nothing; `results` must have
// such axes and labels.
std::string AddToFilter(std::string_view text, const SweepResults& results, CellFilter* filter);

// Returns "; did you mean 'x'?" or "; expected one of x, y".
std::string NearestOf(std::string_view word, const std::vector<std::string>& known);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_RESULTS_H_
