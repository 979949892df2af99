// Computes the values of sim/scenario/expect/run_values.h, and the state histories that
// expectations need, for simulated and real runs. Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_MEASURE_PHASE_FACTS_H_
#define GOSSAMER_SIM_MEASURE_PHASE_FACTS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/common/evaluate.h"
#include "sim/measure/failover_timeline.h"
#include "sim/measure/load_sampler.h"
#include "sim/measure/outcome.h"

namespace gossamer::sim {

// Adds every metric of the scenario language that has one sample per victim primary.
void AddSampledMetrics(const std::vector<IncidentTimes>& incidents, RunFacts* facts);

// Adds utilisation and queue-delay, or nothing when no work took time.
void AddLoadMetrics(const LoadHistory& history, Instant ended_at, RunFacts* facts);

// Adds the metrics of a workload's clients.
void AddClientMetrics(const ClientResult& clients, RunFacts* facts);

// Adds `covered` and `ok`, for all slots and for the survivors' alone. `outages` and `formed_at`
// are as SlotService gives them.
void AddServiceStates(std::vector<SlotOutage> outages, std::optional<Instant> formed_at,
                      const std::vector<FailoverTimeline::CountChange>& not_ok, RunFacts* facts);

// Returns a state that holds while a count is 0. `what` names in words what is counted: "live nodes
// say ...".
StateHistory HistoryOf(const std::vector<FailoverTimeline::CountChange>& changes,
                       std::string_view what);

// Adds the state `served`, and the metrics of downtime, lost data and unrecovered clients.
// REQUIRES: facts->ended_at is set.
void AddOutcomeFacts(const Outcome& outcome, RunFacts* facts);

// Adds every value that applies to the run to facts->metrics, and calls AddOutcomeFacts().
void AddRunValues(const RunReport& run, const Outcome& outcome, RunFacts* facts);

// The numbers that describe a run, by name: "needless-failovers", "fail.p99".
class MeasuredValues {
 public:
  explicit MeasuredValues(const RunReport& run);

  // Returns nothing if the value does not apply to the run.
  std::optional<int64_t> Get(std::string_view name) const;
  // Says whether the value applies to the run, but could not be determined. Get() returns nothing.
  bool IsUnknown(std::string_view name) const {
    return facts_.uncertainty.contains(std::string(name));
  }
  const Outcome& outcome() const { return outcome_; }

 private:
  Outcome outcome_;
  RunFacts facts_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_PHASE_FACTS_H_
