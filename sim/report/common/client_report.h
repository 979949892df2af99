// Formats the results of a workload's clients. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_COMMON_CLIENT_REPORT_H_
#define GOSSAMER_SIM_REPORT_COMMON_CLIENT_REPORT_H_

#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "sim/measure/run_report.h"
#include "sim/text/paint.h"

namespace gossamer::sim {

struct ClientLine {
  std::string name;  // "lost writes"
  std::string text;
};
// Returns nothing when the scenario has no clients. The first line says who they are.
std::vector<ClientLine> ClientLines(const RunReport& report);

// Returns a few lines with a title, or nothing when the scenario has no clients.
std::string ClientSection(const RunReport& report, const Paint& paint);

// Returns an object, or null.
nlohmann::ordered_json ClientsJson(const RunReport& report);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_CLIENT_REPORT_H_
