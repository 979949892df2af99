// Fencing: a primary that may have been replaced is not a voter.
//
// A vote leaves a durable fence, and votes and grants carry all fences of their sender. Every
// quorum that includes a replaced primary therefore reveals it, and a shard's vote never counts on
// two sides of a partition. SOURCE: core/cluster/LEASES.md.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_FENCING_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_FENCING_H_

#include <optional>

#include "core/cluster/state/state.h"

namespace gossamer {

// False for a node that is known to have leases but no fences, as with Bug::kVotesExpire.
bool SupportsFences(const State& s, NodeKey node);
// True if a voter is known to run without leases, so that nothing is guaranteed.
bool HasVoterWithoutLeases(const State& s);
// True if the votes of an election that starts now leave fences.
bool VotesBind(const State& s);

// Returns the highest fence against `primary`, other than that of the candidate `except`.
std::optional<Fence> FenceAgainst(const State& s, NodeKey primary, NodeKey except = kNoKey);
inline bool IsFenced(const State& s, NodeKey primary) {
  return FenceAgainst(s, primary).has_value();
}
// Returns kNoKey if the candidate is not in the table. Takes linear time.
NodeKey CandidateOf(const State& s, const Fence& fence);
// True from this node's promotion, in epoch `since` or later, until its whole shard follows it.
bool HasOwnFence(const State& s, Epoch since = {});

// Records that `candidate` may own its shard in `epoch`. The caller saves nodes.conf.
void AddFence(State& s, NodeKey candidate, Epoch epoch);
// Adds this node's fences to its answer, unless the sender of `request` has the same.
void AttachFences(const State& s, const Header& request, Header* answer);
// Takes in the fences of any header, and withdraws that of a sender that is no longer a candidate.
void LearnFences(Turn& t, NodeKey sender, const Header& header);
// Discards the vote and the grant of a voter with a new config epoch. It may have been fenced when
// it gave them, and that no longer shows.
void DropEarlierSupport(State& s, NodeKey voter);
// Deletes the fences of shards whose members all follow their primary.
void DropObsoleteFences(Turn& t);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_ELECTIONS_FENCING_H_
