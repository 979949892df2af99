// Epoch requests: a primary that may be cut off takes no epoch that could outbid a successor.
//
// Epochs for slot imports and collisions are taken without votes. A primary takes the next one only
// if a quorum knows the current one, so a later election has an epoch at least as high, and a tie
// goes to the elected node. Otherwise it asks the voters first, which takes a round trip.
// DEVIATION: Valkey and Redis take any number of epochs in a minority. SOURCE:
// core/cluster/LEASES.md.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_EPOCH_REQUEST_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_EPOCH_REQUEST_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// True when this node may take the next epoch now.
bool MayTakeEpoch(Turn& t);
// Asks the voters, so that MayTakeEpoch becomes true. The caller may add to the request.
EpochRequest& RequestEpoch(Turn& t);
// Makes this node's config epoch the highest, now or after a request, as it has imported `slots`
// from `source`.
void ClaimImportedSlots(Turn& t, const SlotSet& slots, NodeKey source);
// Returns to the config epoch `previous`, and requests a new one. REQUIRES: no message with a
// higher config epoch of this node has been sent, or will be.
void WithdrawEpoch(Turn& t, Epoch previous);
// Resumes the request of the previous process.
void RestoreEpochRequest(Turn& t, const SavedLeases& saved);
// True from WithdrawEpoch until the next epoch is taken.
bool HasWithdrawnEpoch(const State& s);
// Removes from *slots those for which the requested epoch will beat this claim of `sender`.
void KeepImportedSlots(const State& s, NodeKey sender, Epoch epoch, SlotSet* slots);
// This primary's slots without the imports that its epoch cannot win yet. Valkey answers a stale
// claim with one UPDATE, which has to be the one about this node's successor if there is any.
SlotSetRef AdvertisedSlots(const State& s);
// Does what was requested, if a quorum has answered.
void TakeRequestedEpoch(Turn& t);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_EPOCH_REQUEST_H_
