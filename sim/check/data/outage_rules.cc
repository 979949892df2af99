#include "sim/check/data/outage_rules.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>
#include <vector>

namespace gossamer::sim::judge {

OutageRules::OutageRules(const RunLog& log, const Guarantees& guarantees,
                         const WriteHistory& history)
    : log_(log), guarantees_(guarantees) {
  using enum LogEntry::Kind;
  if (!guarantees.may_be_synchronous || log.status().empty()) return;
  const auto moves = [](const LogEntry& one) { return one.IsOneOf({kNewAddress, kReusedAddress}); };
  if (const LogEntry* second = FindOverlap(moves))
    of_cluster_ = {"nodes may have lost each other's addresses", second->AsCause(kNever)};
  if (const LogEntry* loss = FindLostMajority())
    of_cluster_ = {"a committee may have lost its majority", loss->AsCause(kNever)};
  FindShardsWithoutCopy(history);
}

Exemption OutageRules::WhyMayStayDown(uint32_t shard) const {
  if (!without_copy_.contains(shard)) return of_cluster_;
  return {kCopiesDestroyed, without_copy_.at(shard)->AsCause(kNever)};
}

const LogEntry* OutageRules::FindOverlap(absl::FunctionRef<bool(const LogEntry&)> counts) const {
  const LogEntry* last = nullptr;
  for (const LogEntry& entry : log_.changes()) {
    const bool has_no_seat =
        last != nullptr && last->status.removed && entry.kind == LogEntry::Kind::kSeatsMoved;
    if (has_no_seat) last = nullptr;
    if (!counts(entry)) continue;
    if (last != nullptr && last->node != entry.node && entry.at < copies_.RepairedAt(last->at))
      return &entry;
    last = &entry;
  }
  return nullptr;
}

// Any Gossamer node may have a seat, and a lost seat is replaced only if another node is free.
const LogEntry* OutageRules::FindLostMajority() const {
  int64_t nodes = std::ranges::count_if(log_.first_status(), &NodeStatus::is_gossamer);
  std::set<uint32_t> lost;
  const LogEntry* last = nullptr;
  for (const LogEntry& entry : log_.changes()) {
    if (entry.LosesSeats()) lost.insert((last = &entry)->node);
    if (entry.kind != LogEntry::Kind::kSeatsMoved) continue;
    nodes -= static_cast<int64_t>(
        std::erase_if(lost, [this](uint32_t node) { return log_.status()[node].removed; }));
  }
  if (lost.size() <= 1) return nullptr;
  return std::ssize(lost) * 2 >= nodes ? last : FindOverlap(&LogEntry::LosesSeats);
}

bool OutageRules::HasInSyncSurvivor(uint32_t primary, Instant at) const {
  const Instant from = at - guarantees_.RepairTime();
  const auto& first = log_.first_status();
  // A fault of any node may have kept the committee from getting its seats.
  if (!guarantees_.synchronous || copies_.FindUnrest(from, at) ||
      !log_.settings().Always(primary, {}, at, &NodeSettings::has_default_witnesses) ||
      std::ranges::count_if(first, &NodeStatus::is_gossamer) < 3)
    return false;
  for (uint32_t node = 0; node < first.size(); ++node) {
    const auto loses_copy = [&](const LogEntry& entry) {
      return entry.node == node &&
             (entry.at >= from || entry.kind == LogEntry::Kind::kStateDeleted) &&
             copies_.DestroysCopy(entry);
    };
    if (node != primary && log_.status()[node].is_gossamer &&
        log_.ShardAt(node, at) == log_.ShardAt(primary, at) && copies_.IsInSet(node, at) &&
        std::ranges::none_of(log_.changes(), loses_copy))
      return true;
  }
  return false;
}

bool OutageRules::MayBeAwaited(const LogEntry& loss, uint32_t shard) const {
  const Instant stopped_at = copies_.StopBefore(loss);
  return std::ranges::any_of(log_.changes(), [&](const LogEntry& entry) {
    return entry.kind == LogEntry::Kind::kStart && entry.node != loss.node &&
           entry.status.shard == shard && copies_.RepairedAt(entry.at) > stopped_at;
  });
}

// The node that acknowledged a shard's last write had a complete copy. Only that node, or a later
// primary, can have been alone in the in-sync set.
void OutageRules::FindShardsWithoutCopy(const WriteHistory& history) {
  using enum LogEntry::Kind;
  std::map<uint32_t, Instant> last_write;  // by shard
  for (uint32_t version = 1; version < history.size(); ++version) {
    const WriteHistory::Write& write = history.at(version);
    if (write.acknowledged_at == kNever) continue;
    Instant& last = last_write[log_.ShardAt(write.node, write.run_at)];
    last = std::max(last, write.run_at);
  }
  const bool needs_replicas =
      log_.settings().Ever([](const NodeSettings& s) { return s.min_sync_replicas > 0; });
  const bool waits_endlessly =
      log_.settings().Ever([](const NodeSettings& s) { return s.restart_wait == kEndless; });
  std::vector<NodeStatus> nodes = log_.first_status();
  std::vector<const LogEntry*> last_as_primary(nodes.size());
  for (const LogEntry& entry : log_.changes()) {
    const NodeStatus before = std::exchange(nodes[entry.node], entry.status);
    const LogEntry*& last = last_as_primary[entry.node];
    if (before.running && before.is_primary) last = &entry;
    if (entry.kind == kReplicateCommand && needs_replicas)
      without_copy_.try_emplace(entry.other, &entry);
    if (!copies_.DestroysCopy(entry)) continue;
    const bool had_last_write = last != nullptr && last->at >= last_write[before.shard];
    const bool is_missed =
        entry.kind == kStateDeleted &&
        (needs_replicas || (waits_endlessly && MayBeAwaited(entry, before.shard)));
    if (is_missed || (had_last_write && !HasInSyncSurvivor(entry.node, copies_.StopBefore(*last))))
      without_copy_.try_emplace(before.shard, &entry);
  }
}

}  // namespace gossamer::sim::judge
