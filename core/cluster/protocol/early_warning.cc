#include "core/cluster/protocol/early_warning.h"

#include <algorithm>

#include "core/cluster/protocol/cron.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/succession.h"
#include "core/cluster/protocol/survey.h"

namespace gossamer {
namespace {

// Of all nodes that share a suspicion one polls so many times in T.
constexpr int64_t kPollsPerTimeout = 8;

// How long after one request for a lease the next is overdue.
int64_t AlarmAfterMs(const State& s) {
  return LeaseRenewalMs(s) + std::max(LeaseMs(s) / 30, 2 * kCronPeriodMs);
}

// True when `node` serves no more by the time that a quorum suspects it.
bool MayHurry(const State& s, NodeKey node) {
  return s.peers.KnowsLeases(node) || s.peers.Refuses(node) || !s.peers.IsVoting(node);
}

// Replicas of the releases collide when their primaries fail at the same moment.
bool ReplicasKnowLeases(const State& s, NodeKey primary) {
  bool all = true;
  s.peers.ForEachReplica(primary, [&](NodeKey replica) {
    all &= replica == s.myself || s.peers.KnowsLeases(replica);
  });
  return all;
}

}  // namespace

void NoteLinkEnd(Turn& t, NodeKey peer, bool refused) {
  PeerTable& peers = t.s.peers;
  if (!t.s.rules.refusals_start_timeout) return;
  refused ? peers.SetMark(peer, mark::kRefuses) : peers.ClearMark(peer, mark::kRefuses);
  if (!refused) return;
  if (!peers.PingPending(peer)) peers.SetPingSent(peer, t.ms);
  NoteRefusal(t, peer);
}

void WatchPrimary(Turn& t) {
  State& s = t.s;
  const NodeKey primary = s.my_primary();
  if (!s.rules.replicas_raise_alarm || !primary.valid()) return;
  if (t.ms - s.peers.data_received_ms(primary) <= AlarmAfterMs(s)) return;
  const auto found = s.leases.grants.find(s.peers.facts(primary).shard_id);
  if (found == s.leases.grants.end()) return;
  Grant& grant = found->second;
  // Everybody sees for itself that connections are refused.
  if (grant.holder != primary || grant.alarmed || s.peers.Refuses(primary)) return;
  grant.alarmed = true;
  HandleAlarm(t, s.myself);
  const MessageRef alarm = MakeNotice(t, kNoKey, signal_bit::kAlarm);
  for (const NodeKey node : s.peers.order()) {
    if (s.peers.KnowsLeases(node)) SendTo(t, node, alarm);
  }
  // Kernels repeat all those pings ever more rarely. A new connection is tried each second, so it
  // finds out sooner when the machine is back.
  if (!s.manual_failover.active()) FreeOutLink(t, primary);
}

void HandleAlarm(Turn& t, NodeKey replica) {
  State& s = t.s;
  const NodeKey primary = s.peers.facts(replica).replicaof;
  if (!s.rules.replicas_raise_alarm || !primary.valid() || primary == s.myself) return;
  Probe(t, primary, signal_bit::kBrief);
  if (s.rules.bugs.Has(Bug::kAlarmBelieved)) {
    s.peers.SetPingSent(primary, t.ms - s.timeout_ms());
    s.peers.SetDataReceived(primary, t.ms - s.timeout_ms());
  }
}

void TellOfSuspicion(Turn& t, NodeKey suspect) {
  State& s = t.s;
  if (!s.rules.suspicions_told || !s.i_am_voting()) return;
  if (s.peers.Has(suspect, flag::kPfail) && !MayHurry(s, suspect)) return;
  const auto tell = [&](NodeKey member) {
    if (!member.valid() || !s.peers.KnowsLeases(member) || !s.peers.HasOutLink(member)) return;
    SendTo(t, member, MakeNotice(t, suspect, 0));
  };
  tell(s.peers.facts(suspect).replicaof);
  s.peers.ForEachReplica(suspect, tell);
}

void RemindHeirs(Turn& t) {
  const State& s = t.s;
  if (!s.rules.suspicions_told || s.peers.voters().failed_owners == 0) return;
  const int64_t period_ms = std::max(s.timeout_ms() / 2, kCronPeriodMs);
  if (s.cron_iteration % static_cast<uint64_t>(period_ms / kCronPeriodMs) != 0) return;
  for (const NodeKey node : s.peers.order()) {
    if (!s.peers.Has(node, flag::kFail) || !s.peers.IsVoting(node) || !IsSilent(t, node)) continue;
    if (t.ms - s.peers.moment(node, Moment::kFail) > period_ms) TellOfSuspicion(t, node);
  }
}

// Only the replica of the first of all failed shards asks at once.
bool FailWouldCollide(const Turn& t, NodeKey node) {
  const State& s = t.s;
  if (!s.rules.suspicions_told || s.peers.voters().failed_owners == 0 ||
      ReplicasKnowLeases(s, node))
    return false;
  bool recent = false;
  for (const NodeKey other : s.peers.order()) {
    if (!s.peers.Has(other, flag::kFail) || !s.peers.IsVoting(other) ||
        s.peers.ReplicaCount(other) == 0)
      continue;
    if (s.peers.facts(other).shard_id < s.peers.facts(node).shard_id) return false;
    recent = recent || t.ms - s.peers.moment(other, Moment::kFail) < kCronPeriodMs;
  }
  return recent;
}

void RetryFails(Turn& t) {
  const State& s = t.s;
  if (!s.rules.suspicions_told || s.peers.pfail().empty() || CurrentSurvey(t).all_know_leases)
    return;
  // A FAIL takes its node off the list.
  t.s.tables->rows = s.peers.pfail();
  for (const NodeKey node : s.tables->rows) {
    if (!ReplicasKnowLeases(s, node)) TryFail(t, node);
  }
}

void PollVoters(Turn& t) {
  State& s = t.s;
  const std::vector<NodeKey>& suspects = s.peers.pfail();
  if (!s.rules.suspicions_polled || suspects.empty()) return;
  const int64_t period_ms = std::max(s.timeout_ms() / kPollsPerTimeout, kCronPeriodMs);
  const auto crons = static_cast<uint64_t>(period_ms / kCronPeriodMs);
  if (s.ping_rng.Below(crons * s.peers.size()) != 0) return;
  const auto lasts = [&](NodeKey node) {
    return t.ms - s.peers.ping_sent_ms(node) > TimeoutOfMs(s, node) + period_ms;
  };
  // An answer tells of all suspicions of its sender.
  const auto harmless = [&](NodeKey node) {
    return MayHurry(s, node) && ReplicasKnowLeases(s, node);
  };
  if (std::ranges::none_of(suspects, lasts) || !std::ranges::all_of(suspects, harmless)) return;
  for (const NodeKey node : s.peers.order()) {
    if (s.peers.IsVoting(node)) Probe(t, node, signal_bit::kBrief);
  }
}

}  // namespace gossamer
