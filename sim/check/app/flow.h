// A Flow is all traffic of a process, or the part that has one shard, or one shard and one command
// name, with one flow for each queue or channel that is consumed. A Pace says how often its
// commands succeed while nothing disturbs them.
//
// Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_CHECK_APP_FLOW_H_
#define GOSSAMER_SIM_CHECK_APP_FLOW_H_

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "sim/check/app/circumstances.h"

namespace gossamer::sim::app {

struct FlowKey {
  auto operator<=>(const FlowKey&) const = default;
  // Returns "GET to shard 1", "BRPOP of the queue 'mail'", or "command" for all traffic.
  std::string Text(const CopyLog& log) const;

  std::string_view name = {};  // empty for all commands
  int64_t shard = kAllShards;
  uint32_t source = SentCommand::kNoSource;
};

// Returns "the shard channel 'room'".
std::string SourceText(const SourceKey& source);

struct Flow {
  // Counts the successes from `from` until before `to`.
  int64_t CountBetween(Instant from, Instant to) const;
  // Says whether a blocking command was waiting, as it should, for all of that time.
  bool WaitsBetween(Instant from, Instant to) const;

  // Sorted. A blocking command is being served from the moment at which it is sent, so it has two.
  std::vector<Instant> successes;
  std::vector<Instant> failures;            // including redirections and hangs; sorted
  std::vector<ServiceTimes::Period> waits;  // sorted by both ends
  uint32_t last_connection = 0;             // of the last command that succeeded
};

// The flow of all traffic is the first, and always exists.
using Flows = std::map<FlowKey, Flow>;
Flows FlowsOf(const Circumstances& run);
// Returns a flow that has only the successes of these.
Flow SuccessesOf(const std::vector<const Flow*>& parts);

struct Pace {
  // Says whether there is enough traffic to see an outage in it.
  bool IsSteady(Duration grace) const;
  // Says whether a silence is too long to be chance.
  bool RulesOut(Duration silence) const;

  Duration span;
  Duration longest_gap;
  int64_t gaps = 0;  // a burst of commands has none
  Instant until;     // the last success that was considered
  // The last third of the gaps is twice as long as the first, as for the writes of a warming cache.
  bool fades = false;
};

// Measures the gaps between the successes before `until` that are not disturbed.
Pace PaceOf(const Flow& flow, Instant until, const Circumstances& run);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_FLOW_H_
