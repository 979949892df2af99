#include "core/cluster/protocol/health.h"

#include <algorithm>
#include <optional>

#include "core/cluster/protocol/cron.h"
#include "core/cluster/protocol/lease.h"

namespace gossamer {
namespace {

constexpr int64_t kMinRejoinDelayMs = 500;
constexpr int64_t kMaxRejoinDelayMs = 5000;

// A replica's link can stay up for a long time after its primary has gone silent.
bool ReliesOnSyncTerm(const State& s) {
  const NodeKey primary = s.my_primary();
  if (!primary.valid()) return s.holds_sync_term();
  return s.data.sync_term == SyncTerm::kFollowed &&
         !s.peers.Has(primary, flag::kPfail | flag::kFail);
}

// Says whether the node's claim has waited for the disk for so long that others suspect it.
bool IsSilent(const Turn& t) {
  const State& s = t.s;
  return s.claim_ticket.value != 0 && t.ms - s.claim_since + kCronPeriodMs > s.timeout_ms() &&
         !s.rules.bugs.Has(Bug::kSilentClaimantServes);
}

struct VotersSinceStart {
  uint32_t heard = 0;    // including this node
  bool awaited = false;  // one has neither answered nor refused a connection
};

// Returns nothing if the voters cannot have forgotten this node while it was down.
std::optional<VotersSinceStart> CountVotersSinceStart(const State& s) {
  if (!s.rules.leases || s.rules.bugs.Has(Bug::kForgottenNodeReturns) || s.restarted == kLongAgo ||
      !s.i_am_voting())
    return std::nullopt;
  VotersSinceStart voters;
  for (const NodeKey node : s.peers.order()) {
    if (!s.peers.IsVoting(node)) continue;
    const bool answers = node == s.myself || s.peers.data_received_ms(node) > s.restarted;
    voters.heard += answers ? 1 : 0;
    voters.awaited = voters.awaited || (!answers && !s.peers.Refuses(node));
  }
  return voters;
}

// The replicas of a forgotten primary give it a lease, and it takes a node timeout to suspect the
// voters.
bool AwaitsFirstQuorum(const Turn& t) {
  if (t.s.health.ok || t.ms - t.s.restarted > 2 * t.s.timeout_ms()) return false;
  const std::optional<VotersSinceStart> voters = CountVotersSinceStart(t.s);
  return voters && voters->heard < t.s.quorum();
}

}  // namespace

bool MayBeForgotten(const State& s) {
  if (!s.health.voter_accepted && s.health.safe_to_join) return false;
  const std::optional<VotersSinceStart> voters = CountVotersSinceStart(s);
  return voters && voters->heard == 1 && voters->awaited;
}

void CountVoters(State& s) {
  const PeerTable::Voters& voters = s.peers.voters();
  s.health.size = s.rules.bugs.Has(Bug::kQuorumOfTheLiving) ? voters.reachable : voters.size;
  s.health.reachable = voters.reachable;
  s.health.failed_owner = voters.failed_owners > 0;
}

void UpdateClusterState(Turn& t) {
  State& s = t.s;
  Health& h = s.health;
  if (h.first_call == kLongAgo) h.first_call = t.ms;
  // DEVIATION: the releases count only after the delay below, and report a cluster size of 0 or 1
  // until then. FailQuorum imitates the effect on failure detection.
  CountVoters(s);
  // The delay is for news of a successor, which a term of synchronous replication rules out.
  h.safe_to_join =
      !s.i_am_primary() || h.ok || s.holds_sync_term() || t.ms - h.first_call >= kWritableDelayMs;
  if (!h.safe_to_join) return;

  const bool covered = s.slots.assigned() == kSlots && !h.failed_owner;
  const bool has_term = ReliesOnSyncTerm(s);
  const bool leased = has_term || HoldsLease(s, t.ms) || t.ms < s.leases.clients_wait_until;
  StateReason reason = leased ? StateReason::kNone : StateReason::kNoLease;
  if (s.data_check) reason = StateReason::kDataCheck;
  if (s.options.require_full_coverage && !covered) reason = StateReason::kNotFullCoverage;
  // A minority cannot mark the other voters FAIL, but their slots are not covered either.
  const bool needs_majority = !has_term || s.options.require_full_coverage;
  // The rejoin delay keeps other silent primaries down, but does not apply to a term holder.
  const bool isolated = h.reachable < s.quorum() || (s.holds_sync_term() && IsSilent(t));
  if (!s.rules.bugs.Has(Bug::kMinorityServes)) {
    if (isolated && needs_majority) h.minority = t.ms;
    if ((isolated && needs_majority) ||
        (reason == StateReason::kNone &&
         (needs_majority ? AwaitsFirstQuorum(t) : MayBeForgotten(s))))
      reason = StateReason::kMinority;
  }
  const bool ok = reason == StateReason::kNone;
  if (ok == h.ok) {
    h.reason = reason;
    return;
  }
  const int64_t rejoin_delay = std::clamp(s.timeout_ms(), kMinRejoinDelayMs, kMaxRejoinDelayMs);
  if (ok && s.i_am_primary() && !has_term && t.ms - h.minority < rejoin_delay) return;
  h.ok = ok;
  h.reason = reason;
  t.Event({.type = EventType::kStateChanged, .reason = reason, .value = ok ? 1 : 0});
}

void StopIfSilent(Turn& t) {
  Health& h = t.s.health;
  if (!IsSilent(t) || t.s.i_am_replica()) return;
  if (t.s.holds_sync_term() && !t.s.options.require_full_coverage) return;
  h.minority = t.ms;
  if (!h.ok) return;
  h.ok = false;
  h.reason = StateReason::kMinority;
  t.Event({.type = EventType::kStateChanged, .reason = h.reason, .value = 0});
}

}  // namespace gossamer
