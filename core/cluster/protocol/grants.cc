#include "core/cluster/protocol/grants.h"

#include <algorithm>

#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/slot_ownership.h"
#include "core/cluster/protocol/succession.h"

namespace gossamer {
namespace {

// True when another member of the shard owns a slot that `primary` claims, with an epoch as high.
// An equal epoch counts, as `primary` may have taken the election's epoch while nobody heard it.
bool HasSuccessor(const State& s, NodeKey primary, const Header& ping) {
  bool found = false;
  s.slots.ForEachOwner(ping.slots->set(), [&](SlotRange, NodeKey owner) {
    found = found || (owner.valid() && owner != primary && s.SameShard(owner, primary) &&
                      s.peers.facts(owner).config_epoch >= ping.config_epoch);
  });
  return found;
}

bool IsReplaced(const State& s, NodeKey primary, const Header& ping) {
  if (ping.slots == s.peers.facts(primary).slots) return false;
  if (HasSuccessor(s, primary, ping)) return true;
  return s.peers.slot_count(primary) == 0 &&
         NewerOwner(s, ping.slots->set(), ping.config_epoch).valid();
}

int64_t LeaseMsOf(const State& s, const Header& header) {
  return header.lease_ms != 0 ? int64_t{header.lease_ms} : LeaseMs(s);
}

// The operator who shortens the timeout of dead nodes says that a refusal proves a death.
bool IsProvenDead(const State& s, NodeKey node) { return TimeoutOfMs(s, node) < s.timeout_ms(); }

MonoMs EndOf(const State& s, const Grant& grant) {
  if (!grant.holder.valid() || !s.peers.Refuses(grant.holder)) return grant.until;
  if (IsProvenDead(s, grant.holder)) return kLongAgo;
  // A process that is gone cannot report that the timeout was lowered.
  return std::min(grant.until, grant.at + LeaseMs(s));
}

// After FORCE or TAKEOVER, a successor serves before the grants to its predecessor have expired.
// One that is longer than its first lease would only stop it again.
bool IsOverridden(const State& s, const Grant& grant, const Header& ping) {
  if (grant.until - grant.at <= LeaseMsOf(s, ping)) return false;
  return ping.HasStatus(status_bit::kFences) && !ping.HasStatus(status_bit::kUnconfirmed) &&
         VotesBind(s);
}

// True while the holder of `grant` may serve slots that the sender of `ping` claims.
bool StandsInTheWay(const Turn& t, const Grant& grant, const Header& ping) {
  const State& s = t.s;
  if (grant.holder == ping.sender || t.ms >= EndOf(s, grant)) return false;
  if (!grant.holder.valid()) return true;
  if (!s.peers.IsPrimary(grant.holder)) return false;
  SlotSet both = s.peers.facts(grant.holder).slots->set();
  if (both.empty()) return true;
  both &= ping.slots->set();
  return !both.empty();
}

bool MayGrantAsVoter(Turn& t, NodeKey primary, const Header& ping) {
  if (!IsFenced(t.s, primary)) return !IsProvisionalVoter(t.s);
  // The primary may know that the candidate has withdrawn.
  if (ping.fences_digest != t.s.leases.fences.digest()) Probe(t, primary, signal_bit::kBrief);
  return false;
}

// True if `primary` leads a second shard with this node's ID, and other shards are too few to give
// it a quorum. A silent one could be the real owner of the slots, unless it has had time to say so.
bool NeedsGrantOfSameShard(const State& s, NodeKey primary, const Header& ping) {
  if (s.rules.bugs.Has(Bug::kShardIdsAssumedUnique)) return false;
  if (ping.slots != s.peers.facts(primary).slots || !s.peers.IsVoting(primary)) return false;
  // A node timeout after it has connected, a predecessor has given up its outdated claims.
  const auto was_heard_beside_it = [&](NodeKey node) {
    return s.peers.HasOutLink(primary) &&
           s.peers.data_received_ms(node) > s.peers.out_link_ms(primary) + s.timeout_ms();
  };
  uint32_t other_voters = 0;
  for (const NodeKey node : s.peers.order()) {
    if (!s.peers.IsPrimary(node) || s.SameShard(node, primary)) continue;
    const bool silent = s.peers.Has(node, flag::kPfail | flag::kFail);
    if (silent && !was_heard_beside_it(node)) return false;
    other_voters += !silent && s.peers.IsVoting(node) ? 1 : 0;
  }
  return other_voters < s.peers.voters().size / 2;
}

// True if a third member of the shard may have won an earlier election. A grant does not wait for
// nodes.conf, so a restart can erase the fence of a rival that still counts on this node.
bool MayHaveRival(const Turn& t, NodeKey primary, NodeKey candidate, int64_t length_ms) {
  const State& s = t.s;
  if (FenceAgainst(s, primary, candidate)) return true;
  if (t.ms >= s.restarted + length_ms || !VotesBind(s)) return false;
  return std::ranges::any_of(s.peers.order(), [&](NodeKey node) {
    return node != primary && node != candidate && s.SameShard(node, candidate) &&
           !s.peers.Refuses(node) && s.peers.data_received_ms(node) <= s.restarted;
  });
}

// For how long a member of the shard that won an earlier election may still count on this node.
int64_t GrantToRivalLeftMs(const Turn& t, NodeKey candidate, int64_t length_ms) {
  const State& s = t.s;
  MonoMs end = std::max(s.restarted, s.leases.granted_unasked) + length_ms;
  const auto grant = s.leases.grants.find(s.peers.facts(candidate).shard_id);
  if (grant != s.leases.grants.end() && grant->second.holder != candidate) {
    end = std::max(end, EndOf(s, grant->second));
  }
  return std::clamp<int64_t>(end - t.ms, 0, UINT32_MAX);
}

}  // namespace

bool GrantLease(Turn& t, NodeKey primary, const Header& ping) {
  State& s = t.s;
  if (!primary.valid() || s.peers.Has(primary, flag::kHandshake)) return false;
  if (VotedAgainst(t, primary) || IsReplaced(s, primary, ping)) return false;
  if (!s.SameShard(primary, s.myself) && !MayGrantAsVoter(t, primary, ping)) return false;
  // Only the voters can tell whether the slots that a predecessor has left are still its own.
  const bool predecessor = s.i_am_voting() && s.SameShard(primary, s.myself) &&
                           ping.config_epoch < s.peers.NodeEpoch(s.myself);
  if (predecessor &&
      !(NeedsGrantOfSameShard(s, primary, ping) && MayGrantAsVoter(t, primary, ping)))
    return false;
  // Only a peer that keeps changing its shard id gets here.
  if (s.leases.grants.size() > 2 * s.peers.size()) return false;
  Grant& grant = s.leases.grants[s.peers.facts(primary).shard_id];
  if (StandsInTheWay(t, grant, ping) && !IsOverridden(s, grant, ping)) return false;
  // A request for a shorter lease may be an old one that came late.
  const bool own_timeout = s.rules.bugs.Has(Bug::kGrantsByOwnTimeout);
  const MonoMs until = t.ms + (own_timeout ? LeaseMs(s) : LeaseMsOf(s, ping));
  if (grant.holder != primary || until >= grant.until) {
    grant = {.holder = primary, .at = t.ms, .until = until};
  }
  grant.alarmed = false;
  if (primary == s.my_primary()) s.leases.new_to_primary = false;
  return true;
}

void ShortenGrant(Turn& t, NodeKey primary, const Header& answer) {
  State& s = t.s;
  if (answer.lease_ms == 0 || s.leases.grants.empty() || !s.peers.PingPending(primary)) return;
  const auto found = s.leases.grants.find(s.peers.facts(primary).shard_id);
  if (found == s.leases.grants.end()) return;
  Grant& grant = found->second;
  if (grant.holder != primary || s.peers.ping_sent_ms(primary) <= grant.at) return;
  grant.until = std::min(grant.until, t.ms + answer.lease_ms);
}

void DropOldGrants(Turn& t) {
  std::erase_if(t.s.leases.grants, [&t](const auto& grant) { return t.ms > grant.second.until; });
}

int64_t GrantLeftMs(const Turn& t, NodeKey primary, int64_t length_ms) {
  const State& s = t.s;
  if (primary == s.myself) return LeaseMs(s);
  // A replica heeds its primary's first lease only once it has won, so that it stands in the way of
  // no other grant.
  const MonoMs unasked = s.i_am_primary() ? s.leases.granted_unasked : kLongAgo;
  // A process cannot know what the one before it in its place has granted, unless the holder is
  // gone, too.
  MonoMs end = s.peers.Refuses(primary) ? kLongAgo : std::max(s.restarted, unasked) + length_ms;
  const auto grant = s.leases.grants.find(s.peers.facts(primary).shard_id);
  if (grant != s.leases.grants.end() && grant->second.holder == primary) {
    end = std::max(end, EndOf(s, grant->second));
  }
  return std::clamp<int64_t>(end - t.ms, 0, UINT32_MAX);
}

int64_t PrimaryLeaseMs(const State& s) {
  return s.leases.primary_lease_ms != 0 ? s.leases.primary_lease_ms : LeaseMs(s);
}

void VoteAgainst(Turn& t, NodeKey primary, const Header& request, Header* vote) {
  State& s = t.s;
  const NodeKey candidate = request.sender;
  const int64_t length_ms = LeaseMsOf(s, request);
  int64_t left_ms = primary == candidate ? 0 : GrantLeftMs(t, primary, length_ms);
  if (candidate.valid() && MayHaveRival(t, primary, candidate, length_ms)) {
    left_ms = std::max(left_ms, GrantToRivalLeftMs(t, candidate, length_ms));
  }
  const bool binding = request.HasStatus(status_bit::kCandidate);
  if (binding) AddFence(s, candidate, request.current_epoch);
  if (!binding || !SupportsFences(s, primary)) {
    s.peers.SetMoment(primary, Moment::kVoted, t.ms);
  }
  // The number is what is left, in 255ths of `whole_ms`.
  const int64_t whole_ms = std::max(left_ms, LeaseMs(t.s));
  vote->lease_ms = static_cast<uint32_t>(whole_ms);
  vote->mflags[signal_byte::kNumber] =
      static_cast<uint8_t>((left_ms * UINT8_MAX + whole_ms - 1) / whole_ms);
}

void ForgetVoteAgainst(State& s, NodeKey node) {
  if (s.rules.leases && !s.rules.revote_lock) s.peers.SetMoment(node, Moment::kVoted, kLongAgo);
}

bool VotedAgainst(const Turn& t, NodeKey primary) {
  const State& s = t.s;
  if (t.ms - s.peers.moment(primary, Moment::kVoted) < LeaseMs(s)) return true;
  // Of a vote before a restart nodes.conf tells no more than this.
  return t.ms - s.restarted < LeaseMs(s) && s.peers.Has(primary, flag::kPfail | flag::kFail) &&
         s.last_vote_epoch > s.peers.facts(primary).config_epoch && !VotesBind(s);
}

MonoMs GrantEndOfVote(const Turn& t, const Header& vote) {
  if (!vote.Signals(signal_bit::kLeases)) return t.ms;
  return t.ms + (vote.signal_number() * LeaseMsOf(t.s, vote) + UINT8_MAX - 1) / UINT8_MAX;
}

}  // namespace gossamer
