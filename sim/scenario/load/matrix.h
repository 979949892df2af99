// A Matrix holds the axes of a parameter study, taken out of a scenario's tree, and gives the tree
// of each cell.
//
// An axis of scalars gives `${axis}` its value; an axis of partial scenarios merges one of them
// over the file, and appends its `add_to_timeline` to the timeline. Every node keeps the place in
// the file where it stands. Internal to the loader. SOURCE: tools/manual/simulator/scenarios.md.
// Thread safety: values.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_MATRIX_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_MATRIX_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/scenario/load/study.h"
#include "sim/scenario/load/tree.h"
#include "sim/scenario/types/diagnostics.h"

namespace gossamer::sim {

inline constexpr size_t kMaxCells = 20'000;
// All cells together have this many values at most: checking a file must stay quick, whatever it
// holds.
inline constexpr size_t kMaxStudyValues = 2'000'000;

struct Axis {
  std::string name;
  TreeNode key;         // where it stands in the file
  bool merges = false;  // its values are partial scenarios
  std::vector<std::string> labels;
  std::vector<TreeNode> values;  // by label
};

// An Exclusion is one entry of `exclude`: a cell with all of these is left out.
using Exclusion = std::vector<std::pair<size_t, size_t>>;  // axis, label

struct Matrix {
  bool present = false;
  SourcePlace place;  // of its key
  int length = 1;
  std::vector<Axis> axes;
  std::vector<Exclusion> exclusions;
  std::optional<SeedRange> seeds;
};

// Takes `matrix`, `exclude` and `seeds` out of the root map. Errors go to the sink; what is right
// is returned nevertheless.
Matrix TakeMatrix(TreeNode* root, DiagnosticSink* sink);

// Refuses an axis of values whose name stands nowhere in the rest of the file: it would change
// nothing.
void RefuseUnusedAxes(const TreeNode& root, const Matrix& matrix, DiagnosticSink* sink);

// Counts all combinations of labels, excluded ones too; returns kMaxCells + 1 for more.
size_t CountCombinations(const Matrix& matrix);

// Returns the cells by their labels' positions, in the order of the file: the last axis changes
// first. There is one cell without axes, and none when there are more than kMaxCells combinations.
std::vector<std::vector<size_t>> CellsOf(const Matrix& matrix);

// Returns the tree of one cell. `${...}` that no axis explains goes to the sink, and is marked as
// refused.
TreeNode ExpandCell(const TreeNode& root, const Matrix& matrix, const std::vector<size_t>& cell,
                    DiagnosticSink* sink);

// Counts the values of the tree, for bounds.
size_t CountValues(const TreeNode& node);

// Hashes everything that makes one tree differ from another, but for places in the file, `about`
// and `seed`.
uint64_t HashOf(const TreeNode& root);

// Returns the position of the label that is `text`, or else spells the same number or boolean.
std::optional<size_t> FindLabel(const std::vector<std::string>& labels, std::string_view text);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_MATRIX_H_
