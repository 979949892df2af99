// The identity and address of a simulated node. Thread safety: a value.
#ifndef GOSSAMER_SIM_MODEL_COMMON_NODE_INFO_H_
#define GOSSAMER_SIM_MODEL_COMMON_NODE_INFO_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

// NodeInfo says who and where a node is. Only its address and presence change during a run.
struct NodeInfo {
  NodeIndex index;
  NodeName name;      // at the start; RESET HARD gives a node another one
  int64_t shard = 0;  // its initial shard
  bool starts_as_primary = false;
  std::string zone;
  std::string host;  // empty: the scenario has no hosts
  std::string ip;
  uint16_t port = 0;
  uint16_t cport = 0;
  int64_t ordinal = 0;      // of its pod: the number that ends its announced name, or its index
  std::string previous_ip;  // until `moved_at`; empty if it never moved
  Instant moved_at;
  bool present = true;  // false before add-node and after remove-node
  // A Sentinel is a node too. It looks like a primary without slots, in a shard that has no keys.
  bool is_sentinel = false;
  std::optional<NodeIndex> beside = std::nullopt;  // the server whose host a Sentinel shares
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_COMMON_NODE_INFO_H_
