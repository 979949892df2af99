#include "sim/judge/outage_rules.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

namespace gossamer::sim::judge {

OutageRules::OutageRules(const RunLog& log, const Guarantees& guarantees,
                         const WriteHistory& history)
    : log_(log), guarantees_(guarantees) {
  using enum LogEntry::Kind;
  if (!guarantees.may_be_synchronous || log.status().empty()) return;
  if (Overlap({kNewAddress, kReusedAddress}))
    cluster_reason_ = "nodes may have lost each other's addresses";
  if (MayLackMajority()) cluster_reason_ = "a committee may have lost its majority";
  FindShardsWithoutCopy(history);
}

const char* OutageRules::WhyMayStayDown(uint32_t shard) const {
  return without_copy_.contains(shard) ? kCopiesDestroyed : cluster_reason_;
}

Duration OutageRules::RepairTime() const {
  return guarantees_.node_timeout * 4 + guarantees_.step * 20 + Seconds(10);
}

// SOURCE: tools/manual/server/sync_replication.md, "Restarts".
bool OutageRules::DestroysCopy(const LogEntry& entry) const {
  using enum LogEntry::Kind;
  using Aof = Persistence::Aof;
  if (!entry.IsOneOf({kKill, kShutdown, kPowerLoss}))
    return entry.IsOneOf({kDataDeleted, kStateDeleted, kDataRestored});
  const auto damages_files = [&](const Fault& fault) {
    return fault.damages_files && fault.Affects(entry.node, entry.node) && fault.from <= entry.at &&
           entry.at - RepairTime() <= fault.until;
  };
  if (std::ranges::any_of(log_.faults(), damages_files)) return true;
  const Persistence persistence = guarantees_.PersistenceOf(log_, entry.node, entry.at);
  if (entry.kind == kPowerLoss) return persistence.aof != Aof::kAlways;
  if (persistence.aof != Aof::kOff) return false;
  return entry.kind == kKill || !persistence.saves_at_shutdown ||
         log_.Disturbed(entry.node, entry.node, entry.at, entry.at, {Fault::Kind::kDisk});
}

bool OutageRules::IsCalm(Instant from, Instant to) const {
  return guarantees_.reliable && std::ranges::all_of(log_.faults(), [&](const Fault& fault) {
           if (fault.from >= to || fault.EffectEnd() < from) return true;
           return fault.kind == Fault::Kind::kStopped &&
                  std::ranges::any_of(log_.changes(), [&](const LogEntry& entry) {
                    return entry.kind == LogEntry::Kind::kStateDeleted && entry.at <= from &&
                           fault.Affects(entry.node, entry.node);
                  });
         });
}

bool OutageRules::Overlap(LogEntry::Kinds kinds) const {
  const LogEntry* last = nullptr;
  for (const LogEntry& entry : log_.changes()) {
    const bool has_no_seat =
        last != nullptr && last->status.removed && entry.kind == LogEntry::Kind::kSeatsMoved;
    if (has_no_seat) last = nullptr;
    if (!entry.IsOneOf(kinds)) continue;
    if (last != nullptr && last->node != entry.node) {
      const Instant repaired = last->at + RepairTime();
      if (entry.at < repaired || !IsCalm(last->at + Seconds(1), repaired)) return true;
    }
    last = &entry;
  }
  return false;
}

// Any Gossamer node may have a seat, and a lost seat is replaced only if another node is free.
bool OutageRules::MayLackMajority() const {
  int64_t nodes = std::ranges::count_if(log_.first_status(), &NodeStatus::is_gossamer);
  std::set<uint32_t> lost;
  for (const LogEntry& entry : log_.changes()) {
    if (entry.kind == LogEntry::Kind::kStateDeleted) lost.insert(entry.node);
    if (entry.kind != LogEntry::Kind::kSeatsMoved) continue;
    nodes -= static_cast<int64_t>(
        std::erase_if(lost, [this](uint32_t node) { return log_.status()[node].removed; }));
  }
  return lost.size() > 1 &&
         (std::ssize(lost) * 2 >= nodes || Overlap({LogEntry::Kind::kStateDeleted}));
}

bool OutageRules::HasInSyncSurvivor(uint32_t primary, Instant at) const {
  using enum LogEntry::Kind;
  const Instant from = at - RepairTime();
  const auto& first = log_.first_status();
  if (!guarantees_.synchronous || !guarantees_.has_witnesses || !IsCalm(from, at) ||
      at < Instant{} + Seconds(2) + guarantees_.step * 20 ||
      std::ranges::count_if(first, &NodeStatus::is_gossamer) < 3 ||
      log_.Count({kFollow, kPromotion, kPromotionAfterFail}, primary, from, at) > 0)
    return false;
  for (uint32_t node = 0; node < first.size(); ++node) {
    const auto loses_copy = [&](const LogEntry& entry) {
      return entry.node == node && (entry.at >= from || entry.kind == kStateDeleted) &&
             DestroysCopy(entry);
    };
    if (node != primary && log_.status()[node].is_gossamer &&
        log_.ShardAt(node, at) == log_.ShardAt(primary, at) &&
        std::ranges::none_of(log_.changes(), loses_copy))
      return true;
  }
  return false;
}

// The node that acknowledged a shard's last write had a complete copy. Only that node, or a later
// primary, can have been alone in the in-sync set.
void OutageRules::FindShardsWithoutCopy(const WriteHistory& history) {
  std::map<uint32_t, Instant> last_write;  // by shard
  for (uint32_t version = 1; version < history.size(); ++version) {
    const WriteHistory::Write& write = history.at(version);
    if (write.acknowledged_at == kNever) continue;
    Instant& last = last_write[log_.ShardAt(write.node, write.run_at)];
    last = std::max(last, write.run_at);
  }
  std::vector<NodeStatus> nodes = log_.first_status();
  std::vector<Instant> primary_until(nodes.size(), Instant{} - Seconds(1));
  for (const LogEntry& entry : log_.changes()) {
    const NodeStatus before = std::exchange(nodes[entry.node], entry.status);
    Instant& until = primary_until[entry.node];
    if (before.running && before.is_primary) until = entry.at;
    if (entry.kind == LogEntry::Kind::kReplicateCommand && guarantees_.needs_replicas)
      without_copy_.insert(entry.other);
    if (!DestroysCopy(entry)) continue;
    const bool was_required =
        entry.kind == LogEntry::Kind::kStateDeleted && guarantees_.needs_replicas;
    if (was_required ||
        (until >= last_write[before.shard] && !HasInSyncSurvivor(entry.node, until)))
      without_copy_.insert(before.shard);
  }
}

}  // namespace gossamer::sim::judge
