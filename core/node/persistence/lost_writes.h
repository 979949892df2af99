// The writes that a node has beyond the point where its primary's history forks from its own.
//
// Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_NODE_PERSISTENCE_LOST_WRITES_H_
#define GOSSAMER_CORE_NODE_PERSISTENCE_LOST_WRITES_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/replication/replication_log.h"

namespace gossamer::server {

// Returns the commands after the offset `fork` as a client would send them, with their
// SELECT, or an empty string if none of them changes data. Returns nothing if the backlog lacks
// some of them or their database, or if they are too many to save within one turn.
std::optional<std::string> WritesAfter(const ReplicationLog& log, int64_t fork, uint32_t databases);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_PERSISTENCE_LOST_WRITES_H_
