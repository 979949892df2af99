#include "core/cluster/protocol/lease.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/cluster/protocol/cron.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/elections/manual_failover.h"
#include "core/cluster/protocol/epoch_request.h"
#include "core/cluster/protocol/grants.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/recent_imports.h"
#include "core/cluster/protocol/saves.h"
#include "core/cluster/protocol/succession.h"
#include "core/cluster/protocol/survey.h"

namespace gossamer {
namespace {

// Crons could not keep up a shorter lease.
constexpr int64_t kShortestLeaseMs = 1000;
// Renewals take the place of the random ping, which leaves so often.
constexpr int64_t kUsualRenewalMs = 1000;
constexpr int kMaxRefusalsCounted = 16;

// The holder gives up a hundredth, as its clock may be slower than the grantor's.
void ExtendTo(const State& s, MonoMs asked, MonoMs* end) {
  if (asked != kLongAgo) *end = std::max(*end, asked + LeaseMs(s) - LeaseMs(s) / 100);
}

bool NeedsLease(Turn& t) {
  return t.s.i_am_voting() && (t.s.leases.succession || !CurrentSurvey(t).heirs.empty());
}

// The time from which the grants of all other members of the shard count.
MonoMs GrantedByShard(Turn& t) {
  Leases& leases = t.s.leases;
  if (IsProvisionalVoter(t.s) && !leases.succession->predecessor.valid()) return kLongAgo;
  MonoMs oldest = t.ms;
  for (const NodeKey member : CurrentSurvey(t).heirs) {
    oldest = std::min(oldest, leases.grantors[member.value].granted);
  }
  return oldest;
}

// A provisional successor counts itself for one lease after this node has refused a connection.
// With two voters or fewer no node is elected without this node's vote.
bool MayHaveProvisionalSuccessor(Turn& t) {
  const State& s = t.s;
  if (t.ms - s.restarted >= LeaseMs(s) || s.peers.voters().size <= 2) return false;
  if (VotesBind(s) || HasVoterWithoutLeases(s) || s.rules.bugs.Has(Bug::kOldRefusalTrusted)) {
    return false;
  }
  return !std::ranges::all_of(CurrentSurvey(t).heirs,
                              [&s](NodeKey node) { return s.peers.Refuses(node); });
}

// One grant can carry the fence that voids an earlier one.
void DropGrantsOfFencedVoters(State& s) {
  Leases& leases = s.leases;
  if (std::exchange(leases.applied_fences, leases.fences.digest()) == leases.fences.digest())
    return;
  for (auto& [key, grantor] : leases.grantors) {
    if (grantor.confirmed != kLongAgo && s.peers.IsVoting({key}) && IsFenced(s, {key})) {
      s.rare_paths.Mark(RarePath::kFencedGrantDropped);
      grantor.confirmed = kLongAgo;
      leases.quorum_time.reset();
    }
  }
}

MonoMs CachedConfirmedByVoters(Turn& t, size_t needed) {
  if (needed == 0) return t.ms;
  const uint64_t version = t.s.peers.version();
  std::optional<QuorumTime>& last = t.s.leases.quorum_time;
  if (!last || last->peers_version != version || last->needed != needed)
    last = QuorumTime{version, needed, ConfirmedByVoters(t.s, needed)};
  return last->confirmed;
}

// The time from which the grants of `needed` voters count.
MonoMs GrantedByVoters(Turn& t, size_t needed) {
  if (needed > 0) DropGrantsOfFencedVoters(t.s);
  return CachedConfirmedByVoters(t, needed);
}

void ExtendLease(Turn& t, MonoMs granted) {
  if (t.ms >= t.s.leases.begin) ExtendTo(t.s, granted, &t.s.leases.end);
}

bool IsFresh(const Turn& t, MonoMs granted) { return t.ms - granted < LeaseMs(t.s) / 2; }

// Says whether the confirmed grants of a quorum are fresh.
bool HasFreshQuorum(Turn& t) { return IsFresh(t, CachedConfirmedByVoters(t, GrantsForQuorum(t))); }

// A refusal is often over in a moment, so the request is repeated soon, then less and less often.
bool RequestIsDue(const Turn& t, const Grantor& grantor) {
  const State& s = t.s;
  if (s.leases.epoch_request && grantor.asked_epoch != s.current_epoch) return true;
  if (grantor.refusals == 0) return t.ms - grantor.asked >= LeaseRenewalMs(s);
  if (grantor.asked < s.leases.begin && t.ms >= s.leases.begin) return true;
  const int doublings = std::min<int>(grantor.refusals, kMaxRefusalsCounted) - 1;
  return t.ms - grantor.asked >= std::min(LeaseRenewalMs(s), kCronPeriodMs / 2 << doublings);
}

void AskForLease(Turn& t, NodeKey peer, uint8_t signals) {
  Grantor& grantor = t.s.leases.grantors[peer.value];
  if (!grantor.open) {
    if (!RequestIsDue(t, grantor)) return;
    grantor.request = static_cast<uint8_t>(grantor.request % UINT8_MAX + 1);
    grantor.open = true;
    grantor.asked = t.ms;
    grantor.asked_epoch = t.s.current_epoch;
  }
  Probe(t, peer, signals);
}

// Unless it is urgent, asks no more voters than are needed, and passes over those that refuse or
// are slow.
void AskQuorum(Turn& t) {
  State& s = t.s;
  const Leases& leases = s.leases;
  size_t lacking = GrantsForQuorum(t);
  const bool urgent = leases.epoch_request || leases.resumption ||
                      leases.end - t.ms < LeaseMs(s) / 2 - kCronPeriodMs * 2;
  for (const NodeKey node : s.peers.order()) {
    if (lacking == 0 && !urgent) return;
    if (node == s.myself || !s.peers.IsVoting(node)) continue;
    const Grantor& grantor = s.leases.grantors[node.value];
    bool counts = IsFresh(t, grantor.confirmed) &&
                  (!leases.epoch_request || grantor.confirmed_epoch == s.current_epoch);
    if (!counts) {
      const bool idle = s.peers.HasOutLink(node) && !s.peers.PingPending(node);
      AskForLease(t, node, signal_bit::kBrief);
      counts = idle && grantor.open && grantor.refusals == 0;
    }
    if (counts && lacking > 0) --lacking;
  }
}

// True when something waits for the next grant.
bool AwaitsGrants(const Turn& t) {
  const Leases& leases = t.s.leases;
  return leases.end - t.ms <= kCronPeriodMs || leases.resumption || leases.epoch_request;
}

void NoteAnswer(Turn& t, NodeKey peer, const Header& header, Grantor* grantor) {
  // A node of a release promises nothing, but it suspects no node for T that it has just heard.
  const bool granted = !header.Signals(signal_bit::kLeases) || header.Signals(signal_bit::kGranted);
  const bool has_lease = !header.HasStatus(status_bit::kUnconfirmed);
  // Without fences, only the voter's own lease shows that it has not been replaced.
  const bool confirmed = header.HasStatus(status_bit::kFences)
                             ? !t.s.peers.IsVoting(peer) || !IsFenced(t.s, peer)
                             : has_lease;
  grantor->open = false;
  if (has_lease && grantor->answered == kLongAgo) grantor->answered = t.ms;
  if (granted) grantor->granted = grantor->asked;
  if (granted && confirmed) {
    grantor->confirmed = grantor->asked;
    t.s.leases.quorum_time.reset();
    grantor->confirmed_epoch = grantor->asked_epoch;
    grantor->refusals = 0;
  } else if (grantor->refusals < kMaxRefusalsCounted) {
    ++grantor->refusals;
  }
}

void ReleaseClients(Turn& t) {
  if (t.s.leases.clients_wait_until == kLongAgo) return;
  t.s.leases.clients_wait_until = kLongAgo;
  if (!PausesForFailover(t.s)) t.out->Add(Unpause{});
  t.Todo(todo::kUpdateState);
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

bool HoldsLease(const State& s, MonoMs now) { return LeaseEnd(s) == kNever || now < s.leases.end; }

bool IsUnconfirmedVoter(const State& s, MonoMs now) {
  // A re-elected primary may keep its old lease while it waits for a rival's to expire.
  const bool settled = now >= s.leases.begin && now < s.leases.end;
  const bool doubtful = (s.rules.binding_votes && !settled) || IsProvisionalVoter(s);
  return s.leases.needed && doubtful && s.i_am_voting();
}

// A primary does not count itself while another one of its shard, which does so too, could make a
// second quorum with other voters.
size_t GrantsForQuorum(Turn& t) {
  const State& s = t.s;
  if (IsFenced(s, s.myself)) return s.peers.voters().size;
  const bool contested =
      IsProvisionalVoter(s) || MayHaveProvisionalSuccessor(t) || VotedAgainst(t, s.myself);
  return s.peers.voters().size / 2 + (contested ? 1 : 0);
}

void CountGrants(Turn& t) {
  State& s = t.s;
  Leases& leases = s.leases;
  if (!s.rules.leases || !s.i_am_primary()) return;
  EndSuccessionIfSafe(t);
  leases.needed = NeedsLease(t);
  const MonoMs by_shard = GrantedByShard(t);
  const MonoMs by_voters = IsFresh(t, by_shard) ? kLongAgo : GrantedByVoters(t, GrantsForQuorum(t));
  ExtendLease(t, std::max(by_shard, by_voters));
  if (const MonoMs since = OwnFailEnd(s); t.ms >= since) {
    ResumeIfSafe(t, by_shard >= since, by_voters >= since);
  }
  TakeRequestedEpoch(t);
  const bool may_serve = HoldsLease(s, t.ms) || s.holds_sync_term();
  if (may_serve || t.ms >= leases.clients_wait_until) ReleaseClients(t);
  if (s.health.ok != may_serve) t.Todo(todo::kUpdateState);
}

void AskForLeases(Turn& t) {
  State& s = t.s;
  if (!s.rules.leases || !s.i_am_voting()) return;
  for (const NodeKey member : CurrentSurvey(t).heirs) AskForLease(t, member, 0);
  const bool fresh = IsFresh(t, GrantedByShard(t)) || HasFreshQuorum(t);
  if (!fresh || s.leases.epoch_request) AskQuorum(t);
}

void KeepLease(Turn& t) {
  CountGrants(t);
  // Requests would wait for the disk behind a new config epoch.
  if (t.s.claim_ticket.value == 0) AskForLeases(t);
}

uint8_t OpenLeaseRequest(const State& s, NodeKey peer) {
  const auto found = s.leases.grantors.find(peer.value);
  const bool open = found != s.leases.grantors.end() && found->second.open && s.i_am_voting();
  return open ? found->second.request : 0;
}

void HandleLeaseAnswer(Turn& t, NodeKey peer, const Header& header) {
  State& s = t.s;
  const uint8_t request = OpenLeaseRequest(s, peer);
  if (request == 0) return;
  if (header.Signals(signal_bit::kLeases) && header.signal_number() != request) {
    // The request has waited for the answer to an earlier ping.
    if (AwaitsGrants(t)) Probe(t, peer, signal_bit::kBrief);
    return;
  }
  Grantor& grantor = s.leases.grantors[peer.value];
  NoteAnswer(t, peer, header, &grantor);
  if (grantor.granted == grantor.asked) ++s.leases.grants_received;
  if (!AwaitsGrants(t)) return;
  // Counting looks at all voters, so it waits until the grants can be enough.
  if (s.leases.grants_received >= s.peers.voters().size / 2 || !s.peers.IsVoting(peer)) {
    t.Todo(todo::kCountGrants);
  }
  if (s.leases.epoch_request && grantor.asked_epoch != s.current_epoch) {
    AskForLease(t, peer, signal_bit::kBrief);
  }
}

void CountMyselfFrom(Turn& t, MonoMs since) {
  if (IsFenced(t.s, t.s.myself)) return;
  ExtendLease(t, std::min(since, GrantedByVoters(t, t.s.peers.voters().size / 2)));
}

void AskAnew(Turn& t) {
  for (auto& [key, grantor] : t.s.leases.grantors) {
    grantor = {.request = grantor.request, .answered = grantor.answered};
  }
  t.s.leases.quorum_time.reset();
  t.s.leases.grants_received = 0;
  t.Todo(todo::kAskForLease);
}

void NoteLeaseLength(Turn& t) {
  Leases& leases = t.s.leases;
  if (!t.s.rules.leases) return;
  MonoMs latest = kLongAgo;
  ExtendTo(t.s, t.ms, &latest);
  leases.end = std::min(leases.end, latest);
  AskAnew(t);
}

void BeginLease(Turn& t) {
  State& s = t.s;
  if (!s.rules.leases) return;
  Leases& leases = s.leases;
  for (auto& [key, grantor] : leases.grantors) grantor.answered = kLongAgo;
  AskAnew(t);
  AddFence(s, s.myself, s.peers.facts(s.myself).config_epoch);
  leases.needed = NeedsLease(t);
  leases.wait_ms = 0;
  leases.blocked_since = kLongAgo;
  leases.begin = leases.end = kLongAgo;
  if (leases.succession) return BeginSuccession(t);
  ExtendTo(s, t.ms, &leases.end);
  leases.granted_unasked = t.ms;
}

void DropLease(Turn& t) {
  Leases& leases = t.s.leases;
  ReleaseClients(t);
  leases.needed = false;
  leases.begin = leases.end = kLongAgo;
  leases.blocked_since = kLongAgo;
  leases.standstill_reported = false;
  leases.succession.reset();
  leases.epoch_request.reset();
  StopAwaitingEpoch(t.s, SlotSet::All());
}

void ForgetLeasesOf(State& s, NodeKey node) {
  Leases& leases = s.leases;
  const auto forget = [node](NodeKey* key) { *key = *key == node ? kNoKey : *key; };
  leases.grantors.erase(node.value);
  leases.quorum_time.reset();
  std::erase(leases.peers_without_fences, node);
  ForgetImportSource(s, node);
  const bool erases = s.rules.bugs.Has(Bug::kForgetErasesGrants);
  if (erases && leases.succession && leases.succession->predecessor == node) {
    leases.succession.reset();
    leases.begin = kLongAgo;
  }
  if (!s.peers.IsPrimary(node) || erases) {
    std::erase_if(leases.grants, [node](const auto& grant) { return grant.second.holder == node; });
  }
  for (auto& [shard, grant] : leases.grants) forget(&grant.holder);
  if (leases.succession) forget(&leases.succession->predecessor);
  if (leases.epoch_request) forget(&leases.epoch_request->collision);
}

}  // namespace gossamer
