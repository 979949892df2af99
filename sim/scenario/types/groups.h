// What follows for a scenario from having a group in place of a cluster.
// SOURCE: tools/manual/simulator/sentinel.md. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_GROUPS_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_GROUPS_H_

#include <cstdint>
#include <string>

#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

inline constexpr uint16_t kSentinelPort = 26379;

// The group's detection time becomes the scenario's node timeout, from which limits are derived.
inline void MakeGroup(const GroupSpec& group, int64_t replicas, Scenario* scenario) {
  scenario->group = group;
  scenario->shards = 1;
  scenario->replicas_per_shard = replicas;
  scenario->config["cluster-node-timeout"] = std::to_string(group.DetectionTime().ms());
}

// Returns how long a group may need, without any disturbance, until it agrees on a working primary.
// That includes two elections with split votes, and Sentinel's TILT mode after a pause.
inline Duration SettlingBound(const GroupSpec& group) {
  const bool elects = group.control == GroupSpec::Control::kSentinel;
  return group.DetectionTime() + (elects ? group.FailoverTimeout() * 5 + Seconds(30) : Duration{}) +
         Seconds(15);
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_GROUPS_H_
