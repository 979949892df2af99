// A promoted replica claims the unassigned slots whose keys it has. Otherwise its old primary could
// return without those keys, and serve the slots empty.
//
// SOURCE: Valkey 9.1, cluster_legacy.c verifyClusterConfigWithData(). Thread safety: none.
#ifndef GOSSAMER_CORE_NODE_REPLICATION_INHERITED_SLOTS_H_
#define GOSSAMER_CORE_NODE_REPLICATION_INHERITED_SLOTS_H_

#include "core/commands/state/data_state.h"
#include "core/node/environment/environment.h"

namespace gossamer::server {

// `claimable` is what ClaimableSlots returned at the promotion. Slots that another shard may own
// are logged instead. Call this after the promotion's orders, since it sends the member a command.
void ClaimInheritedSlots(const SlotSet& claimable, const Environment& env, DataState* data);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_REPLICATION_INHERITED_SLOTS_H_
