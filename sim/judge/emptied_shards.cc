#include "sim/judge/emptied_shards.h"

#include <algorithm>

namespace gossamer::sim::judge {

void EmptiedShards::Add(const WriteHistory::Write& write, bool kept) {
  const uint32_t shard = log_.ShardAt(write.node, write.run_at);
  Instant left_at = kNever;
  for (const Migration& one : log_.migrations()) {
    if (one.slots.test(write.slot) && !one.pending.test(write.slot) &&
        write.run_at <= one.claimed_at && log_.ShardAt(one.from, one.began) == shard) {
      left_at = std::min(left_at, one.claimed_at);
    }
  }
  Oldest& oldest = writes_[shard][left_at];
  Instant& at = kept ? oldest.kept : oldest.lost;
  at = std::min(at, write.acknowledged_at);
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
      if (left_at > entry.at) all = {std::min(all.lost, some.lost), std::min(all.kept, some.kept)};
    }
    if (all.lost <= entry.at && entry.at < all.kept) nodes.push_back(entry.node);
  }
  return nodes;
}

}  // namespace gossamer::sim::judge
