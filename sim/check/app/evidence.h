// EvidenceOf() describes what one process of an application was doing at the end of a run, in a
// sentence each: the addresses that it keeps dialing, the connections on which commands hang, and
// its last error and last success. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_APP_EVIDENCE_H_
#define GOSSAMER_SIM_CHECK_APP_EVIDENCE_H_

#include <string>
#include <vector>

#include "sim/check/app/application_log.h"
#include "sim/check/app/service_times.h"

namespace gossamer::sim::app {

std::vector<std::string> EvidenceOf(const CopyLog& log, const ServiceTimes& service);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_EVIDENCE_H_
