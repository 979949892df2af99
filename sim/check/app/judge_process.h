// These functions judge and report what the copies of an application have done besides their
// traffic to the cluster. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_APP_JUDGE_PROCESS_H_
#define GOSSAMER_SIM_CHECK_APP_JUDGE_PROCESS_H_

#include "sim/check/app/application_log.h"
#include "sim/check/app/application_report.h"
#include "sim/check/app/recovery.h"
#include "sim/check/app/service_times.h"

namespace gossamer::sim::app {

// Amends the verdict on a copy's traffic, which never gets better. The copy fails if it keeps
// crashing until the end although every slot is served, or if its exit after SIGTERM is checked and
// is a failure. http_failures.h has the rules for its responses.
void JudgeProcess(const CopyLog& log, const ServiceTimes& service, CopyVerdict* verdict);

// Sets `process`, and the outcome's counts of restarts and HTTP requests. REQUIRES: `shown_copy` is
// set.
void ReportProcesses(const ApplicationLog& log, ApplicationReport* report);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_JUDGE_PROCESS_H_
