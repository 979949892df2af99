// JudgeRecovery() decides from its traffic whether one process of an application has recovered.
//
// A process is stuck if one of these lasts until the end, and for the grace period in which every
// slot is served:
//
// - Silence: no command to a shard, or to any shard, succeeds. The silence began at a fault or an
//   error, and is far too long for the pace of the earlier commands.
// - Commands hang. A blocking command hangs only if its node is gone.
// - Commands keep failing in a way in which they did not before the first fault, and are not
//   repeated with success.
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
bool Hangs(const SentCommand& command, const CopyLog& log, const ServiceTimes& service);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_APP_RECOVERY_H_
