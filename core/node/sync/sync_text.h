// The texts by which a node reports on synchronous replication. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_NODE_SYNC_SYNC_TEXT_H_
#define GOSSAMER_CORE_NODE_SYNC_SYNC_TEXT_H_

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/sync/state/status.h"

namespace gossamer::server {

inline constexpr std::string_view kKeyByKeyError =
    "ERR With sync-replication slots cannot be migrated key by key; use CLUSTER MIGRATESLOTS";

// Returns the names and values of the INFO section.
std::vector<std::pair<std::string, std::string>> SyncInfoFields(
    const sync_replication::Status& status, size_t held_clients);
// Returns the lines that CLUSTER EXPLAIN adds.
std::string SyncExplanation(const sync_replication::Status& status);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_SYNC_SYNC_TEXT_H_
