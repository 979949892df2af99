// These functions put the results of the user's own program (--app) into words. Its output is made
// safe for a terminal. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_COMMON_APPLICATION_TEXT_H_
#define GOSSAMER_SIM_REPORT_COMMON_APPLICATION_TEXT_H_

#include <string>
#include <vector>

#include "sim/measure/run_report.h"
#include "sim/measure/terms.h"
#include "sim/report/common/client_report.h"
#include "sim/text/paint.h"

namespace gossamer::sim {

// Returns "the application recovers 2.6 s after the cluster", or its problem.
std::string ApplicationClause(const ApplicationOutcome& outcome, const Terms& terms);

// Returns "1 command is applied twice", or nothing if retries and lost replies have done no harm.
std::string RepeatedWritesText(const RepeatedWrites& repeated);

// These return nothing for a run without an application. The first line names its command.
std::vector<ClientLine> ApplicationLines(const RunReport& report);
// Returns its last lines, each after its virtual time.
std::vector<std::string> ApplicationOutput(const RunReport& report);
// Returns a title and those lines. Only an application that does not pass has its output shown.
std::string ApplicationSection(const RunReport& report, const Paint& paint);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_APPLICATION_TEXT_H_
