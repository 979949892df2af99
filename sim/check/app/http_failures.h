// JudgeHttp() decides from its responses whether a web service has recovered.
//
// It has not if requests still fail after every slot has been served, without any disturbance, for
// the grace period. The time until an earlier failure is a part of its recovery. It is undecided if
// it never listens, rejects all requests, fails about as often before the first fault, or is still
// failing when the run ends too soon. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_APP_HTTP_FAILURES_H_
#define GOSSAMER_SIM_CHECK_APP_HTTP_FAILURES_H_

#include <string>

#include "sim/check/app/circumstances.h"
#include "sim/check/app/process_log.h"
#include "sim/check/app/recovery.h"

namespace gossamer::sim::app {

// Amends the verdict on the copy's traffic to the cluster, which never gets better.
void JudgeHttp(const HttpLog& log, const Circumstances& run, CopyVerdict* verdict);

// Returns the status, such as "503", or a word such as "timeout".
std::string HttpResultText(const HttpRequest& request);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_HTTP_FAILURES_H_
