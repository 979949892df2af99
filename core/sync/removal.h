// Decides whether a node can be removed from the cluster, for CLUSTER CANREMOVE, with either kind
// of replication. A node knows only its own data and shard, so all running nodes have to agree.
// Thread safety: a pure function.
#ifndef GOSSAMER_CORE_SYNC_REMOVAL_H_
#define GOSSAMER_CORE_SYNC_REMOVAL_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/sync/roles/leader.h"
#include "core/sync/state/shard_facts.h"

namespace gossamer::sync_replication {

// The state of the node that answers.
struct RemovalFacts {
  const Leader* leader = nullptr;  // null without a term
  bool has_keys = false;
  bool moves_slots = false;
  std::vector<std::string> online_replicas = {};  // their IDs; empty for one that has sent none
};

// FailedPrecondition lists the reasons against removing `node`. NotFound: it is not in the view.
absl::Status CheckRemoval(const ShardFacts& facts, const RemovalFacts& local,
                          const std::string& node);

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_REMOVAL_H_
