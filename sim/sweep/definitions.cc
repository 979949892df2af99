#include "sim/sweep/definitions.h"

#include <cstdint>

namespace gossamer::tool {
namespace {

int64_t DefinitionOf(const std::string& figure, const Definitions& definitions) {
  const auto found = definitions.find(figure);
  return found == definitions.end() ? 1 : found->second;
}

// Adds those of the figures known to `run` that `other` may have measured differently.
void AddIncomparable(const SweepRun& run, const SweepRun& other, std::set<std::string>* figures) {
  const bool are_recorded = run.definitions && other.definitions;
  for (const auto& [figure, definition] : run.definitions.value_or(CurrentDefinitions())) {
    if (!are_recorded || DefinitionOf(figure, *other.definitions) != definition)
      figures->insert(figure);
  }
  if (other.definitions) return;
  for (const auto& [figure, value] : run.figures) {
    if (!other.figures.contains(figure) && !other.null_figures.contains(figure))
      figures->insert(figure);
  }
}

}  // namespace

// Raise a figure's number when the same run gets another value for it.
Definitions CurrentDefinitions() {
  return {{"client_lost_writes", 3},
          {"emptied_shards", 2},
          {"excess_loss", 2},
          {"false_fails", 2},
          {"false_pfails", 2}};
}

std::set<std::string> IncomparableFigures(const SweepRun& a, const SweepRun& b) {
  std::set<std::string> figures;
  if (a.definitions == b.definitions && (a.definitions || a.build == b.build)) return figures;
  AddIncomparable(a, b, &figures);
  AddIncomparable(b, a, &figures);
  return figures;
}

}  // namespace gossamer::tool
