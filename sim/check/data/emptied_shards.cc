#include "sim/check/data/emptied_shards.h"

#include <algorithm>

#include "sim/check/data/copy_tracker.h"

namespace gossamer::sim::judge {
namespace {

bool TakesOver(const LogEntry& entry) {
  using enum LogEntry::Kind;
  return entry.status.is_primary && entry.IsOneOf({kStart, kPromotion, kPromotionAfterFail});
}

}  // namespace

void EmptiedShards::Add(const WriteHistory::Write& write, Fate fate) {
  const uint32_t shard = log_.ShardAt(write.node, write.run_at);
  Instant left_at = kNever;
  for (const Migration& one : log_.migrations()) {
    if (one.slots.test(write.slot) && !one.pending.test(write.slot) &&
        write.run_at <= one.claimed_at && log_.ShardAt(one.from, one.began) == shard) {
      left_at = std::min(left_at, one.claimed_at);
    }
  }
  Oldest& oldest = writes_[shard][left_at];
  Instant& at = fate == Fate::kKept   ? oldest.kept
                : fate == Fate::kLost ? oldest.lost
                                      : oldest.deleted;
  at = std::min(at, write.acknowledged_at);
}

// A cache evicts all old keys sooner or later, so only their number shows that it was emptied.
bool EmptiedShards::KeyCountFellToZero(const LogEntry& takeover) const {
  using enum LogEntry::Kind;
  const LogEntry* before = nullptr;
  const LogEntry* after = nullptr;
  for (const LogEntry& entry : log_.entries()) {
    if (entry.kind != kSample || !entry.status.is_primary ||
        entry.status.shard != takeover.status.shard)
      continue;
    if (entry.node == takeover.node && entry.status.changed_at == takeover.at) {
      after = &entry;
      break;
    }
    if (entry.at <= takeover.at) before = &entry;
  }
  if (before == nullptr || after == nullptr || before->keys <= 0 || after->evicted_keys < 0 ||
      log_.Count({kKeysDeleted}, takeover.node, before->at, after->at) > 0)
    return false;
  int64_t created = 0;
  for (uint32_t version = 1; version < history_.size(); ++version) {
    const WriteHistory::Write& write = history_.at(version);
    if (write.node == takeover.node && write.depth == 1 && write.acknowledged_at != kNever &&
        write.acknowledged_at >= takeover.at && write.run_at <= after->at)
      ++created;
  }
  return after->keys + after->evicted_keys <= created;
}

std::vector<uint32_t> EmptiedShards::Find(Instant end) const {
  std::vector<uint32_t> nodes;
  for (const LogEntry& entry : log_.changes()) {
    if (!TakesOver(entry) || entry.at > end || !writes_.contains(entry.status.shard)) continue;
    Oldest all;
    for (const auto& [left_at, some] : writes_.at(entry.status.shard)) {
      if (left_at <= entry.at) continue;
      all = {std::min(all.lost, some.lost), std::min(all.kept, some.kept),
             std::min(all.deleted, some.deleted)};
    }
    if (all.kept <= entry.at) continue;
    if (all.lost <= entry.at || (all.deleted <= entry.at && KeyCountFellToZero(entry)))
      nodes.push_back(entry.node);
  }
  return nodes;
}

bool EmptiedShards::HasWriteBefore(uint32_t shard, Instant at) const {
  const auto writes = writes_.find(shard);
  return writes != writes_.end() && std::ranges::any_of(writes->second, [at](const auto& some) {
           return std::min({some.second.kept, some.second.lost, some.second.deleted}) <= at;
         });
}

std::vector<uint32_t> EmptiedShards::FindUnverified(const Guarantees& guarantees,
                                                    Instant end) const {
  // A synchronous shard stays down rather than go on without its data.
  if (guarantees.synchronous) return {};
  // A restarted primary that has since become a replica decides nothing.
  std::map<uint32_t, const LogEntry*> last_takeovers;  // by shard
  for (const LogEntry& entry : log_.changes()) {
    if (TakesOver(entry) && entry.at <= end && log_.status()[entry.node].is_primary)
      last_takeovers[entry.status.shard] = &entry;
  }
  std::vector<uint32_t> nodes;
  const std::vector<NodeStatus>& first = log_.first_status();
  for (uint32_t writer = 0; writer < first.size(); ++writer) {
    const auto takeover = last_takeovers.find(first[writer].shard);
    if (!first[writer].running || !first[writer].is_primary || takeover == last_takeovers.end() ||
        HasWriteBefore(first[writer].shard, takeover->second->at))
      continue;
    const Instant long_before = Instant{} - Seconds(600);
    const WriteHistory::Write older = {.key = kAllKeys,
                                       .depth = 1,
                                       .node = writer,
                                       .run_at = long_before,
                                       .acknowledged_at = long_before};
    const uint32_t primary = takeover->second->node;
    if (CopyTracker(log_, guarantees, history_, older).WhyMayLack(primary, end))
      nodes.push_back(primary);
  }
  return nodes;
}

}  // namespace gossamer::sim::judge
