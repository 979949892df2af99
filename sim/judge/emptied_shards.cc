#include "sim/judge/emptied_shards.h"

#include <algorithm>

namespace gossamer::sim::judge {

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
  using enum LogEntry::Kind;
  std::vector<uint32_t> nodes;
  for (const LogEntry& entry : log_.changes()) {
    const bool takes_over =
        entry.status.is_primary && entry.IsOneOf({kStart, kPromotion, kPromotionAfterFail});
    if (!takes_over || entry.at > end || !writes_.contains(entry.status.shard)) continue;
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

}  // namespace gossamer::sim::judge
