// JudgeRecovery() decides from their traffic whether the processes of an application have
// recovered.
//
// A process is stuck if a trouble of symptoms.h lasts until the end, and for the grace period in
// which every slot is served. It has recovered if it has no symptom, and a shard that was down has
// answered it again. Anything else is undecided. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_APP_RECOVERY_H_
#define GOSSAMER_SIM_CHECK_APP_RECOVERY_H_

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/check/app/application_log.h"
#include "sim/check/app/application_report.h"
#include "sim/check/app/service_times.h"

namespace gossamer::sim::app {

struct CopyVerdict {
  // Takes the new state if it is worse.
  void Worsen(ApplicationState to, const std::string& why) {
    if (to > state) *this = {to, why, std::nullopt, gaps, consumers};
  }

  ApplicationState state = ApplicationState::kUndecided;
  std::string problem = {};  // a clause whose subject is the process: "exits with code 1; ..."
  std::optional<Duration> recovery = std::nullopt;
  std::vector<ApplicationReport::Gap> gaps = {};
  std::vector<ConsumerReport> consumers = {};
  bool may_miss_more = false;  // see ApplicationOutcome
};

std::vector<CopyVerdict> JudgeRecovery(std::span<const CopyLog> copies,
                                       const ServiceTimes& service);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_RECOVERY_H_
