// JudgeRecovery() decides from its traffic whether one process of an application has recovered.
//
// A process is stuck if one of these lasts until the end, and for the grace period in which every
// slot is served:
//
// - Silence: a flow (see flow.h) has no success. The silence began at a fault or an error, is far
//   too long for the flow's earlier pace, and other commands have not taken its place.
// - Commands hang.
// - Commands keep failing, far more often than before the first fault, and are not repeated with
//   success.
// - Connects keep failing, and fewer commands succeed than in any second before the first fault.
//
// It has recovered if none of these holds, and a shard that was down has answered it again.
// Anything else is undecided. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_APP_RECOVERY_H_
#define GOSSAMER_SIM_APP_RECOVERY_H_

#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/app/application_log.h"
#include "sim/app/application_report.h"
#include "sim/app/service_times.h"

namespace gossamer::sim::app {

struct CopyVerdict {
  ApplicationState state = ApplicationState::kUndecided;
  std::string problem = {};  // a clause whose subject is the process: "never recovers: ..."
  std::optional<Duration> recovery = std::nullopt;
  std::vector<ApplicationReport::Gap> gaps = {};
};

CopyVerdict JudgeRecovery(const CopyLog& log, const ServiceTimes& service);

// Says whether the command has had no reply for more than a second at the end, although it should.
// A blocking command may wait until its own timeout, unless its node is gone or out of reach.
bool Hangs(const SentCommand& command, const CopyLog& log, const ServiceTimes& service);
// Says whether it got an error, lost its connection, or got a redirection that nothing followed.
bool Fails(const SentCommand& command, const CopyLog& log, const ServiceTimes& service);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_APP_RECOVERY_H_
