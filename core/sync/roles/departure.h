// A Departure delays the shutdown of a replica until its primary has dropped it from the in-sync
// set. SOURCE: core/sync/README.md, "Changing the record". Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_ROLES_DEPARTURE_H_
#define GOSSAMER_CORE_SYNC_ROLES_DEPARTURE_H_

#include "core/sync/state/shard_facts.h"

namespace gossamer::sync_replication {

class Departure {
 public:
  void Step(const ShardFacts& facts);
  // True if this node has been the primary during the shutdown that is under way.
  bool hands_over() const { return hands_over_; }
  // True if a shutdown should wait.
  bool IsNeeded(const ShardFacts& facts) const;

 private:
  Instant leaving_since_ = kNever;
  bool hands_over_ = false;
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_DEPARTURE_H_
