// Slot ownership: which node serves which slot, and how claims move slots.
//
// These functions keep SlotMap and PeerFacts::slots in step. SOURCE: core/cluster/PROTOCOL.md 11.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_SLOT_OWNERSHIP_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_SLOT_OWNERSHIP_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// Gives every slot of `slots` to `owner` and takes it from whoever had it.
void AssignSlots(Turn& t, const SlotSet& slots, NodeKey owner);
void UnassignSlots(Turn& t, const SlotSet& slots);
void FreeSlotsOf(Turn& t, NodeKey node);
// Closes all open slots of this node.
void CloseOpenSlots(Turn& t);

// Moves slots because `sender` claims `claimed` with the config epoch `epoch`. SOURCE:
// core/cluster/PROTOCOL.md 11.1.
// `holds_term`: the sender's own header has status_bit::kHoldsTerm.
void UpdateSlots(Turn& t, NodeKey sender, Epoch epoch, const SlotSetRef& claimed,
                 bool holds_term = false);
// Handles the slots in a heartbeat's header: calls UpdateSlots if the claim is news, and sends an
// UPDATE back if the sender is behind.
void ApplyClaimedSlots(Turn& t, NodeKey sender, const Header& header, bool was_replica);
// Follows `owner` if it serves this node's shard, in which this node is a primary without slots. It
// was replaced by somebody whose shard it has just learned, or was elected in place of a primary
// whose slots had gone already.
void FollowOwnerOfMyShard(Turn& t, NodeKey owner);
// Does the same for a replica whose primary has no slots, which else would be elected beside the
// owner. True when it follows another primary now.
bool LeaveReplacedPrimary(Turn& t);
// Asks the node that claimed to lead this node's shard, which has no slots, and follows it if its
// answer says so too: an old heartbeat can be read after a newer one that came over another link.
// The cron calls it. SOURCE: core/cluster/PROTOCOL.md 11.2.
void FollowEmptyClaimant(Turn& t);
// Handles an UPDATE message of a known node. SOURCE: core/cluster/PROTOCOL.md 11.1.
void HandleUpdate(Turn& t, NodeKey sender, const SlotUpdate& update);
// Sends `peer` an UPDATE about the slots of `owner`.
void SendUpdate(Turn& t, NodeKey peer, NodeKey owner);
// Does what AssignSlots does, with an event if `owner` did not have all of them already.
void GiveSlots(Turn& t, const SlotSet& slots, NodeKey owner);
// Sends an UPDATE to a candidate whose request lacks slots of its primary. A primary that has the
// highest epoch takes no new one for a slot, so that nothing else shows that the request is old.
void TellOfMissedSlots(Turn& t, NodeKey candidate, const Header& request);
// The owner of the first of `slots` that is claimed with a config epoch above `epoch`, or kNoKey.
NodeKey NewerOwner(const State& s, SlotSet slots, Epoch epoch);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_SLOT_OWNERSHIP_H_
