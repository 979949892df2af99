// A RestartWait delays the candidacy of a restarted node until it has compared its log with those
// of the other members. It outlasts changes of the role, so that they cannot prolong the wait.
// SOURCE: core/sync/README.md, "Restarts". Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_ROLES_RESTART_WAIT_H_
#define GOSSAMER_CORE_SYNC_ROLES_RESTART_WAIT_H_

#include <string>

#include "core/sync/state/shard_facts.h"

namespace gossamer::sync_replication {

class RestartWait {
 public:
  // True while a member that may have more data has not answered. The first call starts the wait.
  // `ahead` is that of Eligibility.
  bool AwaitsOffsets(const ShardFacts& facts, const NodeView* ahead);
  // True if the shard would serve sooner under one of the replicas.
  bool YieldsToReplicas(const ShardFacts& facts) const;

 private:
  Instant since_ = kNever;
  std::string ahead_;  // the last member that answered with more data
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_RESTART_WAIT_H_
