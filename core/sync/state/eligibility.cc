#include "core/sync/state/eligibility.h"

#include <algorithm>
#include <utility>

namespace gossamer::sync_replication {
namespace {

struct LogEnd {
  uint64_t stream = 0;
  uint64_t stream_term = 0;
  int64_t offset = 0;
  // As in Answer.
  uint64_t term_stream = 0;
  bool seeks_term = false;
};

LogEnd LogEndOf(const Answer& answer) {
  return {answer.stream, answer.stream_term, answer.offset, answer.term_stream, answer.seeks_term};
}

// Says whether the log of a member outside the set has every acknowledged write, and more than
// that of `holder`, which has them all unless its files are damaged. A member that does not take
// over `by_itself` counts only if it is ahead of the writer of its own stream, a sign of damage.
bool Supersedes(LogEnd member, bool by_itself, const std::string& holder, LogEnd held,
                const Record& record) {
  if (held.stream == 0 || member.offset <= held.offset) return false;
  // The member may have lost the file that links its replication ID to the term. Both nodes have to
  // reach the same result, or each would wait for the other.
  const bool of_this_term = (member.stream_term != 0 && member.stream_term == record.term) ||
                            (member.seeks_term && member.stream == held.term_stream);
  if (of_this_term) return by_itself || holder == record.primary;
  // A primary keeps its predecessor's replication ID until its first write. What a member has
  // beyond it from an earlier term was never acknowledged, and reads may have missed it.
  const bool outdated = member.stream_term != 0 && member.stream_term < held.stream_term;
  return by_itself && member.stream == held.stream && !outdated;
}

// Says whether a member would ask for a term without an operator if it had the best data.
bool LeadsByItself(const ShardFacts& facts, const std::string& member, const Answer& answer) {
  const bool willing = answer.eligible || answer.preparing || member == facts.view.primary;
  // It may find the seats unreachable only because it has not tried again since they started.
  return willing && (!answer.no_failover || (answer.cut_off && facts.IsNewContact(member)));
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

// The seats may not know of the last commits, so a member that is ahead can be the only sign that a
// file was cut or restored. That one is complete whatever the reason, so it had better take over.
const NodeView* MemberAhead(const ShardFacts& facts) {
  if (!facts.restart && facts.in_sync()) return nullptr;
  const LogEnd own{
      facts.data.stream, facts.data.stream_term,
      std::max(facts.log_end, facts.restart ? facts.restart->shutdown_offset.value_or(0) : 0),
      facts.StreamOfTerm()};
  return facts.view.FindSibling([&](const std::string& id) {
    const Answer* const answer = facts.peers.AnswerOf(id);
    if (answer == nullptr) return false;
    // What followed this node's last save changes no data, but whoever has it needs a full sync.
    if (Contains(facts.record()->copies, {id, answer->copy}))
      return answer->offset > (answer->no_failover ? own.offset : facts.log_end);
    // A member with a newer record would not take this node for its sponsor.
    if (facts.HearsRunningCopy() || HasNewerRecord(*answer, *facts.record())) return false;
    const bool by_itself = LeadsByItself(facts, id, *answer);
    return (by_itself || facts.in_sync()) &&
           Supersedes(LogEndOf(*answer), by_itself, facts.view.myself, own, *facts.record());
  });
}

Obstacle DataObstacle(const ShardFacts& facts) {
  using enum Obstacle;
  if (facts.InOtherOwnersShard()) return kSharedShardId;
  if (!facts.has_record()) return kNoRecord;
  if (facts.bugs.Has(Bug::kSyncInSet)) return kNone;
  if (!facts.in_sync())
    return facts.LacksCommitted() || Sponsor(facts) == nullptr ? kOutsideSet : kNone;
  return MayBeDropped(facts) ? kMaybeDropped : kNone;
}

}  // namespace

Eligibility MayLead(const ShardFacts& facts) {
  using enum Obstacle;
  const Obstacle of_data = DataObstacle(facts);
  const NodeView* const ahead = of_data == kNone ? MemberAhead(facts) : nullptr;
  const Obstacle first = facts.store.failing()  ? kStateFileFails
                         : facts.data.aof_fails ? kAofFails
                         : ahead != nullptr     ? kMemberAhead
                                                : of_data;
  return {.obstacle = first, .qualified = of_data == kNone, .ahead = ahead};
}

const Holder* Sponsor(const ShardFacts& facts) {
  if (facts.data.streaming || !facts.has_record() || facts.in_sync() || facts.HearsRunningCopy())
    return nullptr;
  const bool by_itself =
      facts.view.is_primary() || (facts.options.eligible && facts.view.may_fail_over);
  const LogEnd own{.stream = facts.data.stream,
                   .stream_term = facts.data.stream_term,
                   .offset = facts.log_end,
                   .seeks_term = facts.SeeksTerm()};
  const Holder* sponsor = nullptr;
  for (const Holder& other : facts.record()->copies) {
    const Answer* const answer = facts.peers.AnswerOf(other);
    if (answer == nullptr) continue;
    if (answer->offset >= facts.log_end) return nullptr;
    if (Supersedes(own, by_itself, other.node, LogEndOf(*answer), *facts.record()))
      sponsor = &other;
  }
  return sponsor;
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
  const Eligibility own = MayLead(facts);
  const DataRank rank{own.qualified && own.ahead == nullptr, facts.data.data_term, facts.log_end};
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
