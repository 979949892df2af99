// These functions are the target's end of an atomic slot migration; slot_export.h shows the
// messages.
//
// The source is a client whose writes are applied like those of a primary, get no reply, and enter
// this node's replication stream. Any error fails the import, and its keys are removed.
//
// DEVIATION: the target asks for the slots only when its replicas have the keys, as the source will
// delete its own. It claims nothing with a grant so old that the source may take writes again.
// SOURCE: Valkey 9.1, cluster_migrateslots.c clusterCommandSyncSlots(). Thread safety: that of
// DataState.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_SLOT_IMPORT_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_SLOT_IMPORT_H_

#include <string>
#include <string_view>

#include "core/commands/dispatch/call.h"

namespace gossamer {

// Discards the keys in those of `slots` that are not this shard's. Returns false while some of them
// wait for a backup.
bool DiscardForeignKeys(const SlotSet& slots, DiscardReason reason, DataState* data,
                        CommandHost* host);

// Makes the call's client the source of the import. REQUIRES: the slots are that node's.
void BeginImport(Call& call, const PendingImport& import, const std::string& source);

// The next four are for sessions that import slots.

// Says why the source may not run the command on DataState::keys_of_call, or nothing.
std::string ImportRefusal(DataState* data, const Session& session, const Command& command);
// Takes a CLUSTER SYNCSLOTS.
void OnImportMessage(Call& call);
// `error`: what a command has replied.
void OnImportError(DataState* data, const Session& session, std::string_view error);
void OnImportSessionEnd(DataState* data, const Session& session);

// An import ends when it claims its slots, so that the replicas hear of that before the source
// does. If `next`, the coming routing, withdraws the claim, the import is open again until its keys
// are deleted. Replicas and files then treat it like any unfinished one.
void ReopenWithdrawnImports(const Routing& next, DataState* data);

// Does what is due for all imports. To be called between commands, once the data are loaded.
void StepImports(DataState* data, CommandHost* host);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_SLOT_IMPORT_H_
