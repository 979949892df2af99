#include "core/cluster/protocol/succession.h"

#include <algorithm>
#include <vector>

#include "core/base/check.h"
#include "core/cluster/protocol/elections/candidacy.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/elections/manual_failover.h"
#include "core/cluster/protocol/grants.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/survey.h"

namespace gossamer {
namespace {

bool IsHasty(const State& s) {
  return s.rules.bugs.Has(Bug::kSuccessorHasty) ||
         (s.rules.bugs.Has(Bug::kManualFailoverHasty) && s.manual_failover.active());
}

// A voter that knows of the victory grants the predecessor nothing new, but its last grant may last
// until it grants this node one.
bool QuorumLeftPredecessor(const Turn& t) {
  const State& s = t.s;
  const int64_t length_ms = PrimaryLeaseMs(s);
  return std::ranges::count_if(s.leases.grantors, [&](const auto& entry) {
           const auto& [key, grantor] = entry;
           const bool over = grantor.answered != kLongAgo && t.ms - grantor.answered >= length_ms;
           return s.peers.IsVoting({key}) && (over || grantor.confirmed != kLongAgo);
         }) >= s.quorum();
}

bool FollowsMe(const State& s, NodeKey node) {
  return node.valid() && s.peers.facts(node).replicaof == s.myself;
}

// True when no sibling can have been elected beside this node and be serving.
bool SiblingsFollow(Turn& t) {
  const State& s = t.s;
  return std::ranges::all_of(CurrentSurvey(t).heirs, [&s](NodeKey node) {
    return node == s.leases.succession->predecessor || FollowsMe(s, node) || s.peers.Refuses(node);
  });
}

bool MayCountMyself(Turn& t) {
  const State& s = t.s;
  const Succession& succession = *s.leases.succession;
  const NodeKey predecessor = succession.predecessor;
  const uint32_t voters = s.peers.voters().size;
  // With two voters every quorum includes the other one.
  if (voters == 2) return true;
  // With one, only the predecessor knows whether it has resumed.
  if (voters < 2)
    return succession.after_restart || !predecessor.valid() || FollowsMe(s, predecessor);
  // Nothing is guaranteed then, so waiting would gain nothing.
  if (HasVoterWithoutLeases(s)) return true;
  const bool trusts_refusal = s.rules.bugs.Has(Bug::kOldRefusalTrusted);
  if (trusts_refusal && predecessor.valid() && s.peers.Refuses(predecessor)) return true;
  return (FollowsMe(s, predecessor) && SiblingsFollow(t)) || QuorumLeftPredecessor(t);
}

void SetBegin(Turn& t, MonoMs begin) {
  Leases& leases = t.s.leases;
  if (leases.wait_ms > 0 && begin <= t.ms) t.Todo(todo::kSaveFsync);
  leases.begin = begin;
  leases.wait_ms = std::clamp<int64_t>(begin - t.ms, 0, UINT32_MAX);
  // A predecessor that is not fenced grants leases for as long as it has one itself.
  if (!leases.succession->binding && leases.granted_unasked >= t.ms) {
    leases.granted_unasked = std::max(t.ms, begin);
  }
}

// The predecessor has no lease once this node's own grant and those of a quorum have ended.
void WaitForPredecessor(Turn& t) {
  const State& s = t.s;
  const Succession& succession = *s.leases.succession;
  std::vector<MonoMs> ends;
  for (size_t i = 0; i < succession.voters.size(); ++i) {
    if (VoteCounts(s, succession.voters[i])) ends.push_back(succession.grant_ends[i]);
  }
  // A vote that was valid at the victory may have become void since.
  const bool complete = ends.size() >= s.quorum();
  if (!complete && ends.size() < succession.voters.size()) t.Mark(RarePath::kSuccessionVoteVoided);
  if (!complete) ends = succession.grant_ends;
  if (ends.empty() || IsHasty(s)) return;
  std::ranges::sort(ends);
  SetBegin(t, std::max(succession.own_grant_end, complete ? ends[s.quorum() - 1] : ends.back()));
  if (t.ms >= s.leases.begin) t.Todo(todo::kCountGrants);
}

// True if the wait is also for an earlier primary, or for a sibling that may have won.
bool ThirdMemberMayServe(const State& s) {
  return s.leases.primary_may_wait ||
         FenceAgainst(s, s.leases.succession->predecessor, s.myself).has_value();
}

std::vector<NodeKey> OtherPrimariesOfMyShard(const State& s) {
  std::vector<NodeKey> primaries;
  for (const NodeKey node : s.peers.order()) {
    if (node == s.myself || !s.peers.IsPrimary(node)) continue;
    if (s.SameShard(node, s.myself)) primaries.push_back(node);
  }
  return primaries;
}

void Reopen(Turn& t, int64_t wait_ms, bool provisional) {
  State& s = t.s;
  if (!s.leases.needed || IsHasty(s) || s.rules.bugs.Has(Bug::kSuccessorForgetsWait)) return;
  t.Mark(RarePath::kSuccessionReopened);
  Succession& succession = s.leases.succession.emplace();
  succession.after_restart = true;
  succession.binding = !provisional || s.rules.bugs.Has(Bug::kRestartConfirmsSuccessor);
  const std::vector<NodeKey> primaries = OtherPrimariesOfMyShard(s);
  if (primaries.size() == 1) succession.predecessor = primaries[0];
  s.leases.granted_unasked = t.ms;
  SetBegin(t, t.ms + wait_ms);
}

bool WaitsFor(const State& s, NodeKey node) {
  return s.i_am_primary() && s.leases.succession && s.leases.succession->predecessor == node;
}

}  // namespace

void NoteGrantEnd(Turn& t, NodeKey voter, const Header& vote) {
  std::optional<Succession>& succession = t.s.leases.succession;
  if (!succession || succession->after_restart || vote.current_epoch != t.s.election.epoch) return;
  if (std::ranges::find(succession->voters, voter) != succession->voters.end()) return;
  succession->voters.push_back(voter);
  succession->grant_ends.push_back(GrantEndOfVote(t, vote));
  if (t.s.i_am_primary() && !t.s.election.request && t.ms < t.s.leases.begin) WaitForPredecessor(t);
}

void BeginSuccession(Turn& t) {
  GOSSAMER_CHECK(t.s.leases.succession);
  State& s = t.s;
  Leases& leases = s.leases;
  const NodeKey predecessor = leases.succession->predecessor;
  const int64_t length_ms = PrimaryLeaseMs(s);
  const bool known = predecessor.valid();
  leases.succession->own_grant_end =
      t.ms + (known ? GrantLeftMs(t, predecessor, length_ms) : length_ms);
  if (leases.primary_may_wait) {
    const MonoMs following_since = std::max(s.restarted, leases.granted_unasked);
    leases.succession->own_grant_end =
        std::max(leases.succession->own_grant_end, following_since + length_ms);
  }
  leases.granted_unasked = t.ms;
  WaitForPredecessor(t);
  const bool trusts_votes = s.rules.bugs.Has(Bug::kFirstLeaseFromVotes) && t.ms >= leases.begin;
  if (IsHasty(s) || trusts_votes) leases.end = t.ms + LeaseMs(s);
  const bool awaited = s.manual_failover.active() || (s.health.ok && t.ms >= leases.begin);
  if (!awaited || HoldsLease(s, t.ms) || PausesForFailover(s)) return;
  // The lease is a round trip away, so clients wait for it instead of getting errors.
  const int64_t wait_ms = std::min(s.options.manual_failover_timeout.ms(), LeaseMs(s));
  leases.clients_wait_until = t.ms + wait_ms;
  t.out->Add(PauseWrites{t.now.mono + Millis(wait_ms)});
}

void BeginSuccessionAgain(Turn& t) {
  t.s.leases.granted_unasked = t.ms;
  WaitForPredecessor(t);
}

void RestoreSuccession(Turn& t, const SavedLeases& saved) {
  // A successor must still win an epoch collision with its predecessor.
  const Epoch epoch = t.s.peers.facts(t.s.myself).config_epoch;
  if (t.s.i_am_voting() && HasOwnFence(t.s, epoch) && !IsFenced(t.s, t.s.myself))
    t.s.election.epoch = epoch;
  if (saved.wait_ms > 0 || saved.provisional) return Reopen(t, saved.wait_ms, saved.provisional);
  // The files of Valkey, and of releases up to 0.3.0, have neither a wait nor a fence.
  if (!HasOwnFence(t.s) || t.s.rules.bugs.Has(Bug::kRestartReopensSuccession)) RestoreSuccession(t);
}

void RestoreSuccession(Turn& t) {
  State& s = t.s;
  if (!s.leases.needed || OtherPrimariesOfMyShard(s).empty()) return;
  AddFence(s, s.myself, s.peers.facts(s.myself).config_epoch);
  Reopen(t, LeaseMs(s), /*provisional=*/s.rules.bugs.Has(Bug::kRestartReopensSuccession));
}

bool IsProvisionalVoter(const State& s) {
  return s.i_am_primary() && s.leases.succession && !s.leases.succession->binding;
}

void EndSuccessionIfSafe(Turn& t) {
  Leases& leases = t.s.leases;
  if (!leases.succession) return;
  const bool saved_as_open = leases.wait_ms > 0 || IsProvisionalVoter(t.s);
  leases.wait_ms = std::clamp<int64_t>(leases.begin - t.ms, 0, UINT32_MAX);
  // A re-election collects its votes in the succession.
  if (leases.wait_ms > 0 || t.s.election.request) return;
  if (IsProvisionalVoter(t.s) && !MayCountMyself(t)) return;
  leases.succession.reset();
  if (saved_as_open) t.Todo(todo::kSaveFsync);
}

void NoteDemotion(Turn& t, NodeKey node) {
  State& s = t.s;
  ForgetVoteAgainst(s, node);
  if (!WaitsFor(s, node) || ThirdMemberMayServe(s)) return;
  if (t.ms < s.leases.begin) t.Mark(RarePath::kSuccessionEndedByDemotion);
  SetBegin(t, kLongAgo);
  // Grants to the predecessor stand in the way no longer.
  for (auto& [key, grantor] : s.leases.grantors) {
    if (grantor.open || grantor.refusals == 0) continue;
    grantor.asked = kLongAgo;
    grantor.refusals = 0;
  }
  t.Todo(todo::kCountGrants | todo::kAskForLease);
}

// A predecessor that starts after the refused connect began does not count itself for one lease
// from its start, so a lease from the beginning of that connect ends first.
void NoteRefusal(Turn& t, NodeKey peer) {
  State& s = t.s;
  if (!WaitsFor(s, peer) || ThirdMemberMayServe(s)) return;
  if (s.leases.succession->after_restart) SetBegin(t, kLongAgo);
  if (!IsProvisionalVoter(s) || VotedAgainst(t, s.myself) || !SiblingsFollow(t)) return;
  t.Mark(RarePath::kProvisionalVoterCountsItself);
  CountMyselfFrom(t, s.peers.out_link_ms(peer));
}

}  // namespace gossamer
