// Computes the values of sim/scenario/expect/run_values.h for a finished run. Thread safety: values
// and pure functions.
#ifndef GOSSAMER_SIM_MEASURE_MEASURED_VALUES_H_
#define GOSSAMER_SIM_MEASURE_MEASURED_VALUES_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/measure/outcome.h"
#include "sim/scenario/expect/expectations.h"

namespace gossamer::sim {

// Adds every value that applies to the run to facts->metrics, and calls AddOutcomeFacts().
void AddRunValues(const RunReport& run, const Outcome& outcome, RunFacts* facts);

class MeasuredValues {
 public:
  explicit MeasuredValues(const RunReport& run);

  // Returns nothing if the value does not apply to the run.
  std::optional<int64_t> Get(std::string_view name) const;
  const Outcome& outcome() const { return outcome_; }

 private:
  Outcome outcome_;
  RunFacts facts_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_MEASURED_VALUES_H_
