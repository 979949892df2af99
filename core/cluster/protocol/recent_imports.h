// Recent imports: the target of a key-by-key migration keeps the keys until the source has let go.
//
// The source claims a slot until it learns that the migration has ended. If it or its successor
// takes a new epoch meanwhile, the slot returns to it, although the target has the only copies of
// the keys. The target then marks the slot as importing again, and so takes it once the source
// stops claiming it. DEVIATION: the releases delete the keys. SOURCE:
// core/cluster/PROTOCOL.md 11.3.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_RECENT_IMPORTS_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_RECENT_IMPORTS_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Records that this node has imported `slots` from `source`, which may be kNoKey.
void NoteImport(Turn& t, const SlotSet& slots, NodeKey source);
// This node is about to hand `slots` over, so a claim to them is no longer a mistake.
void ForgetImports(State& s, const SlotSet& slots);
// The same for all imports from the shard of `node`.
void ForgetImportsFrom(State& s, NodeKey node);
// Forgets the imports from the shard of the primary `sender` that are not among its `claimed`
// slots, once they are a node timeout old and this node's epoch is settled.
void ExpireImports(Turn& t, NodeKey sender, const SlotSet& claimed);
// `sender` is about to take the slots *lost. Marks those that were imported from its shard as
// importing again and removes them from *lost. Returns whether there were any.
bool ReopenImports(State& s, NodeKey sender, SlotSet* lost);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_RECENT_IMPORTS_H_
