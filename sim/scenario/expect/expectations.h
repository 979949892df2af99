// The states, metrics and invariants that a scenario's `expect` list may name. sim/check evaluates
// the list. SOURCE: tools/manual/simulator/scenarios.md. Thread safety: constants and pure
// functions.
#ifndef GOSSAMER_SIM_SCENARIO_EXPECT_EXPECTATIONS_H_
#define GOSSAMER_SIM_SCENARIO_EXPECT_EXPECTATIONS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/expect/invariants.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Says whether the scenario has an expectation that names this invariant itself.
bool ExpectsByName(const Scenario& scenario, Invariant invariant);

// Says whether the expectation needs an application (--app).
bool ConcernsApplication(const Expectation& expectation);
// Adds `app-failures` and `app-unrecovered` with a maximum of 0, unless the scenario bounds them.
void ExpectApplicationToRecover(Scenario* scenario);

// NameInfo is a word of the language and what it stands for.
struct NameInfo {
  std::string_view name;
  std::string_view about;
};

// Returns the states that `{state: …}` knows.
const std::vector<NameInfo>& StateNames();

// MetricInfo is a quantity that `{metric: …}` knows. A sampled one is counted in microseconds and
// written with a statistic, as in fail.p99. Its samples are victims that were primaries with slots;
// those of queue-delay are the nodes' inputs. The others are single numbers.
struct MetricInfo {
  std::string_view name;
  bool sampled = false;
  std::string_view about;
};
const std::vector<MetricInfo>& Metrics();
// Returns "min", "p50", "p90", "p99", "max" and "count", the number of samples.
const std::vector<std::string_view>& MetricStatistics();

// kShare counts parts per million, which are written as shares: 50%.
enum class MetricUnit : uint8_t { kMicroseconds, kCount, kShare };
// Returns every name that may stand after `metric:`, in the order of Metrics(): "pfail.min",
// "pfail.p50", ...
std::vector<std::string> MetricNames();
// Returns the unit of such a name, or nothing for an unknown name.
std::optional<MetricUnit> MetricUnitOf(std::string_view name);
// Writes a value of that metric or, if there is none of that name, a count: "5ms", "12.5%", "3".
std::string FormatMetric(std::string_view name, int64_t value);

// Returns "all", then each invariant.
const std::vector<NameInfo>& InvariantNames();

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_EXPECT_EXPECTATIONS_H_
