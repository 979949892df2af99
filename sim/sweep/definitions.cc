#include "sim/sweep/definitions.h"

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "sim/scenario/expect/run_values.h"
#include "sim/sweep/run_figures.h"

namespace gossamer::tool {
namespace {

// Releases are identified by the number of values that they store (ValueUses::sweep).
constexpr int kRelease020 = 21;
constexpr int kRelease030 = 27;
constexpr int kRelease040 = 30;
constexpr int kRelease050 = 41;
constexpr int kRelease060 = 48;

// The definition of a figure that a release does not store.
constexpr int64_t kNotMeasured = 0;

struct Revision {
  std::string_view figure;
  int64_t definition = 1;
  int release = 0;  // the first one that has it
  // Says whether a run that was measured by it may have had another value before.
  bool (*affects)(const FigureValues&) = nullptr;
};

bool LosesOrEvicts(const FigureValues& run) {
  return HasAny(run, "client_lost_writes") || HasAny(run, "client_evicted_writes") ||
         HasAny(run, "lost_bytes");
}

constexpr Revision kRevisions[] = {
    // A restart that erases a shard counts with a workload too.
    {"emptied_shards", 2, kRelease050,
     [](const FigureValues& run) {
       return HasAny(run, "emptied_shards") && run.contains("client_errors");
     }},
    // A write that the final read cannot reach is lost.
    {"client_lost_writes", 2, kRelease050,
     [](const FigureValues& run) { return HasAny(run, "unserved_slots"); }},
    // Evicted keys are not lost.
    {"client_lost_writes", 3, kRelease060,
     [](const FigureValues& run) { return HasAny(run, "client_evicted_writes"); }},
    // The loss window decides, and not the share of all writes.
    {"excess_loss", 2, kRelease060, LosesOrEvicts},
    // A node that is stalled, or too slow to answer, is not live.
    {"false_fails", 2, kRelease060,
     [](const FigureValues& run) { return HasAny(run, "needless_failovers"); }},
    {"false_pfails", 2, kRelease060,
     [](const FigureValues& run) { return HasAny(run, "needless_failovers"); }},
};

Definitions DefinitionsOfRelease(int release) {
  Definitions definitions;
  for (const sim::RunValue& value : sim::RunValuesIn(&sim::ValueUses::sweep)) {
    if (value.uses.sweep > release) definitions[value.Key()] = kNotMeasured;
  }
  for (const Revision& revision : kRevisions) {
    if (revision.release <= release)
      definitions[std::string(revision.figure)] = revision.definition;
  }
  return definitions;
}

const Definitions& InferredDefinitions(const FigureValues& run) {
  static const Definitions kOf020 = DefinitionsOfRelease(kRelease020);
  static const Definitions kOf030 = DefinitionsOfRelease(kRelease030);
  static const Definitions kOf040 = DefinitionsOfRelease(kRelease040);
  static const Definitions kOf050 = DefinitionsOfRelease(kRelease050);
  if (run.contains("excess_loss")) return kOf050;
  if (run.contains("emptied_shards")) return kOf040;
  return run.contains("never_recovers") ? kOf030 : kOf020;
}

int64_t DefinitionOf(const std::string& figure, const Definitions& definitions) {
  const auto found = definitions.find(figure);
  return found == definitions.end() ? 1 : found->second;
}

// Says whether the run would have the same value by the `older` definition.
bool IsUnaffected(const FigureValues& run, std::string_view figure, int64_t older, int64_t newer) {
  if (older == kNotMeasured) return !run.contains(figure);
  const auto harmless = std::ranges::count_if(kRevisions, [&](const Revision& revision) {
    return revision.figure == figure && older < revision.definition &&
           revision.definition <= newer && !revision.affects(run);
  });
  // A later release may have revisions that are not in the table.
  return harmless == newer - older;
}

}  // namespace

Definitions CurrentDefinitions() {
  static const Definitions kCurrent = DefinitionsOfRelease(INT32_MAX);
  return kCurrent;
}

std::vector<std::string> IncomparableFigures(const FigureValues& a,
                                             const std::optional<Definitions>& definitions_a,
                                             const FigureValues& b,
                                             const std::optional<Definitions>& definitions_b) {
  const Definitions& of_a = definitions_a ? *definitions_a : InferredDefinitions(a);
  const Definitions& of_b = definitions_b ? *definitions_b : InferredDefinitions(b);
  std::vector<std::string> figures;
  if (of_a == of_b) return figures;
  Definitions listed = of_a;
  listed.insert(of_b.begin(), of_b.end());
  for (const auto& [figure, unused] : listed) {
    const int64_t in_a = DefinitionOf(figure, of_a);
    const int64_t in_b = DefinitionOf(figure, of_b);
    if (in_a == in_b) continue;
    if (!IsUnaffected(in_a < in_b ? b : a, figure, std::min(in_a, in_b), std::max(in_a, in_b)))
      figures.push_back(figure);
  }
  return figures;
}

}  // namespace gossamer::tool
