// JudgeReplies() checks `linearizable` and `complete_scan` from outside, for simulated nodes and
// binaries alike. It needs only the clients' History and the RunLog.
//
// SOURCE: sim/README.md, "Checkers of client histories". Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_NODES_REPLY_ORDER_H_
#define GOSSAMER_SIM_CHECK_NODES_REPLY_ORDER_H_

#include "sim/check/common/verdict.h"
#include "sim/check/data/data_judge.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::traffic {

// Adds to *verdicts. REQUIRES: the scenario has mixed clients.
void JudgeReplies(const Scenario& scenario, const judge::Evidence& evidence, Verdicts* verdicts);

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_REPLY_ORDER_H_
