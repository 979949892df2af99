#include "core/cluster/protocol/elections/reelection.h"

#include <algorithm>
#include <optional>

#include "core/cluster/protocol/elections/candidacy.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/elections/manual_failover.h"
#include "core/cluster/protocol/elections/parallel_elections.h"
#include "core/cluster/protocol/epochs.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/succession.h"

namespace gossamer {
namespace {

// The time that a candidate has to announce its victory, and that a first round of voting has.
constexpr int64_t kRoundMs = 1000;
constexpr int64_t kMaxRoundDoublings = 4;

// A vote can carry a fence whose epoch this node has not seen in any header.
void CatchUpWithFence(State& s) {
  const std::optional<Fence> fence = FenceAgainst(s, s.myself);
  if (fence) s.current_epoch = std::max(s.current_epoch, fence->epoch);
}

void RequestReelection(Turn& t, NodeKey candidate) {
  State& s = t.s;
  CatchUpWithFence(s);
  if (s.current_epoch.value == UINT64_MAX) return;
  BeginVoting(t, NextElectionEpoch(t));
  s.leases.succession->own_grant_end = s.leases.begin;
  s.leases.succession->binding = true;
  Election::Request& round = *s.election.request;
  const int64_t length_ms = kRoundMs << round.retries;
  const auto jitter = static_cast<int64_t>(s.election_rng.Below(static_cast<uint64_t>(length_ms)));
  round.retry_at = t.ms + length_ms + jitter;
  round.retries = std::min(round.retries + 1, kMaxRoundDoublings);
  t.Event({.type = EventType::kReelectionStarted, .subject = candidate, .epoch = s.current_epoch});
  // No other node may get this one's vote in that epoch.
  LogVote(s, s.myself, s.current_epoch);
  t.Event({.type = EventType::kVoteGranted, .subject = s.myself, .epoch = s.current_epoch});
  Message* request = s.tables->pool.Make(MessageType::kAuthRequest);
  FillHeader(t, &request->header);
  request->header.status |= status_bit::kCandidate;
  Broadcast(t, s.tables->pool.Seal(request), BatchTicket(t));
}

// A lease that is still running stays valid, as any other winner is waiting for it.
void WinReelection(Turn& t) {
  State& s = t.s;
  const Epoch epoch = s.election.epoch;
  t.Mark(RarePath::kPrimaryReelected);
  t.Event({.type = EventType::kReelected, .epoch = epoch, .value = s.election.votes + 1});
  SetConfigEpoch(t, s.myself, epoch);
  AddFence(s, s.myself, epoch);
  s.election.Drop();
  AskAnew(t);
  BeginSuccessionAgain(t);
  t.Todo(todo::kSaveFsync | todo::kBroadcastPong);
}

void SeekReelection(Turn& t, const Fence& fence) {
  State& s = t.s;
  const Election& e = s.election;
  // The candidate may have newer data, or be about to finish a planned failover.
  if (s.data_check || s.manual_failover.active() || s.rules.bugs.Has(Bug::kNoReelection)) return;
  const uint32_t needed = VotesForReelection(s);
  if (e.request && e.epoch > fence.epoch && HasVotes(t, needed)) return WinReelection(t);
  const MonoMs due = e.request ? e.request->retry_at : s.leases.blocked_since + kRoundMs;
  if (t.ms < due) return;
  const NodeKey candidate = CandidateOf(s, fence);
  const bool undecided = candidate.valid() && IsResponsive(t, candidate);
  if (undecided && t.ms - s.leases.blocked_since < LeaseMs(s)) return;
  // A voter that knows of a successor answers the ping with an UPDATE.
  if (CountResponsiveVoters(t, due) >= needed) RequestReelection(t, candidate);
}

void ReportStandstill(Turn& t, const std::optional<Fence>& fence) {
  Leases& leases = t.s.leases;
  const MonoMs since = std::max(leases.blocked_since, leases.begin);
  if (leases.standstill_reported || t.ms - since <= LeaseMs(t.s) + 2 * kRoundMs) return;
  if (t.s.data_check || t.s.manual_failover.active()) return;
  // Those two delay the first round of a re-election, which usually succeeds.
  const std::optional<Election::Request>& round = t.s.election.request;
  if (round && round->retries == 1 && t.ms < round->retry_at) return;
  t.Mark(RarePath::kStandstillReported);
  leases.standstill_reported = true;
  t.Event({.type = EventType::kStandstill,
           .subject = fence ? CandidateOf(t.s, *fence) : leases.succession->predecessor});
}

}  // namespace

// With two voters, every quorum includes the other one.
uint32_t VotesForReelection(const State& s) {
  return s.peers.voters().size == 2 ? 1 : s.peers.voters().size / 2 + 1;
}

void ReelectionStep(Turn& t) {
  State& s = t.s;
  if (!s.rules.leases || !s.i_am_primary()) return;
  const std::optional<Fence> fence = s.i_am_voting() ? FenceAgainst(s, s.myself) : std::nullopt;
  if (!fence && s.election.request) s.election.Drop();
  if (!fence && !(s.i_am_voting() && IsProvisionalVoter(s))) {
    s.leases.blocked_since = kLongAgo;
    s.leases.standstill_reported = false;
    return;
  }
  if (s.leases.blocked_since == kLongAgo) s.leases.blocked_since = t.ms;
  if (fence) SeekReelection(t, *fence);
  if (!fence || IsFenced(s, s.myself)) ReportStandstill(t, fence);
}

bool MayOverrideFence(const State& s) {
  return s.i_am_voting() && (s.leases.succession || IsFenced(s, s.myself));
}

void OverrideFence(Turn& t) {
  State& s = t.s;
  t.Event({.type = EventType::kManualFailoverStarted,
           .subject = s.myself,
           .value = static_cast<int64_t>(ManualFailoverMode::kTakeover)});
  t.Mark(RarePath::kFenceOverridden);
  ResetManualFailover(t);
  CatchUpWithFence(s);
  TakeNextEpoch(t);
  s.election.Drop();
  s.leases.succession.reset();
  BeginLease(t);
  t.Todo(todo::kCountGrants | todo::kUpdateState);
}

}  // namespace gossamer
