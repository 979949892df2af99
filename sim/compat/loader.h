// The scenario loader functions of 0.1.0.
#ifndef GOSSAMER_SIM_COMPAT_LOADER_H_
#define GOSSAMER_SIM_COMPAT_LOADER_H_

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/words.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/load/study.h"

namespace gossamer::sim {

inline std::string Listed(const std::vector<std::string_view>& words) { return Joined(words); }

// The file name is not needed, because a scenario's name may differ from it.
inline void LoadTree(const TreeNode& tree, std::string_view /*file*/, const TextReader& read,
                     DiagnosticSink* sink, Scenario* scenario) {
  LoadTree(tree, read, sink, scenario);
}

inline std::optional<CellFilter> ParseCellFilter(const std::vector<StudyAxis>& axes,
                                                 std::string_view text, std::string* error) {
  absl::StatusOr<CellFilter> filter = ParseCellFilter(axes, text);
  if (filter.ok()) return *std::move(filter);
  *error = std::string(filter.status().message());
  return std::nullopt;
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_LOADER_H_
