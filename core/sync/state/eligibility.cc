#include "core/sync/state/eligibility.h"

#include <algorithm>
#include <utility>

namespace gossamer::sync_replication {
namespace {

// Says whether `other` has every acknowledged write that `own` has, and may have more. Without both
// terms, a longer log may have diverged, unless it is that of an in-sync copy.
bool IsBetter(const LogPosition& other, bool in_set, const LogPosition& own) {
  if (other.term == 0 || own.term == 0) return in_set && other.offset > own.offset;
  if (other.term != own.term) return other.term > own.term;
  return other.primary == own.primary && other.offset > own.offset;
}

bool MayBeDropped(const ShardFacts& facts) {
  if (facts.holds_term || facts.data.streaming || facts.IsCopyIn(facts.NewestRecord()))
    return false;
  return !IsMajority(facts.record()->seats, [&](const Holder& one) {
    const Answer* const answer = facts.peers.AnswerOf(one.node);
    return facts.IsMySeat(one) || (answer != nullptr && answer->seat == one.id &&
                                   !HasNewerRecord(*answer, *facts.record()));
  });
}

Obstacle DataObstacle(const ShardFacts& facts) {
  using enum Obstacle;
  if (facts.InOtherOwnersShard()) return kSharedShardId;
  if (!facts.has_record()) return kNoRecord;
  if (facts.bugs.Has(Bug::kSyncInSet)) return kNone;
  if (!facts.in_sync()) return kOutsideSet;
  return MayBeDropped(facts) ? kMaybeDropped : kNone;
}

}  // namespace

Eligibility MayLead(const ShardFacts& facts) {
  using enum Obstacle;
  const Obstacle of_data = DataObstacle(facts);
  const Obstacle first = facts.store.failing()  ? kStateFileFails
                         : facts.data.aof_fails ? kAofFails
                                                : of_data;
  return {.obstacle = first, .qualified = of_data == kNone};
}

const NodeView* BestLog(const ShardFacts& facts) {
  if (!facts.restarted || !facts.in_sync()) return nullptr;
  const Record& record = *facts.record();
  const NodeView* best = nullptr;
  LogPosition best_log = facts.log;
  for (const NodeView& node : facts.view.nodes) {
    const Answer* const answer = facts.peers.AnswerOf(node.id);
    if (answer == nullptr) continue;
    // The terms of this record would stay below that of a later generation.
    if (NextGeneration(answer->data_term) > NextGeneration(record.term)) continue;
    const LogPosition log = LogOf(*answer);
    const bool in_set = Contains(record.copies, {node.id, answer->copy});
    if (!IsBetter(log, in_set, facts.log) || !IsBetter(log, in_set, best_log)) continue;
    best = &node;
    best_log = log;
  }
  return best;
}

std::optional<PeerStates::RankedNode> BetterCopy(const ShardFacts& facts) {
  // A member without a copy ID may run a server that reports its offset only in gossip.
  std::vector<PeerStates::RankedNode> others;
  for (const NodeView& node : facts.view.nodes) {
    if (node.shard != facts.view.shard || node.id == facts.view.myself || node.suspected) continue;
    const Answer* const answer = facts.peers.AnswerOf(node.id);
    if (answer != nullptr && answer->copy == 0) {
      others.push_back({node.id, {.offset = std::max(node.offset, answer->offset)}});
    } else if (node.foreign) {
      others.push_back({node.id, {.offset = node.offset}});
    }
  }
  // Their offsets may be those of the other shard.
  if (facts.SharesShardId()) others.clear();
  const bool complete = MayLead(facts).qualified && BestLog(facts) == nullptr;
  const DataRank rank{complete, facts.log.term, facts.log.offset};
  return facts.has_record()
             ? facts.peers.BetterCopy(facts.NewestRecord(), facts.entry()->committed, rank, others)
             : facts.peers.BetterCopy({}, 0, rank, others);
}

const NodeView* UnrankedMember(const ShardFacts& facts) {
  return facts.view.FindSibling([&](const std::string& id) {
    const PeerStates::Peer* const peer = facts.peers.Find(id);
    if (peer == nullptr) return !facts.view.Suspects(id);
    // A node that has just stopped is not suspected yet, but has closed its connections.
    return peer->failure == Failure::kLoading ||
           (!peer->answer && !facts.view.Suspects(id) && facts.view.Find(id)->linked);
  });
}

}  // namespace gossamer::sync_replication
