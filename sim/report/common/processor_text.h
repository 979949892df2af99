// Formats the CPU load of the nodes' event loops; see
// processor_load.h.
//
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_COMMON_PROCESSOR_TEXT_H_
#define GOSSAMER_SIM_REPORT_COMMON_PROCESSOR_TEXT_H_

#include <cstdint>
#include <string>

#include "nlohmann/json_fwd.hpp"
#include "sim/measure/run_report.h"

namespace gossamer::sim {

// Returns the text report's lines, or nothing without a CPU cost model.
std::string ProcessorText(const RunReport& report);
// Returns "mean 0.4 %, ...", the same in one line, for formats that have no room.
std::string ProcessorLine(const RunReport& report);
// Returns null without a CPU cost model.
nlohmann::ordered_json ProcessorJson(const RunReport& report);

// Returns "12.34 %" of parts per million.
std::string PpmText(uint64_t ppm);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_PROCESSOR_TEXT_H_
