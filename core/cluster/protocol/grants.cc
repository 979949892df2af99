#include "core/cluster/protocol/grants.h"

#include <algorithm>

#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/slot_ownership.h"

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

// True while the holder of `grant` may serve slots that the sender of `ping` claims.
bool StandsInTheWay(const Turn& t, const Grant& grant, const Header& ping) {
  const State& s = t.s;
  if (!grant.holder.valid() || grant.holder == ping.sender) return false;
  if (!s.peers.IsPrimary(grant.holder) || GrantLeftMs(t, grant.holder) == 0) return false;
  SlotSet both = s.peers.facts(grant.holder).slots->set();
  if (both.empty()) return true;
  both &= ping.slots->set();
  return !both.empty();
}

}  // namespace

bool GrantLease(Turn& t, NodeKey primary, const Header& ping) {
  State& s = t.s;
  if (!primary.valid() || s.peers.Has(primary, flag::kHandshake)) return false;
  if (VotedAgainst(t, primary) || IsReplaced(s, primary, ping)) return false;
  // Only a peer that keeps changing its shard id gets here.
  if (s.leases.grants.size() > 2 * s.peers.size()) return false;
  Grant& grant = s.leases.grants[s.peers.facts(primary).shard_id];
  if (StandsInTheWay(t, grant, ping)) return false;
  grant = {.holder = primary, .at = t.ms};
  return true;
}

void DropOldGrants(Turn& t) {
  std::erase_if(t.s.leases.grants,
                [&t](const auto& grant) { return t.ms - grant.second.at > LeaseMs(t.s); });
}

int64_t GrantLeftMs(const Turn& t, NodeKey primary) {
  const State& s = t.s;
  if (primary == s.myself) return LeaseMs(s);
  // The operator who shortens this timeout says that a refusal proves a death.
  if (TimeoutOfMs(s, primary) < s.timeout_ms()) return 0;
  // A replica heeds its primary's first lease only once it has won, so that it stands in the way of
  // no other grant.
  const MonoMs unasked = s.i_am_primary() ? s.leases.granted_unasked : kLongAgo;
  // A process cannot know what the one before it in its place has granted, unless the holder is
  // gone, too.
  MonoMs granted = s.peers.Refuses(primary) ? kLongAgo : std::max(s.restarted, unasked);
  const auto grant = s.leases.grants.find(s.peers.facts(primary).shard_id);
  if (grant != s.leases.grants.end() && grant->second.holder == primary) {
    granted = std::max(granted, grant->second.at);
  }
  return std::clamp<int64_t>(granted + LeaseMs(s) - t.ms, 0, LeaseMs(s));
}

uint8_t VoteAgainst(Turn& t, NodeKey primary) {
  t.s.peers.SetMoment(primary, Moment::kVoted, t.ms);
  const int64_t lease_ms = LeaseMs(t.s);
  return static_cast<uint8_t>((GrantLeftMs(t, primary) * UINT8_MAX + lease_ms - 1) / lease_ms);
}

bool VotedAgainst(const Turn& t, NodeKey primary) {
  const State& s = t.s;
  if (t.ms - s.peers.moment(primary, Moment::kVoted) < LeaseMs(s)) return true;
  // Of a vote before a restart nodes.conf tells no more than this.
  return t.ms - s.restarted < LeaseMs(s) && s.peers.Has(primary, flag::kPfail | flag::kFail) &&
         s.last_vote_epoch > s.peers.facts(primary).config_epoch;
}

MonoMs GrantEndOfVote(const Turn& t, const Header& vote) {
  if (!vote.Signals(signal_bit::kLeases)) return t.ms;
  return t.ms + (vote.signal_number() * LeaseMs(t.s) + UINT8_MAX - 1) / UINT8_MAX;
}

}  // namespace gossamer
