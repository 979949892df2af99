// These functions name the nodes, faults and actions of a run for readers who have not seen its
// scenario. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_COMMON_STEP_TEXT_H_
#define GOSSAMER_SIM_REPORT_COMMON_STEP_TEXT_H_

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/measure/run_report.h"

namespace gossamer::sim {

// Returns the node's announced name, host name or address if the scenario has them, else "node 3".
std::string NodeLabel(const RunReport& run, NodeIndex node);

// Returns "Zone a lost for 45 s". REQUIRES: `step` is one of run.history.steps.
std::string StepLabel(const RunReport& run, const ClusterHistory::Step& step);

// Returns what may have caused harm, in order: "losing zone a", "a manual failover". Restarts after
// a fault are left out.
std::vector<std::string> CausesOf(const RunReport& run);
// Where and when a harm arose.
struct HarmOrigin {
  Instant from;
  Instant until = kNever;
  std::vector<int64_t> shards = {};  // empty: not known
};
// Returns the last of those until then, after the faults that are in force meanwhile. Steps that
// hit only other shards are left out, unless there are no others.
std::vector<std::string> CausesOf(const RunReport& run, const HarmOrigin& origin);

// Returns the zero of the replay's clock: the first fault, else the first action, else the start.
Instant ClockZero(const RunReport& run);

// Returns "a", "a and b" or "a, b and c".
std::string ListText(std::span<const std::string> items);

// Returns `text` with a capital first letter.
std::string Capitalized(std::string text);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_STEP_TEXT_H_
