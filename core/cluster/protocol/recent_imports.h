// Recent imports: the target of a key-by-key migration keeps the keys while the source claims them.
//
// The source claims a slot until it learns that the migration has ended. If it or its successor
// takes a new epoch meanwhile, the slot returns to it, although the target has the only copies of
// the keys. The target then marks the slot as importing again, and so takes it once the source
// stops claiming it. DEVIATION: Valkey and Redis delete the keys. SOURCE:
// core/cluster/PROTOCOL.md 11.3.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_RECENT_IMPORTS_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_RECENT_IMPORTS_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Returns the record for `source`, which may be kNoKey, and adds it if there is none.
RecentImport& ImportFrom(State& s, NodeKey source);
// Records that this node's shard has imported `slots` from `source`, which may be kNoKey.
void NoteImport(Turn& t, const SlotSet& slots, NodeKey source);
// Resumes the imports of the previous process.
void RestoreImports(Turn& t, const SavedLeases& saved);
SlotSet SlotsAwaitingEpoch(const State& s);
void StopAwaitingEpoch(State& s, const SlotSet& slots);
// `node` is about to leave the peer table.
void ForgetImportSource(State& s, NodeKey node);
// True until the import of `slot` is forgotten, even if it has been reopened.
bool IsRecentImport(const State& s, Slot slot);
// Pings the sources, so that ExpireImports sees their claims within a round trip. To be called once
// this node has its epoch.
void ProbeImportSources(Turn& t);
// Forgets the imports of `slots`, which this node is about to hand over.
void ForgetImports(State& s, const SlotSet& slots);
// The same for all imports from the shard of `node`.
void ForgetImportsFrom(Turn& t, NodeKey node);
// The primary `sender` claims only `claimed`. Forgets the other imports from its shard, unless this
// node's epoch is not settled or an earlier message of the sender could still take them back.
void ExpireImports(Turn& t, NodeKey sender, const SlotSet& claimed);
// `sender` is about to take the slots `gained`. Marks those that this node's shard has imported
// from the sender's as importing again, and returns them.
SlotSet ReopenImports(State& s, NodeKey sender, const SlotSet& gained);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_RECENT_IMPORTS_H_
