#include "sim/check/data/in_sync_copies.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/check.h"

namespace gossamer::sim::judge {
namespace {

using enum LogEntry::Kind;

uint32_t FirstNodeOf(const Fault& fault) {
  const auto hit = std::ranges::find_if(fault.sides, [](uint16_t side) { return side == 1; });
  return hit == fault.sides.end() ? ExemptionCause::kAllNodes
                                  : static_cast<uint32_t>(hit - fault.sides.begin());
}

}  // namespace

// SOURCE: tools/manual/server/sync_replication.md, "Restarts".
bool InSyncCopies::DestroysCopy(const LogEntry& entry) const {
  if (const DamagedFiles* const files = entry.damage.get())
    return files->data || files->sync_conf || files->may_mislead();
  if (!entry.IsOneOf({kKill, kShutdown, kPowerLoss}))
    return entry.IsOneOf({kDataDeleted, kStateDeleted});
  const auto damages_files = [&](const Fault& fault) {
    return fault.damages_files && fault.Affects(entry.node, entry.node) && fault.from <= entry.at &&
           entry.at - guarantees_.RepairTime() <= fault.until;
  };
  if (std::ranges::any_of(log_.faults(), damages_files)) return true;
  const Persistence persistence = guarantees_.PersistenceOf(log_, entry.node, entry.at);
  if (entry.kind == kPowerLoss) return persistence.aof != AofMode::kAlways;
  if (persistence.aof != AofMode::kOff) return false;
  return entry.kind == kKill || !persistence.saves_at_shutdown ||
         log_.Disturbed(entry.node, entry.node, entry.at, entry.at, {Fault::Kind::kDisk});
}

Instant InSyncCopies::StopBefore(const LogEntry& entry) const {
  Instant stop = kNever;
  for (const LogEntry& one : log_.changes()) {
    if (one.node == entry.node && one.kind == kStart && &one != &entry) stop = kNever;
    if (one.node == entry.node && one.IsOneOf({kShutdownCommand, kKill, kShutdown, kExit}))
      stop = std::min(stop, one.at);
    if (&one == &entry) return std::min(stop, entry.at);
  }
  GOSSAMER_CHECK(false);
  return stop;
}

std::optional<ExemptionCause> InSyncCopies::FindUnrest(Instant from, Instant to) const {
  if (const Exemption starved = guarantees_.WhyMayStarve(log_, kNoNode, kNoNode, from, to))
    return starved.cause;
  for (const Fault& fault : log_.faults()) {
    if (fault.from >= to || fault.EffectEnd() < from) continue;
    const auto is_lost = [&](const LogEntry& entry) {
      return entry.kind == kStateDeleted && entry.at <= from &&
             fault.Affects(entry.node, entry.node);
    };
    if (fault.kind != Fault::Kind::kStopped || std::ranges::none_of(log_.changes(), is_lost))
      return fault.CauseAt(FirstNodeOf(fault));
  }
  return std::nullopt;
}

Instant InSyncCopies::RepairedAt(Instant at) const {
  for (Instant from = at; from != kNever;) {
    const Instant to = from + Micros(1) + guarantees_.RepairTime();
    const std::optional<ExemptionCause> unrest = FindUnrest(from + Micros(1), to);
    if (!unrest) return to;
    GOSSAMER_CHECK(unrest->until > from);
    from = unrest->until;
  }
  return kNever;
}

NodeStatus InSyncCopies::StatusBefore(uint32_t node, Instant at) const {
  NodeStatus status = log_.first_status()[node];
  for (const LogEntry& entry : log_.changes()) {
    if (entry.node == node && entry.at < at) status = entry.status;
  }
  return status;
}

bool InSyncCopies::IsMember(uint32_t node, Instant at) const {
  bool belongs = log_.first_status()[node].running;
  for (const LogEntry& entry : log_.changes()) {
    if (entry.node == node && entry.at < at && entry.IsOneOf({kStateDeleted, kFollow}))
      belongs = entry.kind == kFollow;
  }
  return belongs && StatusBefore(node, at).is_gossamer;
}

// A planned failover leaves every copy in the set.
bool InSyncCopies::Joins(const LogEntry& entry) const {
  if (entry.kind != kFollow) return false;
  const Instant asked = entry.at - guarantees_.failover_timeout;
  return log_.ShardAt(entry.node, entry.at - Micros(1)) != entry.status.shard ||
         log_.Count({kFailoverCommand}, entry.node, asked, entry.at) == 0 ||
         log_.Count({kForcedFailoverCommand}, entry.node, asked, entry.at + guarantees_.step * 2) >
             0;
}

std::optional<ExemptionCause> InSyncCopies::LastDisturbance(uint32_t member, Instant at) const {
  std::optional<ExemptionCause> last;
  const auto add = [&last](ExemptionCause one) {
    if (!last || one.until > last->until) last = std::move(one);
  };
  const uint32_t shard = log_.ShardAt(member, at);
  for (uint32_t other = 0; other < log_.status().size(); ++other) {
    if (other == member || log_.ShardAt(other, at) != shard) continue;
    // A replica is dropped for its own faults, and for those of its primary or of their link.
    const bool leads = StatusBefore(other, at).is_primary;
    for (const Fault& fault : log_.faults()) {
      const bool hits =
          leads ? fault.Affects(member, other) : !fault.of_links() && fault.Affects(member, member);
      if (hits && fault.from < at)
        add(fault.CauseAt(fault.Affects(member, member) ? member : other));
    }
  }
  for (const LogEntry& entry : log_.changes()) {
    if (entry.node == member && entry.at < at && (Joins(entry) || entry.kind == kExit))
      add(entry.AsCause(entry.at));
  }
  return last;
}

std::optional<ExemptionCause> InSyncCopies::WhyMayBeOutOfSet(uint32_t member, Instant at) const {
  const Instant recently = at - guarantees_.RepairTime();
  const uint32_t primary = StatusBefore(member, at).primary;
  if (const Exemption starved = guarantees_.WhyMayStarve(log_, member, primary, recently, at))
    return starved.cause;
  // With appendfsync always, a commit can take five fsyncs.
  const auto is_patient = [this](const NodeSettings& s) {
    return s.sync_replica_timeout > guarantees_.step * 3;
  };
  if (primary != kNoNode && !log_.settings().Always(primary, recently, at, is_patient))
    return ExemptionCause{primary, recently, at,
                          "had a sync-replica-timeout that is short for a commit"};
  // A primary that reports the mode with nothing missing has confirmed its first record.
  const bool began_earlier = guarantees_.synchronous
                                 ? at >= Instant{} + Seconds(2) + guarantees_.step * 20
                                 : primary != kNoNode && log_.WasSynchronous(primary, recently);
  if (!began_earlier) return ExemptionCause{member, {}, at, "had had no time to join the set"};
  const std::optional<ExemptionCause> last = LastDisturbance(member, at);
  return last && RepairedAt(last->until) > at ? last : std::nullopt;
}

std::optional<ExemptionCause> InSyncCopies::WhyMayBeAlone(uint32_t node, Instant at) const {
  const auto needs_replica = [](const NodeSettings& s) { return s.min_sync_replicas > 0; };
  const bool may_drop_all =
      StatusBefore(node, at).is_primary &&
      !(guarantees_.synchronous && log_.settings().Always(node, {}, at, needs_replica));
  std::optional<ExemptionCause> why = ExemptionCause{node, {}, at, "had no replica"};
  for (uint32_t other = 0; why && other < log_.status().size(); ++other) {
    if (other == node || log_.ShardAt(other, at) != log_.ShardAt(node, at) || !IsMember(other, at))
      continue;
    why = may_drop_all ? WhyMayBeOutOfSet(other, at) : std::nullopt;
  }
  return why;
}

std::optional<ExemptionCause> InSyncCopies::FindSilence(uint32_t node, uint32_t other, Instant from,
                                                        Instant to, Duration length) const {
  // A node needs that long to start, connect and answer.
  const Duration reconnect = Seconds(2) + guarantees_.step * 4;
  std::optional<ExemptionCause> silence;
  for (const Fault& fault : log_.faults()) {
    const bool of_own_process = fault.kind == Fault::Kind::kStopped && !fault.Affects(other, other);
    if (!fault.Affects(node, other) || of_own_process || fault.EffectEnd() < from) continue;
    if (!silence || fault.from > silence->until + reconnect) {
      if (fault.from > to) break;
      silence = fault.CauseAt(other);
      silence->from = std::max(fault.from, from);
    }
    silence->until = std::max(silence->until, fault.EffectEnd());
    if (silence->until == kNever || silence->until + reconnect >= silence->from + length)
      return silence;
  }
  return std::nullopt;
}

std::optional<ExemptionCause> InSyncCopies::WhyMayServeAlone(uint32_t node, Instant at) const {
  const Instant repaired_at = RepairedAt(at);
  Duration wait = kEndless;
  for (const SettingsLog::Period& period : log_.settings().Between(node, at, repaired_at))
    wait = std::min(wait, period.values->restart_wait);
  if (wait == kEndless) return std::nullopt;
  std::optional<ExemptionCause> why;
  for (uint32_t other = 0; other < log_.status().size(); ++other) {
    if (other == node || log_.ShardAt(other, at) != log_.ShardAt(node, at) || !IsMember(other, at))
      continue;
    const Exemption starved = guarantees_.WhyMayStarve(log_, node, other, at, repaired_at);
    if (auto silence = starved ? starved.cause : FindSilence(node, other, at, repaired_at, wait)) {
      why = std::move(silence);
    } else if (IsInSet(other, at - guarantees_.RepairTime())) {
      return std::nullopt;
    }
  }
  return why;
}

}  // namespace gossamer::sim::judge
