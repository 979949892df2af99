// ReplayData() returns the JSON from which the scripts in sim/report/page draw the replay of a run.
// All sentences are made here; the scripts only draw. Thread safety: a pure function.
//
// Times are whole milliseconds since ClockZero, rounded down. An end of null means "never".
//
//   from, until     the start and the end of the run
//   view, poster    the range and the moment that are shown first
//   zones           their names; zone, shard and state have an entry per node
//   state           1 for a primary, + 2 * Presence + 8 * Flag + 32 * Election (see NodeState)
//   names           {prefix, suffix, middles}, if the nodes have names
//   changes         flat triples: time since the previous change (or `from`), node, new state
//   resolution      see ClusterHistory
//   down, refused   flat pairs: time, slots without a server or refused from then on
//   refusals        [from, until] in which the whole cluster refuses requests
//   outages         [shard, from, until, lost, PFAIL, FAIL, election, old primary, successor];
//                   the last five are null or missing if they did not happen
//   faults          {from, until, label, links, sides}; sides has a character per node: '0' if the
//                   map does not outline it, and otherwise the same for nodes on the same side
//   requests        {step, sent, ok, errors, hanging}, if there is a workload; see RequestSeries
//   violations      [time, invariant]
//   story           [time, sentence, nodes]
//   labels          {down, refused}: captions within the chart of slots
//
// Every list is bounded, so the size depends on the number of nodes and not on the run's length.
#ifndef GOSSAMER_SIM_REPORT_HTML_REPLAY_DATA_H_
#define GOSSAMER_SIM_REPORT_HTML_REPLAY_DATA_H_

#include <span>
#include <string>

#include "sim/measure/outcome.h"
#include "sim/measure/run_report.h"
#include "sim/report/common/story.h"

namespace gossamer::sim::html {

// REQUIRES: `outcome` and `story` are those of `run`, and its history has nodes.
std::string ReplayData(const RunReport& run, const Outcome& outcome,
                       std::span<const StoryEntry> story);

}  // namespace gossamer::sim::html

#endif  // GOSSAMER_SIM_REPORT_HTML_REPLAY_DATA_H_
