#include "core/cluster/protocol/elections/election.h"

#include <algorithm>
#include <optional>
#include <tuple>

#include "core/base/check.h"
#include "core/cluster/protocol/data_check.h"
#include "core/cluster/protocol/elections/candidacy.h"
#include "core/cluster/protocol/elections/manual_failover.h"
#include "core/cluster/protocol/elections/nacks.h"
#include "core/cluster/protocol/elections/parallel_elections.h"
#include "core/cluster/protocol/epochs.h"
#include "core/cluster/protocol/grants.h"
#include "core/cluster/protocol/health.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/roles.h"
#include "core/cluster/protocol/slot_ownership.h"
#include "core/cluster/protocol/succession.h"

namespace gossamer {
namespace {

constexpr int64_t kFixedDelayBaseMs = 500;
constexpr int64_t kFixedRankDelayMs = 1000;
constexpr int64_t kZeroOffsetDelayMs = 500;
constexpr int64_t kMinAuthTimeoutMs = 2000;
constexpr int64_t kReasonRepeatMs = 1000;
// A vote that takes longer was probably lost or refused. It needs two fsyncs and a round trip.
constexpr int64_t kLostVoteMs = 2000;
constexpr int64_t kMaxRetryDoublings = 10;
// A FAIL message has reached every voter within this time, or is lost.
constexpr int64_t kNewFailMs = 1000;
// So many refused elections in a row are repeated without a delay that doubles.
constexpr int64_t kPromptRetries = 3;

int64_t AuthTimeoutMs(const State& s) { return std::max(2 * s.timeout_ms(), kMinAuthTimeoutMs); }

int64_t RankDelayMs(const State& s) {
  return s.rules.election_base_from_timeout ? 2 * ElectionDelayBaseMs(s) : kFixedRankDelayMs;
}

bool ManualReady(const State& s) {
  return s.manual_failover.active() && s.manual_failover.can_start;
}

// Reports why no failover happens, the same reason at most once a second.
void Cant(Turn& t, CantFailover reason) {
  Election& e = t.s.election;
  if (e.reason == reason && t.ms - e.reason_logged < kReasonRepeatMs) return;
  const bool news = e.reason != reason;
  e.reason = reason;
  e.reason_logged = t.ms;
  if (!news || reason == CantFailover::kNone) return;
  t.Event({.type = EventType::kCantFailover,
           .subject = t.s.my_primary(),
           .value = static_cast<int64_t>(reason)});
}

// True when this node's data is too old to serve. SOURCE: core/cluster/PROTOCOL.md 12.1.
bool DataTooOld(const Turn& t) {
  const State& s = t.s;
  if (s.rules.bugs.Has(Bug::kDataAgeIgnored)) return false;
  if (s.options.replica_validity_factor == 0) return false;
  int64_t age_ms = (t.now.mono - s.data.data_fresh).us / 1000000 * 1000;
  // Without fences it would have won by now, so a standstill must not disqualify it.
  if (s.data.has_synced()) age_ms = std::min(age_ms, t.ms - s.leases.blocked_since);
  if (age_ms > s.timeout_ms()) age_ms -= s.timeout_ms();
  return age_ms > s.options.repl_ping_replica_period.ms() +
                      s.timeout_ms() * s.options.replica_validity_factor;
}

// A primary that does not know this replica may hold leases from the rest of its shard alone.
bool NewToPrimary(const State& s) {
  const NodeKey primary = s.my_primary();
  return s.leases.new_to_primary && s.peers.KnowsLeases(primary) && s.peers.IsVoting(primary) &&
         !s.peers.Refuses(primary);
}

// A first full sync can leave a replica with data at offset 0, which Valkey takes for empty.
bool IsBarredAsEmpty(const State& s) {
  if (!s.options.no_failover_if_empty || s.rules.bugs.Has(Bug::kNoFailoverIgnored)) return false;
  if (!s.rules.data_check) return s.data.repl_offset == 0;
  return (ReplicaDataStatus(s.data) & status_bit::kUnsynced) != 0;
}

// Why this replica may not be elected without an operator.
CantFailover Unfitness(const Turn& t) {
  if (DataTooOld(t)) return CantFailover::kDataAge;
  if (IsBarredAsEmpty(t.s)) return CantFailover::kNoData;
  return NewToPrimary(t.s) ? CantFailover::kNewToPrimary : CantFailover::kNone;
}

bool MayRun(Turn& t) {
  State& s = t.s;
  const NodeKey primary = s.my_primary();
  const bool manual = ManualReady(s);
  if (s.rules.bugs.Has(Bug::kZeroDelayStops) && s.timeout_ms() < 30) return false;
  if (!s.i_am_replica() || !primary.valid()) return false;
  if (!s.peers.Has(primary, flag::kFail) && !manual) return false;
  if (!s.rules.empty_shards_fail_over && s.peers.slot_count(primary) == 0) return false;
  const bool held_back =
      s.options.replica_no_failover && !s.rules.bugs.Has(Bug::kNoFailoverIgnored);
  return !held_back || manual;
}

// True when this node ranks first and every replica of its primary, itself included, says that the
// primary is FAIL.
bool IsBestRanked(Turn& t, const Election::Plan& plan) {
  State& s = t.s;
  if (!s.rules.best_ranked_starts_at_once || s.data.repl_offset == 0) return false;
  if (plan.rank != 0 || plan.failed_primary_rank != 0) return false;
  bool all = true;
  s.peers.ForEachReplica(
      s.my_primary(), [&](NodeKey replica) { all &= s.peers.Has(replica, flag::kMyPrimaryFail); });
  return all;
}

int64_t FailedPrimaryDelayMs(const State& s) {
  switch (s.rules.failed_primary_delay) {
    case FailedPrimaryDelay::kNone:
      return 0;
    case FailedPrimaryDelay::kFixed:
      return kFixedDelayBaseMs;
    case FailedPrimaryDelay::kElectionBase:
      return ElectionDelayBaseMs(s);
  }
  return 0;
}

void Schedule(Turn& t, int64_t earlier_retries = 0) {
  State& s = t.s;
  s.election.Drop();
  Election::Plan plan{.at = t.ms, .earlier_retries = earlier_retries};
  // A replica that an operator chose does not wait, even if its primary died before it was
  // ready.
  if (!s.manual_failover.active()) {
    const int64_t base = ElectionDelayBaseMs(s);
    plan.rank = ReplicaRank(s);
    plan.failed_primary_rank = FailedPrimaryRank(t);
    const auto jitter = static_cast<int64_t>(s.election_rng.Below(static_cast<uint64_t>(base)));
    plan.best_ranked = IsBestRanked(t, plan);
    if (!plan.best_ranked) {
      plan.at += base + jitter + plan.rank * RankDelayMs(s) +
                 plan.failed_primary_rank * FailedPrimaryDelayMs(s);
      if (s.rules.zero_offset_penalty && s.data.repl_offset == 0) plan.at += kZeroOffsetDelayMs;
    }
  }
  s.election.plan = plan;
  t.Event(
      {.type = EventType::kElectionScheduled, .subject = s.my_primary(), .value = plan.at - t.ms});
  // The siblings need this node's offset to rank themselves.
  BroadcastPong(t, /*local_replicas_only=*/true);
}

// Moves the time of a waiting election when the ranks have changed.
void Reschedule(Turn& t, Election::Plan* plan) {
  State& s = t.s;
  int64_t rank = ReplicaRank(s);
  if (!s.rules.ranks_may_improve) rank = std::max(rank, plan->rank);
  const int64_t failed_rank = FailedPrimaryRank(t);
  const int64_t added = (rank - plan->rank) * RankDelayMs(s) +
                        (failed_rank - plan->failed_primary_rank) * FailedPrimaryDelayMs(s);
  plan->rank = rank;
  plan->failed_primary_rank = failed_rank;
  plan->at += added;
  if (added != 0) {
    t.Event({.type = EventType::kElectionDelayed, .subject = s.my_primary(), .value = added});
  }
  if (!plan->best_ranked && IsBestRanked(t, *plan)) {
    plan->best_ranked = true;
    plan->at = std::min(plan->at, t.ms);
  }
}

// True while a voter that sees the primary as up may only be late to hear of the FAIL. Afterwards
// it knows better, and a forced vote would replace a primary that is accepting writes.
bool MayForceVotes(const Turn& t) {
  const State& s = t.s;
  if (s.rules.forced_votes == ForcedVotes::kAlways || s.rules.bugs.Has(Bug::kRetryForcesVotes))
    return true;
  const int64_t age_ms = t.ms - s.peers.moment(s.my_primary(), Moment::kFail);
  // A process that is gone accepts no writes, whatever the voters have heard of it.
  const bool harmless = age_ms <= kNewFailMs || s.peers.Refuses(s.my_primary());
  return age_ms <= 2 * s.timeout_ms() &&
         (s.rules.forced_votes == ForcedVotes::kWhileFailLasts || harmless);
}

// REQUIRES: an election is planned.
MessageRef MakeRequest(Turn& t) {
  GOSSAMER_CHECK(t.s.election.plan);
  const bool force = t.s.manual_failover.active() || (t.s.election.plan->best_ranked &&
                                                      t.s.my_primary().valid() && MayForceVotes(t));
  Message* request = t.s.tables->pool.Make(MessageType::kAuthRequest);
  FillHeader(t, &request->header);
  if (force) request->header.mflags[0] |= mflag::kForceAck;
  if (MustAskForNacks(t.s)) request->header.flags |= flag::kVoteNacks;
  if (t.s.leases.succession) {
    request->header.mflags[signal_byte::kBits] |=
        ManualReady(t.s) ? signal_bit::kPlanned : signal_bit::kAutomatic;
    request->header.lease_ms = static_cast<uint32_t>(PrimaryLeaseMs(t.s));
  }
  return t.s.tables->pool.Seal(request);
}

// REQUIRES: an election is planned.
void RequestVotes(Turn& t) {
  State& s = t.s;
  if (s.current_epoch.value == UINT64_MAX || AwaitsOtherElection(t)) return;
  BeginVoting(t, NextElectionEpoch(t));
  t.Event({.type = EventType::kElectionStarted,
           .subject = s.my_primary(),
           .epoch = s.election.epoch,
           .value = s.manual_failover.active() ? 1 : 0});
  t.Todo(todo::kUpdateState);
  Broadcast(t, MakeRequest(t), BatchTicket(t));
}

// True when a quorum would vote for a shard twice within 2 T. Before 8.1, which brought the flag,
// voters do not. If they are asked all the time, each is free at another moment and none wins.
bool QuorumVotesAgain(const State& s) {
  return std::ranges::count_if(s.peers.order(), [&s](NodeKey node) {
           return s.peers.IsVoting(node) && !s.peers.Has(node, flag::kFail) &&
                  (s.peers.KnowsLeases(node) || s.peers.Has(node, flag::kLightModule));
         }) >= s.quorum();
}

bool RetriesWithoutRival(const State& s) {
  return s.rules.contested_election_retries && !s.rules.bugs.Has(Bug::kLostVoteWaits) &&
         QuorumVotesAgain(s);
}

// True if the request for votes may be waiting for a slow save of this node's nodes.conf.
bool RequestIsHeld(const Turn& t) {
  const State& s = t.s;
  return s.i_am_replica() && s.election.request && s.election.votes == 0 &&
         s.saves.pending_since <= s.election.request->at &&
         s.saves.IsStalled(t.ms, kLostVoteMs / 2);
}

// Returns how often the retry delay has doubled. Doublings carry over to the next election, or
// votes from slow disks would always be too late. REQUIRES: votes were requested.
int64_t RetryDoublings(const Election& e) {
  GOSSAMER_CHECK(e.plan && e.request);
  return std::min(e.plan->earlier_retries + e.request->retries, kMaxRetryDoublings);
}

// A new epoch discards the votes so far, so without a rival it waits until a quorum answers.
// REQUIRES: votes were requested.
void AwaitVotes(Turn& t) {
  GOSSAMER_CHECK(t.s.election.request);
  State& s = t.s;
  if (RequestIsHeld(t)) return Cant(t, CantFailover::kWaitingVotes);
  Election::Request& request = *s.election.request;
  const MonoMs due = request.at + (kLostVoteMs << RetryDoublings(s.election));
  if (request.retry_at != kLongAgo) {
    if (t.ms >= request.retry_at) return RequestVotes(t);
  } else if (t.ms >= due && RetriesWithoutRival(s) && CountResponsiveVoters(t, due) >= s.quorum()) {
    t.Mark(RarePath::kElectionRetried);
    ++request.retries;
    return RequestVotes(t);
  }
  Cant(t, CantFailover::kWaitingVotes);
}

// Ends an election that was not won in time. DEVIATION: the releases always wait for another
// timeout before the next one.
void Expire(Turn& t) {
  Election& e = t.s.election;
  if (e.request && e.reason != CantFailover::kExpired) {
    t.Mark(RarePath::kElectionExpired);
    t.Event({.type = EventType::kElectionExpired,
             .subject = t.s.my_primary(),
             .epoch = e.epoch,
             .value = e.votes});
  }
  Cant(t, CantFailover::kExpired);
  if (!e.request || (e.request->retries == 0 && !RetriesWithoutRival(t.s))) return;
  Schedule(t, RetryDoublings(e));
}

// Plans a new election in place of one that too many voters have refused. DEVIATION: Valkey does so
// without a limit, and a candidate that stays outdated uses up an epoch in every round trip.
void ReplaceRefusedElection(Turn& t) {
  const int64_t retries = RetryDoublings(t.s.election);
  const bool limited = t.s.rules.contested_election_retries;
  if (limited && retries >= kPromptRetries) return PlanRetry(t);
  t.Event({.type = EventType::kElectionRestarted, .value = 1});
  Schedule(t, limited ? retries + 1 : 0);
}

uint32_t VotesToWin(const State& s) {
  return s.rules.bugs.Has(Bug::kWinnerWithoutQuorum) ? s.quorum() - 1 : s.quorum();
}

// Gives other votes that may be under way as long again as this one took.
void DelayRetry(Turn& t) {
  std::optional<Election::Request>& request = t.s.election.request;
  if (!request || request->retry_at == kLongAgo) return;
  request->retry_at = std::max(request->retry_at, t.ms + (t.ms - request->at));
}

// Binding votes are not kept for later, as they fence the primary.
void StandDown(Turn& t, CantFailover reason) {
  if (IsCandidate(t.s)) t.s.election.plan.reset();
  if (t.s.i_am_replica()) t.s.leases.blocked_since = kLongAgo;
  Cant(t, reason);
}

void AdvanceElection(Turn& t) {
  State& s = t.s;
  Election& e = s.election;
  // A process that was stopped may find votes from before its primary resumed.
  if (s.rules.leases) CheckManualFailoverTimeout(t);
  if (!MayRun(t)) {
    if (e.request) e.request->retry_at = kLongAgo;
    return StandDown(t, CantFailover::kNone);
  }
  const bool manual = ManualReady(s);
  if (!manual && LeaveReplacedPrimary(t)) return;
  const CantFailover unfitness = manual ? CantFailover::kNone : Unfitness(t);
  if (unfitness != CantFailover::kNone) return StandDown(t, unfitness);
  if (!manual && IsCutOffFromQuorum(t)) {
    e.plan.reset();
    return Cant(t, CantFailover::kWaitingVotes);
  }
  if (IsRefusedByVoters(s)) ReplaceRefusedElection(t);
  const int64_t timeout = AuthTimeoutMs(s);
  if (!e.plan || t.ms - e.plan->at > 2 * timeout) {
    Schedule(t);
    if (t.ms < e.plan->at) return;
    if (!s.rules.election_continues_after_scheduling) {
      // An election that is due at once goes on with the next batch, not with the next cron.
      t.Todo(todo::kElection);
      return;
    }
  } else if (!e.request && !s.manual_failover.active()) {
    Reschedule(t, &*e.plan);
  }
  if (t.ms < e.plan->at) {
    Cant(t, CantFailover::kWaitingDelay);
    return;
  }
  if (t.ms - e.plan->at > timeout) {
    Expire(t);
    return;
  }
  if (!e.request) {
    RequestVotes(t);
    return;
  }
  if (!HasVotes(t, VotesToWin(s))) {
    if (e.votes >= s.quorum() && !manual) {
      t.Mark(RarePath::kElectionBlockedByFences);
      s.leases.blocked_since = e.request->at;
    }
    return AwaitVotes(t);
  }
  t.Event({.type = EventType::kElectionWon,
           .subject = s.my_primary(),
           .epoch = e.epoch,
           .value = e.votes});
  PromoteMyself(t, e.epoch);
}

}  // namespace

int64_t ElectionDelayBaseMs(const State& s) {
  if (s.options.election_delay.us > 0) return s.options.election_delay.ms();
  if (!s.rules.election_base_from_timeout) return kFixedDelayBaseMs;
  // DEVIATION: at least 1 ms; the releases divide by zero below a timeout of 30 ms.
  return std::clamp<int64_t>(s.timeout_ms() / 30, 1, kFixedDelayBaseMs);
}

void NoteRequestReleased(Turn& t) {
  if (!RequestIsHeld(t)) return;
  Election::Request& request = *t.s.election.request;
  if (request.retry_at != kLongAgo) request.retry_at += t.ms - request.at;
  // The voters have to save too, and their disks may be as slow.
  std::optional<Election::Plan>& plan = t.s.election.plan;
  while (plan && plan->earlier_retries < kMaxRetryDoublings &&
         kLostVoteMs << plan->earlier_retries < 2 * (t.ms - request.at))
    ++plan->earlier_retries;
  request.at = t.ms;
}

int64_t ReplicaRank(const State& s) {
  const NodeKey primary = s.my_primary();
  if (!primary.valid()) return 0;
  int64_t rank = 0;
  const bool names_count = !s.rules.bugs.Has(Bug::kEqualOffsetsShareRank);
  const auto preference = [&s](NodeKey node) {
    const uint32_t priority = s.peers.facts(node).address.replica_priority;
    return std::tuple(s.rules.extension_priority ? priority : 0, s.peers.name(node));
  };
  s.peers.ForEachReplica(primary, [&](NodeKey other) {
    if (other == s.myself || s.peers.Has(other, flag::kNoFailover)) return;
    const int64_t offset = s.peers.repl_offset(other);
    const bool preferred = names_count && preference(other) < preference(s.myself);
    if (offset > s.data.repl_offset || (offset == s.data.repl_offset && preferred)) ++rank;
  });
  return rank;
}

int64_t FailedPrimaryRank(Turn& t) {
  const State& s = t.s;
  if (s.rules.failed_primary_delay == FailedPrimaryDelay::kNone || ElectsInParallel(s)) return 0;
  const ShardId& mine = s.peers.facts(s.myself).shard_id;
  const int64_t limit = s.timeout_ms() * s.options.replica_validity_factor;
  int64_t rank = 0;
  const PeerTable::Hot* hot = s.peers.hot();
  for (const NodeKey node : s.peers.order()) {
    if ((hot[node.value].flags & flag::kFail) == 0 || !s.peers.IsVoting(node)) continue;
    if (s.peers.ReplicaCount(node) == 0 || node == s.my_primary()) continue;
    const bool recent = s.options.replica_validity_factor == 0 ||
                        t.ms - s.peers.moment(node, Moment::kFail) <= limit;
    if (recent && s.peers.facts(node).shard_id < mine) ++rank;
  }
  return rank;
}

// The delay keeps rivals apart and doubles; votes that come until then still count. DEVIATION: the
// releases wait 4 T. Votes are per epoch, so asking sooner is as safe.
void PlanRetry(Turn& t) {
  State& s = t.s;
  Election& e = s.election;
  if (!s.rules.contested_election_retries || !e.request || e.request->retry_at != kLongAgo) return;
  if (!QuorumVotesAgain(s) && !s.rules.bugs.Has(Bug::kLockedVotersAsked)) return;
  // D follows T, but the disks and links for which votes wait do not.
  const int64_t base = std::max(ElectionDelayBaseMs(s), kFixedDelayBaseMs);
  const int64_t delay = base << std::min(e.request->retries, kMaxRetryDoublings);
  const auto jitter = static_cast<int64_t>(s.election_rng.Below(static_cast<uint64_t>(delay)));
  e.request->retry_at = t.ms + delay + jitter;
  ++e.request->retries;
}

void RestartElection(Turn& t) {
  t.s.election.plan.reset();
  t.Todo(todo::kElection);
}

void NoteNewerClaim(Turn& t, NodeKey claimant, Epoch epoch) {
  const State& s = t.s;
  const Election& e = s.election;
  if (!s.rules.restart_on_newer_claim || !e.plan || !e.request || epoch < e.epoch) return;
  const bool may_still_win = epoch != e.epoch && e.reason != CantFailover::kExpired &&
                             !s.SameShard(claimant, s.myself) && ElectsInParallel(s);
  if (may_still_win) return PlanRetry(t);
  t.Mark(RarePath::kElectionRestarted);
  t.Event({.type = EventType::kElectionRestarted, .other = claimant});
  RestartElection(t);
}

void NoteReportedClaim(Turn& t, NodeKey claimant, Epoch epoch) {
  if (t.s.rules.contested_election_retries) NoteNewerClaim(t, claimant, epoch);
}

void ElectionStep(Turn& t) {
  AdvanceElection(t);
  AnnounceWithdrawal(t);
}

void RepeatRequest(Turn& t, NodeKey voter) {
  const State& s = t.s;
  const Election& e = s.election;
  if (!s.rules.votes_find_links || !e.plan || !e.request || e.reason == CantFailover::kExpired) {
    return;
  }
  // A header of a newer epoch would get a vote that does not count.
  if (s.current_epoch != e.epoch || !s.peers.IsVoting(voter)) return;
  if (std::find(e.voters.begin(), e.voters.end(), voter) != e.voters.end()) return;
  SendTo(t, voter, MakeRequest(t), BatchTicket(t));
}

void HandleVote(Turn& t, NodeKey voter, const Header& header) {
  State& s = t.s;
  Election& e = s.election;
  if (!s.peers.IsVoting(voter) || header.current_epoch < e.epoch) return;
  NoteGrantEnd(t, voter, header);
  if (IsVoteWithoutGrant(t, voter, header)) return;
  if (s.rules.votes_by_voter) {
    // DEVIATION: releases before 9.2 count every vote of the last request's epoch or a later one,
    // also while the next request waits for its time. They forget votes only when an election is
    // scheduled.
    if (!e.request || header.current_epoch != e.epoch) return;
    if (std::find(e.voters.begin(), e.voters.end(), voter) != e.voters.end()) return;
    e.voters.push_back(voter);
    std::erase(e.refusers, voter);
  }
  ++e.votes;
  DelayRetry(t);
  t.Event({.type = EventType::kVoteReceived,
           .subject = voter,
           .epoch = header.current_epoch,
           .value = e.votes});
  t.Todo(todo::kElection);
}

void NoteLostPromotion(Turn& t) {
  const State& s = t.s;
  if (!s.peers.Has(s.my_primary(), flag::kFail) || s.options.replica_no_failover) return;
  // The link cannot come up, so the best data of the shard would stay too old forever.
  const bool best = s.data.repl_offset > s.peers.repl_offset(s.my_primary()) && ReplicaRank(s) == 0;
  if ((DataTooOld(t) && !best) || IsBarredAsEmpty(s)) return;
  if (s.peers.voters().size <= s.quorum()) {
    StartManualFailover(t, ManualFailoverMode::kTakeover);
  } else if (DataTooOld(t) && !s.manual_failover.active()) {
    StartManualFailover(t, ManualFailoverMode::kForce);
  }
}

void PromoteMyself(Turn& t, Epoch epoch) {
  State& s = t.s;
  const NodeKey old = s.my_primary();
  if (s.peers.facts(s.myself).config_epoch < epoch) SetConfigEpoch(t, s.myself, epoch);
  // A replica that has the highest epoch takes over without a new one, and claims all the same.
  SaveClaim(t);
  SetNodePrimary(t, s.myself);
  t.out->Add(Promote{});
  if (old.valid()) {
    const SlotSetRef slots = s.peers.facts(old).slots;
    AssignSlots(t, slots->set(), s.myself);
    t.Event({.type = EventType::kSlotsChanged,
             .subject = s.myself,
             .epoch = s.peers.facts(s.myself).config_epoch,
             .value = slots->count()});
  }
  ClearMyPrimaryFail(s);
  BeginLease(t);
  t.Event({.type = EventType::kPromoted,
           .subject = old,
           .epoch = s.peers.facts(s.myself).config_epoch});
  UpdateClusterState(t);
  t.Todo(todo::kSaveFsync | todo::kBroadcastPong);
  ResetManualFailover(t);
  s.election.Drop();
}

}  // namespace gossamer
