// These functions say whether a scenario uses synchronous replication, and whether it must keep all
// acknowledged writes. SOURCE: sim/README.md, "Checkers of synchronous replication". Thread safety:
// pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_EXPECT_DURABLE_PROMISE_H_
#define GOSSAMER_SIM_SCENARIO_EXPECT_DURABLE_PROMISE_H_

#include <span>
#include <string>
#include <string_view>

#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Says whether the nodes start with `sync-replication yes`.
bool StartsWithSyncReplication(const Scenario& scenario);
// Says whether they do, or a command of the timeline may turn it on.
bool UsesSyncReplication(const Scenario& scenario);
// Says whether it has a workload, and either starts with synchronous replication or expects the
// invariant no_lost_write by name.
bool PromisesDurability(const Scenario& scenario);

// Says whether the command begins with the lowercase words of `beginning`, in any case.
bool IsCommand(std::span<const std::string> arguments, std::string_view beginning);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_EXPECT_DURABLE_PROMISE_H_
