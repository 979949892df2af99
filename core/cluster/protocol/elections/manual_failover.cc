#include "core/cluster/protocol/elections/manual_failover.h"

#include <algorithm>

#include "core/cluster/protocol/cron.h"
#include "core/cluster/protocol/elections/candidacy.h"
#include "core/cluster/protocol/elections/election.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/epoch_request.h"
#include "core/cluster/protocol/epochs.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/saves.h"

namespace gossamer {
namespace {

constexpr int64_t kPauseMultiplier = 2;

void BecomeReady(Turn& t) {
  State& s = t.s;
  s.manual_failover.can_start = true;
  t.Event({.type = EventType::kManualFailoverReady,
           .subject = s.my_primary(),
           .value = s.manual_failover.primary_offset});
  if (s.rules.manual_failover_restarts) RestartElection(t);
  t.Todo(todo::kElection);
}

// Votes for a failover that cannot finish would fence the primary for nothing.
bool ConfirmHandover(Turn& t) {
  const MonoMs started = t.s.manual_failover.end - t.s.options.manual_failover_timeout.ms();
  return HandoverCanFinish(t, t.s.myself, started);
}

// DEVIATION: the releases pause the primary's clients even if no quorum is left.
void RequestPause(Turn& t) {
  t.s.manual_failover.deferred = !HandoverCanFinish(t, t.s.myself);
  if (t.s.manual_failover.deferred || !t.s.my_primary().valid()) return;
  SendTo(t, t.s.my_primary(), MakeBare(t, MessageType::kMfStart, 0));
  // The voters answer while the primary pauses.
  ConfirmHandover(t);
}

// The pause ends by itself if the cron does not run, so it has to outlast the lease.
int64_t LongestPauseMs(const State& s) {
  const int64_t timeout_ms = s.options.manual_failover_timeout.ms();
  const int64_t usual_ms = kPauseMultiplier * timeout_ms;
  return s.rules.leases ? std::max(usual_ms, timeout_ms + LeaseMs(s) + kCronPeriodMs) : usual_ms;
}

// The answers of the replicas make a new epoch unnecessary, and are worth a short wait.
bool ReplicaIsAboutToAnswer(const Turn& t) {
  return std::ranges::any_of(t.s.leases.grantors, [&t](const auto& entry) {
    const auto& [key, grantor] = entry;
    return grantor.open && t.ms - grantor.asked < 2 * kCronPeriodMs &&
           t.s.peers.facts({key}).replicaof == t.s.myself;
  });
}

}  // namespace

void StartManualFailover(Turn& t, ManualFailoverMode mode) {
  State& s = t.s;
  ResetManualFailover(t);
  const NodeKey primary = s.my_primary();
  t.Event({.type = EventType::kManualFailoverStarted,
           .subject = primary,
           .value = static_cast<int64_t>(mode)});
  if (mode == ManualFailoverMode::kTakeover) {
    if (!t.s.rules.bugs.Has(Bug::kTakeoverWithoutEpoch)) OvertakeEpochs(t);
    s.leases.succession.reset();
    PromoteMyself(t, s.peers.facts(s.myself).config_epoch);
    return;
  }
  s.manual_failover.end = t.ms + s.options.manual_failover_timeout.ms();
  if (mode == ManualFailoverMode::kForce) {
    s.manual_failover.forced = true;
    BecomeReady(t);
    return;
  }
  RequestPause(t);
}

void HandleMfStart(Turn& t, NodeKey sender) {
  State& s = t.s;
  if (!(s.peers.facts(sender).replicaof == s.myself) || !s.i_am_primary()) return;
  // Valkey and Redis would serve without a term, which ends synchronous replication.
  if (s.holds_sync_term() && s.rules.leases && !s.peers.KnowsLeases(sender)) return;
  // A replica without fences does not check this itself.
  if (!SupportsFences(s, sender) && !HandoverCanFinish(t, sender)) return;
  ResetManualFailover(t);
  s.manual_failover.end = t.ms + s.options.manual_failover_timeout.ms();
  s.manual_failover.epoch = s.current_epoch;
  s.manual_failover.replica = sender;
  t.out->Add(PauseWrites{t.now.mono + Millis(LongestPauseMs(s))});
  t.Event({.type = EventType::kManualFailoverStarted, .subject = s.myself, .other = sender});
  // The replica needs the paused offset as soon as possible.
  if (s.peers.HasOutLink(sender)) SendPing(t, sender, MessageType::kPing);
}

void ExtendPause(Turn& t, int64_t added_ms) {
  t.out->Add(PauseWrites{t.now.mono + Millis(LongestPauseMs(t.s) + added_ms)});
}

bool PausesForFailover(const State& s) {
  const ManualFailover& mf = s.manual_failover;
  const std::optional<Resumption>& resumption = s.leases.resumption;
  return (mf.active() && mf.replica.valid()) || (resumption && resumption->paused);
}

void ResetManualFailover(Turn& t) {
  if (PausesForFailover(t.s)) t.out->Add(Unpause{});
  t.s.leases.resumption.reset();
  t.s.manual_failover = ManualFailover{};
}

void CheckManualFailoverTimeout(Turn& t) {
  const ManualFailover& mf = t.s.manual_failover;
  if (!mf.active() || mf.end >= t.ms || t.s.rules.bugs.Has(Bug::kFailoverNeverEnds)) return;
  t.Event({.type = EventType::kManualFailoverTimedOut});
  if (!mf.replica.valid() || !t.s.leases.needed) return ResetManualFailover(t);
  BeginResumption(t, mf.epoch, /*paused=*/true);
  t.s.manual_failover = {};
}

void BeginResumption(Turn& t, Epoch epoch, bool paused) {
  std::optional<Resumption>& resumption = t.s.leases.resumption;
  resumption = Resumption{epoch, paused || (resumption && resumption->paused)};
  AskAnew(t);
}

void ResumeIfSafe(Turn& t, bool granted_by_shard, bool granted_by_quorum) {
  State& s = t.s;
  std::optional<Resumption>& resumption = s.leases.resumption;
  if (!resumption) return;
  const bool granted = granted_by_shard || (granted_by_quorum && !ReplicaIsAboutToAnswer(t));
  if (resumption->paused && (granted || t.ms >= s.leases.end)) {
    resumption->paused = false;
    t.out->Add(Unpause{});
  }
  if (!granted) return;
  // The replica may have won and been cut off. It has not served, and must not come back with the
  // higher epoch. The slots wait for the save, as the replica would undo any write before it.
  if (!granted_by_shard && s.current_epoch > resumption->epoch) {
    RequestEpoch(t).bump = true;
    HoldSlotsUntilSaved(t);
  }
  resumption.reset();
}

void HandleFailoverSignals(Turn& t, NodeKey sender, const Header& ping) {
  State& s = t.s;
  ManualFailover& mf = s.manual_failover;
  if (!sender.valid() || sender != s.my_primary() || mf.forced) return;
  if (ping.Signals(signal_bit::kTakeOver)) {
    if (mf.can_start || s.options.replica_no_failover) return;
    if (!mf.active() || mf.primary_offset < 0) {
      mf = {.end = t.ms + s.options.manual_failover_timeout.ms(), .replica = kNoKey};
      t.Event({.type = EventType::kManualFailoverStarted, .subject = sender});
    }
    mf.primary_offset = s.data.repl_offset;
    return ManualFailoverStep(t);
  }
  if (!ping.Signals(signal_bit::kResuming) || !mf.active()) return;
  // The failover stays open, as the primary may pause again for a new MFSTART.
  if (mf.can_start) s.election.Drop();
  mf.can_start = false;
  mf.primary_offset = -1;
}

void ManualFailoverStep(Turn& t) {
  const ManualFailover& mf = t.s.manual_failover;
  if (mf.deferred) RequestPause(t);
  if (!mf.active() || mf.can_start || mf.primary_offset < 0) return;
  if (mf.primary_offset == 0 && t.s.rules.bugs.Has(Bug::kPausedOffsetUnknown)) return;
  // A primary counts no writes before its first replica, so offset 0 proves nothing without a link.
  const bool unproven = mf.primary_offset == 0 && t.s.rules.data_check && !t.s.data.link_up;
  if (t.s.data.repl_offset == mf.primary_offset && !unproven && ConfirmHandover(t)) {
    BecomeReady(t);
  } else {
    t.Todo(todo::kManualFailover);  // looked at again in every batch
  }
}

void NotePausedOffset(Turn& t, NodeKey sender, const Header& header) {
  ManualFailover& mf = t.s.manual_failover;
  if (!mf.active() || mf.primary_offset >= 0 || !t.s.i_am_replica()) return;
  if (!(t.s.my_primary() == sender) || (header.mflags[0] & mflag::kPaused) == 0) return;
  // A negative offset on the wire would read as "unknown".
  if (header.repl_offset < 0) return;
  mf.primary_offset = header.repl_offset;
  t.Todo(todo::kManualFailover);
}

}  // namespace gossamer
