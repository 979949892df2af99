// Here all checkers of the simulator stand by name.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_CHECKERS_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_CHECKERS_H_

#include <memory>
#include <vector>

#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/liveness/convergence.h"
#include "sim/check/protocol/quality/false_fail.h"
#include "sim/check/protocol/safety/one_writer.h"

namespace gossamer::sim {

class ServiceProgress;

// Checkers has one fresh checker of each kind, for one run, in the order in which `list invariants`
// shows them.
struct Checkers {
  std::vector<std::unique_ptr<Checker>> all;
  // Reports ask these of `all` for more than violations.
  const Convergence* convergence = nullptr;
  const FalseFail* false_fail = nullptr;
  const OneWriter* one_writer = nullptr;
  const ServiceProgress* progress = nullptr;
};
Checkers MakeCheckers();

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_CHECKERS_H_
