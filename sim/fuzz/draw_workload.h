// DrawWorkload() generates the clients of a run and the directives of its servers, including
// extreme ones. It is a part of DrawCluster. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_FUZZ_DRAW_WORKLOAD_H_
#define GOSSAMER_SIM_FUZZ_DRAW_WORKLOAD_H_

#include <string>

#include "core/base/rng.h"
#include "sim/fuzz/classes.h"
#include "sim/fuzz/profile.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// REQUIRES: the scenario has its size and seed.
void DrawWorkload(Profile profile, Scenario* scenario);

// Returns a CONFIG SET of one of the directives with which a run may start.
std::string DrawConfigSet(Rng* rng);

// Says whether a synchronous write is committed before its client or the primary gives up, while
// nothing fails. Otherwise the mode promises no progress (scenarios/sync/slow_*.yaml).
bool CommitsInTime(const Scenario& scenario);

// Adds the features of real programs that are on, such as users and subscribers.
void DrawDeployment(const ClassSet& on, Scenario* scenario);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_DRAW_WORKLOAD_H_
