#include "core/cluster/protocol/elections/nacks.h"

#include <algorithm>
#include <functional>
#include <optional>

#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/links.h"

namespace gossamer {
namespace {

std::optional<NackReason> NackReasonOf(const State& s, NodeKey candidate, VoteRefusal refusal) {
  switch (refusal) {
    case VoteRefusal::kNotSafeToJoin:
      return NackReason::kNotSafe;
    case VoteRefusal::kOldEpoch:
      return NackReason::kOldEpoch;
    case VoteRefusal::kAlreadyVoted:
      return NackReason::kAlreadyVoted;
    case VoteRefusal::kNotReplica:
      return s.peers.IsPrimary(candidate) ? NackReason::kCandidateIsPrimary
                                          : NackReason::kNoPrimary;
    case VoteRefusal::kPrimaryUp:
      return NackReason::kPrimaryUp;
    case VoteRefusal::kStaleSlots:
      return NackReason::kStaleConfig;
    case VoteRefusal::kRevoteLock:
    case VoteRefusal::kNoLink:
      break;
  }
  return std::nullopt;
}

// An outdated candidate has been sent an UPDATE before the refusal.
bool NewEpochMayHelp(NackReason reason) {
  return reason == NackReason::kOldEpoch || reason == NackReason::kAlreadyVoted ||
         reason == NackReason::kStaleConfig;
}

}  // namespace

void SendNack(Turn& t, NodeKey candidate, Epoch epoch, VoteRefusal refusal) {
  const State& s = t.s;
  if (!s.rules.vote_nacks || !s.peers.Has(candidate, flag::kVoteNacks)) return;
  const std::optional<NackReason> reason = NackReasonOf(s, candidate, refusal);
  if (!reason) return;
  Message* nack = s.tables->pool.Make(MessageType::kAuthNack);
  FillHeader(t, &nack->header);
  nack->body = VoteNack{epoch, *reason};
  SendTo(t, candidate, s.tables->pool.Seal(nack));
}

void HandleNack(Turn& t, NodeKey voter, const VoteNack& nack) {
  State& s = t.s;
  Election& e = s.election;
  if (!s.rules.vote_nacks || !s.i_am_replica() || !e.plan || !e.request) return;
  if (nack.epoch != e.epoch || !s.peers.IsVoting(voter) || !NewEpochMayHelp(nack.reason)) return;
  // A voter also refuses a repeated request for which it has voted.
  if (s.peers.Has(voter, flag::kFail) || std::ranges::contains(e.voters, voter) ||
      std::ranges::contains(e.refusers, voter))
    return;
  e.refusers.push_back(voter);
  t.Todo(todo::kElection);
}

bool IsRefusedByVoters(const State& s) {
  const Election& e = s.election;
  if (!e.plan || !e.request || e.refusers.empty()) return false;
  const auto may_vote = [&s](NodeKey node) {
    return s.peers.Contains(node) && s.peers.IsVoting(node) && !s.peers.Has(node, flag::kFail);
  };
  const auto possible = std::ranges::count_if(s.peers.order(), may_vote) -
                        std::ranges::count_if(e.refusers, may_vote) +
                        std::ranges::count_if(e.voters, std::not_fn(may_vote));
  return possible < s.quorum();
}

bool MustAskForNacks(const State& s) {
  return s.rules.vote_nacks && std::ranges::any_of(s.peers.order(), [&s](NodeKey node) {
           return s.peers.IsVoting(node) && s.peers.Has(node, flag::kVoteNacks);
         });
}

}  // namespace gossamer
