// Rearrange() looks for few CLUSTER REPLICATE and CLUSTER FAILOVER commands after which no single
// node, host or zone holds a whole shard or too many primaries.
//
// It is a greedy search, so the list is short but not always the shortest. No step leaves more
// losses fatal than there were before it, makes a shard refuse writes, or gives a node data that it
// cannot load or hold. Shards that need a repair are left alone. SOURCE:
// tools/manual/simulator/audit.md. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_AUDIT_REARRANGE_H_
#define GOSSAMER_SIM_AUDIT_REARRANGE_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/audit/placement.h"

namespace gossamer::sim::audit {

// One command, sent to a replica or to a primary without slots.
struct Move {
  size_t node = 0;
  size_t from_shard = 0;
  size_t to_shard = 0;  // equals from_shard for CLUSTER FAILOVER
  size_t primary = 0;   // of `to_shard`, before the command

  bool is_failover() const { return from_shard == to_shard; }
};
// A failover, a replica that changes its shard, or two replicas that swap their shards. The two
// commands of a swap are sent together, because after 5 s replica migration would undo the first.
using Step = std::vector<Move>;

void Apply(const Step& step, Placement* placement);
// Returns no steps while a primary with slots is down, since roles are about to change then.
std::vector<Step> Rearrange(const Placement& placement);
// Returns the steps that give idle nodes to the shards that have too few replicas to accept writes.
// A shard gets none unless it gets enough.
std::vector<Step> SupplyReplicas(const Placement& placement);

// What no command can fix.
struct Shortfall {
  enum class Kind : uint8_t {
    kReplicas,     // `shards` need a replica that can be elected, outside their domain of `level`
    kShards,       // there are too few primaries for any failover; `primaries` more are needed
    kDomains,      // there are too few for a majority to survive; new ones must hold `primaries`
    kElsewhere,    // `primaries` of `domain` need a node outside of it to fail over to
    kMinReplicas,  // `shards` need another replica to accept writes after a loss
  };
  Kind kind = Kind::kReplicas;
  Level level = Level::kNode;
  std::vector<size_t> shards;
  size_t domain = 0;
  size_t primaries = 0;
};
std::vector<Shortfall> ShortfallsOf(const Placement& placement);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_REARRANGE_H_
