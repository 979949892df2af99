// JudgeApplication() turns the log of an application into its report. recovery.h has the rules.
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_APP_JUDGE_APPLICATION_H_
#define GOSSAMER_SIM_CHECK_APP_JUDGE_APPLICATION_H_

#include "sim/check/app/application_log.h"
#include "sim/check/app/application_report.h"
#include "sim/check/app/service_times.h"

namespace gossamer::sim::app {

// REQUIRES: the log has at least one copy.
ApplicationReport JudgeApplication(const ApplicationLog& log, const ServiceTimes& service);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_JUDGE_APPLICATION_H_
