#include "sim/check/data/loss_windows.h"

#include <algorithm>
#include <iterator>

#include "core/base/check.h"

namespace gossamer::sim::judge {

LossWindows::LossWindows(const RunLog& log) : log_(log) {
  using enum LogEntry::Kind;
  for (const LogEntry& entry : log.changes()) {
    if (entry.IsOneOf({kStart, kPromotion, kPromotionAfterFail}))
      tenure_starts_[entry.node].push_back(entry.at);
  }
}

void LossWindows::Add(const WriteHistory::Write& write, bool lost) {
  GOSSAMER_CHECK(write.acknowledged_at != kNever);
  const std::vector<Instant>& starts = tenure_starts_[write.node];
  const auto next = std::ranges::upper_bound(starts, write.run_at);
  Tenure& tenure = tenures_[{write.node, next == starts.begin() ? Instant{} : *std::prev(next)}];
  tenure.node = write.node;
  if (lost && write.acknowledged_at >= tenure.lost.last) tenure.deleted_at = write.deleted_at;
  Span& span = lost ? tenure.lost : tenure.kept;
  span = {std::min(span.first, write.acknowledged_at), std::max(span.last, write.acknowledged_at)};
}

Instant LossWindows::LostAt(const Tenure& tenure) const {
  using enum LogEntry::Kind;
  if (tenure.deleted_at != kNever) return tenure.deleted_at;
  const auto ends_them = [&](const LogEntry& entry) {
    return entry.node == tenure.node && entry.at >= tenure.lost.last - Seconds(1) &&
           entry.IsOneOf({kKill, kShutdown, kExit, kFollow, kKeysDeleted, kStateDeleted});
  };
  const auto found = std::ranges::find_if(log_.changes(), ends_them);
  return found == log_.changes().end() ? tenure.lost.last : found->at;
}

LossWindow LossWindows::Longest() const {
  std::map<uint32_t, std::multimap<Instant, const Tenure*>> shards;
  for (const auto& [key, tenure] : tenures_) {
    const Instant first = std::min(tenure.kept.first, tenure.lost.first);
    // Without a log, every node counts as a shard.
    const uint32_t shard = log_.status().empty() ? tenure.node : log_.ShardAt(tenure.node, first);
    shards[shard].emplace(first, &tenure);
  }
  LossWindow longest;
  const Tenure* ends_longest = nullptr;
  for (const auto& [shard, tenures] : shards) {
    Instant open_since = kNever;  // of a loss that reaches the end of the previous tenure
    for (const auto& [first_write, tenure] : tenures) {
      const Span& lost = tenure->lost;
      const Instant since =
          lost.first < tenure->kept.first ? std::min(open_since, lost.first) : lost.first;
      open_since = lost.last > tenure->kept.last ? since : kNever;
      if (lost.empty() || (ends_longest != nullptr && lost.last - since <= longest.length()))
        continue;
      longest = {since, lost.last, {}, tenure->node};
      ends_longest = tenure;
    }
  }
  if (ends_longest != nullptr) longest.lost_at = LostAt(*ends_longest);
  return longest;
}

}  // namespace gossamer::sim::judge
