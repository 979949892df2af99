#include "core/cluster/protocol/failure_detector.h"

#include <algorithm>
#include <vector>

#include "core/cluster/protocol/early_warning.h"
#include "core/cluster/protocol/health.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/roles.h"

namespace gossamer {
namespace {

constexpr int64_t kFailUndoTimeouts = 2;

// True when the suspicion of `node`, which may be this one, counts toward a quorum.
bool WordCounts(const State& s, NodeKey node) {
  return s.rules.bugs.Has(Bug::kEmptyPrimariesCount) ? s.peers.IsPrimary(node)
                                                     : s.peers.IsVoting(node);
}

bool MyWordCounts(const State& s) { return WordCounts(s, s.myself); }

// Valkey and Redis first count the voters when the restart delay of a primary is over.
uint32_t FailQuorum(const State& s) {
  const bool counted = s.rules.quorum_known_at_start || s.health.safe_to_join || !s.i_am_primary();
  return counted && !s.rules.bugs.Has(Bug::kFailAlone) ? s.quorum() : 1;
}

bool TellsOfFail(const State& s) {
  if (s.rules.bugs.Has(Bug::kNoFailBroadcast)) return false;
  return s.i_am_primary() || !s.rules.bugs.Has(Bug::kReplicaKeepsFail);
}

void DropReports(Turn& t, NodeKey node) {
  t.s.reports.DropSuspect(node);
  t.s.peers.ClearMark(node, mark::kHasReports);
}

// Reports that waited in the sockets look new, and would count for 2 T.
void DropAllReports(Turn& t) {
  for (const NodeKey node : t.s.peers.order()) {
    if ((t.s.peers.marks(node) & mark::kHasReports) != 0) DropReports(t, node);
  }
}

void DropReportsOfFormerVoters(Turn& t, NodeKey node) {
  State& s = t.s;
  std::vector<NodeKey> without_vote;
  s.reports.ForEachReporter(node, t.ms, [&](NodeKey reporter) {
    if (!s.peers.Contains(reporter) || !s.peers.IsVoting(reporter))
      without_vote.push_back(reporter);
  });
  for (const NodeKey reporter : without_vote) s.reports.Remove(node, reporter);
}

// DEVIATION: the releases assume so for every primary with slots.
bool MayGetSuccessor(const State& s, NodeKey primary) {
  if (!s.peers.IsVoting(primary)) return false;
  if (!s.rules.leases || s.rules.bugs.Has(Bug::kFailWithoutSuccessor)) return true;
  bool electable = false;
  s.peers.ForEachReplica(primary, [&](NodeKey replica) {
    electable |= !s.peers.Has(replica, flag::kPfail | flag::kFail | flag::kNoFailover) &&
                 !s.peers.Refuses(replica);
  });
  return electable;
}

}  // namespace

int64_t TimeoutOfMs(const State& s, NodeKey node) {
  const int64_t dead_ms = s.options.dead_node_timeout.ms();
  return dead_ms > 0 && s.peers.Refuses(node) ? std::min(dead_ms, s.timeout_ms()) : s.timeout_ms();
}

bool IsSilent(const Turn& t, NodeKey node) {
  return t.s.peers.PingPending(node) &&
         t.ms - t.s.peers.data_received_ms(node) > TimeoutOfMs(t.s, node);
}

bool SuspectsFromFile(const Turn& t, NodeKey suspect) {
  return t.s.rules.fail_needs_voters && t.ms - t.s.restarted <= TimeoutOfMs(t.s, suspect);
}

bool WasStopped(const Turn& t) {
  const int64_t late = std::max<int64_t>(t.s.timeout_ms() / 2, 1000);
  return t.s.rules.woken_listen_first && t.ms - t.s.next_cron > late;
}

void DropLateReports(Turn& t) {
  if ((t.s.todo & todo::kDropReports) == 0) return;
  t.s.todo &= ~todo::kDropReports;
  DropAllReports(t);
}

void TrustAgain(Turn& t) {
  State& s = t.s;
  s.peers.WakeAll();
  DropAllReports(t);
  // Connections that waited to be accepted are read after this cron.
  t.Todo(todo::kDropReports);
  for (const NodeKey node : s.peers.order()) {
    if (s.peers.PingPending(node)) s.peers.SetPingSent(node, t.ms);
    if (!s.peers.Has(node, flag::kPfail)) continue;
    s.peers.ClearFlags(node, flag::kPfail);
    t.Event({.type = EventType::kPfailCleared, .subject = node});
    t.Todo(todo::kUpdateState);
  }
}

uint32_t LiveReports(Turn& t, NodeKey node) {
  State& s = t.s;
  if ((s.peers.marks(node) & mark::kHasReports) == 0) return 0;
  if (s.rules.reports_need_voter) DropReportsOfFormerVoters(t, node);
  const uint32_t count = s.reports.Count(node, t.ms);
  if (count == 0) s.peers.ClearMark(node, mark::kHasReports);
  return count;
}

void HandleAnswer(Turn& t, NodeKey node) {
  State& s = t.s;
  s.peers.SetPong(node, t.ms);
  s.peers.ClearPing(node);
  ClearOnPong(t, node);
}

void ReportFailing(Turn& t, NodeKey node, NodeKey reporter) {
  State& s = t.s;
  if (s.rules.failed_need_no_reports && s.peers.Has(node, flag::kFail)) return;
  // DEVIATION: a kernel may deliver the last words of a reporter long after its end, and the
  // releases take them for new.
  if (s.rules.silent_links_end && s.peers.PingPending(reporter) &&
      t.ms - s.peers.ping_sent_ms(reporter) > s.timeout_ms()) {
    return;
  }
  const bool counts = WordCounts(s, reporter);
  if (counts) {
    s.reports.Add(node, reporter, t.ms);
    if ((s.peers.marks(node) & mark::kHasReports) == 0) s.peers.SetMark(node, mark::kHasReports);
  }
  if (counts || s.rules.any_sender_tries_fail) TryFail(t, node);
}

void ReportAlive(Turn& t, NodeKey node, NodeKey reporter) {
  State& s = t.s;
  if ((s.peers.marks(node) & mark::kHasReports) == 0) return;
  if (s.rules.bugs.Has(Bug::kReportsNotWithdrawn)) return;
  if (!s.rules.any_sender_clears_report && !WordCounts(s, reporter)) return;
  s.reports.Remove(node, reporter);
  if (!s.reports.MayHave(node)) s.peers.ClearMark(node, mark::kHasReports);
}

void TryFail(Turn& t, NodeKey node) {
  State& s = t.s;
  if (!s.peers.Has(node, flag::kPfail) || s.peers.Has(node, flag::kFail)) return;
  if (WasStopped(t)) return;
  const uint32_t needed = FailQuorum(s);
  const uint32_t mine = MyWordCounts(s) && !SuspectsFromFile(t, node) ? 1 : 0;
  uint32_t reports = LiveReports(t, node);
  if (reports + mine < needed) return;
  if (s.rules.fail_needs_voters) {
    // DEVIATION: the releases but 8.1 count who has lost its vote since. A former primary that
    // restarts repeats its last suspicions before it hears of its successor. To look at all
    // reporters each time would be too much in a large cluster, so it is done when they suffice.
    DropReportsOfFormerVoters(t, node);
    reports = LiveReports(t, node);
    if (reports + mine < needed) return;
  }
  if (FailWouldCollide(t, node)) return;
  MarkFail(t, node, kNoKey, reports);
  if (TellsOfFail(s)) BroadcastFail(t, node);
}

void BroadcastFail(Turn& t, NodeKey node) {
  const State& s = t.s;
  Message* message = s.tables->pool.Make(MessageType::kFail);
  FillHeader(t, &message->header);
  message->body = Fail{node};
  Broadcast(t, s.tables->pool.Seal(message));
}

void ReportMyselfFailed(Turn& t, NodeKey replica) {
  const State& s = t.s;
  Message* fail = s.tables->pool.Make(MessageType::kFail);
  FillHeader(t, &fail->header);
  fail->body = Fail{s.myself};
  const MessageRef message = s.tables->pool.Seal(fail);
  for (const NodeKey node : s.peers.order()) {
    if (node != s.myself && s.peers.IsVoting(node)) SendTo(t, node, message);
  }
  SendTo(t, replica, message);
}

// Valkey clears the flag at the first PONG after 2 T, and pings a node at least every T / 2.
int64_t LongestFailMs(const State& s) {
  constexpr int64_t kRoundTripMs = 500;
  return kFailUndoTimeouts * s.timeout_ms() + s.timeout_ms() / 2 + kRoundTripMs;
}

void MarkFail(Turn& t, NodeKey node, NodeKey told_by, uint32_t reports) {
  State& s = t.s;
  s.peers.ReplaceFlags(node, (s.peers.flags(node) & ~flag::kPfail) | flag::kFail);
  s.peers.SetMoment(node, Moment::kFail, t.ms);
  // DEVIATION: the releases keep the reports until they are 2 T old. A dead node has one of every
  // voter.
  if (s.rules.drop_reports_at_fail) DropReports(t, node);
  t.Event({.type = EventType::kFailSet, .subject = node, .other = told_by, .value = reports});
  t.Todo(todo::kUpdateState | todo::kSave);
  if (node == s.my_primary() && s.i_am_replica()) {
    if (s.rules.my_primary_fail_flag) s.peers.SetFlags(s.myself, flag::kMyPrimaryFail);
    if (s.rules.election_on_fail) t.Todo(todo::kElection);
  }
}

void WatchWallClock(Turn& t) {
  // Anything less is rounding or drift.
  constexpr int64_t kLeastStepMs = 50;
  if (t.s.rules.monotonic_silence) return;
  ClockStep& step = t.s.clock_step;
  const MonoMs origin = t.MonoOfWallMs(0);
  const int64_t back_ms = step.wall_origin == kLongAgo ? 0 : origin - step.wall_origin;
  step.wall_origin = origin;
  if (back_ms >= kLeastStepMs) {
    step.at = t.ms;
    step.caught_up = std::max(step.caught_up, t.ms) + back_ms;
  } else if (back_ms <= -kLeastStepMs) {
    step.caught_up = std::max(step.caught_up + back_ms, step.at);
  }
}

void CheckSilence(Turn& t, NodeKey node) {
  State& s = t.s;
  if (!s.peers.PingPending(node) || s.peers.Has(node, flag::kPfail | flag::kFail)) return;
  const int64_t ping_age = t.ms - s.peers.ping_sent_ms(node);
  const MonoMs heard = s.peers.data_received_ms(node);
  const ClockStep& step = s.clock_step;
  const int64_t data_age = t.ms - heard - (heard < step.at ? step.caught_up - step.at : 0);
  const int64_t delay = std::min(ping_age, data_age);
  if (delay <= TimeoutOfMs(s, node)) return;
  s.peers.SetFlags(node, flag::kPfail);
  t.Event({.type = EventType::kPfailSet, .subject = node, .value = delay});
  t.Todo(todo::kUpdateState);
  TellOfSuspicion(t, node);
  const bool try_now = s.rules.cron_tries_fail || s.health.size == 1;
  if (s.rules.bugs.Has(Bug::kLonePrimaryMarksNobody)) return;
  if (try_now && (MyWordCounts(s) || s.rules.suspicions_told)) TryFail(t, node);
}

void ClearOnPong(Turn& t, NodeKey node) {
  State& s = t.s;
  if (s.peers.Has(node, flag::kPfail)) {
    s.peers.ClearFlags(node, flag::kPfail);
    t.Event({.type = EventType::kPfailCleared, .subject = node});
    TellOfSuspicion(t, node);
    t.Todo(todo::kUpdateState | todo::kSave);
    return;
  }
  if (!s.peers.Has(node, flag::kFail) || s.rules.bugs.Has(Bug::kFailNeverCleared)) return;
  // A primary that still owns slots was not replaced. It is taken back once nobody can be about to
  // replace it.
  const int64_t failed_for = t.ms - s.peers.moment(node, Moment::kFail);
  if (MayGetSuccessor(s, node) && failed_for <= kFailUndoTimeouts * s.timeout_ms()) return;
  s.peers.ClearFlags(node, flag::kFail);
  if (node == s.my_primary()) ClearMyPrimaryFail(s);
  t.Event({.type = EventType::kFailCleared, .subject = node});
  t.Todo(todo::kUpdateState | todo::kSave);
}

}  // namespace gossamer
