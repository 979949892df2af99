// Saves: a claim to slots counts only once it is on disk, and what a node does whose disk fails.
//
// SOURCE: core/cluster/PROTOCOL.md 3.2.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_SAVES_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_SAVES_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Returns after how long an unsaved claim is overdue.
int64_t ClaimTimeoutMs(const State& s);

// Keeps `slots` from being served until the save of this batch is done. To be called before they
// are assigned to this node.
void NoteGainedSlots(Turn& t, const SlotSet& slots);
// The same for a slot that becomes importing or migrating. A node that restarts without that state
// deletes the imported keys, or denies that the migrated ones exist.
void NoteOpenedSlot(Turn& t, Slot slot);
// Serves such a slot again after SETSLOT STABLE. No key has moved while it was waiting.
void NoteClosedSlot(Turn& t, Slot slot);
// Returns the claim for which SETSLOT NODE of an importing slot has to wait, or null.
const UnsavedClaim* UnsavedImport(const State& s, Slot slot);
inline constexpr char kImportNotSaved[] =
    "MISCONF The import of this hash slot has not been saved to nodes.conf";
// Keeps all slots of this node from being served until the save of this batch is done.
void HoldSlotsUntilSaved(Turn& t);
// Assigns the slots of an atomic migration to this node, and back to `source` unless that is saved
// in time. REQUIRES: a new config epoch holds this node's messages back.
void ImportSlots(Turn& t, const SlotSet& slots, NodeKey source);

// This node is about to take `epoch`. Where no fence protects a successor, it withdraws the epoch
// if the save is overdue, and requests another one afterwards. Announced that late, the epoch would
// undo the writes of a replica that has been elected with a lower one.
void NoteNewEpoch(Turn& t, Epoch epoch);

// The source of an atomic migration has waited in vain for the claim of `target`, which may be in
// its nodes.conf all the same. True when the source should take a higher epoch than that claim's.
bool ShouldOutbid(const Turn& t, NodeKey target);
// Pings the voters and the target's shard. A node that has heard the claim responds with an UPDATE.
void InquireAboutClaim(Turn& t, NodeKey target);
// Takes that epoch. False while answers are missing. REQUIRES: InquireAboutClaim came first.
bool OutbidClaim(Turn& t, NodeKey target);

// Returns until when a replica can be elected because this primary has reported itself as failed to
// hand over. The report cannot be retracted, and a late winner would lack the writes since the
// pause.
MonoMs OwnFailEnd(const State& s);

// True when what waits for a save goes on even if that fails.
bool IgnoresFailedSaves(const State& s);
// True from a failed save until a successful one, unless failures are ignored.
bool CannotSave(const State& s);
void RequestSave(Turn& t, const Persist& persist);
void HandleSaveEnd(Turn& t, Ticket ticket, bool ok);
// Withdraws overdue claims, and has a primary that cannot save ask a replica to take over.
void WatchSaves(Turn& t);
// Handles that request, which is an MFSTART from this node's primary.
void HandleHandoverRequest(Turn& t);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_SAVES_H_
