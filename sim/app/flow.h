// A Flow is the part of an application's traffic that has one shard, or one shard and one command
// name. A Pace says how often its commands succeed while nothing disturbs them.
//
// Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_APP_FLOW_H_
#define GOSSAMER_SIM_APP_FLOW_H_

#include <compare>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"

namespace gossamer::sim::app {

// Pub/Sub has no shard of its own.
inline constexpr int64_t kAllShards = -2;

struct FlowKey {
  auto operator<=>(const FlowKey&) const = default;
  // Returns "GET to shard 1", or "command" for all traffic.
  std::string Text() const;

  std::string_view name = {};  // empty for all commands
  int64_t shard = kAllShards;
};

struct Flow {
  // Counts the successes from `from` until before `to`.
  int64_t CountBetween(Instant from, Instant to) const;

  std::vector<Instant> successes;  // sorted
  uint32_t last_connection = 0;    // of the last command that succeeded
  Instant last_failure = {-1};     // or redirection
  bool waits = false;              // a blocking command waits at the end, as it should
};

struct Pace {
  // Says whether there is enough traffic to see an outage in it.
  bool IsSteady(Duration grace) const;
  // Says whether a silence is too long to be chance.
  bool RulesOut(Duration silence) const;

  Duration span;
  Duration longest_gap;
  int64_t gaps = 0;  // a burst of commands has none
  Instant until;     // the last success that was considered
};

// Measures the gaps between the successes before `until` that are not disturbed.
Pace PaceOf(const Flow& flow, Instant until,
            const std::function<bool(Instant from, Instant to)>& is_disturbed);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_APP_FLOW_H_
