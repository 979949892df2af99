// A Study is a scenario file with a matrix, as one scenario a cell.
//
// A file without a matrix is a study of one cell. Loading is bounded as the loader is, and never
// throws. SOURCE: tools/manual/simulator/scenarios.md. Thread safety: values, a pure function.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_STUDY_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_STUDY_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/types/diagnostics.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

struct SeedRange {
  uint64_t first = 1;
  uint64_t last = 1;
};
inline constexpr uint64_t kMaxSeeds = 1'000'000;

struct StudyAxis {
  std::string name;
  std::vector<std::string> labels;
};

struct StudyCell {
  std::vector<std::string> labels;  // by axis
  Scenario scenario;
  // The hash covers all that the cell's runs depend on but for seed and options: its tree and the
  // files that it names.
  uint64_t hash = 0;
};

struct Study {
  std::string name;
  std::vector<StudyAxis> axes;
  std::optional<SeedRange> seeds;
  std::vector<StudyCell> cells;  // in the order of the file, without the excluded ones
};

// Returns the study in `text` after checking every cell of it, or nothing if one has errors; an
// error that only some cells have names the first of them. The arguments are those of LoadScenario.
std::optional<Study> LoadStudy(std::string_view text, std::string_view file,
                               std::vector<Diagnostic>* diagnostics,
                               const TextReader& read = nullptr, const LoadOptions& options = {});

// Returns "victims=100,knob=ping_2s", or nothing without axes.
std::string CellText(const std::vector<StudyAxis>& axes, const std::vector<std::string>& labels);

// A CellFilter chooses cells: by axis it has the label that it asks for, or nothing.
using CellFilter = std::vector<std::optional<std::string>>;
// Reads "victims=100,knob=ping_2s"; some axes may be missing. A name that is not there is an error.
absl::StatusOr<CellFilter> ParseCellFilter(const std::vector<StudyAxis>& axes,
                                           std::string_view text);
bool Matches(const CellFilter& filter, const std::vector<std::string>& labels);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_STUDY_H_
