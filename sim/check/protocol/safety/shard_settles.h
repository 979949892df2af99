// shard_settles: the replicas of a shard do not replace each other again and again.
//
// After a failover the shard has a primary that is live, so the next one needs a new reason, which
// takes a node timeout to find. After a total partition, stale suspicions may cause a few; more
// than ten within a node timeout are a loop in which each winner is considered failed.
// SOURCE: core/cluster/PROTOCOL.md 12.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_SHARD_SETTLES_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_SHARD_SETTLES_H_

#include <map>
#include <vector>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class ShardSettles : public Checker {
 public:
  ShardSettles() : Checker(Invariant::kShardSettles) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;

 private:
  struct Win {
    int64_t shard = 0;
    Instant at;
  };

  std::vector<Win> wins_;
  // By shard: when a node with other rules last won or voted in one of its elections.
  std::map<int64_t, Instant> other_rules_at_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_SHARD_SETTLES_H_
