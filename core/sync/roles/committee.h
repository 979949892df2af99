// Chooses the nodes that should have a seat in a shard's committee. SOURCE: core/sync/README.md,
// "The committee". Thread safety: a pure function.
#ifndef GOSSAMER_CORE_SYNC_ROLES_COMMITTEE_H_
#define GOSSAMER_CORE_SYNC_ROLES_COMMITTEE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/sync/state/record.h"
#include "core/sync/state/view.h"

namespace gossamer::sync_replication {

// Returns an odd number of nodes: the primary of the view, its replicas, and up to `witnesses`
// others, spread over zones and hosts. A node that has failed or is `silent` keeps its place among
// `seats` only for want of another one.
std::vector<std::string> ChooseCommittee(const ClusterView& view, const std::vector<Holder>& seats,
                                         int64_t witnesses,
                                         absl::FunctionRef<bool(const std::string&)> silent);

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_COMMITTEE_H_
