// Unclaimed imports: keys of an atomic migration whose target failed before its claim was sent.
//
// The replica that replaces such a target has the keys but not their slots. They are the only
// copies if the source did receive the claim, so they stay until that is ruled out.
// Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_UNCLAIMED_IMPORTS_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_UNCLAIMED_IMPORTS_H_

#include "core/commands/state/command_host.h"
#include "core/commands/state/data_state.h"
#include "core/slots/slot_set.h"

namespace gossamer {

// Records that this node's primary has finished importing `slots`.
void NoteUnclaimedImport(const SlotSet& slots, DataState* data, CommandHost* host);

// Deletes the keys of slots that the source still claims, over the connection that it had during
// the import. A source that has restarted or been replaced may claim slots without their keys.
void DropRefutedImports(DataState* data, CommandHost* host);

// An operator is about to import `slot` key by key. If it has keys of an unclaimed import, the host
// saves and deletes them, and refuses the command meanwhile.
void DiscardUnclaimedImport(Slot slot, DataState* data, CommandHost* host);

// Forgets slots that have joined this shard. Deletes the keys of slots that are imported again key
// by key, as the source may have deleted some of them since. To be called for every new routing.
void RerouteUnclaimedImports(DataState* data, CommandHost* host);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_UNCLAIMED_IMPORTS_H_
