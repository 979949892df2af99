#include "core/cluster/protocol/lease.h"

#include <algorithm>
#include <functional>
#include <vector>

#include "core/cluster/protocol/cron.h"
#include "core/cluster/protocol/grants.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/survey.h"

namespace gossamer {
namespace {

// Crons could not keep up a shorter lease.
constexpr int64_t kShortestLeaseMs = 1000;
// Renewals take the place of the random ping, which leaves so often.
constexpr int64_t kUsualRenewalMs = 1000;

// The holder gives up a hundredth, as its clock may be slower than the grantor's.
void ExtendLease(State& s, MonoMs asked) {
  if (asked != kLongAgo)
    s.leases.end = std::max(s.leases.end, asked + LeaseMs(s) - LeaseMs(s) / 100);
}

// The time from which the grants of all heirs count.
MonoMs GrantedByHeirs(Turn& t) {
  MonoMs oldest = t.ms;
  for (const NodeKey heir : CurrentSurvey(t).heirs) {
    oldest = std::min(oldest, t.s.leases.grantors[heir.value].granted);
  }
  return oldest;
}

// A voter that knows of the victory grants the predecessor nothing new, but its last grant may last
// until it grants this node one.
bool QuorumLeftPredecessor(const Turn& t) {
  const State& s = t.s;
  const bool hasty = s.rules.bugs.Has(Bug::kOldRefusalTrusted);
  if (hasty && s.peers.Refuses(s.leases.succession->predecessor)) return true;
  return std::ranges::count_if(s.leases.grantors, [&](const auto& entry) {
           const auto& [key, grantor] = entry;
           const bool over = grantor.answered != kLongAgo && t.ms - grantor.answered >= LeaseMs(s);
           return s.peers.IsVoting({key}) && (over || grantor.granted != kLongAgo);
         }) >= s.quorum();
}

// True while a node that has just restarted may have a successor of which it knows nothing. With
// two voters or fewer nobody is elected without its own vote.
bool MayHaveBeenReplaced(Turn& t) {
  const State& s = t.s;
  if (t.ms - s.restarted >= LeaseMs(s)) return false;
  const bool unseen = s.peers.voters().size > 2 && !s.rules.bugs.Has(Bug::kOldRefusalTrusted);
  return std::ranges::any_of(CurrentSurvey(t).heirs, [&](NodeKey node) {
    return (unseen || s.peers.IsPrimary(node)) && !s.peers.Refuses(node);
  });
}

// A primary does not count itself while another one of its shard, which does so too, could make a
// second quorum with other voters.
size_t GrantsForQuorum(Turn& t) {
  const State& s = t.s;
  const bool contested = s.leases.succession || MayHaveBeenReplaced(t) || VotedAgainst(t, s.myself);
  return s.peers.voters().size / 2 + (contested ? 1 : 0);
}

// The time from which the grants of `needed` voters count.
MonoMs GrantedByVoters(Turn& t, size_t needed) {
  if (needed == 0) return t.ms;
  std::vector<MonoMs>& times = t.s.tables->times;
  times.clear();
  for (const auto& [key, grantor] : t.s.leases.grantors) {
    if (t.s.peers.IsVoting({key})) times.push_back(grantor.granted);
  }
  if (times.size() < needed) return kLongAgo;
  const auto last = times.begin() + static_cast<std::ptrdiff_t>(needed - 1);
  std::nth_element(times.begin(), last, times.end(), std::greater<>());
  return *last;
}

// Extends the lease by what was granted, and returns the time from which that counts.
MonoMs CountGrants(Turn& t) {
  Leases& leases = t.s.leases;
  leases.needed = !CurrentSurvey(t).heirs.empty();
  if (leases.succession && t.ms >= leases.begin && QuorumLeftPredecessor(t)) {
    leases.succession.reset();
  }
  MonoMs granted = GrantedByHeirs(t);
  if (t.ms - granted >= LeaseMs(t.s) / 2) {
    granted = std::max(granted, GrantedByVoters(t, GrantsForQuorum(t)));
  }
  ExtendLease(t.s, granted);
  if (t.s.health.ok != HoldsLease(t.s, t.ms)) t.Todo(todo::kUpdateState);
  return granted;
}

void AskForLease(Turn& t, NodeKey peer, uint8_t signals) {
  Grantor& grantor = t.s.leases.grantors[peer.value];
  if (!grantor.open) {
    if (t.ms - grantor.asked < LeaseRenewalMs(t.s)) return;
    grantor.request = static_cast<uint8_t>(grantor.request % UINT8_MAX + 1);
    grantor.open = true;
    grantor.asked = t.ms;
  }
  Probe(t, peer, signals);
}

// Asks no more voters than are needed, and passes over those that refuse or are slow.
void AskQuorum(Turn& t) {
  State& s = t.s;
  size_t lacking = GrantsForQuorum(t);
  const bool urgent = s.leases.end - t.ms < LeaseMs(s) / 2 - kCronPeriodMs * 2;
  for (const NodeKey node : s.peers.order()) {
    if (lacking == 0 && !urgent) return;
    if (node == s.myself || !s.peers.IsVoting(node)) continue;
    const Grantor& grantor = s.leases.grantors[node.value];
    bool counts = t.ms - grantor.granted < LeaseMs(s) / 2;
    if (!counts) {
      const bool idle = s.peers.HasOutLink(node) && !s.peers.PingPending(node);
      AskForLease(t, node, signal_bit::kBrief);
      counts = idle && grantor.open;
    }
    if (counts && lacking > 0) --lacking;
  }
}

// The predecessor has no lease once this node's own grant and those of a quorum have ended.
void WaitForPredecessor(Turn& t) {
  State& s = t.s;
  const Succession& succession = *s.leases.succession;
  const size_t votes = std::min<size_t>(s.quorum(), succession.grant_ends.size());
  if (votes == 0 || s.rules.bugs.Has(Bug::kSuccessorHasty)) return;
  s.leases.begin = std::max(succession.own_grant_end, succession.grant_ends[votes - 1]);
  if (!s.health.ok) t.Todo(todo::kUpdateState);
}

}  // namespace

int64_t LeaseMs(const State& s) { return std::max(s.timeout_ms(), kShortestLeaseMs); }

int64_t LeaseRenewalMs(const State& s) {
  return std::clamp(kUsualRenewalMs, LeaseMs(s) / 10, LeaseMs(s) / 4);
}

Instant LeaseEnd(const State& s) {
  const bool bound = s.leases.needed && s.i_am_primary() && !s.rules.bugs.Has(Bug::kLeaseIgnored);
  return bound ? Instant{std::max<MonoMs>(s.leases.end, 0) * 1000} : kNever;
}

bool HoldsLease(const State& s, MonoMs now) {
  return LeaseEnd(s) == kNever || (now >= s.leases.begin && now < s.leases.end);
}

void KeepLease(Turn& t) {
  State& s = t.s;
  if (!s.rules.leases || !s.i_am_primary()) return;
  const MonoMs granted = CountGrants(t);
  for (const NodeKey heir : CurrentSurvey(t).heirs) AskForLease(t, heir, 0);
  if (t.ms - granted >= LeaseMs(s) / 2) AskQuorum(t);
}

uint8_t OpenLeaseRequest(const State& s, NodeKey peer) {
  const auto found = s.leases.grantors.find(peer.value);
  const bool open = found != s.leases.grantors.end() && found->second.open && s.i_am_voting();
  return open ? found->second.request : 0;
}

void HandleLeaseAnswer(Turn& t, NodeKey peer, const Header& header) {
  State& s = t.s;
  const bool knows = header.Signals(signal_bit::kLeases);
  if (knows && header.signal_number() == 0) return;
  const uint8_t request = OpenLeaseRequest(s, peer);
  if (request == 0 || (knows && header.signal_number() != request)) return;
  Grantor& grantor = s.leases.grantors[peer.value];
  grantor.open = false;
  if (grantor.answered == kLongAgo) grantor.answered = t.ms;
  // A node of a release promises nothing, but it suspects nobody for T whom it has just heard.
  if (knows && !header.Signals(signal_bit::kGranted)) return;
  grantor.granted = grantor.asked;
  if (s.leases.end - t.ms <= kCronPeriodMs) CountGrants(t);
}

// A predecessor that starts after the refused connect began does not count itself for one lease
// from its start, so a lease from the beginning of that connect ends first.
void NoteRefusal(Turn& t, NodeKey peer) {
  State& s = t.s;
  const std::optional<Succession>& succession = s.leases.succession;
  if (!s.i_am_primary() || !succession || succession->predecessor != peer) return;
  if (t.ms < s.leases.begin || VotedAgainst(t, s.myself)) return;
  ExtendLease(s,
              std::min(s.peers.out_link_ms(peer), GrantedByVoters(t, s.peers.voters().size / 2)));
}

void NoteGrantEnd(Turn& t, NodeKey voter, const Header& vote) {
  std::optional<Succession>& succession = t.s.leases.succession;
  if (!succession || vote.current_epoch != t.s.election.epoch) return;
  if (std::ranges::find(succession->voters, voter) != succession->voters.end()) return;
  succession->voters.push_back(voter);
  const MonoMs end = GrantEndOfVote(t, vote);
  succession->grant_ends.insert(std::ranges::upper_bound(succession->grant_ends, end), end);
  if (t.s.i_am_primary() && t.ms < t.s.leases.begin) WaitForPredecessor(t);
}

void BeginLease(Turn& t, MonoMs asked) {
  State& s = t.s;
  if (!s.rules.leases) return;
  Leases& leases = s.leases;
  for (auto& [key, grantor] : leases.grantors) grantor = {.request = grantor.request};
  leases.needed = !CurrentSurvey(t).heirs.empty();
  leases.begin = leases.end = kLongAgo;
  ExtendLease(s, asked);
  if (leases.succession) {
    leases.succession->own_grant_end = t.ms + GrantLeftMs(t, leases.succession->predecessor);
    WaitForPredecessor(t);
  }
  // A primary that was killed has granted nothing for T. Any other may have until now.
  if (!leases.succession || !s.peers.Refuses(leases.succession->predecessor)) {
    leases.granted_unasked = t.ms;
  }
}

void NoteDemotion(Turn& t, NodeKey node) {
  Leases& leases = t.s.leases;
  if (!t.s.i_am_primary() || !leases.succession || leases.succession->predecessor != node) return;
  leases.succession.reset();
  leases.begin = kLongAgo;
}

void ForgetLeasesOf(State& s, NodeKey node) {
  Leases& leases = s.leases;
  leases.grantors.erase(node.value);
  std::erase_if(leases.grants, [node](const auto& grant) { return grant.second.holder == node; });
  if (leases.succession && leases.succession->predecessor == node) leases.succession.reset();
}

}  // namespace gossamer
