// The moments of a failover have two names each: one among figures (reports, JSON, sweeps, files of
// results) and a shorter one among metrics, which expectations bound. Whoever asks for a moment may
// use any of its names.
//
// Thread safety: constants and pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_MOMENT_NAMES_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_MOMENT_NAMES_H_

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace gossamer::sim {

struct MomentName {
  std::string_view figure;  // "promoted"; a phase of reports has it as its key
  std::string_view metric;  // "won"
  std::string_view also;    // a third name; may be empty

  // Returns whether the moment has this name, treating `-` and `_` as equal.
  bool Has(std::string_view name) const;
  // Returns the names that are not the metric's.
  std::vector<std::string_view> others() const;
};
std::span<const MomentName> MomentNames();

// Returns the moment that has this name, or null.
const MomentName* FindMoment(std::string_view name);

// Returns the name that metrics have, "won.p99" for "promoted.p99", or the text as it is when no
// moment is called so.
std::string MetricNamed(std::string_view name);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_MOMENT_NAMES_H_
