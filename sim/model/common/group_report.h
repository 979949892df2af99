// A GroupReport says what Sentinel, a managed endpoint or an operator has done about the primary of
// a group. Thread safety: values.
#ifndef GOSSAMER_SIM_MODEL_COMMON_GROUP_REPORT_H_
#define GOSSAMER_SIM_MODEL_COMMON_GROUP_REPORT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"

namespace gossamer::sim {

// One occasion for replacing the primary.
struct GroupFailover {
  uint32_t primary = 0;
  std::optional<Instant> down_at = std::nullopt;       // its process stopped or was paused
  std::optional<Instant> requested_at = std::nullopt;  // by an operator
  std::optional<Instant> suspected_at = std::nullopt;  // the first SDOWN
  std::optional<Instant> agreed_at = std::nullopt;     // the first ODOWN
  std::optional<Instant> elected_at = std::nullopt;
  std::optional<Instant> promoted_at = std::nullopt;
  uint32_t leader = 0;
  uint32_t successor = 0;
  uint32_t attempts = 0;  // of all Sentinels
  // Why the primary was not replaced, and when that was last true.
  std::string obstacle = {};
  Instant ended_at = {};
  std::vector<std::string> delays = {};  // the obstacles that a failover does not always meet
  bool successor_had_synced = true;      // since its start
};

struct GroupReport {
  std::vector<GroupFailover> failovers;
  Duration two_primaries;  // accepted writes at the same time
  std::string cause;       // why no primary serves at the end, if so
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_COMMON_GROUP_REPORT_H_
