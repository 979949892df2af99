// Observe() finds the phases of a real cluster's failovers in its journal and its nodes' logs.
//
// It plays both through in the order of time and keeps what sim/measure/failover_timeline.h keeps
// of a simulated run, by the same definitions, as far as logs tell:
//
// - The slots are covered when the new primary has won, or taken over: it serves them from then on.
//   What the nodes' own views say at the end goes before that.
// - Logs do not tell in whose view the slots are covered, nor votes.
//
// Thread safety: a pure function.
#ifndef GOSSAMER_TOOLS_REAL_CLUSTER_OBSERVATION_H_
#define GOSSAMER_TOOLS_REAL_CLUSTER_OBSERVATION_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/check/common/evaluate.h"
#include "sim/measure/failover_timeline.h"
#include "tools/guest/server/log_line.h"
#include "tools/real_cluster/journal.h"

namespace gossamer::real {

struct Observation {
  std::vector<sim::IncidentTimes> incidents;
  sim::ElectionTotals elections;  // scheduled, started, won, expired, takeovers
  std::vector<sim::SlotOutage> outages;
  std::vector<sim::FailoverTimeline::CountChange> not_ok;
  std::map<std::string, sim::EventCounts> events;  // those of JudgedEvents()
  size_t live_nodes = 0;                           // at the end
};

// Returns the events of the scenario language that logs tell.
const std::vector<std::string_view>& JudgedEvents();

struct ObservedNode {
  int64_t shard = 0;
  std::vector<LogEvent> log;
};

// `timeout` is the node timeout, and decides who counts as live.
Observation Observe(const Journal& journal, const std::vector<ObservedNode>& nodes,
                    Duration timeout);

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_REAL_CLUSTER_OBSERVATION_H_
