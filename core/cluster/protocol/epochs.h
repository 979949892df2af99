// Epochs: how a node learns them from others, raises its own, and ends collisions.
//
// SOURCE: core/cluster/PROTOCOL.md 9.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_EPOCHS_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_EPOCHS_H_

#include "core/cluster/state/state.h"

namespace gossamer {

// The ticket of this batch's save with fsync, for messages that depend on it.
Ticket BatchTicket(Turn& t);
// Holds back what this node says until its role and its config epoch are on disk.
void SaveClaim(Turn& t);
// Sets the config epoch of `node`. This node's own is a claim: until it is on disk, nothing leaves
// that would tell it (State::claim_ticket).
void SetConfigEpoch(Turn& t, NodeKey node, Epoch epoch);
// The highest epoch that this node knows of.
Epoch MaxEpoch(const State& s);
// Takes currentEpoch + 1 as this node's config epoch. False when no epoch is left.
bool TakeNextEpoch(Turn& t);
// Advances currentEpoch without taking it. False when no epoch is left.
bool SkipEpoch(Turn& t);
bool HasHighestEpoch(const State& s);
// Raises this node's config epoch above all others without asking anybody. False when it is the
// highest already.
bool BumpConfigEpoch(Turn& t);
// Does the same for an operator, also if a node's config epoch is ahead of currentEpoch.
bool OvertakeEpochs(Turn& t);
// Takes over the epochs in a header of a known sender. False when AcceptEpoch refuses one of them;
// the message is then dropped.
bool LearnEpochs(Turn& t, NodeKey sender, const Header& header);
// Returns false, and counts and reports the refusal, when the epoch `claim` that `sender` told is
// too far ahead of this node's (Rules::max_epoch_lead).
bool AcceptEpoch(Turn& t, NodeKey sender, Epoch claim);
// Gives this node a new config epoch if `sender` is a primary with the same one and a greater name.
// An outdated header shows no collision.
void ResolveCollision(Turn& t, NodeKey sender, const Header& header);
// Takes a new config epoch if `other` is a primary with the same one.
void EndCollision(Turn& t, NodeKey other);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_EPOCHS_H_
