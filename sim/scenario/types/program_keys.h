// The keys of the scenario language that only real programs can run. Thread safety: a pure
// function.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_PROGRAM_KEYS_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_PROGRAM_KEYS_H_

#include <string_view>
#include <vector>

#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Returns those that the scenario uses.
inline std::vector<std::string_view> KeysForPrograms(const Scenario& s) {
  std::vector<std::string_view> keys;
  if (s.thread_delay.us > 0) keys.emplace_back("cluster.thread_delay");
  if (!s.workload || !s.workload->mixed) return keys;
  const MixedSpec& mixed = *s.workload->mixed;
  if (mixed.databases > 1) keys.emplace_back("workload.mixed.databases");
  if (mixed.subscribers > 0) keys.emplace_back("workload.mixed.subscribers");
  if (mixed.consumers > 0) keys.emplace_back("workload.mixed.consumers");
  if (mixed.functions) keys.emplace_back("workload.mixed.functions");
  return keys;
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_PROGRAM_KEYS_H_
