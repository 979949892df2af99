// These functions put an application's ProcessReport into words. The program's own text is made
// safe for a terminal. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_COMMON_PROCESS_TEXT_H_
#define GOSSAMER_SIM_REPORT_COMMON_PROCESS_TEXT_H_

#include <string>
#include <vector>

#include "sim/check/app/application_report.h"
#include "sim/report/common/client_report.h"

namespace gossamer::sim {

// Returns ", with 12 of 400 HTTP requests failed and 2 restarts", or nothing.
std::string ProcessClause(const ApplicationOutcome& outcome);

// Appends the lines on HTTP requests, restarts, the shutdown and written files, if there are any.
void AddProcessLines(const ApplicationReport& app, std::vector<ClientLine>* lines);

// Returns the last lines of output before and after SIGTERM, each after its virtual time.
std::vector<std::string> ProcessOutput(const ApplicationReport& app);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_PROCESS_TEXT_H_
