// ReadStoredValues() is ReadKeys for a real server: it asks copies of the process for DUMP.
// Thread safety: that of the Machine.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_STORED_VALUES_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_STORED_VALUES_H_

#include <optional>
#include <span>
#include <vector>

#include "sim/check/app/data/write_log.h"
#include "tools/guest/cluster/node_watch.h"

namespace gossamer::guest {

std::vector<std::optional<sim::StoredValue>> ReadStoredValues(
    const NodeWatch& node, std::span<const sim::DatabaseKey* const> keys);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_STORED_VALUES_H_
