// The loss chart shows how the lost data of a run adds up over time. It needs no script and fits
// any width. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_HTML_LOSS_CHART_H_
#define GOSSAMER_SIM_REPORT_HTML_LOSS_CHART_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/measure/run_report.h"

namespace gossamer::sim::html {

struct LossPoint {
  Instant at;
  uint64_t total = 0;  // up to then
};
// Returns the lost writes of a workload by the time of their acknowledgement, or the bytes lost at
// a write_rate by the time of the loss. It is empty if there are none.
std::vector<LossPoint> LossCurveOf(const RunReport& run);

// Returns a card with that curve, or else with the shards that were erased. It returns nothing for
// a run without a loss.
std::string LossCard(const RunReport& run);

}  // namespace gossamer::sim::html

#endif  // GOSSAMER_SIM_REPORT_HTML_LOSS_CHART_H_
