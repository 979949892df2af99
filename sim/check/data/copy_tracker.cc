#include "sim/check/data/copy_tracker.h"

#include <algorithm>

#include "core/base/check.h"

namespace gossamer::sim::judge {
namespace {

constexpr char kTimeToSync[] = "the time that the replica had to sync";

constexpr char kUnreplicated[] = "failover before replication";
constexpr char kTwoPrimaries[] = "acknowledged while the shard had two primaries";
constexpr char kUnsaved[] = "restart without the write on disk";
constexpr char kFilesDeleted[] = "data files deleted";
constexpr char kWrongPrimary[] = "address reused by another node";

// With appendfsync everysec, a write can wait two seconds for the fsync before it.
constexpr Duration kEverySecondDelay = Seconds(3);
// A replica notices a dead connection after repl-timeout, and then needs a full sync.
constexpr Duration kResyncTime = Seconds(90);

bool Deletes(const LogEntry& entry, uint32_t key) {
  return entry.kind == LogEntry::Kind::kKeysDeleted &&
         (entry.other == kAllKeys || entry.other == key);
}

}  // namespace

CopyTracker::CopyTracker(const RunLog& log, const Guarantees& guarantees,
                         const WriteHistory& history, const WriteHistory::Write& write)
    : log_(log),
      guarantees_(guarantees),
      history_(history),
      write_(write),
      nodes_(log.first_status()),
      copies_(nodes_.size()) {
  for (; next_ < log.entries().size() && log.entries()[next_].at < write.run_at; ++next_) {
    nodes_[log.entries()[next_].node] = log.entries()[next_].status;
  }
  BeginShard(write.node, {Duty::kMustHave, "its acknowledgement", write.acknowledged_at,
                          nodes_[write.node].files_current ? write.run_at : kNever});
  ApplyWait();
}

void CopyTracker::BeginShard(uint32_t node, const Copy& copy) {
  offsets_.clear();
  for (uint32_t other = 0; other < nodes_.size(); ++other) {
    if (nodes_[other].shard != nodes_[node].shard) continue;
    copies_[other] = nodes_[other].is_primary
                         ? Copy{.duty = Duty::kMayLack, .event = kTwoPrimaries, .rival = other}
                         : Copy{Duty::kCatchingUp, "a failover without a fault"};
  }
  // A primary that has handed over must not acknowledge anything that its successor lacks.
  for (const LogEntry& entry : log_.changes()) {
    const bool is_latest = entry.at == nodes_[entry.node].changed_at;
    if (!is_latest || entry.status.primary != node || !IsPlanned(entry, copy.since)) continue;
    Require(entry.node, copy.since, "a planned failover");
    RecognizeEndedPause(entry);
  }
  copies_[node] = copy;
  for (uint32_t other = 0; other < nodes_.size(); ++other) InheritFromPrimary(other);
}

bool CopyTracker::FlushesBeforeLoad(uint32_t node) const {
  return !log_.settings().Always(node, write_.run_at, kNever,
                                 [](const NodeSettings& s) { return !s.flushes_before_load; });
}

void CopyTracker::Require(uint32_t node, Instant since, const char* event) {
  // Such a replica can be empty at any time.
  if (!nodes_[node].is_primary && FlushesBeforeLoad(node)) return;
  if (copies_[node].duty != Duty::kMustHave) copies_[node] = {Duty::kMustHave, event, since};
  copies_[node].event = event;
}

// WAIT does not say which replicas have the write, unless it has counted all of them.
void CopyTracker::ApplyWait() {
  using enum LogEntry::Kind;
  if (log_.Count({kStart, kFollow}, write_.node, write_.run_at, write_.acknowledged_at) > 0) return;
  const auto members = std::ranges::count(nodes_, nodes_[write_.node].shard, &NodeStatus::shard);
  if (guarantees_.wait_replicas + 1 < members) return;
  for (uint32_t node = 0; node < nodes_.size(); ++node) {
    if (copies_[node].duty == Duty::kCatchingUp) Require(node, write_.acknowledged_at, "WAIT");
  }
}

Exemption CopyTracker::WhyMayLack(uint32_t node, Instant at) {
  for (; next_ < log_.entries().size() && log_.entries()[next_].at <= at; ++next_) {
    const LogEntry& entry = log_.entries()[next_];
    nodes_[entry.node] = entry.status;
    Apply(entry);
  }
  if (const Copy& copy = copies_[node]; copy.duty == Duty::kMayLack) {
    GOSSAMER_CHECK((copy.cause == nullptr) == (copy.rival != kNoNode));
    return {copy.event, copy.cause != nullptr ? copy.cause->AsCause(copy.cause->at)
                                              : ExemptionCause{copy.rival, write_.run_at,
                                                               write_.run_at, "was a primary too"}};
  }
  // A client can see the effect of a command before the operator has its reply.
  const auto deletion = std::ranges::find_if(log_.changes(), [&](const LogEntry& entry) {
    return entry.node == node && Deletes(entry, write_.key) && at < entry.at &&
           entry.at <= at + guarantees_.step;
  });
  if (deletion == log_.changes().end()) return {};
  return {WriteHistory::kDeleted, deletion->AsCause(deletion->at)};
}

void CopyTracker::Apply(const LogEntry& entry) {
  using enum LogEntry::Kind;
  if (entry.kind == kTransfer) return OnTransfer(entry);
  if (Deletes(entry, write_.key)) DeleteInTransit(entry);
  for (uint32_t node = 0; entry.kind == kReusedAddress && node < nodes_.size(); ++node) {
    if (!nodes_[node].is_primary && copies_[node].duty != Duty::kOtherShard)
      copies_[node] = MayLack(kWrongPrimary, entry);
  }
  Copy& copy = copies_[entry.node];
  if (entry.kind == kFollow && entry.at == copy.checks_until) copy = MayLack(kUnsaved, entry);
  if (entry.kind == kFollow && FlushesBeforeLoad(entry.node)) copy = {Duty::kCatchingUp};
  InheritFromPrimary(entry.node);
  if (copy.duty == Duty::kOtherShard) return;
  if (entry.kind == kSample) return OnSample(entry);
  if (entry.IsOneOf({kKill, kShutdown, kExit})) OnStop(entry);
  if (entry.IsOneOf({kPromotion, kPromotionAfterFail})) OnPromotion(entry);
  if (entry.kind == kStart) OnStart(entry);
  if (entry.kind == kPowerLoss && copy.stored == Stored::kWritten) copy.stored = Stored::kNo;
  if (entry.kind == kFilesDamaged && entry.damage->data) copy.stored = Stored::kNo;
  if (entry.kind == kDataDeleted) copy = MayLack(kFilesDeleted, entry);
  if (Deletes(entry, write_.key)) {
    copy = MayLack(WriteHistory::kDeleted, entry);
    offsets_.clear();
  }
  if (entry.kind == kSave && copy.since + guarantees_.step < entry.at &&
      guarantees_.PersistenceOf(log_, entry.node, kNever - guarantees_.step).loads_snapshot) {
    copy.stored = Stored::kSynced;
  }
  for (uint32_t node = 0; node < nodes_.size(); ++node) InheritFromPrimary(node);
}

// A replica may replace its data with that of its primary at any time.
void CopyTracker::InheritFromPrimary(uint32_t node) {
  const NodeStatus& status = nodes_[node];
  if (!status.running || status.is_primary || status.primary == kNoNode) return;
  const Copy& primary = copies_[status.primary];
  Copy& copy = copies_[node];
  if (primary.duty == Duty::kOtherShard) {
    copy = {};
    return;
  }
  if (copy.duty == Duty::kOtherShard) copy.duty = Duty::kCatchingUp;
  if (nodes_[status.primary].running && primary.duty > copy.duty) copy = Like(primary);
}

// ---- Replication ----

bool CopyTracker::FollowsCalmly(uint32_t replica, Instant at) const {
  const NodeStatus& status = nodes_[replica];
  if (!status.running || status.is_primary || status.primary == kNoNode) return false;
  const Instant from = at - kResyncTime;
  return copies_[status.primary].duty == Duty::kMustHave && status.changed_at < from &&
         !log_.Disturbed(replica, status.primary, from, at - Micros(1)) &&
         !guarantees_.WhyMayStarve(log_, replica, status.primary, from, at);
}

void CopyTracker::OnSample(const LogEntry& entry) {
  Copy& copy = copies_[entry.node];
  if (copy.duty != Duty::kMustHave && !entry.status.is_primary) {
    const auto offset = offsets_.find(entry.stream);
    const bool reports_it =
        entry.status.link_up && offset != offsets_.end() && entry.offset >= offset->second;
    if (reports_it ||
        (FollowsCalmly(entry.node, entry.at) &&
         copies_[entry.status.primary].since + Seconds(1) + guarantees_.step * 2 < entry.at)) {
      Require(entry.node, entry.at, entry.status.link_up ? "its replication" : kTimeToSync);
      InheritFromPrimary(entry.node);
    }
    return;
  }
  if (copy.duty != Duty::kMustHave || entry.at < copy.since) return;
  if (entry.status.is_primary) offsets_.try_emplace(entry.stream, entry.offset);
  if (entry.status.files_current) copy.in_aof_since = std::min(copy.in_aof_since, entry.at);
}

void CopyTracker::OnTransfer(const LogEntry& entry) {
  if (write_.slot < entry.slots.first || write_.slot > entry.slots.last) return;
  const Copy source = copies_[entry.other];
  if (source.duty == Duty::kOtherShard && copies_[entry.node].duty != Duty::kOtherShard) return;
  Copy target =
      source.duty == Duty::kMayLack ? Like(source) : Copy{Duty::kMustHave, "a slot migration"};
  target.since = entry.at;
  BeginShard(entry.node, target);
}

// The key can be at either end of a migration, and the log can learn of the claim a little later.
void CopyTracker::DeleteInTransit(const LogEntry& deletion) {
  for (const Migration& one : log_.migrations()) {
    const bool pending = one.pending.test(write_.slot);
    const bool is_claiming = !pending && deletion.at <= one.claimed_at &&
                             one.claimed_at <= deletion.at + guarantees_.step;
    const bool is_open = !one.atomic && (pending || deletion.at <= one.claimed_at);
    const auto is_end = [&](uint32_t node) {
      return nodes_[node].shard == nodes_[one.from].shard ||
             nodes_[node].shard == nodes_[one.to].shard;
    };
    if (!one.slots.test(write_.slot) || deletion.at < one.began || !(is_open || is_claiming) ||
        !is_end(deletion.node))
      continue;
    for (uint32_t node = 0; node < nodes_.size(); ++node) {
      if (is_end(node) && copies_[node].duty != Duty::kOtherShard)
        copies_[node] = MayLack(WriteHistory::kDeleted, deletion);
    }
  }
}

// ---- Restarts ----

CopyTracker::Stored CopyTracker::StoredAtStop(const LogEntry& stop) const {
  using Aof = AofMode;
  if (stop.kind == LogEntry::Kind::kExit) return Stored::kSynced;
  const auto disk_works = [&](Instant from, Instant to) {
    return !log_.Disturbed(stop.node, stop.node, from - kEverySecondDelay, to,
                           {Fault::Kind::kDisk});
  };
  const Persistence persistence =
      guarantees_.PersistenceOf(log_, stop.node, stop.at, write_.run_at);
  const Instant appended = copies_[stop.node].in_aof_since;
  const bool in_aof = persistence.aof != Aof::kOff && appended != kNever;
  if (stop.kind == LogEntry::Kind::kShutdown && disk_works(stop.at, stop.at) &&
      (in_aof || (persistence.saves_at_shutdown && stop.status.files_current))) {
    return Stored::kSynced;
  }
  if (!in_aof) return Stored::kNo;
  const bool acknowledged = appended == write_.run_at;
  if (acknowledged && persistence.aof == Aof::kAlways) return Stored::kSynced;
  const Instant synced =
      std::max(appended, write_.acknowledged_at) + kEverySecondDelay + guarantees_.step * 2;
  if (!disk_works(appended, std::min(synced, stop.at))) return Stored::kNo;
  using enum Fault::Kind;
  if (synced < stop.at && !log_.MayBlockInMigrate(stop.node, appended, synced) &&
      !log_.Disturbed(stop.node, stop.node, appended, synced, {kStopped, kSlowed}))
    return persistence.aof == Aof::kNoFsync ? Stored::kWritten : Stored::kSynced;
  // Valkey postpones the write to the file while an fsync is running.
  const bool postpones = !stop.status.is_gossamer && persistence.may_fsync;
  return acknowledged && !postpones ? Stored::kWritten : Stored::kNo;
}

void CopyTracker::OnStop(const LogEntry& entry) {
  Copy& copy = copies_[entry.node];
  if (copy.duty != Duty::kMustHave) return;
  copy.stored = std::max(copy.stored, StoredAtStop(entry));
  copy.in_aof_since = kNever;
  if (entry.kind != LogEntry::Kind::kShutdown) return;
  const LogEntry* const command =
      log_.FindChange({LogEntry::Kind::kShutdownCommand}, entry.node, {}, entry.at);
  if (command == nullptr || command->other != 0 ||
      !log_.settings().Always(entry.node, command->at, entry.at, &NodeSettings::shutdown_waits))
    return;
  for (uint32_t node = 0; node < nodes_.size(); ++node) {
    if (nodes_[node].primary == entry.node && FollowsCalmly(node, entry.at))
      Require(node, entry.at, "a shutdown");
  }
}

bool CopyTracker::HasLoaded(size_t entry) const {
  uint32_t version = log_.LoadedVersion(entry, write_.key);
  while (history_.at(version).depth > write_.depth) version = history_.at(version).before;
  return &history_.at(version) == &write_;
}

bool CopyTracker::CanRecoverFrom(uint32_t replica, size_t end) const {
  const LogEntry& start = log_.entries()[next_];
  NodeStatus status = nodes_[replica];
  if (status.is_primary || status.primary != start.node) return false;
  bool has_it = copies_[replica].duty == Duty::kMustHave;
  Instant both_run = start.at;
  // A primary waits at least two seconds for a replica that restarts too.
  for (size_t i = next_; i < end && log_.entries()[i].at <= start.at + Seconds(1); ++i) {
    const LogEntry& entry = log_.entries()[i];
    if (entry.node != replica || entry.kind != LogEntry::Kind::kStart) continue;
    status = entry.status;
    has_it = HasLoaded(i) && !log_.settings().At(replica, entry.at).is_cache;
    both_run = entry.at;
  }
  return has_it && status.running && (status.is_gossamer || start.status.has_agent) &&
         log_.Count({LogEntry::Kind::kNewAddress}, start.node, start.at, both_run) < 2 &&
         !log_.Disturbed(start.node, replica, both_run + Micros(1), log_.entries()[end].at);
}

Instant CopyTracker::DataCheckEnd(const LogEntry& start) const {
  const bool checks =
      start.status.is_gossamer &&
      log_.settings().Always(start.node, start.at, start.at + guarantees_.RepairTime(),
                             &NodeSettings::checks_data);
  // An agent does the same for Valkey, but trusts an append-only file.
  const bool agent_checks = start.status.has_agent && !start.status.is_gossamer &&
                            log_.settings().At(start.node, start.at).aof == AofMode::kOff;
  if (!start.status.is_primary || !(checks || agent_checks)) return kNever;
  for (size_t i = next_; i < log_.entries().size(); ++i) {
    const LogEntry& later = log_.entries()[i];
    const bool steps_down = later.kind == LogEntry::Kind::kFollow && later.node == start.node;
    // After a power loss, a replica takes the dead connection for a link that is up.
    const bool synced = later.kind == LogEntry::Kind::kSample && later.status.link_up &&
                        !offsets_.contains(later.stream);
    const uint32_t node = steps_down ? later.other : later.node;
    if (!(steps_down || synced) || node == kNoNode) continue;
    if (CanRecoverFrom(node, i)) return later.at;
    if (steps_down || later.status.primary == start.node) break;
  }
  return kNever;
}

void CopyTracker::OnStart(const LogEntry& entry) {
  Copy& copy = copies_[entry.node];
  if (HasLoaded(next_)) return Require(entry.node, entry.at, "a restart");
  if (copy.duty != Duty::kMustHave) return;
  copy.event = "a restart";
  if (copy.stored != Stored::kNo) return;
  copy.since = copy.checks_until = DataCheckEnd(entry);
  if (copy.since != kNever) return;
  const auto damage = std::ranges::find_if(log_.changes(), [&entry](const LogEntry& one) {
    return one.node == entry.node && one.at == entry.at && one.damage && one.damage->data;
  });
  copy = MayLack(kUnsaved, damage == log_.changes().end() ? entry : *damage);
}

// ---- Failovers ----

bool CopyTracker::IsPlanned(const LogEntry& promotion, Instant until) const {
  using enum LogEntry::Kind;
  using enum Fault::Kind;
  const uint32_t node = promotion.node;
  if (promotion.kind != kPromotion || promotion.status.primary == kNoNode) return false;
  const Instant from = until - guarantees_.failover_timeout;
  Instant asked_at = kNever;
  for (const LogEntry& entry : log_.changes()) {
    const bool in_time = from <= entry.at && entry.at <= promotion.at;
    if (in_time && entry.kind == kFailoverCommand && entry.node == node)
      asked_at = std::min(asked_at, entry.at);
  }
  // The reply to TAKEOVER follows the promotion.
  const Instant replied = until + guarantees_.step * 2;
  return asked_at != kNever && log_.Count({kForcedFailoverCommand}, node, from, replied) == 0 &&
         log_.Count({kShutdownCommand}, node, asked_at - guarantees_.step, promotion.at) == 0 &&
         log_.Count({kPromotion, kPromotionAfterFail}, node, asked_at, until) == 1 &&
         !log_.Disturbed(node, promotion.status.primary, asked_at, until,
                         {kStopped, kSlowed, kDisk, kLocked, kLossy, kPartition, kBlackhole});
}

bool CopyTracker::HasCause(const LogEntry& promotion) const {
  using enum LogEntry::Kind;
  const uint32_t primary = promotion.status.primary;
  const Instant until = promotion.at + guarantees_.step * 2;
  const Instant from = promotion.at - guarantees_.RepairTime() - guarantees_.failover_timeout;
  // Faults of the voters can also make them suspect a primary.
  const bool after_fault = std::ranges::any_of(log_.faults(), [&](const Fault& fault) {
    return fault.from <= until && from <= fault.EffectEnd();
  });
  // A primary that still loads its files gives no sample, and its peers may hear nothing either.
  bool was_loading = false;
  for (const LogEntry& entry : log_.entries()) {
    if (entry.node != primary || entry.at > until) continue;
    if (entry.kind == kStart) was_loading = true;
    if (entry.kind == kSample && entry.at < from) was_loading = false;
  }
  return after_fault || was_loading || primary == kNoNode ||
         guarantees_.WhyMayStarve(log_, kNoNode, kNoNode, from, until) ||
         log_.Count({kFailoverCommand, kForcedFailoverCommand, kShutdownCommand, kStateDeleted},
                    primary, from, until) > 0;
}

int64_t CopyTracker::LastOffsetOf(uint32_t node) const {
  for (size_t i = next_; i-- > 0;) {
    const LogEntry& entry = log_.entries()[i];
    if (entry.node == node && entry.IsOneOf({LogEntry::Kind::kSample, LogEntry::Kind::kStart}))
      return entry.offset;
  }
  return -1;
}

void CopyTracker::RecognizeEndedPause(const LogEntry& promotion) {
  // The primary's timeout has begun before the reply to the command, which is what the log has.
  const Instant in_time =
      write_.acknowledged_at + guarantees_.step * 2 - guarantees_.failover_timeout;
  if (promotion.status.primary == write_.node && !nodes_[write_.node].is_gossamer &&
      log_.Count({LogEntry::Kind::kFailoverCommand}, promotion.node, in_time, promotion.at) == 0)
    known_bug_ = "pause_ends_before_handover";
}

void CopyTracker::OnPromotion(const LogEntry& entry) {
  Copy& copy = copies_[entry.node];
  if (IsPlanned(entry, entry.at)) {
    const Copy& predecessor = copies_[entry.status.primary];
    RecognizeEndedPause(entry);
    if (copy.duty != Duty::kMustHave && !entry.status.is_gossamer &&
        LastOffsetOf(entry.status.primary) == 0)
      known_bug_ = "failover_at_offset_zero";
    if (predecessor.duty != Duty::kMayLack)
      return Require(entry.node, entry.at, "a planned failover");
    copy = predecessor;
  } else if (copy.duty == Duty::kMustHave) {
    copy.event = copy.event == kTimeToSync ? "a failover to a replica that had failed to sync"
                                           : "a failover to a replica that had caught up";
  } else if (copy.duty == Duty::kCatchingUp && HasCause(entry)) {
    copy = MayLack(kUnreplicated, entry);
  }
}

}  // namespace gossamer::sim::judge
