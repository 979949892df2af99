#include "core/cluster/protocol/data_check.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/cluster/protocol/elections/candidacy.h"
#include "core/cluster/protocol/elections/manual_failover.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/health.h"
#include "core/cluster/protocol/heartbeat.h"

namespace gossamer {
namespace {

using CheckedReplica = DataCheck::Replica;
using CheckStage = DataCheck::Stage;

// Enough for the election delays of the releases.
constexpr int64_t kTakeOverMs = 5000;
constexpr size_t kMaxSyncRequests = 64;

bool ChecksData(const State& s) {
  return s.rules.data_check && s.options.data_check_timeout.us > 0 &&
         !s.rules.bugs.Has(Bug::kRestartUnchecked);
}

bool IsEmpty(const DataFacts& data) { return !data.has_keys && !data.has_functions; }

bool WasRequested(const State& s, const CheckedReplica& replica, bool older_stream) {
  const SyncRequest request{s.peers.repl_offset(replica.node), older_stream};
  return std::ranges::find(s.data_check->requests, request) != s.data_check->requests.end();
}

bool WasShutDown(const State& s) { return s.data.loaded == LoadedData::kShutDown; }

// Until a replica asks to synchronize it may still be applying what the last process sent. That
// cannot take it beyond a clean shutdown, and a first snapshot has arrived within the start delay.
bool HasReported(const State& s, const CheckedReplica& replica) {
  if (!replica.heard) return false;
  // Requests do not name their sender, so one from an older stream may be another replica's.
  return WasRequested(s, replica, false) ||
         (WasRequested(s, replica, true) && s.health.safe_to_join) ||
         (WasShutDown(s) && s.peers.repl_offset(replica.node) <= s.data.repl_offset) ||
         ((replica.status & status_bit::kUnsynced) != 0 && s.health.safe_to_join);
}

bool IsNewer(const State& s, const CheckedReplica& replica) {
  if (!replica.heard || (replica.status & status_bit::kUnsynced) != 0) return false;
  if (s.data.loaded == LoadedData::kDamaged)
    return s.peers.repl_offset(replica.node) >= s.data.repl_offset;
  const bool empty = (replica.status & status_bit::kEmpty) != 0;
  if (empty && (IsEmpty(s.data) || s.data.files_replaced)) return false;
  const bool needs_proof = WasShutDown(s) || WasRequested(s, replica, true);
  if (needs_proof && !WasRequested(s, replica, false)) return false;
  if (s.peers.repl_offset(replica.node) > s.data.repl_offset) return true;
  // A first full sync leaves a replica at offset 0.
  return s.data.loaded == LoadedData::kUnreplicated && replica.sends_status && !empty;
}

bool IsElectable(const State& s, const CheckedReplica& replica) {
  return !s.peers.Has(replica.node, flag::kNoFailover);
}

// Null if no replica is newer than this node. A replica that is ahead of this node's files ranks
// last if another replica has left its stream, as it lacks the later writes.
const CheckedReplica* NewestReplica(const State& s) {
  const auto rank = [&s](const CheckedReplica& one) {
    return std::tuple(!WasRequested(s, one, true), s.peers.repl_offset(one.node), one.sends_status,
                      IsElectable(s, one), s.peers.name(one.node).view());
  };
  const CheckedReplica* newest = nullptr;
  for (const CheckedReplica& replica : s.data_check->replicas) {
    if (IsNewer(s, replica) && (newest == nullptr || rank(replica) > rank(*newest))) {
      newest = &replica;
    }
  }
  return newest;
}

// Says whether the shard has a member that this node does not know as a replica. That may be its
// predecessor, which had all data, and has stepped down since nodes.conf was saved.
bool HasOtherPrimary(const State& s) {
  return std::ranges::any_of(s.peers.order(), [&s](NodeKey node) {
    return node != s.myself && !s.peers.IsReplica(node) && s.SameShard(node, s.myself);
  });
}

// A second shard can have the same ID, and its replicas have other data.
bool IsReplicaInMyShard(const State& s, NodeKey node) {
  if (!s.peers.IsReplica(node) || !s.SameShard(node, s.myself)) return false;
  const NodeKey primary = s.peers.facts(node).replicaof;
  return !primary.valid() || primary == s.myself || !s.peers.IsVoting(primary) ||
         s.rules.bugs.Has(Bug::kShardIdsAssumedUnique);
}

void AddReplicas(const State& s, DataCheck* check) {
  for (const NodeKey node : s.peers.order()) {
    if (!IsReplicaInMyShard(s, node)) continue;
    if (std::ranges::count(check->replicas, node, &CheckedReplica::node) != 0) continue;
    check->replicas.push_back({.node = node});
  }
}

void EndDataCheck(Turn& t) {
  t.s.data_check.reset();
  t.Todo(todo::kUpdateState);
}

void EnterStage(Turn& t, CheckStage stage) {
  DataCheck& check = *t.s.data_check;
  check.stage = stage;
  check.deadline = t.ms + (stage == CheckStage::kElecting ? kTakeOverMs
                                                          : t.s.options.data_check_patience().ms());
}

bool IsChosenNewest(const State& s) {
  const CheckedReplica* newest = NewestReplica(s);
  return newest != nullptr && newest->node == s.data_check->chosen;
}

void ChooseAgain(Turn& t) {
  t.Mark(RarePath::kDataCheckChoosesAgain);
  t.s.data_check->chosen = kNoKey;
  EnterStage(t, CheckStage::kAsking);
}

void BeginCopy(Turn& t) {
  t.Mark(RarePath::kDataCheckCopiesReplica);
  EnterStage(t, CheckStage::kCopying);
  t.Event({.type = EventType::kNewerReplica, .subject = t.s.data_check->chosen, .value = 1});
}

// The last replica that is newer than this node is given up only after a timeout that is set.
void SkipChosen(Turn& t) {
  State& s = t.s;
  const auto is_newer = [&s](const CheckedReplica& one) { return IsNewer(s, one); };
  if (s.options.awaits_replicas_endlessly() &&
      std::ranges::count_if(s.data_check->replicas, is_newer) < 2)
    return ChooseAgain(t);
  s.rare_paths.Mark(RarePath::kDataCheckSkipsReplica);
  s.data_check->skipped = true;
  DropFromDataCheck(s, s.data_check->chosen);
}

void ChooseReplica(Turn& t, CheckedReplica replica) {
  State& s = t.s;
  s.data_check->chosen = replica.node;
  if (!IsElectable(s, replica)) {
    if (replica.sends_status) return BeginCopy(t);
    // The time that is left is the operator's, for CLUSTER FAILOVER FORCE.
    if (t.ms >= s.data_check->deadline) SkipChosen(t);
    return;
  }
  if (replica.sends_status && !HandoverCanFinish(t, replica.node)) return BeginCopy(t);
  t.Mark(RarePath::kDataCheckElectsReplica);
  EnterStage(t, CheckStage::kElecting);
  t.Event({.type = EventType::kNewerReplica, .subject = replica.node});
  if (!replica.sends_status) ReportMyselfFailed(t, replica.node);
  Probe(t, replica.node, signal_bit::kBrief);
}

bool IsAbsent(const State& s, NodeKey replica) {
  return std::ranges::count(s.absent_replicas, s.peers.name(replica)) != 0;
}

// The list is saved, because the next process cannot tell for how long a replica had been down.
// That process may have a timeout even if this one has none.
void TrackAbsentReplicas(Turn& t) {
  State& s = t.s;
  std::vector<NodeName> absent;
  if (ChecksData(s) && s.i_am_voting() && !s.rules.bugs.Has(Bug::kAbsentReplicaAwaited)) {
    s.peers.ForEachReplica(s.myself, [&](NodeKey node) {
      if (!s.peers.Has(node, flag::kPfail | flag::kFail)) return;
      const MonoMs heard = std::max(s.peers.data_received_ms(node), s.restarted);
      const bool still = heard == s.restarted && IsAbsent(s, node);
      if (still || t.ms - heard + kWritableDelayMs > s.options.data_check_patience().ms()) {
        absent.push_back(s.peers.name(node));
      }
    });
  }
  if (absent == s.absent_replicas) return;
  s.absent_replicas = std::move(absent);
  t.Todo(todo::kSaveFsync);
}

bool IsConfirmedByReplica(const State& s) {
  return s.data.loaded == LoadedData::kAtOffset &&
         std::ranges::any_of(s.data_check->replicas, [&s](const CheckedReplica& one) {
           return one.heard && WasRequested(s, one, false) &&
                  (one.status & status_bit::kUnsynced) == 0 &&
                  s.peers.repl_offset(one.node) == s.data.repl_offset;
         });
}

// A replica that is down may be about to return. A failover to another replica would not wait for
// it, so the check does not either if that one has at least this node's data.
bool IsWorthWaitingFor(Turn& t, NodeKey replica) {
  const State& s = t.s;
  const bool timed_out = IsAbsent(s, replica) && !s.options.awaits_replicas_endlessly();
  if (WasShutDown(s) || timed_out) return !s.health.safe_to_join;
  const bool failing = s.peers.Has(replica, flag::kPfail | flag::kFail) ||
                       (!IsResponsive(t, replica) && LiveReports(t, replica) > 0);
  if (NewestReplica(s) != nullptr) return !failing && !s.peers.Refuses(replica);
  return !(failing && s.health.safe_to_join && IsConfirmedByReplica(s));
}

void AskReplicas(Turn& t) {
  State& s = t.s;
  const DataCheck& check = *s.data_check;
  const CheckedReplica* newest = NewestReplica(s);
  bool unanswered = false;
  bool waits = false;
  bool misses_one = false;
  for (const CheckedReplica& replica : check.replicas) {
    if (HasReported(s, replica)) continue;
    Probe(t, replica.node, signal_bit::kBrief);
    unanswered = !WasShutDown(s);
    if (!IsWorthWaitingFor(t, replica.node)) continue;
    waits = true;
    misses_one = misses_one || !replica.heard;
  }
  if (unanswered && s.data.copying) return EnterStage(t, CheckStage::kAsking);
  if (waits && t.ms < check.deadline) return;
  if (misses_one && newest == nullptr && s.options.awaits_replicas_endlessly()) return;
  if (newest != nullptr) {
    // In a small cluster the election needs this node's vote.
    if (s.health.safe_to_join) ChooseReplica(t, *newest);
    return;
  }
  // This node would not serve sooner, and a predecessor that runs reports its role by then.
  if (!s.health.safe_to_join && !WasShutDown(s) && HasOtherPrimary(s)) return;
  if (unanswered || check.skipped) {
    t.Event({.type = EventType::kDataCheckFailed, .value = check.skipped ? 1 : 0});
  } else {
    t.Event({.type = EventType::kDataCheckPassed});
  }
  EndDataCheck(t);
}

void AwaitElection(Turn& t) {
  State& s = t.s;
  const DataCheck& check = *s.data_check;
  const bool newest = IsChosenNewest(s);
  if (newest && t.ms < check.deadline) return Probe(t, check.chosen, signal_bit::kBrief);
  t.Mark(RarePath::kDataCheckElectionFailed);
  // The replica must not win later, when this node has taken new writes.
  s.leases.end = kLongAgo;
  BeginResumption(t, s.peers.facts(s.myself).config_epoch, /*paused=*/false);
  if (!newest) return ChooseAgain(t);
  const auto chosen = std::ranges::find(check.replicas, check.chosen, &CheckedReplica::node);
  chosen != check.replicas.end() && chosen->sends_status ? BeginCopy(t) : SkipChosen(t);
}

void AwaitCopy(Turn& t) {
  State& s = t.s;
  if (!IsChosenNewest(s)) return ChooseAgain(t);
  if (s.data.copying) EnterStage(t, CheckStage::kCopying);
  if (t.ms >= s.data_check->deadline) SkipChosen(t);
}

}  // namespace

void PrepareDataCheck(Turn& t) {
  State& s = t.s;
  if (!ChecksData(s) || !s.i_am_voting()) return;
  DataCheck check;
  AddReplicas(s, &check);
  check.deadline = t.ms + s.options.data_check_patience().ms();
  if (!check.replicas.empty() || HasOtherPrimary(s)) s.data_check = std::move(check);
}

void DataCheckStep(Turn& t) {
  State& s = t.s;
  TrackAbsentReplicas(t);
  if (!s.data_check) return;
  DataCheck& check = *s.data_check;
  const bool latest = s.data.loaded == LoadedData::kLatest;
  if (latest && check.stage != CheckStage::kNotStarted) {
    t.Event({.type = EventType::kDataCheckPassed, .subject = check.chosen});
  }
  if (latest || !ChecksData(s) || !s.i_am_voting()) return EndDataCheck(t);
  if (check.stage == CheckStage::kNotStarted) {
    check.stage = CheckStage::kAsking;
    const auto replicas = static_cast<int64_t>(check.replicas.size());
    t.Event({.type = EventType::kDataCheckStarted, .value = replicas});
  }
  if (!check.skipped) AddReplicas(s, &check);
  if (check.stage == CheckStage::kAsking || !check.chosen.valid()) return AskReplicas(t);
  check.stage == CheckStage::kElecting ? AwaitElection(t) : AwaitCopy(t);
}

NodeKey AcceptLoss(Turn& t) {
  GOSSAMER_CHECK(t.s.data_check);
  if (const CheckedReplica* newest = NewestReplica(t.s)) return newest->node;
  t.Event({.type = EventType::kDataCheckFailed});
  EndDataCheck(t);
  return kNoKey;
}

NodeKey ChosenReplica(const State& s, DataCheck::Stage stage) {
  if (!s.data_check || s.data_check->stage != stage || !IsChosenNewest(s)) return kNoKey;
  const NodeKey node = s.data_check->chosen;
  const bool same_process =
      s.peers.HasOutLink(node) && s.peers.data_received_ms(node) > s.peers.out_link_ms(node);
  return same_process ? node : kNoKey;
}

bool AcceptsReplicas(const State& s) {
  return !s.data_check && (!ChecksData(s) || s.peers.size() > 1 || s.i_am_voting());
}

uint8_t ReplicaDataStatus(const DataFacts& data) {
  // Without a sync in this process, an offset without data may be that of another shard.
  const bool unsynced =
      !data.has_synced() && (data.repl_offset == 0 || IsEmpty(data) || data.from_old_sync);
  return (IsEmpty(data) ? status_bit::kEmpty : 0) | (unsynced ? status_bit::kUnsynced : 0);
}

void NoteReplicaStatus(State& s, NodeKey sender, const Header& header) {
  GOSSAMER_CHECK(s.data_check);
  std::vector<CheckedReplica>& replicas = s.data_check->replicas;
  const auto found = std::ranges::find(replicas, sender, &CheckedReplica::node);
  if (found == replicas.end()) return;
  if (!IsReplicaInMyShard(s, sender)) return DropFromDataCheck(s, sender);
  *found = {sender, true, header.lease_ms != 0, header.status};
}

void NoteSyncRequest(State& s, const SyncRequest& request) {
  if (!s.data_check) return;
  std::vector<SyncRequest>& requests = s.data_check->requests;
  std::erase(requests, request);
  if (requests.size() >= kMaxSyncRequests) requests.erase(requests.begin());
  requests.push_back(request);
}

void DropFromDataCheck(State& s, NodeKey node) {
  if (!s.data_check) return;
  DataCheck& check = *s.data_check;
  std::erase_if(check.replicas, [node](const CheckedReplica& one) { return one.node == node; });
  if (check.chosen != node) return;
  check.chosen = kNoKey;
  check.stage = CheckStage::kAsking;
}

}  // namespace gossamer
