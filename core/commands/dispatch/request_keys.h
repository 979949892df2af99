// What routing has to know of the keys of a request, which for EXEC are those of a transaction.
//
// SOURCE: Valkey 9.1, cluster.c getNodeByQuery(). Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_REQUEST_KEYS_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_REQUEST_KEYS_H_

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/commands/state/data_state.h"
#include "core/commands/state/session.h"

namespace gossamer {

// Returns the keys of the EXEC that is being dispatched: those of its conditions, and of all
// commands that the session has queued.
std::vector<Key> QueuedKeys(const DataState& data, const Session& session);

// Says whether a cluster replica may answer the request with REDIRECT: it has no keys, for which
// there is MOVED, and the client has not sent READONLY.
bool MayRedirectInCluster(const DataState& data, const Session& session, const Command& command);
// Returns the REDIRECT error of a replica. REQUIRES: in a cluster, it knows its primary.
std::string RedirectionToPrimary(const DataState& data, const Session& session);

// Says whether the request's keys are in a slot that this node has granted to the target of a
// migration, which may acknowledge writes before its claim arrives here. With synchronous
// replication the commit gate covers that. DEVIATION: Valkey answers reads of such a slot.
bool UsesGrantedSlot(const DataState& data, const Session& session, const Command& command);

// Records in *access what routing needs while the request's slot is migrating: which keys are here,
// each in the database where it would be looked for. Those of a command that is only queued count
// at EXEC.
void SurveyOpenSlot(const DataState& data, const Session& session, const Command& command,
                    std::span<const std::string_view> words, KeyAccess* access);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_REQUEST_KEYS_H_
