// The table of the numbers that describe a whole run. Expectations, the JSON report, CSV, sweeps,
// their schemas and `list` all take names, units and descriptions from it.
//
// To add a value, add a row to run_values.cc and set it in sim/measure/phase_facts.cc. The rows
// have no getters because the scenario loader needs them and cannot depend on the simulator.
// If the meaning of a stored value changes, add a revision to sim/sweep/definitions.cc.
// Thread safety: constants.
#ifndef GOSSAMER_SIM_SCENARIO_EXPECT_RUN_VALUES_H_
#define GOSSAMER_SIM_SCENARIO_EXPECT_RUN_VALUES_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace gossamer::sim {

enum class ValueUnit : uint8_t {
  kCount,
  kMicros,
  kSampledMicros,  // a distribution, which is measured as NAME.min, NAME.p50 and so on
  kPpm,
  kMillionths,  // of the rate or percentage that the name states
};

// Where a value is reported. Each number is a position, from 1, among the values of that output; 0
// omits the value. Stored formats keep their order, so a new value takes the next free number.
struct ValueUses {
  bool metric = true;  // `expect` accepts it
  int json = 0;        // at the top level of the report; every run must have the value
  int csv = 0;
  int sweep = 0;
  int harm = 0;  // `compare` and `sweep` show it whenever it occurs; 1 is the most serious
  std::string_view label = {};  // in their tables and sentences, if the name does not read well
  std::string_view key = {};    // overrides RunValue::Key()
  int64_t negligible = 0;       // a difference of up to this many units is no harm to users
  bool groups = false;          // it also has a meaning without cluster mode
};

struct RunValue {
  std::string_view name;
  ValueUnit unit = ValueUnit::kCount;
  std::string_view about;
  ValueUses uses = {};

  // Returns the name in machine-readable files: "lost_writes_us" for "lost-writes".
  std::string Key() const;
};

std::span<const RunValue> RunValues();
// Returns the values of one output, such as &ValueUses::csv, in its order.
std::vector<RunValue> RunValuesIn(int ValueUses::* output);
// REQUIRES: the table has a value of that name.
const RunValue& RunValueNamed(std::string_view name);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_EXPECT_RUN_VALUES_H_
